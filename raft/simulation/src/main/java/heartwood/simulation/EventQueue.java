package heartwood.simulation;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * All future events, ordered by virtual time. Events at the same time keep the order in which they
 * were scheduled. Confined to the simulation.
 *
 * <p>A heap with four children per node, in arrays of numbers. There are thousands of events at a
 * time, mostly timeouts of clients, and each step removes one and adds a few.
 */
public final class EventQueue {
  private static final int CHILDREN = 4;

  /** Invariant: no event comes before its parent. */
  private long[] atMicros = new long[256];

  private long[] sequences = new long[256];
  private @Nullable Runnable[] actions = new Runnable[256];
  private int count;
  private long nowMicros;
  private long nextSequence;

  public long nowMicros() {
    return nowMicros;
  }

  public void schedule(long delayMicros, Runnable action) {
    if (count == atMicros.length) {
      atMicros = Arrays.copyOf(atMicros, count * 2);
      sequences = Arrays.copyOf(sequences, count * 2);
      actions = Arrays.copyOf(actions, count * 2);
    }
    long at = nowMicros + Math.max(0, delayMicros);
    int place = count++;
    while (place > 0) {
      int parent = (place - 1) / CHILDREN;
      if (atMicros[parent] <= at) {
        break; // On a tie the parent stays first, because it was scheduled earlier.
      }
      move(parent, place);
      place = parent;
    }
    put(place, at, nextSequence++, action);
  }

  /**
   * Removes the next event and sets the time to that of the event. Null if there are no more
   * events.
   */
  public @Nullable Runnable next() {
    if (count == 0) {
      return null;
    }
    Runnable action = actions[0];
    nowMicros = atMicros[0];
    count--;
    if (count > 0) {
      sink(atMicros[count], sequences[count], actions[count]);
    }
    actions[count] = null;
    return action;
  }

  /** Sifts the last event down from the vacant root to its place in the heap. */
  private void sink(long at, long sequence, @Nullable Runnable action) {
    int place = 0;
    int child = firstOf(1);
    while (child < count && isBefore(child, at, sequence)) {
      move(child, place);
      place = child;
      child = firstOf(place * CHILDREN + 1);
    }
    put(place, at, sequence, action);
  }

  /** The earliest of the children, given the leftmost one. */
  private int firstOf(int leftmost) {
    int first = leftmost;
    int end = Math.min(leftmost + CHILDREN, count);
    for (int child = leftmost + 1; child < end; child++) {
      if (isBefore(child, atMicros[first], sequences[first])) {
        first = child;
      }
    }
    return first;
  }

  private boolean isBefore(int place, long at, long sequence) {
    return atMicros[place] < at || (atMicros[place] == at && sequences[place] < sequence);
  }

  private void move(int from, int to) {
    put(to, atMicros[from], sequences[from], actions[from]);
  }

  private void put(int place, long at, long sequence, @Nullable Runnable action) {
    atMicros[place] = at;
    sequences[place] = sequence;
    actions[place] = action;
  }
}
