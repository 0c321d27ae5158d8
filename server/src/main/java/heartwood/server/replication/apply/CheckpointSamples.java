package heartwood.server.replication.apply;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Remembers the value that a counter had at the last checkpoint, so that it can be compared with
 * the size of the pages on disk, which also dates from then. Confined to the apply thread.
 */
final class CheckpointSamples {
  private static final int MAX_SAMPLES = 4096;

  private record Sample(long index, long value) {}

  /** Invariant: never empty, and in the order of the entries. */
  private final Deque<Sample> samples = new ArrayDeque<>();

  CheckpointSamples(long index, long value) {
    samples.add(new Sample(index, value));
  }

  /**
   * Records the value after the entry at an index, if it differs from the last sample by more than
   * {@code step}.
   */
  void add(long index, long value, long step) {
    if (Math.abs(value - samples.getLast().value) > step) {
      if (samples.size() == MAX_SAMPLES) {
        samples.removeLast();
      }
      samples.add(new Sample(index, value));
    }
  }

  /**
   * The value after the entry at a checkpoint's index. Drops the samples that no later checkpoint
   * needs.
   */
  long at(long index) {
    Sample found = samples.removeFirst();
    while (!samples.isEmpty() && samples.getFirst().index <= index) {
      found = samples.removeFirst();
    }
    samples.addFirst(found);
    return found.value;
  }
}
