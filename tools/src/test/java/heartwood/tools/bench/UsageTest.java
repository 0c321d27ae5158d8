package heartwood.tools.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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
    Files.createDirectories(process.resolve("task/8")); // This thread has just ended.

    assertThat(Usage.ofDirectories(List.of(process, process)))
        .isEqualTo(new Usage(2 * 1_240_000, 2 * 11, 2 * 4096, 2 * 500, 2 * 34));
  }

  @Test
  void writtenBytesIgnoreWholeFoliosAndAreZeroForRepliesAlone() {
    Usage before = new Usage(0, 0, 1000, 9000, 0);

    assertThat(new Usage(0, 0, 10_000, 10_000, 0).perRequest(before, 10).writtenBytes())
        .isEqualTo(100);
    assertThat(new Usage(0, 0, 1000, 10_000, 0).perRequest(before, 10).writtenBytes()).isZero();
  }
}
