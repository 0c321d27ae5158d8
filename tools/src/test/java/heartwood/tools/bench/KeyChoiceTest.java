package heartwood.tools.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class KeyChoiceTest {
  private static final int KEYS = 1000;
  private static final int DRAWS = 200_000;

  @Test
  void zipfDistributionConcentratesRequestsOnFewKeys() {
    long[] counts = counts(KeyChoice.zipf(KEYS));

    double sum = 0;
    for (int rank = 1; rank <= KEYS; rank++) {
      sum += Math.pow(rank, -0.99);
    }
    assertThat(counts[KEYS - 1] / (double) DRAWS).as("first").isBetween(0.95 / sum, 1.05 / sum);
    assertThat(counts[KEYS - 2] / (double) counts[KEYS - 1]).as("second").isBetween(0.45, 0.56);
  }

  @Test
  void uniformDistributionSpreadsRequestsEvenly() {
    long[] counts = counts(KeyChoice.uniform(KEYS));

    assertThat(counts[0]).isGreaterThan(DRAWS / KEYS / 2);
    assertThat(counts[KEYS - 1]).isLessThan(2 * DRAWS / KEYS);
  }

  /** How often each key was drawn, the rarest first. */
  private static long[] counts(KeyChoice choice) {
    SplittableRandom random = new SplittableRandom(1);
    long[] counts = new long[KEYS];
    for (int i = 0; i < DRAWS; i++) {
      counts[(int) choice.next(random)]++;
    }
    Arrays.sort(counts);
    return counts;
  }

  @Test
  void ycsbInsertsNewKeysAndReadsTheNewestMostOften() {
    KeyChoice keys = KeyChoice.ycsb(1000);
    SplittableRandom seeded = new SplittableRandom(1);

    assertThat(keys.added(seeded)).isEqualTo(1000);
    assertThat(keys.added(seeded)).isEqualTo(1001);
    assertThat(
            LongStream.generate(() -> keys.recent(seeded)).limit(1000).filter(key -> key == 1001))
        .hasSizeGreaterThan(50);
  }
}
