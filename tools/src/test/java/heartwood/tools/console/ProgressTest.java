package heartwood.tools.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ProgressTest {
  private final ByteArrayOutputStream shown = new ByteArrayOutputStream();
  private long seconds;

  @Test
  void logGetsALineWithTheTimeLeftEveryTenSeconds() {
    try (Progress progress = progress(1000L << 20, false)) {
      seconds = 9;
      progress.add(50 << 20);
      seconds = 10;
      progress.add(50 << 20);
    }

    assertThat(shown.toString(UTF_8).lines())
        .containsExactly("copying: 100.0 MB of 1000.0 MB (10%), 10.0 MB/s, 1m30s left");
  }

  @Test
  void terminalLineIsRemovedAtTheEnd() {
    try (Progress progress = progress(Progress.UNKNOWN, true)) {
      seconds = 2;
      progress.add(2048);
    }

    assertThat(shown.toString(UTF_8)).isEqualTo("\r\033[Kcopying: 2.0 KB, 1.0 KB/s\r\033[K");
  }

  @Test
  void workWithoutAResultYetShowsItsTime() {
    try (Progress progress = progress(Progress.UNKNOWN, false)) {
      seconds = 75;
      progress.add(0);
    }

    assertThat(shown.toString(UTF_8).lines()).containsExactly("copying: 1m15s so far");
  }

  private Progress progress(long totalBytes, boolean isTerminal) {
    PrintStream out = new PrintStream(shown, true, UTF_8);
    return new Progress(
        "copying", totalBytes, out, isTerminal, () -> TimeUnit.SECONDS.toNanos(seconds));
  }
}
