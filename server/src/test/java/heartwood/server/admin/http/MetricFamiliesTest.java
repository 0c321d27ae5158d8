package heartwood.server.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import org.junit.jupiter.api.Test;

class MetricFamiliesTest {
  private final MetricFamilies families = new MetricFamilies("a_");

  @Test
  void namesKeepTheirSuffixes() {
    families.gauge("build_info", "Build", 1);
    families.counters("errors_total", "Errors").add(3, "error", "A\"é");
    families.withoutPrefix().counter("unknown_total", "Unknown", -1);

    assertThat(families.text().lines())
        .contains("a_build_info 1.0", "a_errors_total{error=\"A\\\"é\"} 3.0", "unknown_total 0.0");
  }

  @Test
  void histogramAddsUpEvenIfItsCountWasReadTooEarly() {
    double[] bounds = {0.5, 2};
    families
        .add(HistogramSnapshot.builder(), "seconds", "Time")
        .dataPoint(MetricFamilies.buckets(bounds, new long[] {1, 3}, 7, 9, "cmd", "get"))
        .dataPoint(MetricFamilies.buckets(bounds, new long[] {1, 3}, 2, 1, "cmd", "set"));

    assertThat(families.text().lines())
        .contains(
            "a_seconds_bucket{cmd=\"get\",le=\"0.5\"} 1",
            "a_seconds_bucket{cmd=\"get\",le=\"2.0\"} 3",
            "a_seconds_bucket{cmd=\"get\",le=\"+Inf\"} 7",
            "a_seconds_bucket{cmd=\"set\",le=\"+Inf\"} 3",
            "a_seconds_count{cmd=\"set\"} 3");
  }
}
