package heartwood.tools.bench;

import org.HdrHistogram.Histogram;

/**
 * The result of one load on one server for some seconds.
 *
 * @param perSecond replies a second, without errors
 * @param latencies in nanoseconds
 * @param errors replies that were errors, warm-up included
 * @param problem what the first error said, or that connections were lost; empty if all went well
 * @param usage what the server used for each request
 */
record Measurement(
    double perSecond, Histogram latencies, long errors, String problem, Usage usage) {
  private static final double NANOS_IN_MILLI = 1e6;

  double millisAt(double percentile) {
    return latencies.getValueAtPercentile(percentile) / NANOS_IN_MILLI;
  }
}
