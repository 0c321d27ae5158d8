package heartwood.engine.history.writers;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalDouble;

/**
 * Cuts the window into slices with equally many writes, to measure rates and positions in it.
 * Confined to one thread.
 *
 * <p>A slice weighs as much as it lasts, so a burst weighs little. The few longest slices are cut
 * to the length of the next one, so a pause of all writers weighs little too.
 */
final class Slices {
  static final int MAX_COUNT = 256;
  private static final int IGNORED_PAUSES = 3;

  /** A slice may have so many more writes of a group by chance. */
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
   * @param writeCount about the number of calls of {@link #add}. The last slice takes any more
   */
  Slices(WriteLog log, long writeCount) {
    this.log = log;
    writesPerSlice = writeCount / MAX_COUNT + 1;
  }

  /** Returns the slice of the next write. */
  int add(long revision) {
    if (writesLeft-- == 0 && count < MAX_COUNT) {
      firstRevision = count == 0 ? revision : firstRevision;
      writesLeft = writesPerSlice - 1;
      count++;
    }
    lastRevisions[count - 1] = revision;
    return count - 1;
  }

  /** Call it after the last write, and before any question. */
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

  /** The revision that halves the busy time. There must be a write. */
  long middleRevision() {
    int slice = 0;
    while (2 * weightBefore(slice + 1) < busyMillis()) {
      slice++;
    }
    return lastRevisions[slice];
  }

  /** The part of the busy time that lies before a run, from 0 to 1. */
  double partBefore(Run run) {
    return weightBefore(firstSliceOf(run)) / (double) Math.max(1, busyMillis());
  }

  double partAfter(Run run) {
    return (busyMillis() - weightBefore(lastSliceOf(run) + 1)) / (double) Math.max(1, busyMillis());
  }

  double partOf(Run run) {
    return 1 - partBefore(run) - partAfter(run);
  }

  /**
   * A group's usual writes per millisecond, before and after a run. Empty if the group was hardly
   * in use at other times.
   */
  OptionalDouble usualRate(Group group, Run except) {
    int firstExcepted = firstSliceOf(except);
    int lastExcepted = lastSliceOf(except);
    List<Integer> others = new ArrayList<>();
    long weight = 0;
    for (int i = firstSliceOf(group.run), last = lastSliceOf(group.run); i <= last; i++) {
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

  /** The median of a rare group may be 0. So this is the mean, with bursts cut off. */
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

  private int firstSliceOf(Run run) {
    return slicesEndingBefore(run.firstRevision);
  }

  private int lastSliceOf(Run run) {
    return Math.max(
        slicesEndingBefore(run.lastRevision), slicesEndingBefore(run.lastRevision + 1) - 1);
  }

  private int slicesEndingBefore(long revision) {
    int slices = 0;
    while (slices < count && lastRevisions[slices] < revision) {
      slices++;
    }
    return slices;
  }
}
