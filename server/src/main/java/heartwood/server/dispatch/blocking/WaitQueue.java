package heartwood.server.dispatch.blocking;

import heartwood.server.dispatch.blocking.Waiter.State;
import heartwood.server.dispatch.client.WaitedKey;
import heartwood.server.replication.Deadlines.Deadline;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The clients that want the same elements of one key, the oldest first. So one check of the key
 * answers for all of them. Confined to the raft loop.
 */
final class WaitQueue implements KeyTable.Entry {
  /**
   * What the clients of a queue have in common. Those of different queues take no elements from
   * each other. The queues of a consumer group are neighbours in this order.
   *
   * @param variant the idle time of CLAIM; for XREAD, which takes nothing, a number of its own
   * @param type the group of commands, such as {@code list}
   */
  record Rivals(@Nullable ByteBuffer group, long variant, String type)
      implements Comparable<Rivals> {
    private static final Comparator<Rivals> ORDER =
        Comparator.comparing(Rivals::group, Comparator.nullsFirst(ByteBuffer::compareTo))
            .thenComparingLong(Rivals::variant)
            .thenComparing(Rivals::type);

    @Override
    public int compareTo(Rivals other) {
      return this == other ? 0 : ORDER.compare(this, other);
    }
  }

  /** A client's place in the queue of one of its keys. */
  static final class Place {
    final Waiter waiter;
    final WaitQueue queue;

    /** The number of the key within the command. */
    final int keyIndex;

    private @Nullable Place previous;
    private @Nullable Place next;

    private Place(Waiter waiter, WaitQueue queue, int keyIndex) {
      this.waiter = waiter;
      this.queue = queue;
      this.keyIndex = keyIndex;
    }

    @Nullable Place next() {
      return next;
    }

    /** False if the command names the key twice, and has an earlier place in the same queue. */
    boolean isLinked() {
      return previous != null || queue.first == this;
    }

    WaitedKey key() {
      return waiter.key(keyIndex);
    }

    void onStateChanged(State former, State current) {
      if (isLinked()) {
        queue.count(former, -1);
        queue.count(current, 1);
      }
    }
  }

  final Rivals rivals;

  private @Nullable Place first;
  private @Nullable Place last;
  private int idleCount;
  private int takingCount;

  /**
   * Whether the last check has found nothing, and nothing has changed since. Invariant: if this is
   * false and a client is idle, then a check is pending, or a client of the queue is taking, or the
   * key has expired and waits for its sweep.
   */
  boolean isExhausted;

  boolean isCheckPending;

  /** The log time at which the key must be checked again even without a write, or null. */
  @Nullable Deadline<WaitQueue> timer;

  WaitQueue(Rivals rivals) {
    this.rivals = rivals;
  }

  /** The queue must not be empty. */
  @Override
  public WaitedKey key() {
    return Objects.requireNonNull(first).key();
  }

  boolean hasOnly(Place place) {
    return first == place && last == place;
  }

  /** Adds a new client at the end. */
  Place add(Waiter waiter, int keyIndex) {
    Place place = new Place(waiter, this, keyIndex);
    if (last == null) {
      first = place;
    } else if (last.waiter == waiter) {
      return place;
    } else {
      last.next = place;
      isExhausted &= last.waiter.state() != State.ENDED; // SWAPDB signals only live clients.
    }
    place.previous = last;
    last = place;
    count(waiter.state(), 1);
    return place;
  }

  /** Removes a client that has ended. */
  void remove(Place place) {
    if (!place.isLinked()) {
      return;
    }

    if (place.previous == null) {
      first = place.next;
    } else {
      place.previous.next = place.next;
    }
    if (place.next == null) {
      last = place.previous;
    } else {
      place.next.previous = place.previous;
    }
    place.previous = null;
    place.next = null;
  }

  private void count(State state, int more) {
    idleCount += state == State.IDLE ? more : 0;
    takingCount += state.isTaking() ? more : 0;
  }

  @Nullable Place first() {
    return first;
  }

  boolean hasIdle() {
    return idleCount > 0;
  }

  /** The oldest idle client, or null. */
  @Nullable Place firstIdle() {
    return idleFrom(first);
  }

  private @Nullable Place idleFrom(@Nullable Place start) {
    Place place = hasIdle() ? start : null;
    while (place != null && place.waiter.state() != State.IDLE) {
      place = place.next;
    }
    return place;
  }

  /**
   * Serves one idle client for each element that no client is taking already, the oldest first.
   * Returns whether elements are left after that.
   */
  boolean offer(long elementCount) {
    Place place = first;
    while (elementCount > takingCount && (place = idleFrom(place)) != null) {
      place.waiter.serve();
    }
    return elementCount > takingCount;
  }
}
