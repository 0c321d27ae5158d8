package heartwood.tools.bench;

import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tools.bench.ThreadTimes.Name;
import heartwood.tools.client.ClientOptions;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class ResultTableTest {
  @Test
  void theBusiestThreadAndExpiryHaveColumnsOnlyIfTheyAreKnown() {
    ThreadTimes threads =
        new ThreadTimes(Map.of(new Name("apply", 1), 3.0, new Name("log", 1), 1.0));

    assertThat(table(new Usage(4, 0, 0, 0, 0, threads), 98))
        .contains("| CPU µs | top thread % |", "| 4.0 | 75 |", "| expired % |\n", "| 98 |\n");
    assertThat(table(Usage.UNKNOWN, Double.NaN)).doesNotContain("top thread", "expired");
  }

  @Test
  void theRangeOfARatioComparesEachRoundWithTheSameRound() {
    assertThat(table(List.of(rounds(100, 400, 200), rounds(50, 800, 250))))
        .contains("| 0.80 |", "| range to server1 |\n", "| 0.50-2.00 |\n");
    assertThat(table(List.of(rounds(100), rounds(50)))).doesNotContain("range");
  }

  private static List<Measurement> rounds(double... rates) {
    return Arrays.stream(rates)
        .mapToObj(rate -> new Measurement(rate, 1, new Histogram(1), 0, "", Usage.UNKNOWN, 0))
        .toList();
  }

  private static String table(Usage usage, double expiredPercent) {
    return table(
        List.of(List.of(new Measurement(10, 10, new Histogram(1), 0, "", usage, expiredPercent))));
  }

  private static String table(List<List<Measurement>> rounds) {
    Comparison.Row row =
        new Comparison.Row(
            Loads.named(List.of("session-set")).get(0),
            new Concurrency(1, 1),
            new BenchSettings(1, false, 1, ZERO, ZERO, ZERO, 1, 0, Set.of()),
            rounds,
            Collections.nCopies(
                rounds.size(), new Footprint(Double.NaN, Double.NaN, Double.NaN, Double.NaN)));
    List<Target> servers =
        IntStream.range(0, rounds.size())
            .<Target>mapToObj(
                i -> new Target.Running("server" + i, ClientOptions.of("127.0.0.1", 1)))
            .toList();
    return new ResultTable(servers, List.of(row)).markdown();
  }
}
