package heartwood.server.disk.export;

/** Estimates how much a drop-in's periodic exports write in a day. Not thread-safe. */
final class ExportRate {
  static final int MANY_GIGABYTES = 10;

  private static final double HOUR_MILLIS = 3_600_000;

  /** Each byte fades with its age, so that a steady rate adds up to the bytes of one hour. */
  private double recentBytes;

  private long lastMillis;
  private boolean isHigh;

  /**
   * Returns whether they write many gigabytes. That ends only at half the rate that began it.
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
