package heartwood.server.dispatch.blocking;

import heartwood.engine.command.BlockingRequest;
import heartwood.engine.keyspace.limit.KeptMemory;
import heartwood.server.dispatch.blocking.WaitQueue.Place;
import heartwood.server.dispatch.blocking.WaitQueue.Rivals;
import heartwood.server.dispatch.client.WaitedKey;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The queues of all keys that clients wait for. Confined to the raft loop, except where a method
 * says any thread.
 */
final class WaitQueues {
  /**
   * The table's entry for a key with several queues. Invariant: at least two, because a single
   * queue is an entry itself.
   */
  private record Several(TreeMap<Rivals, WaitQueue> queues) implements KeyTable.Entry {
    @Override
    public WaitedKey key() {
      return queues.firstEntry().getValue().key();
    }
  }

  /**
   * The heap of each queue of a key after its first. It is counted here, because the client's own
   * node cannot know of the other queues.
   */
  private static final int FURTHER_QUEUE_BYTES = 128;

  /** A command may add this many such queues even if memory is short. */
  private static final int SURE_FURTHER_QUEUES = 40;

  private final KeyTable byKey = new KeyTable();
  private final KeptMemory memory;
  private final AtomicInteger groupKeyCount = new AtomicInteger();
  private volatile int keyCount;
  private long readerCount;

  WaitQueues(KeptMemory memory) {
    this.memory = memory;
  }

  /**
   * Gives a new client a place at the end of the queue of each of its next keys. Returns false if
   * memory runs out, and then the client must be removed.
   */
  boolean tryAdd(Waiter waiter, int placeCount) {
    int from = waiter.places.size();
    int furtherCount = from == 0 ? 0 : SURE_FURTHER_QUEUES;
    BlockingRequest asked = waiter.asked();
    String type = waiter.spec().facts().group();
    boolean isReader = !waiter.spec().isWrite();
    Rivals rivals =
        new Rivals(asked.group(), isReader ? readerCount++ : asked.minIdleMillis(), type);
    for (int i = from; i < from + placeCount; i++) {
      WaitedKey key = waiter.key(i);
      KeyTable.Entry entry = byKey.get(key);
      WaitQueue queue = find(entry, rivals);
      if (queue != null && isReader) { // It names the key twice, perhaps with another id.
        rivals = new Rivals(null, readerCount++, type);
        queue = null;
      }
      if (queue == null) {
        if (entry != null && ++furtherCount > SURE_FURTHER_QUEUES && !memory.fitsLarge()) {
          return false;
        }
        queue = new WaitQueue(rivals);
        waiter.places.add(queue.add(waiter, i));
        open(key, entry, queue);
      } else {
        waiter.places.add(queue.add(waiter, i));
      }
    }
    keyCount = byKey.size();
    return true;
  }

  private static @Nullable WaitQueue find(KeyTable.@Nullable Entry entry, Rivals rivals) {
    if (entry instanceof Several several) {
      return several.queues().get(rivals);
    }
    return entry instanceof WaitQueue only && only.rivals.equals(rivals) ? only : null;
  }

  private void open(WaitedKey key, KeyTable.@Nullable Entry entry, WaitQueue queue) {
    if (hasGroup(queue) && !hasGroup(entry)) {
      groupKeyCount.incrementAndGet();
    }
    if (entry == null) {
      byKey.put(key, queue);
      return;
    }
    memory.add(FURTHER_QUEUE_BYTES);
    if (entry instanceof WaitQueue only) {
      byKey.put(key, new Several(new TreeMap<>(Map.of(only.rivals, only, queue.rivals, queue))));
    } else {
      ((Several) entry).queues().put(queue.rivals, queue);
    }
  }

  /** Removes the place of a client that has ended, and its queue if that becomes empty. */
  void remove(Place place) {
    if (place.queue.hasOnly(place)) {
      close(place.queue); // First, because an empty queue does not know its key.
    }
    place.queue.remove(place);
    keyCount = byKey.size();
  }

  private void close(WaitQueue queue) {
    WaitedKey key = queue.key();
    if (byKey.get(key) instanceof Several several) {
      several.queues().remove(queue.rivals);
      memory.add(-FURTHER_QUEUE_BYTES);
      if (several.queues().size() == 1) {
        byKey.put(key, several.queues().firstEntry().getValue());
      }
    } else {
      byKey.remove(key);
    }
    if (hasGroup(queue) && !hasGroup(byKey.get(key))) {
      groupKeyCount.decrementAndGet();
    }
  }

  private static boolean hasGroup(KeyTable.@Nullable Entry entry) {
    return entry instanceof Several several
        ? several.queues().lastKey().group() != null // The queues of groups come last.
        : entry instanceof WaitQueue only && only.rivals.group() != null;
  }

  /** The queues of a key. The caller must not keep them. */
  Collection<WaitQueue> of(WaitedKey key) {
    KeyTable.Entry entry = byKey.get(key);
    if (entry instanceof Several several) {
      return several.queues().values();
    }
    return entry instanceof WaitQueue only ? List.of(only) : List.of();
  }

  /** The queues of one consumer group of a key. The caller must not keep them. */
  Collection<WaitQueue> of(WaitedKey key, ByteBuffer group) {
    KeyTable.Entry entry = byKey.get(key);
    if (entry instanceof Several several) {
      return several
          .queues()
          .subMap(new Rivals(group, Long.MIN_VALUE, ""), new Rivals(group, Long.MAX_VALUE, "~"))
          .values();
    }
    return entry instanceof WaitQueue only && group.equals(only.rivals.group())
        ? List.of(only)
        : List.of();
  }

  /** See {@link KeyTable#mayContain}. Any thread. */
  boolean mayHave(WaitedKey key) {
    return byKey.mayContain(key);
  }

  /** How many keys clients wait for. Any thread. */
  int keyCount() {
    return keyCount;
  }

  /** How many keys consumer groups wait for. Any thread. */
  int groupKeyCount() {
    return groupKeyCount.get();
  }
}
