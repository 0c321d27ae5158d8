package heartwood.server.dispatch.blocking;

import heartwood.engine.keyspace.event.WriteListener;
import heartwood.server.dispatch.client.WaitedKey;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Collects the writes of an entry to keys that clients wait for, and signals their queues once the
 * entry is applied. Confined to the apply thread.
 *
 * <p>No write is missed: a key is in {@link WaitQueues} before its first check is sent here.
 */
final class KeySignals implements WriteListener {
  private final WaitQueues queues;
  private final Waiters waiters;
  private final Executor raftLoop;
  private final Consumer<WaitQueue> signal;

  /**
   * The written keys, each with its consumer groups that have changed. An empty set wakes all
   * clients of the key.
   */
  private Map<WaitedKey, Set<ByteBuffer>> written = new LinkedHashMap<>();

  private BitSet replacedDatabases = new BitSet();

  /**
   * @param signal called on the raft loop
   */
  KeySignals(WaitQueues queues, Waiters waiters, Executor raftLoop, Consumer<WaitQueue> signal) {
    this.queues = queues;
    this.waiters = waiters;
    this.raftLoop = raftLoop;
    this.signal = signal;
  }

  @Override
  public boolean isWanted() {
    return queues.keyCount() > 0;
  }

  @Override
  public void onWrite(int database, byte[] name, byte @Nullable [] group) {
    WaitedKey key = new WaitedKey(database, ByteBuffer.wrap(name));
    if (!queues.mayHave(key)) {
      return;
    }
    if (group == null) {
      written.put(key, Set.of());
      return;
    }
    Set<ByteBuffer> groups = written.get(key);
    if (groups == null || !groups.isEmpty()) {
      written.computeIfAbsent(key, absent -> new LinkedHashSet<>()).add(ByteBuffer.wrap(group));
    }
  }

  @Override
  public void onReplaced(int database) {
    replacedDatabases.set(database);
  }

  @Override
  public void onApplied() {
    if (!written.isEmpty()) {
      Map<WaitedKey, Set<ByteBuffer>> keys = written;
      written = new LinkedHashMap<>();
      raftLoop.execute(() -> keys.forEach(this::signalKey));
    }
    if (!replacedDatabases.isEmpty()) {
      BitSet databases = replacedDatabases;
      replacedDatabases = new BitSet();
      raftLoop.execute(() -> signalAll(databases));
    }
  }

  /** On the raft loop. */
  private void signalKey(WaitedKey key, Set<ByteBuffer> groups) {
    if (groups.isEmpty()) {
      queues.of(key).forEach(signal);
    }
    groups.forEach(group -> queues.of(key, group).forEach(signal));
  }

  /** On the raft loop. */
  private void signalAll(BitSet databases) {
    for (Waiter waiter : waiters.all()) {
      if (databases.get(waiter.database())) {
        waiter.places.forEach(place -> signal.accept(place.queue));
      }
    }
  }
}
