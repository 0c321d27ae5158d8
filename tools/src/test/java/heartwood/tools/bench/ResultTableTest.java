package heartwood.tools.bench;

import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tools.bench.ThreadTimes.Name;
import heartwood.tools.client.ClientOptions;
import java.util.List;
import java.util.Map;
import java.util.Set;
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

  private static String table(Usage usage, double expiredPercent) {
    Comparison.Row row =
        new Comparison.Row(
            Loads.named(List.of("session-set")).get(0),
            new Concurrency(1, 1),
            new BenchSettings(1, false, 1, ZERO, ZERO, ZERO, 1, 0, Set.of()),
            List.of(
                List.of(new Measurement(10, 10, new Histogram(1), 0, "", usage, expiredPercent))),
            List.of(new Footprint(Double.NaN, Double.NaN, Double.NaN, Double.NaN)));
    Target server = new Target.Running("heartwood", ClientOptions.of("127.0.0.1", 1));
    return new ResultTable(List.of(server), List.of(row)).markdown();
  }
}
