package heartwood.server.directory;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.server.report.NodeStatistics.Disk;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ErasureTest {
  @ParameterizedTest
  @CsvSource({"1256, 756", "200, 136"})
  void searchEndsBeforeWritesFillTheDisk(long startMegabytes, long leastMegabytes) {
    Erasure.requireSpace(disk(startMegabytes), disk(leastMegabytes), 64 << 20);

    assertThatThrownBy(
            () -> Erasure.requireSpace(disk(startMegabytes), disk(leastMegabytes - 1), 64 << 20))
        .hasMessageStartingWith("too little free space");
  }

  private static Disk disk(long freeMegabytes) {
    return new Disk(
        freeMegabytes << 20, Math.max(0, freeMegabytes - 256) << 20, freeMegabytes < 256);
  }
}
