package heartwood.engine.cache;

import heartwood.engine.keyspace.settings.CacheSettings;

/**
 * The cache as one node sees it after an entry. Immutable.
 *
 * @param bytes the stored size of the cache keys, with the expired ones that no sweep has deleted
 * @param evictableKeys those of the keys that {@code cache-evicts} allows to evict
 * @param isCounted whether the first count has ended. Until then, the numbers are too low
 * @param space what max-data-bytes and the disks allow
 */
public record CacheStatus(
    CacheSettings settings,
    long bytes,
    long keys,
    long evictableKeys,
    boolean isCounted,
    SpaceLimit space) {
  public static final CacheStatus NONE = new CacheStatus(CacheSettings.NONE, 0, 0, 0, true);

  public CacheStatus(
      CacheSettings settings, long bytes, long keys, long evictableKeys, boolean isCounted) {
    this(settings, bytes, keys, evictableKeys, isCounted, SpaceLimit.NONE);
  }

  /** The size above which the leader evicts keys; 0: it evicts none. */
  public long limitBytes() {
    return Math.min(settings.maxBytes(), space.bytes());
  }

  /** Whether a lack of space keeps the cache below cache-max-bytes. */
  public boolean isLimitedBySpace() {
    return space.bytes() < settings.maxBytes() && bytes >= space.bytes() - space.bytes() / 8;
  }

  /** The setting that limits the cache, or "disk". */
  public String limitedBy() {
    if (!isLimitedBySpace()) {
      return "cache-max-bytes";
    }
    return space.isOfDisk() ? "disk" : "max-data-bytes";
  }

  /** About how much of the cache the settings allow to evict. */
  public long evictableBytes() {
    return !settings.allowsEviction()
        ? 0
        : (long) ((double) bytes * evictableKeys / Math.max(1, keys));
  }

  public boolean isOverLimit() {
    return limitBytes() > 0 && bytes > limitBytes();
  }
}
