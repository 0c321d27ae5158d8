package heartwood.tools.bench;

import org.HdrHistogram.Histogram;

/**
 * The result of one load on one server for some seconds.
 *
 * @param perSecond replies per second, not counting errors
 * @param executed replies that were no errors, warm-up included
 * @param latencies in nanoseconds
 * @param errors replies that were errors, warm-up included
 * @param problem the first error message, or a note that connections were lost; empty if all went
 *     well
 * @param usage the server's resource usage per request
 * @param expiredPercent the keys that the server expired, for each 100 that got a time to live; NaN
 *     if the load sets none, or the server does not count them
 */
record Measurement(
    double perSecond,
    long executed,
    Histogram latencies,
    long errors,
    String problem,
    Usage usage,
    double expiredPercent) {
  private static final double NANOS_IN_MILLI = 1e6;

  /** Adds what the server has used between two later readings. */
  Measurement withLaterUsage(Usage before, Usage after) {
    Usage total = usage.plus(after.perRequest(before, executed));
    return new Measurement(perSecond, executed, latencies, errors, problem, total, expiredPercent);
  }

  double millisAt(double percentile) {
    return latencies.getValueAtPercentile(percentile) / NANOS_IN_MILLI;
  }
}
