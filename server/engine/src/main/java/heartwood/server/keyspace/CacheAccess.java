package heartwood.server.keyspace;

import org.jspecify.annotations.Nullable;

/**
 * Reports the lookups and writes of cache keys to a {@link CacheListener}, and counts the lookups
 * of a command. Without a listener it does nothing, as in trials, exports and views of the past.
 * Confined to the thread of its keyspace.
 */
public final class CacheAccess {
  private final Keyspace keyspace;
  private @Nullable CacheListener listener;
  private boolean isTouching = true;
  private int foundCount;
  private int missedCount;

  CacheAccess(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /** Sets or removes the listener, between two revisions. */
  public void listener(@Nullable CacheListener newListener) {
    listener = newListener;
  }

  void followSnapshotOf(CacheAccess other) {
    listener = other.listener;
  }

  void begin() {
    foundCount = 0;
    missedCount = 0;
  }

  /** Says whether the lookups that follow are uses of their keys. Returns the earlier choice. */
  public boolean touch(boolean isNow) {
    boolean wasTouching = isTouching;
    isTouching = isNow;
    return wasTouching;
  }

  /** How many lookups of the present command found a cache key. */
  public int foundCount() {
    return foundCount;
  }

  /** How many lookups of the present command missed a cache key. */
  public int missedCount() {
    return missedCount;
  }

  void onLookup(KeyEntry entry) {
    CacheListener cache = isTouching ? listenerOf(entry) : null;
    if (cache == null) {
      return;
    }
    if (entry.exists()) {
      foundCount++;
      cache.onUse(entry.rawKey);
    } else {
      missedCount++;
    }
  }

  void onSave(KeyEntry entry, byte @Nullable [] row) {
    CacheListener cache = listenerOf(entry);
    if (cache != null) {
      cache.onSave(entry.rawKey, entry.isStored, row, keyspace.writes());
    }
  }

  /** The rows of a new object are measured when a key is saved with it. */
  void onElement(KeyEntry entry, byte[] elementKey, byte @Nullable [] value) {
    CacheListener cache = listenerOf(entry);
    if (cache != null
        && !entry.isDraft
        && KeyLayout.objectIdOf(elementKey) == entry.storedObjectId) {
      cache.onElement(entry.rawKey, elementKey, value, keyspace.writes());
    }
  }

  void onUnlink(KeyEntry entry, byte[] from, byte[] to) {
    CacheListener cache = listenerOf(entry);
    if (cache != null && !entry.isDraft) {
      cache.onUnlink(entry.rawKey, from, to, keyspace.writes());
    }
  }

  void keep() {
    if (listener != null) {
      listener.keep();
    }
  }

  void discard() {
    if (listener != null) {
      listener.discard();
    }
  }

  private @Nullable CacheListener listenerOf(KeyEntry entry) {
    return listener != null
            && keyspace
                .history()
                .cache()
                .covers(keyspace.databases().numberOf(entry.counts), entry.key)
        ? listener
        : null;
  }
}
