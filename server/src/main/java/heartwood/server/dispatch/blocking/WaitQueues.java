package heartwood.server.dispatch.blocking;

import heartwood.server.command.BlockingRequest;
import heartwood.server.dispatch.blocking.WaitQueue.Place;
import heartwood.server.dispatch.blocking.WaitQueue.Rivals;
import heartwood.server.dispatch.client.WaitedKey;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** The queues of all keys that clients wait for. Confined to the raft loop, except for keys. */
final class WaitQueues {
  private final Map<WaitedKey, TreeMap<Rivals, WaitQueue>> byKey = new ConcurrentHashMap<>();
  private final Set<WaitedKey> groupKeys = ConcurrentHashMap.newKeySet();
  private long readerPlaceCount;

  /** Gives a new client a place at the end of the queue of each of its keys. */
  void add(Waiter waiter) {
    BlockingRequest asked = waiter.asked();
    String type = waiter.spec().facts().group();
    Rivals shared = new Rivals(asked.group(), asked.minIdleMillis(), type);
    for (int i = 0; i < asked.keyCount(); i++) {
      WaitedKey key = WaitedKey.at(asked.firstKey() + i, waiter.args(), waiter.database());
      Rivals rivals = waiter.spec().isWrite() ? shared : new Rivals(null, readerPlaceCount++, type);
      WaitQueue queue =
          byKey
              .computeIfAbsent(key, absent -> new TreeMap<>())
              .computeIfAbsent(rivals, absent -> new WaitQueue(key, absent));
      waiter.places.add(queue.add(waiter, i));
      if (asked.group() != null) {
        groupKeys.add(key);
      }
    }
  }

  /** Removes a client that has ended, and the queues that it leaves empty. */
  void remove(Waiter waiter) {
    for (Place place : waiter.places) {
      WaitQueue queue = place.queue;
      queue.remove(place);
      TreeMap<Rivals, WaitQueue> queues = queue.first() == null ? byKey.get(queue.key) : null;
      if (queues != null && queues.remove(queue.rivals, queue) && queues.isEmpty()) {
        byKey.remove(queue.key);
      }
      // The queues of groups come last.
      if (queues != null && (queues.isEmpty() || queues.lastKey().group() == null)) {
        groupKeys.remove(queue.key);
      }
    }
  }

  /** The queues of a key. The caller must not keep them. */
  Collection<WaitQueue> of(WaitedKey key) {
    TreeMap<Rivals, WaitQueue> queues = byKey.get(key);
    return queues == null ? List.of() : queues.values();
  }

  /** The queues of one consumer group of a key. The caller must not keep them. */
  Collection<WaitQueue> of(WaitedKey key, ByteBuffer group) {
    TreeMap<Rivals, WaitQueue> queues = byKey.get(key);
    return queues == null
        ? List.of()
        : queues
            .subMap(new Rivals(group, Long.MIN_VALUE, ""), new Rivals(group, Long.MAX_VALUE, "~"))
            .values();
  }

  /** A view of the keys that clients wait for, which any thread may read. */
  Set<WaitedKey> keys() {
    return Collections.unmodifiableSet(byKey.keySet());
  }

  /** The same for the keys that consumer groups wait for. */
  Set<WaitedKey> groupKeys() {
    return Collections.unmodifiableSet(groupKeys);
  }
}
