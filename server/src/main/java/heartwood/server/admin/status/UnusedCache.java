package heartwood.server.admin.status;

import heartwood.engine.cache.CacheStatus;
import heartwood.engine.keyspace.settings.CacheSettings;
import heartwood.server.report.NodeReport.Warning;
import heartwood.server.report.NodeStatistics;
import heartwood.server.report.NodeStatistics.CacheCounts;
import heartwood.server.report.NodeStatistics.DatabaseStatistics;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Warns if the data grows while no key is a cache key. The application then probably names its
 * entries otherwise, and its cache has no limit. Confined to the sampling thread.
 */
final class UnusedCache {
  // The data has grown if it has gained either of these.
  private static final int GROWN_KEYS = 100;
  private static final int GROWN_BYTES = 4 << 20;

  /**
   * @param bytes the data without its history
   * @param cacheUses the lookups and evictions of cache keys
   */
  record Sample(long keys, long bytes, long cacheUses) {
    static Sample of(NodeStatistics statistics) {
      CacheCounts counts = statistics.cacheCounts();
      return new Sample(
          statistics.databases().stream().mapToLong(DatabaseStatistics::keys).sum(),
          statistics.limitCounts().dataBytes() - statistics.history().bytes(),
          counts.hits() + counts.misses() + counts.evictedKeys());
    }
  }

  private CacheSettings settings = CacheSettings.NONE;
  private @Nullable Sample last;

  /** The last sample at which the cache was in use, or had other keys. */
  private @Nullable Sample start;

  List<Warning> check(CacheStatus cache, Sample now) {
    Sample before = last == null ? now : last;
    if (!cache.settings().namesKeys() || cache.keys() > 0 || now.cacheUses > before.cacheUses) {
      start = now;
    } else if (start == null || !cache.settings().keepsKeysOf(settings)) {
      start = before;
    }
    last = now;
    settings = cache.settings();
    if (!cache.isCounted()
        || (now.keys - start.keys < GROWN_KEYS && now.bytes - start.bytes < GROWN_BYTES)) {
      return List.of();
    }
    return List.of(
        new Warning(
            "CacheMatchesNothing",
            Warning.Severity.WARNING,
            null,
            "The data grows, but no key matches cache-keys or cache-databases. So nothing is evicted.",
            "Run heartwood usage to see how the keys are named, and correct the setting."));
  }
}
