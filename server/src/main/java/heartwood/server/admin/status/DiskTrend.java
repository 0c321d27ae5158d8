package heartwood.server.admin.status;

import heartwood.server.report.NodeReport.DiskForecast;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Predicts when the disk is full, from the free space of each minute of the last day. Confined to
 * the sampling thread. It counts its calls, so a wall clock that jumps does not bend the trend.
 */
final class DiskTrend {
  /** A faster trend of the last hour counts only if it fills the disk this soon. */
  static final long URGENT_MILLIS = 6 * 3_600_000L;

  private static final long MINUTE_MILLIS = 60_000;
  private static final int MIN_MINUTES = 15;
  private static final int HOUR_MINUTES = 60;
  private static final int DAY_MINUTES = 24 * 60;

  /** The headroom in bytes, one value a minute, the newest last. */
  private final List<Long> samples = new ArrayList<>();

  private long seconds;
  private @Nullable DiskForecast forecast;

  /** Must be called once a second. Returns null until there are enough samples. */
  @Nullable DiskForecast add(long headroomBytes) {
    if (seconds++ % 60 != 0) {
      return forecast;
    }
    // The disk was enlarged or cleaned up. That step would hide a steady loss for a day.
    if (!samples.isEmpty() && headroomBytes > 1.1 * Collections.max(samples)) {
      samples.clear();
    }
    samples.add(headroomBytes);
    if (samples.size() > DAY_MINUTES + 1) {
      samples.remove(0);
    }
    forecast = samples.size() > MIN_MINUTES ? predict() : null;
    return forecast;
  }

  private DiskForecast predict() {
    DiskForecast day = forecastOf(samples);
    DiskForecast hour =
        forecastOf(samples.subList(Math.max(0, samples.size() - HOUR_MINUTES - 1), samples.size()));
    boolean isUrgent = hour.isFullWithin(URGENT_MILLIS) && !day.isFullWithin(hour.fullInMillis());
    return isUrgent ? hour : day;
  }

  /** Fits a line by least squares, because checkpoints and compactions make the values jump. */
  private static DiskForecast forecastOf(List<Long> headroom) {
    int minutes = headroom.size() - 1;
    long latest = headroom.get(minutes);
    double covariance = 0;
    double variance = 0;
    for (int i = 0; i <= minutes; i++) {
      double distance = i - minutes / 2.0;
      covariance += distance * (headroom.get(i) - latest);
      variance += distance * distance;
    }
    double lossPerMinute = -covariance / variance;
    return new DiskForecast(
        minutes * MINUTE_MILLIS,
        lossPerMinute > 0 ? Math.round(latest / lossPerMinute * MINUTE_MILLIS) : -1);
  }
}
