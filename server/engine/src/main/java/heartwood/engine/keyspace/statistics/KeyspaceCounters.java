package heartwood.engine.keyspace.statistics;

import heartwood.engine.keyspace.event.BusiestKeys;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the keys that reads found or missed on this node, the reads that readers have answered,
 * the expired and evicted keys, the expired fields, the rollbacks, the unlogged writes, the bytes
 * that keys write, and the waits for checkpoints. Thread-safe.
 */
public final class KeyspaceCounters {
  public final LongAdder hits = new LongAdder();
  public final LongAdder misses = new LongAdder();
  public final LongAdder cacheHits = new LongAdder();
  public final LongAdder cacheMisses = new LongAdder();
  public final LongAdder evictedKeys = new LongAdder();
  public final LongAdder parallelReads = new LongAdder();
  public final LongAdder expiredKeys = new LongAdder();
  public final LongAdder expiredFields = new LongAdder();
  public final LongAdder evictedScripts = new LongAdder();
  public final LongAdder rollbacks = new LongAdder();
  public final LongAdder unloggedWrites = new LongAdder();
  public final LongAdder checkpointWaits = new LongAdder();
  public final LongAdder checkpointWaitNanos = new LongAdder();

  /** Entries that have passed their step budget. Never reset. */
  public final LongAdder cuts = new LongAdder();

  /** Commands that have failed because of a bug. Never reset, so that an alert sees them. */
  public final LongAdder internalErrors = new LongAdder();

  /** Queues of blocked clients that a bug has left waiting beside an element. Never reset. */
  public final LongAdder missedWakeUps = new LongAdder();

  private final BusiestKeys busiestKeys = new BusiestKeys();

  /** Called after a read that looked up keys. */
  public void onRead(int found, int missed) {
    hits.add(found);
    misses.add(missed);
  }

  /** The same for the cache keys among them. */
  public void onCacheRead(int found, int missed) {
    if (found > 0) {
      cacheHits.add(found);
    }
    if (missed > 0) {
      cacheMisses.add(missed);
    }
  }

  public void onExpired(long keys, long fields) {
    expiredKeys.add(keys);
    expiredFields.add(fields);
  }

  /** Called after the apply thread had to wait for a checkpoint. */
  public void onCheckpointWait(long nanos) {
    checkpointWaits.increment();
    checkpointWaitNanos.add(nanos);
  }

  public BusiestKeys busiestKeys() {
    return busiestKeys;
  }

  public void reset() {
    busiestKeys.reset();
    hits.reset();
    misses.reset();
    cacheHits.reset();
    cacheMisses.reset();
    evictedKeys.reset();
    parallelReads.reset();
    expiredKeys.reset();
    expiredFields.reset();
    evictedScripts.reset();
    rollbacks.reset();
    unloggedWrites.reset();
    checkpointWaits.reset();
    checkpointWaitNanos.reset();
  }
}
