package heartwood.server.disk.export;

/** Estimates how much a drop-in's periodic exports write in a day. Not thread-safe. */
final class ExportRate {
  static final int MANY_GIGABYTES = 10;

  private static final double HOUR_MILLIS = 3_600_000;

  /**
   * The written bytes, with exponential decay. At a steady rate, it settles at those of one hour.
   */
  private double recentBytes;

  private long lastMillis;
  private boolean isHigh;

  /**
   * Adds written bytes, and returns whether the rate exceeds 10 GB a day. Once it does, it must
   * fall to half of that.
   *
   * @param bytes written since the last call
   * @param nowMillis monotonic
   */
  boolean isHighAfter(long bytes, long nowMillis) {
    recentBytes *= Math.exp(Math.min(0, lastMillis - nowMillis) / HOUR_MILLIS);
    recentBytes += bytes;
    lastMillis = nowMillis;
    isHigh = 24 * recentBytes > ((long) MANY_GIGABYTES << 30) / (isHigh ? 2.0 : 1.0);
    return isHigh;
  }
}
