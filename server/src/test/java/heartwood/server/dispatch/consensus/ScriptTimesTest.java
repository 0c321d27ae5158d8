package heartwood.server.dispatch.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ScriptTimesTest {
  private long logMillis = 10;
  private long wallMicros = 10_990;
  private final ScriptTimes times = new ScriptTimes(() -> logMillis, () -> wallMicros);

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
  void aLeadThatMovesLogTimeDoesNotAccumulate() {
    for (int i = 0; i < 100; i++) {
      wallMicros += 500;
      logMillis = Math.max(logMillis, wallMicros / 1000);
      logMillis = times.reserve(501) / 1000;
    }

    assertThat(logMillis - wallMicros / 1000).isEqualTo(5);
  }

  @Test
  void aLogThatIsFarAheadStillGetsTheNextMillisecond() {
    logMillis = 900;

    assertThat(IntStream.of(501, 501).mapToLong(times::reserve))
        .containsExactly(900_000L, 901_000L);
  }

  @Test
  void theLeadOverLogTimeIsBounded() {
    assertThat(IntStream.range(0, 100).mapToLong(i -> times.reserve(1000)).max()).hasValue(15_000);
  }
}
