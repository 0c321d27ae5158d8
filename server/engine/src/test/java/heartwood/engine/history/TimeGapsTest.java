package heartwood.engine.history;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.history.TimeGaps.Gap;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TimeGapsTest {
  @Test
  void runningTimeLeavesOutTheGaps() {
    TimeGaps gaps = TimeGaps.NONE.with(new Gap(500, 900), 0).with(new Gap(100, 400), 0);

    assertThat(gaps.before(1000, 100)).isEqualTo(900);
    assertThat(gaps.before(1000, 101)).isEqualTo(499);
    assertThat(gaps.before(1000, 250)).isEqualTo(50);
  }

  @Test
  void mergedGapsKeepNoHistoryTooLongAndDropLittleTooEarly() {
    Random random = new Random(1);
    TimeGaps gaps = TimeGaps.NONE;
    List<Long> runningMillis = new ArrayList<>(); // Each millisecond in which the cluster ran.
    long now = 0;
    for (int stop = 0; stop < 8 * TimeGaps.MAX_GAPS; stop++) {
      for (int i = random.nextInt(1, 20); i > 0; i--) {
        runningMillis.add(now++);
      }
      Gap gap = new Gap(now, now + random.nextInt(1, 100_000));
      gaps = gaps.with(gap, 0);
      now = gap.toMillis();
    }

    int total = runningMillis.size();
    for (int retention = 1; retention < total; retention += 97) {
      long since = gaps.before(now, retention);
      assertThat(runningMillis.stream().filter(millis -> millis >= since).count())
          .isBetween(retention - 2L * total / TimeGaps.MAX_GAPS, (long) retention);
    }
  }
}
