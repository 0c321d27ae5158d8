package heartwood.server.disk.directory;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.config.Directives;
import heartwood.server.config.HeapShare;
import heartwood.server.config.ServerConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OverlaySizeTest {
  private static final long MB = 1 << 20;
  private static final long PLENTY = 1L << 40;

  @ParameterizedTest
  @CsvSource({
    // All in MB: what the heap affords, the table, the free disk, and the overlay.
    "1300,    10, 100000,  128",
    "1300,   600, 100000,  600",
    "1300, 50000, 100000, 1024",
    " 293, 50000, 100000,  293",
    "  20, 50000, 100000,   20",
    "1300, 50000,   4000,  500",
    "1300, 50000,      0,  128"
  })
  void theOverlayGrowsWithTheDataAsFarAsHeapAndDiskAllow(
      long affordable, long table, long freeDisk, long expected) {
    OverlaySize size = OverlaySize.of(ServerConfig.defaults(), affordable * MB);

    assertThat(size.bytesFor(table * MB, freeDisk * MB, PLENTY)).isEqualTo(expected * MB);
  }

  @Test
  void aSmallDiskGetsASmallOverlay() {
    OverlaySize size = OverlaySize.of(ServerConfig.defaults(), PLENTY);

    assertThat(size.bytesFor(500 * MB, 524 * MB, 1024 * MB)).isEqualTo(32 * MB);
    assertThat(size.bytesFor(0, 0, 0)).isEqualTo(8 * MB);
  }

  @Test
  void aGivenSizeIsFixed() {
    ServerConfig config = ServerConfig.defaults().with(Directives.OVERLAY_MAX_BYTES, 2000 * MB);

    assertThat(OverlaySize.of(config, PLENTY).bytesFor(0, 0, 0)).isEqualTo(2000 * MB);
    assertThat(OverlaySize.of(config, PLENTY).bytesFor(PLENTY, PLENTY, 0)).isEqualTo(2000 * MB);
    assertThat(OverlaySize.of(config, 300 * MB).bytesFor(0, 0, 0)).isEqualTo(300 * MB);
  }

  @Test
  void theOverlaysOfNodesThatShareAHeapDoNotGrow() {
    ServerConfig config = HeapShare.within(ServerConfig.defaults(), 1300 * MB);

    assertThat(OverlaySize.of(config, PLENTY).bytesFor(PLENTY, PLENTY, 0)).isEqualTo(128 * MB);
  }
}
