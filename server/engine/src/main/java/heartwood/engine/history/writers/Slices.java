package heartwood.engine.history.writers;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalDouble;

/**
 * Cuts a sequence of writes into up to 256 slices with equally many writes, to measure write rates,
 * and where in time some of the writes lie. Confined to one thread.
 *
 * <p>A slice's weight is its duration, so a burst weighs little. The three longest slices weigh
 * only as much as the fourth, so a pause of all writers weighs little too. The sum of the weights
 * is called the busy time.
 */
final class Slices {
  static final int MAX_COUNT = 256;
  private static final int IGNORED_PAUSES = 3;

  /** A slice may exceed twice a group's median rate by this many writes, and still be no burst. */
  private static final int CHANCE_WRITES = 3;

  private final WriteLog log;
  private final long writesPerSlice;
  private final long[] lastRevisions = new long[MAX_COUNT];
  private final long[] millis = new long[MAX_COUNT];
  private final long[] weights = new long[MAX_COUNT];
  private long firstRevision;
  private long writesLeft;
  private int count;

  /**
   * @param writeCount the expected number of calls of {@link #add}. Any excess goes to the last
   *     slice
   */
  Slices(WriteLog log, long writeCount) {
    this.log = log;
    writesPerSlice = writeCount / MAX_COUNT + 1;
  }

  /** Counts the next write, and returns the index of its slice. */
  int add(long revision) {
    if (writesLeft-- == 0 && count < MAX_COUNT) {
      firstRevision = count == 0 ? revision : firstRevision;
      writesLeft = writesPerSlice - 1;
      count++;
    }
    lastRevisions[count - 1] = revision;
    return count - 1;
  }

  /** Computes the weights. Call it after the last write, and before any other method. */
  void finish() {
    if (count == 0) {
      return;
    }
    long beforeMillis = log.stampOf(firstRevision);
    for (int i = 0; i < count; i++) {
      long endMillis = log.stampOf(lastRevisions[i]);
      millis[i] = endMillis - beforeMillis;
      beforeMillis = endMillis;
    }
    long[] sorted = Arrays.stream(millis, 0, count).sorted().toArray();
    long maxWeight = Math.max(1, sorted[Math.max(0, count - 1 - IGNORED_PAUSES)]);
    Arrays.setAll(weights, i -> Math.min(millis[i], maxWeight));
  }

  /** The time from the first write to the last, without long pauses. */
  long busyMillis() {
    return weightBefore(count);
  }

  /** The revision at the middle of the busy time. There must be a write. */
  long middleRevision() {
    int slice = 0;
    while (2 * weightBefore(slice + 1) < busyMillis()) {
      slice++;
    }
    return lastRevisions[slice];
  }

  /** The fraction of the busy time that lies before the first of these writes, from 0 to 1. */
  double fractionBefore(WriteSeries writes) {
    return weightBefore(firstSliceOf(writes)) / (double) Math.max(1, busyMillis());
  }

  double fractionAfter(WriteSeries writes) {
    return (busyMillis() - weightBefore(lastSliceOf(writes) + 1))
        / (double) Math.max(1, busyMillis());
  }

  double fractionOf(WriteSeries writes) {
    return 1 - fractionBefore(writes) - fractionAfter(writes);
  }

  /**
   * A group's usual writes per millisecond, measured before and after the given writes. Empty if
   * the group was in use there for less than a tenth of the time that those writes took.
   */
  OptionalDouble usualRate(Group group, WriteSeries except) {
    int firstExcepted = firstSliceOf(except);
    int lastExcepted = lastSliceOf(except);
    List<Integer> others = new ArrayList<>();
    long weight = 0;
    for (int i = firstSliceOf(group.writes), last = lastSliceOf(group.writes); i <= last; i++) {
      if ((i < firstExcepted || i > lastExcepted) && weights[i] > 0) {
        others.add(i);
        weight += weights[i];
      }
    }
    if (10 * weight < weightBefore(lastExcepted + 1) - weightBefore(firstExcepted)) {
      return OptionalDouble.empty();
    }
    others.sort(Comparator.comparingDouble(slice -> rate(group, slice)));
    long passed = 0;
    for (int slice : others) {
      passed += weights[slice];
      if (2 * passed >= weight) {
        return OptionalDouble.of(meanNear(rate(group, slice), group, others));
      }
    }
    return OptionalDouble.empty();
  }

  /**
   * A group's mean rate in these slices, with each slice capped at about twice the median. The
   * median alone would not do, because it may be 0 for a rare group.
   */
  private double meanNear(double medianRate, Group group, List<Integer> slices) {
    double writes = 0;
    long weight = 0;
    for (int slice : slices) {
      double most = 2 * medianRate * millis[slice] + CHANCE_WRITES;
      writes += Math.min(most, group.sliceCounts[slice]) * weights[slice] / millis[slice];
      weight += weights[slice];
    }
    return writes / weight;
  }

  private double rate(Group group, int slice) {
    return group.sliceCounts[slice] / (double) millis[slice];
  }

  private long weightBefore(int slice) {
    return Arrays.stream(weights, 0, Math.min(slice, count)).sum();
  }

  private int firstSliceOf(WriteSeries writes) {
    return slicesEndingBefore(writes.firstRevision);
  }

  private int lastSliceOf(WriteSeries writes) {
    return Math.max(
        slicesEndingBefore(writes.lastRevision), slicesEndingBefore(writes.lastRevision + 1) - 1);
  }

  private int slicesEndingBefore(long revision) {
    int slices = 0;
    while (slices < count && lastRevisions[slices] < revision) {
      slices++;
    }
    return slices;
  }
}
