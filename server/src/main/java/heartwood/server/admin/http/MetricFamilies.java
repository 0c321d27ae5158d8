package heartwood.server.admin.http;

import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Exemplars;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Collects the metrics of one request for Prometheus' writer, which sorts the families by name, and
 * leaves out those without a sample. Labels are given as alternating names and values. Confined to
 * one thread.
 */
final class MetricFamilies {
  private final String prefix;
  private final List<MetricSnapshot.Builder<?>> families;

  /** Takes the samples of a gauge or counter. */
  interface Samples {
    void add(Number value, String... labels);
  }

  MetricFamilies(String prefix) {
    this(prefix, new ArrayList<>());
  }

  private MetricFamilies(String prefix, List<MetricSnapshot.Builder<?>> families) {
    this.prefix = prefix;
    this.families = families;
  }

  /** A view for the names that all programs share. */
  MetricFamilies withoutPrefix() {
    return new MetricFamilies("", families);
  }

  void gauge(String name, String help, Number value) {
    gauges(name, help).add(value);
  }

  void counter(String name, String help, Number value) {
    counters(name, help).add(value);
  }

  Samples gauges(String name, String help) {
    GaugeSnapshot.Builder family = add(GaugeSnapshot.builder(), name, help);
    return (value, labels) ->
        family.dataPoint(new GaugeDataPointSnapshot(value.doubleValue(), Labels.of(labels), null));
  }

  Samples counters(String name, String help) {
    CounterSnapshot.Builder family = add(CounterSnapshot.builder(), name, help);
    // The library refuses a negative count, by which the JVM says that it does not know one.
    return (value, labels) ->
        family.dataPoint(
            new CounterDataPointSnapshot(
                Math.max(0, value.doubleValue()), Labels.of(labels), null, 0));
  }

  <B extends MetricSnapshot.Builder<B>> B add(B family, String name, String help) {
    families.add(family);
    return family.name(prefix + name).help(help);
  }

  /**
   * A sample for a {@link HistogramSnapshot}.
   *
   * @param upTo for each bound, the number of observations that did not exceed it
   * @param count all observations. It may have been read before the last of them was counted
   */
  static HistogramDataPointSnapshot buckets(
      double[] bounds, long[] upTo, long count, double sum, String... labels) {
    double[] all = Arrays.copyOf(bounds, bounds.length + 1);
    all[bounds.length] = Double.POSITIVE_INFINITY;
    long[] counts = new long[all.length];
    Arrays.setAll(
        counts, i -> Math.max(0, (i < upTo.length ? upTo[i] : count) - (i > 0 ? upTo[i - 1] : 0)));
    return new HistogramDataPointSnapshot(
        ClassicHistogramBuckets.of(all, counts), sum, Labels.of(labels), Exemplars.EMPTY, 0);
  }

  String text() {
    MetricSnapshots.Builder all = MetricSnapshots.builder();
    families.forEach(family -> all.metricSnapshot(family.build()));
    return PrometheusTextFormatWriter.create().toDebugString(all.build());
  }
}
