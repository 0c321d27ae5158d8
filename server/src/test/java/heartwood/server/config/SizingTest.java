package heartwood.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

  @ParameterizedTest
  @CsvSource({"1, 0, 0", "2, 0, 0", "3, 1, 1", "4, 1, 2", "8, 1, 4", "64, 1, 32"})
  void oneLoopReadsAllClientsUnlessMoreAreConfigured(int processors, int byDefault, int withAuto)
      throws ConfigException {
    ServerConfig auto = ConfigReader.read(List.of("--io-threads", "auto"));
    ServerConfig three = DEFAULTS.with(Directives.IO_THREADS, 3);

    assertThat(Sizing.of(DEFAULTS, processors, false).clientLoops()).isEqualTo(byDefault);
    assertThat(Sizing.of(auto, processors, false).clientLoops()).isEqualTo(withAuto);
    assertThat(Sizing.of(three, processors, false).clientLoops()).isEqualTo(3);
  }

  @Test
  void sizesMayHaveTheUnitsOfJavaRedisAndKubernetes() {
    assertThat(Stream.of("512m", "512MB", "512Mi", "524288k", "536870912").map(Sizing::parseBytes))
        .containsOnly(512L << 20);
    assertThat(Stream.of("", "m", "5x", "99999999999t").map(Sizing::parseBytes)).containsOnly(-1L);
  }
}
