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
 * Silences the logs of simulated nodes until this object is closed. Nodes fail thousands of times,
 * and the trace is more useful. Thread-safe.
 *
 * <p>It silences only the thread that creates it, and the threads which that one creates. Real
 * nodes of other tests in the same JVM go on logging.
 */
public final class QuietNodes extends TurboFilter implements AutoCloseable {
  private final LoggerContext logback = (LoggerContext) LoggerFactory.getILoggerFactory();

  @SuppressWarnings("ThreadLocalUsage") // Each instance has its own threads, and ends on its own.
  private final InheritableThreadLocal<@Nullable Boolean> isQuiet = new InheritableThreadLocal<>();

  public QuietNodes() {
    isQuiet.set(true);
    logback.addTurboFilter(this);
  }

  @Override
  public FilterReply decide(
      @Nullable Marker marker,
      Logger logger,
      Level level,
      @Nullable String format,
      Object @Nullable [] arguments,
      @Nullable Throwable failure) {
    return isQuiet.get() == null ? FilterReply.NEUTRAL : FilterReply.DENY;
  }

  @Override
  public void close() {
    logback.getTurboFilterList().remove(this);
  }
}
