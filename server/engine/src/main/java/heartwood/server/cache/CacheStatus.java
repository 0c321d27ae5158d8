package heartwood.server.cache;

import heartwood.server.keyspace.settings.CacheSettings;

/**
 * The cache as one node sees it after an entry. Immutable.
 *
 * @param bytes the stored size of the cache keys, with the expired ones that no sweep has deleted
 * @param evictableKeys those of the keys that {@code cache-evicts} allows to evict
 * @param isCounted whether the first count has ended. Until then, the numbers are too low
 */
public record CacheStatus(
    CacheSettings settings, long bytes, long keys, long evictableKeys, boolean isCounted) {
  public static final CacheStatus NONE = new CacheStatus(CacheSettings.NONE, 0, 0, 0, true);

  public boolean isOverLimit() {
    return settings.maxBytes() > 0 && bytes > settings.maxBytes();
  }
}
