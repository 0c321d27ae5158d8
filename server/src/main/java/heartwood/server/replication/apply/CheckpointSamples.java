package heartwood.server.replication.apply;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Remembers what a number was at the last checkpoint, because the pages show only that moment.
 * Confined to the apply thread.
 */
final class CheckpointSamples {
  private static final int MAX_SAMPLES = 4096;

  private record Sample(long index, long value) {}

  /** Invariant: never empty, and in the order of the entries. */
  private final Deque<Sample> samples = new ArrayDeque<>();

  CheckpointSamples(long index, long value) {
    samples.add(new Sample(index, value));
  }

  /** Records the number after an entry, if it has changed by more than a step. */
  void add(long index, long value, long step) {
    if (Math.abs(value - samples.getLast().value) > step) {
      if (samples.size() == MAX_SAMPLES) {
        samples.removeLast();
      }
      samples.add(new Sample(index, value));
    }
  }

  /** The number after the last entry of a checkpoint. Drops what no later checkpoint needs. */
  long at(long index) {
    Sample found = samples.removeFirst();
    while (!samples.isEmpty() && samples.getFirst().index <= index) {
      found = samples.removeFirst();
    }
    samples.addFirst(found);
    return found.value;
  }
}
