package heartwood.engine.cache;

import heartwood.engine.keyspace.settings.CacheSettings;

/**
 * The cache as one node sees it after an entry. Immutable.
 *
 * @param bytes the stored size of the cache keys, with the expired ones that no sweep has deleted
 * @param evictableKeys the number of those keys that {@code cache-evicts} allows to be evicted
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

  /** The size above which the leader evicts keys, or 0 if it evicts none. */
  public long limitBytes() {
    return Math.min(settings.maxBytes(), space.bytes());
  }

  /**
   * Whether a lack of space sets a limit below cache-max-bytes, and the cache has filled 7/8 of it.
   */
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

  /**
   * The bytes that the settings allow to be evicted, estimated from the share of evictable keys.
   */
  public long evictableBytes() {
    return !settings.allowsEviction()
        ? 0
        : (long) ((double) bytes * evictableKeys / Math.max(1, keys));
  }

  public boolean isOverLimit() {
    return limitBytes() > 0 && bytes > limitBytes();
  }
}
