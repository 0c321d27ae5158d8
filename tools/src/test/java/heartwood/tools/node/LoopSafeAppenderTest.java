package heartwood.tools.node;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class LoopSafeAppenderTest {
  private final CompletableFuture<Boolean> isStalled = new CompletableFuture<>();
  private final CompletableFuture<Boolean> isStallOver = new CompletableFuture<>();
  private final List<String> written = new CopyOnWriteArrayList<>();

  private final class StalledOutput extends AppenderBase<ILoggingEvent> {
    @Override
    protected void append(ILoggingEvent line) {
      isStalled.complete(true);
      isStallOver.join();
      written.add(line.getFormattedMessage());
    }
  }

  @Test
  void aStalledOutputBlocksNoEventLoopAndDroppedLinesAreCounted() throws InterruptedException {
    StalledOutput output = new StalledOutput();
    output.start();
    LoopSafeAppender appender = new LoopSafeAppender(output);
    appender.start();
    Thread loop =
        new FastThreadLocalThread(
            () -> {
              appender.doAppend(line("first"));
              isStalled.join();
              for (int i = 0; i < LoopSafeAppender.MAX_QUEUED_LINES + 5; i++) {
                appender.doAppend(line("queued"));
              }
            });

    try {
      loop.start();
      loop.join();
      isStallOver.complete(true);
      appender.doAppend(line("stopped"));

      assertThat(written)
          .hasSize(LoopSafeAppender.MAX_QUEUED_LINES + 3)
          .startsWith("first", "queued")
          .endsWith("log lines dropped because the output was too slow count=5", "stopped");
    } finally {
      isStallOver.complete(true);
      appender.stop();
    }
  }

  private static ILoggingEvent line(String text) {
    return new LoggingEvent(null, LogSettings.root(), Level.INFO, text, null, null);
  }
}
