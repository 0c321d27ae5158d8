package heartwood.server.admin.http;

import heartwood.engine.cache.CacheStatus;
import heartwood.server.report.NodeStatistics.CacheCounts;

/** The metrics of the cache. Stateless. */
final class CacheMetrics {
  private CacheMetrics() {}

  static void write(MetricFamilies families, CacheStatus cache, CacheCounts counts) {
    families.gauge("cache_used_bytes", "The stored size of the cache keys", cache.bytes());
    families.gauge("cache_keys", "The number of cache keys", cache.keys());
    families.gauge(
        "cache_max_bytes", "cache-max-bytes; 0 for no limit", cache.settings().maxBytes());
    families.gauge(
        "cache_limit_bytes",
        "The size above which keys are evicted: cache-max-bytes, or less if space is short",
        cache.limitBytes());
    families.counter(
        "cache_hits_total", "Reads of existing cache keys on this node", counts.hits());
    families.counter(
        "cache_misses_total", "Reads of missing cache keys on this node", counts.misses());
    families.counter(
        "cache_evicted_keys_total",
        "Evicted keys; every node counts the same evictions",
        counts.evictedKeys());
  }
}
