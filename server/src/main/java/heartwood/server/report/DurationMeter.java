package heartwood.server.report;

import heartwood.server.report.NodeReport.Percentiles;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.AtomicHistogram;
import org.HdrHistogram.Histogram;

/**
 * Measures how long something takes. It has percentiles for the last second, and counts since the
 * start, which can be summed over several nodes. One thread takes the samples, and any thread may
 * record or read. No method waits for another thread, because event loops call them. Recording
 * takes some tens of nanoseconds.
 */
public final class DurationMeter {
  private static final long MAX_MICROS = TimeUnit.MINUTES.toMicros(1);
  private static final int DIGITS = 2;
  private static final long FIRST_BOUND_MICROS = 50;
  private static final int BOUNDS = 19;

  /**
   * All durations since the start. HdrHistogram's Recorder would make a sample sleep until a
   * preempted writer has finished, and an event loop takes the samples.
   */
  private final Histogram all = new AtomicHistogram(MAX_MICROS, DIGITS);

  /** What {@link #all} held at the last sample. */
  private final Histogram sampled = new Histogram(MAX_MICROS, DIGITS);

  private volatile boolean hasRecorded;
  private volatile Totals totals = new Totals(0, 0, new long[BOUNDS]);
  private volatile Percentiles lastSecond = Percentiles.NONE;

  /**
   * The counts since the start.
   *
   * @param upTo for each bound, how many durations did not exceed it
   */
  public record Totals(long count, double sumSeconds, long[] upTo) {}

  /** The upper bounds in seconds. The first is 50 µs, and each is twice the one before. */
  public static double[] boundsSeconds() {
    double[] bounds = new double[BOUNDS];
    Arrays.setAll(bounds, i -> (FIRST_BOUND_MICROS << i) / 1e6);
    return bounds;
  }

  public void record(long nanos) {
    record(nanos, 1);
  }

  /** Records the same duration {@code times} times. */
  public void record(long nanos, int times) {
    long micros = Math.max(0, Math.min(MAX_MICROS, TimeUnit.NANOSECONDS.toMicros(nanos)));
    all.recordValueWithCount(micros, times);
    if (!hasRecorded) {
      hasRecorded = true;
    }
  }

  /**
   * Must be called once a second. What was recorded since the last call becomes the result for the
   * last second.
   */
  public void sample() {
    if (!hasRecorded) {
      lastSecond = Percentiles.NONE;
      return;
    }
    hasRecorded = false;
    Histogram taken = new Histogram(MAX_MICROS, DIGITS);
    taken.add(all);
    taken.subtract(sampled);
    sampled.add(taken);
    long recorded = taken.getTotalCount();
    if (recorded == 0) {
      lastSecond = Percentiles.NONE;
      return;
    }
    lastSecond = new Percentiles(millis(taken, 50), millis(taken, 99), millis(taken, 99.9));
    Totals before = totals();
    long[] upTo = before.upTo;
    for (int i = 0; i < BOUNDS; i++) {
      long bound = FIRST_BOUND_MICROS << i;
      upTo[i] += bound >= taken.getMaxValue() ? recorded : taken.getCountBetweenValues(0, bound);
    }
    totals =
        new Totals(
            before.count + recorded, before.sumSeconds + taken.getMean() * recorded / 1e6, upTo);
  }

  private static double millis(Histogram taken, double percentile) {
    return taken.getValueAtPercentile(percentile) / 1000.0;
  }

  public Percentiles lastSecond() {
    return lastSecond;
  }

  /** The counts at the last sample. */
  public Totals totals() {
    Totals last = totals;
    return new Totals(last.count, last.sumSeconds, last.upTo.clone());
  }
}
