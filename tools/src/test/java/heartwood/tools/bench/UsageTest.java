package heartwood.tools.bench;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tools.bench.ThreadTimes.Name;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UsageTest {
  @Test
  void countersOfProcessesAndTheirChildrenAreAdded(@TempDir Path process) throws IOException {
    Files.writeString(
        process.resolve("stat"), "7 (a (b) c) S 1 7 7 0 -1 4 900 800 30 4 100 20 3 1 20 0 9\n");
    Files.writeString(
        process.resolve("io"),
        "rchar: 1\nwchar: 500\nwrite_bytes: 4096\ncancelled_write_bytes: 8192\n");
    Path thread = Files.createDirectories(process.resolve("task/7"));
    Files.writeString(thread.resolve("schedstat"), "1000 2000 11\n");
    Files.writeString(thread.resolve("comm"), "n1-apply\n");
    Files.createDirectories(process.resolve("task/8")); // This thread has just ended.

    assertThat(Usage.ofDirectories(List.of(process, process)))
        .isEqualTo(
            new Usage(
                2 * 1_240_000,
                2 * 11,
                2 * 4096,
                2 * 500,
                2 * 34,
                new ThreadTimes(Map.of(new Name("n1-apply", 7), 1.0))));
  }

  @Test
  void threadsOfOneNameKeepTheirOwnSharesAcrossARestart() {
    ThreadTimes before = threads(10, 500, 500, 0);
    ThreadTimes first = threads(10, 1000, 800, 200).since(before);
    ThreadTimes restarted = threads(20, 700, 200, 100).since(ThreadTimes.NONE);

    ThreadTimes both = first.plus(restarted);

    assertThat(both.shares())
        .isEqualTo("apply 1200.00 µs (60 %), reader 500.00 µs (25 %), reader 300.00 µs (15 %)");
    assertThat(both.topPercent()).isEqualTo(60);
  }

  private static ThreadTimes threads(long firstId, double apply, double reader, double other) {
    return new ThreadTimes(
        Map.of(
            new Name("apply", firstId), apply,
            new Name("reader", firstId + 1), reader,
            new Name("reader", firstId + 2), other,
            new Name("idle", firstId + 3), 0.0));
  }

  @Test
  void writtenBytesIgnoreWholeFoliosAndAreZeroForRepliesAlone() {
    Usage before = new Usage(0, 0, 1000, 9000, 0, ThreadTimes.NONE);

    assertThat(
            new Usage(0, 0, 10_000, 10_000, 0, ThreadTimes.NONE)
                .perRequest(before, 10)
                .writtenBytes())
        .isEqualTo(100);
    assertThat(
            new Usage(0, 0, 1000, 10_000, 0, ThreadTimes.NONE)
                .perRequest(before, 10)
                .writtenBytes())
        .isZero();
  }
}
