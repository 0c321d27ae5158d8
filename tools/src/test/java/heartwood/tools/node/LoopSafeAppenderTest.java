package heartwood.tools.node;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.AppenderBase;
import heartwood.server.report.AuditLog;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class LoopSafeAppenderTest {
  private final CompletableFuture<Boolean> isStalled = new CompletableFuture<>();
  private final CompletableFuture<Boolean> isStallOver = new CompletableFuture<>();
  private final CompletableFuture<Boolean> isStopped = new CompletableFuture<>();
  private final List<String> written = new CopyOnWriteArrayList<>();

  private final class StalledOutput extends AppenderBase<ILoggingEvent> {
    @Override
    protected void append(ILoggingEvent line) {
      isStalled.complete(true);
      isStallOver.join();
      written.add(line.getFormattedMessage());
    }

    @Override
    public void stop() {
      isStopped.complete(true);
    }
  }

  @Test
  void aStalledOutputBlocksNoThreadAndDroppedLinesAreCounted() {
    StalledOutput output = new StalledOutput();
    output.start();
    LoopSafeAppender appender = new LoopSafeAppender(output);
    appender.start();

    try {
      appender.doAppend(line("main", Level.INFO, "first"));
      isStalled.join();
      appender.doAppend(
          line("main", Level.INFO, "x".repeat(LoopSafeAppender.MAX_QUEUED_BYTES / 2)));
      appender.doAppend(line("main", Level.INFO, "dropped"));
      appender.doAppend(line(AuditLog.LOGGER_NAME, Level.INFO, "dropped"));
      appender.doAppend(line("main", Level.ERROR, "last words"));

      assertThat(appender.output().droppedAuditLines()).isEqualTo(1);
    } finally {
      isStallOver.complete(true);
      appender.stop();
    }
    isStopped.join();

    assertThat(written)
        .hasSize(4)
        .startsWith("first")
        .endsWith(
            "last words", "log lines dropped because the output was too slow count=2 auditCount=1");
  }

  private static ILoggingEvent line(String logger, Level level, String text) {
    return new LoggingEvent(
        null, LogSettings.root().getLoggerContext().getLogger(logger), level, text, null, null);
  }
}
