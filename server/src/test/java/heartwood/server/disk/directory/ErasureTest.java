package heartwood.server.disk.directory;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.server.report.NodeStatistics.Disk;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ErasureTest {
  @ParameterizedTest
  @CsvSource({"1256, 756", "200, 136"})
  void searchEndsBeforeWritesFillTheDisk(
      long startMegabytes, long leastMegabytes, @TempDir Path directory) {
    Erasure.requireSpace(disk(startMegabytes), disk(leastMegabytes), directory);

    assertThatThrownBy(
            () -> Erasure.requireSpace(disk(startMegabytes), disk(leastMegabytes - 1), directory))
        .hasMessageStartingWith("too little free space");
  }

  private static Disk disk(long freeMegabytes) {
    return new Disk(
        freeMegabytes << 20, Math.max(0, freeMegabytes - 256) << 20, freeMegabytes < 256);
  }
}
