package heartwood.tools.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class RoundsTest {
  @Test
  void aCheckpointAfterOneRoundCountsForAllRequests() {
    Measurement plain = new Measurement(100, 100, new Histogram(1), 0, "", micros(2), Double.NaN);
    Measurement followedByACheckpoint = plain.withLaterUsage(micros(1000), micros(1900));

    Rounds rounds = new Rounds(List.of(plain, followedByACheckpoint, plain));

    assertThat(rounds.usage(Usage::processorMicros)).isEqualTo(5);
  }

  @Test
  void aRoundWithoutRepliesDoesNotHideTheOthers() {
    Measurement plain = new Measurement(100, 100, new Histogram(1), 0, "", micros(2), Double.NaN);
    Measurement stalled = new Measurement(0, 0, new Histogram(1), 0, "", Usage.UNKNOWN, Double.NaN);

    assertThat(new Rounds(List.of(plain, stalled)).usage(Usage::processorMicros)).isEqualTo(2);
  }

  @Test
  void aThreadsTimeIsForOneRequestOfAllRounds() {
    Measurement fast = new Measurement(300, 300, new Histogram(1), 0, "", micros(2), Double.NaN);
    Measurement slow = new Measurement(100, 100, new Histogram(1), 0, "", micros(6), Double.NaN);

    assertThat(new Rounds(List.of(fast, slow)).threads().shares())
        .isEqualTo("raft 3.00 µs (100 %)");
  }

  private static Usage micros(double micros) {
    return new Usage(
        micros, 0, 0, 0, 0, new ThreadTimes(Map.of(new ThreadTimes.Name("raft", 1), micros)));
  }
}
