package heartwood.testsupport;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.spi.FilterReply;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * Collects the messages of a logger until it is closed, but none of other test classes.
 * Thread-safe.
 */
public final class LogLines extends AppenderBase<ILoggingEvent> implements AutoCloseable {
  private final Logger logger;
  private final TestLog owner = TestLog.current();
  private final TurboFilter infoFilter = new InfoFilter();
  private final List<String> lines = new ArrayList<>();

  public LogLines(Class<?> source) {
    this(source.getName());
  }

  public LogLines(String loggerName) {
    logger = (Logger) LoggerFactory.getLogger(loggerName);
    start();
    logger.addAppender(this);
  }

  /** Also collects the level INFO, which some modules' tests turn off. */
  public LogLines withInfo() {
    logger.getLoggerContext().addTurboFilter(infoFilter);
    return this;
  }

  @Override
  protected synchronized void append(ILoggingEvent event) {
    if (owner.equals(TestLog.ofThread())) {
      lines.add(event.getFormattedMessage());
    }
  }

  public synchronized List<String> all() {
    return List.copyOf(lines);
  }

  public void await(String regex) {
    Await.until(() -> regex + " in " + all(), () -> has(regex));
  }

  public boolean has(String regex) {
    return all().stream().anyMatch(Pattern.compile(regex).asPredicate());
  }

  @Override
  public void close() {
    logger.detachAppender(this);
    logger.getLoggerContext().getTurboFilterList().remove(infoFilter);
  }

  /** Unlike a level, it applies only to the threads of the owner. */
  private final class InfoFilter extends TurboFilter {
    @Override
    public FilterReply decide(
        @Nullable Marker marker,
        Logger source,
        Level level,
        @Nullable String format,
        Object @Nullable [] arguments,
        @Nullable Throwable failure) {
      boolean isWanted =
          Level.INFO.equals(level)
              && (source.getName() + ".").startsWith(logger.getName() + ".")
              && owner.equals(TestLog.ofThread());
      return isWanted ? FilterReply.ACCEPT : FilterReply.NEUTRAL;
    }
  }
}
