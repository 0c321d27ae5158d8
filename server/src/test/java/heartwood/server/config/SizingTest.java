package heartwood.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SizingTest {
  private static final ServerConfig DEFAULTS = ServerConfig.defaults();

  @Test
  void aCpuQuotaTurnsPollingOffUnlessItIsConfigured() {
    assertThat(Sizing.of(DEFAULTS, 4, false).pollMicros()).isEqualTo(200);
    assertThat(Sizing.of(DEFAULTS, 4, true).pollMicros()).isZero();
    assertThat(Sizing.of(DEFAULTS.with(Directives.BUSY_POLL_US, 50), 4, true).pollMicros())
        .isEqualTo(50);
  }

  @Test
  void oneProcessorNeverPolls() {
    assertThat(Sizing.of(DEFAULTS.with(Directives.BUSY_POLL_US, 50), 1, false).pollMicros())
        .isZero();
  }

  @Test
  void eventLoopsFollowTheProcessorsUnlessTheyAreConfigured() {
    assertThat(Sizing.of(DEFAULTS, 2, false).clientLoops()).isZero();
    assertThat(Sizing.of(DEFAULTS, 8, false).clientLoops()).isEqualTo(4);
    assertThat(Sizing.of(DEFAULTS.with(Directives.IO_THREADS, 3), 8, false).clientLoops())
        .isEqualTo(3);
  }

  @Test
  void sizesMayHaveTheUnitsOfJavaRedisAndKubernetes() {
    assertThat(Stream.of("512m", "512MB", "512Mi", "524288k", "536870912").map(Sizing::parseBytes))
        .containsOnly(512L << 20);
    assertThat(Stream.of("", "m", "5x", "99999999999t").map(Sizing::parseBytes)).containsOnly(-1L);
  }
}
