package heartwood.testsupport;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * Runs an action after each step that replaces a node's files, where a kill would leave the same
 * files. It finds the steps by their debug lines, so the step waits for the action, and gets its
 * exception. It acts only on the thread that creates it, and on the threads which that one creates.
 */
public final class ReplacementSteps extends TurboFilter implements AutoCloseable {
  private final LoggerContext logback = (LoggerContext) LoggerFactory.getILoggerFactory();

  @SuppressWarnings("ThreadLocalUsage") // Each instance has its own threads, and ends on its own.
  private final InheritableThreadLocal<@Nullable Runnable> action = new InheritableThreadLocal<>();

  public ReplacementSteps(Runnable afterStep) {
    action.set(afterStep);
    logback.getTurboFilterList().add(0, this); // A filter that drops the line would hide it.
  }

  @Override
  public FilterReply decide(
      @Nullable Marker marker,
      Logger logger,
      Level level,
      @Nullable String format,
      Object @Nullable [] arguments,
      @Nullable Throwable failure) {
    Runnable own = action.get();
    if (own != null && format != null && format.startsWith("replacement step done")) {
      own.run();
    }
    return FilterReply.NEUTRAL;
  }

  @Override
  public void close() {
    logback.getTurboFilterList().remove(this);
  }
}
