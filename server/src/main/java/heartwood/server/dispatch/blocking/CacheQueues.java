package heartwood.server.dispatch.blocking;

import heartwood.engine.keyspace.event.BusiestKeys;
import heartwood.engine.keyspace.settings.CacheSettings;
import heartwood.server.report.NodeStatistics.CacheQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Notices clients that block on a cache key. Such a key is probably a queue, whose jobs could be
 * evicted. Confined to the raft loop, except {@link #latest}.
 */
final class CacheQueues {
  /** How long a key is reported. A worker may be busy for long between two blocking commands. */
  private static final long KEPT_NANOS = TimeUnit.HOURS.toNanos(1);

  /** Bounds the work for a command with very many keys. */
  private static final int MAX_KEYS_A_CLIENT = 16;

  private final Supplier<CacheSettings> settings;

  /** The settings under which all waiting clients were checked. */
  private CacheSettings checked = CacheSettings.NONE;

  private volatile @Nullable CacheQueue latest;
  private CacheSettings latestSettings = CacheSettings.NONE;
  private long seenNanos;

  CacheQueues(Supplier<CacheSettings> settings) {
    this.settings = settings;
  }

  /** Null if no client has blocked on a cache key for an hour. Any thread. */
  @Nullable CacheQueue latest() {
    return latest;
  }

  void onBlocked(Waiter waiter, long nowNanos) {
    int keyCount = settings.get().mayCover(waiter.database()) ? waiter.asked().keyCount() : 0;
    for (int i = 0; i < Math.min(keyCount, MAX_KEYS_A_CLIENT); i++) {
      byte[] key = waiter.args().bytes(waiter.asked().firstKey() + i);
      if (tryNote(waiter.database(), key, nowNanos)) {
        return;
      }
    }
  }

  /** Returns false unless the key is a cache key. */
  boolean tryNote(int database, byte[] key, long nowNanos) {
    CacheSettings cache = settings.get();
    if (!cache.covers(database, key)) {
      return false;
    }
    latest = new CacheQueue(database, BusiestKeys.printable(key));
    latestSettings = cache;
    seenNanos = nowNanos;
    return true;
  }

  /**
   * Forgets an outdated key, and checks all waiting clients again after a change of the settings. A
   * client may have blocked before its key became a cache key.
   */
  void tick(Iterable<Waiter> waiters, long nowNanos) {
    CacheSettings cache = settings.get();
    boolean isOutdated =
        latest != null
            && (nowNanos - seenNanos >= KEPT_NANOS || !cache.keepsKeysOf(latestSettings));
    if (isOutdated) {
      latest = null;
    }
    if (isOutdated || !cache.keepsKeysOf(checked)) {
      checked = cache;
      waiters.forEach(each -> onBlocked(each, nowNanos));
    }
  }
}
