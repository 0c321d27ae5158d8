package heartwood.server.dispatch.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ScriptTimesTest {
  private long wallMicros = 10_990;
  private final ScriptTimes times = new ScriptTimes(() -> 10, () -> wallMicros);

  @Test
  void entriesInFlightShareTheMicroseconds() {
    assertThat(IntStream.of(6, 4, 1, 1, 999).mapToLong(times::reserve))
        .containsExactly(10_990L, 10_990L, 11_000L, 11_000L, 12_000L);
  }

  @Test
  void aClockThatTheLogIgnoresDoesNotMoveItsTime() {
    wallMicros = 99_999;

    assertThat(times.reserve(50)).isEqualTo(10_000);
  }

  @Test
  void theLeadOverLogTimeIsBounded() {
    assertThat(IntStream.range(0, 100).mapToLong(i -> times.reserve(1000)).max()).hasValue(15_000);
  }
}
