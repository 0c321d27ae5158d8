package heartwood.server.replication.read;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReadTimesTest {
  private static final long HOUR_MICROS = 3_600_000_000L;

  private long clockMillis = HOUR_MICROS / 1000;
  private final ReadTimes times = new ReadTimes(() -> clockMillis);

  @Test
  void aReadOfAnOldSnapshotGetsNoEarlierTime() {
    times.applyAsLong(HOUR_MICROS);

    assertThat(times.applyAsLong(5)).isEqualTo(HOUR_MICROS + 1);
  }

  @Test
  void timesFollowAClockThatWasFarAheadAndIsCorrected() {
    times.applyAsLong(HOUR_MICROS);

    clockMillis = 0;

    assertThat(times.applyAsLong(5)).isEqualTo(5);
  }
}
