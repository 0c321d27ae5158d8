package heartwood.tests.tls;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import heartwood.testsupport.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/** Collects what the nodes of this JVM log about their connections. Thread-safe. */
final class LogLines extends AppenderBase<ILoggingEvent> implements AutoCloseable {
  private final Logger logger = (Logger) LoggerFactory.getLogger("heartwood.server.net");
  private final List<String> lines = new CopyOnWriteArrayList<>();

  LogLines() {
    start();
    logger.addAppender(this);
  }

  @Override
  protected void append(ILoggingEvent event) {
    lines.add(event.getFormattedMessage());
  }

  void await(String regex) {
    Await.until(() -> regex + " in " + lines, Duration.ofMinutes(2), () -> has(regex));
  }

  boolean has(String regex) {
    return lines.stream().anyMatch(Pattern.compile(regex).asPredicate());
  }

  @Override
  public void close() {
    logger.detachAppender(this);
  }
}
