package heartwood.server.replication.read;

import heartwood.engine.keyspace.limit.MemoryBounds;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The slots of one pool of readers, and the long reads that wait for one. Thread-safe. */
final class ReadSlots {
  private final Readers.Pool pool;

  /** Invariant: it is empty while a slot is free. */
  private final Queue<LongRead> awaitingSlot = new ArrayDeque<>();

  private int freeSlots;

  ReadSlots(Readers.Pool pool) {
    this.pool = pool;
    freeSlots = pool.slots();
  }

  Executor threads() {
    return pool.threads();
  }

  /**
   * The size above which a read must wait until no other large read runs. It falls as the slots
   * rise, so that a pool's memory stays the same.
   */
  long largeReadBytes() {
    return (long) MemoryBounds.LARGE_READ_BYTES
        * Readers.LONG_READ_SLOTS
        / Math.max(Readers.LONG_READ_SLOTS, pool.slots());
  }

  synchronized boolean tryTake() {
    boolean isFree = freeSlots > 0;
    freeSlots -= isFree ? 1 : 0;
    return isFree;
  }

  /**
   * Queues a read that needs a slot. Returns the read that the calling thread runs next, or null.
   */
  synchronized @Nullable LongRead await(LongRead read) {
    awaitingSlot.add(read);
    return nextWithSlot();
  }

  /**
   * Frees the slot of a finished read. Returns the read that the calling thread runs next, or null.
   */
  synchronized @Nullable LongRead passOn(LongRead read) {
    freeSlots += read.hasSlot() ? 1 : 0;
    return nextWithSlot();
  }

  /** A waiting read that the calling thread must now run, or null. */
  private @Nullable LongRead nextWithSlot() {
    if (awaitingSlot.isEmpty() || !tryTake()) {
      // A read whose client has left needs no slot to end.
      LongRead abandoned =
          awaitingSlot.stream().filter(LongRead::isAbandoned).findAny().orElse(null);
      awaitingSlot.remove(abandoned);
      return abandoned;
    }
    LongRead next = awaitingSlot.remove();
    next.giveSlot();
    return next;
  }
}
