package heartwood.server.admin;

import heartwood.server.report.DurationMeter;
import java.util.Arrays;

/** Prometheus' text format, version 0.0.4: families of samples. Confined to one thread. */
final class MetricsText {
  static final String TYPE = "text/plain; version=0.0.4; charset=utf-8";

  private static final String PREFIX = "heartwood_";

  private final StringBuilder text = new StringBuilder(32 * 1024);
  private String family = "";

  /** A metric that goes up and down, with one sample. */
  void gauge(String name, String help, Number value) {
    gauges(name, help);
    sample(value);
  }

  /** A metric that only grows, with one sample. */
  void counter(String name, String help, Number value) {
    counters(name, help);
    sample(value);
  }

  /** Begins a family; its samples follow. */
  void gauges(String name, String help) {
    begin(PREFIX + name, "gauge", help);
  }

  void counters(String name, String help) {
    begin(PREFIX + name, "counter", help);
  }

  void histograms(String name, String help) {
    begin(PREFIX + name, "histogram", help);
  }

  /**
   * Begins a family under its whole name. Only the names that all programs share have no prefix.
   */
  void begin(String name, String type, String help) {
    family = name;
    text.append("# HELP ").append(name).append(' ').append(help).append('\n');
    text.append("# TYPE ").append(name).append(' ').append(type).append('\n');
  }

  /**
   * A sample of the family.
   *
   * @param labels alternating names and values
   */
  void sample(Number value, String... labels) {
    part("", value, labels);
  }

  /** A sample of one part of a histogram or summary: its sum, for instance. */
  void part(String suffix, Number value, String... labels) {
    text.append(family).append(suffix);
    for (int i = 0; i < labels.length; i += 2) {
      text.append(i == 0 ? '{' : ',').append(labels[i]).append("=\"");
      escape(labels[i + 1]);
      text.append('"');
    }
    text.append(labels.length == 0 ? " " : "} ");
    text.append(value);
    text.append('\n');
  }

  private void escape(String value) {
    for (int i = 0; i < value.length(); i++) {
      char letter = value.charAt(i);
      switch (letter) {
        case '\\' -> text.append("\\\\");
        case '"' -> text.append("\\\"");
        case '\n' -> text.append("\\n");
        default -> text.append(letter);
      }
    }
  }

  /** Writes a family that consists of a single histogram. */
  void histogram(String name, String help, DurationMeter.Totals totals) {
    histograms(name, help);
    double[] bounds = DurationMeter.boundsSeconds();
    for (int i = 0; i < bounds.length; i++) {
      part("_bucket", totals.upTo()[i], "le", String.valueOf(bounds[i]));
    }
    end(totals.count(), totals.sumSeconds());
  }

  /**
   * Writes one bucket of a labelled histogram.
   *
   * @param upTo the number of observations that were at most {@code bound}
   */
  void bucket(String label, String value, double bound, long upTo) {
    part("_bucket", upTo, label, value, "le", String.valueOf(bound));
  }

  /** Ends a histogram after its buckets. */
  void end(long count, double sum, String... labels) {
    String[] all = Arrays.copyOf(labels, labels.length + 2);
    all[labels.length] = "le";
    all[labels.length + 1] = "+Inf";
    part("_bucket", count, all);
    part("_sum", sum, labels);
    part("_count", count, labels);
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
