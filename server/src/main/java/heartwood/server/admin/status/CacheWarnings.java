package heartwood.server.admin.status;

import static heartwood.server.report.NodeReport.Warning.Severity.NOTICE;
import static heartwood.server.report.NodeReport.Warning.Severity.WARNING;

import heartwood.engine.cache.CacheStatus;
import heartwood.engine.cache.SpaceLimit;
import heartwood.engine.keyspace.CacheHazards.Sign;
import heartwood.server.report.NodeReport.Warning;
import heartwood.server.report.NodeStatistics;
import heartwood.server.report.NodeStatistics.CacheQueue;
import heartwood.server.report.NodeStatistics.CacheSigns;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Warnings} about the cache. They name no key and no pattern, because not everyone who
 * sees the status may read the data. Immutable.
 *
 * @param isExhausted whether this node leads, and has found too few keys to evict
 */
record CacheWarnings(
    CacheStatus cache, boolean isExhausted, @Nullable CacheQueue queue, CacheSigns signs) {

  static List<Warning> of(NodeStatistics statistics) {
    CacheStatus cache = statistics.cache();
    if (cache.settings().isUnset()) {
      return List.of();
    }
    return new CacheWarnings(
            cache, statistics.isCacheExhausted(), statistics.cacheQueue(), statistics.cacheSigns())
        .find();
  }

  List<Warning> find() {
    List<Warning> found = new ArrayList<>();
    checkQueues(found);
    checkTags(found);
    if (!cache.settings().namesKeys()) {
      checkLimitWithoutKeys(found);
    } else if (cache.settings().maxBytes() == 0) {
      checkKeysWithoutLimit(found);
    } else if (cache.isCounted()) {
      checkEviction(found);
      checkSpace(found);
    }
    return found;
  }

  private void checkQueues(List<Warning> found) {
    Sign popped = signs.popped();
    if (queue != null) {
      found.add(ofQueue("blocked on", queue.database()));
    } else if (popped != null) {
      found.add(ofQueue("popped from", popped.database()));
    }
  }

  private static Warning ofQueue(String use, int database) {
    return new Warning(
        Warning.CACHE_HAS_QUEUE,
        WARNING,
        null,
        "A client has "
            + use
            + " a cache key in database "
            + database
            + ". That key is probably a queue, whose jobs can be evicted and have no history.",
        "INFO cache on the leader names the key. Change cache-keys or cache-databases so that they leave it out, or give the queue another database.");
  }

  private void checkTags(List<Warning> found) {
    Sign set = signs.evictedSet();
    if (set != null) {
      found.add(
          new Warning(
              "CacheEvictsSets",
              WARNING,
              null,
              "A set without an expiry was evicted in database "
                  + set.database()
                  + ". If it listed the entries of a tag, flushing that tag leaves stale entries.",
              "If the application uses tags, run CONFIG SET cache-evicts expiring, give all entries an expiry, and clear the cache once. Otherwise give such sets an expiry."));
    }
  }

  private void checkLimitWithoutKeys(List<Warning> found) {
    if (cache.settings().maxBytes() > 0) {
      found.add(
          new Warning(
              "CacheWithoutKeys",
              WARNING,
              null,
              "cache-max-bytes is set, but no setting names cache keys, so nothing is evicted.",
              "Run CONFIG SET cache-keys PREFIX:* or CONFIG SET cache-databases NUMBER."
                  + " All matching keys lose their history, with or without an expiry."));
    }
  }

  /** An operator may want to see the size first, or rely on expiries. */
  private void checkKeysWithoutLimit(List<Warning> found) {
    if (cache.keys() > 0) {
      found.add(
          new Warning(
              "CacheWithoutLimit",
              NOTICE,
              null,
              "The cache has no limit, so nothing is evicted.",
              "Run CONFIG SET cache-max-bytes SIZE, unless all its keys expire soon enough."));
    }
  }

  /** If all keys may go, a search that finds too few has only raced with writes. */
  private void checkEviction(List<Warning> found) {
    if (cache.isOverLimit()
        && cache.settings().evictsOnlyExpiring()
        && (isExhausted || cache.evictableKeys() == 0)) {
      found.add(
          new Warning(
              Warning.CACHE_OVER_LIMIT,
              WARNING,
              null,
              "The cache is over cache-max-bytes, and too few of its keys have an expiry to be evicted. It can fill the disk.",
              "Give its keys an expiry, raise cache-max-bytes, or run CONFIG SET cache-evicts all."));
    }
  }

  private void checkSpace(List<Warning> found) {
    if (cache.isLimitedBySpace()) {
      SpaceLimit space = cache.space();
      found.add(
          new Warning(
              "CacheLimitTooHigh",
              NOTICE,
              space.isOfDisk() ? space.node() : null,
              (space.isOfDisk() ? "The disk of " + space.node() : "The setting max-data-bytes")
                  + " keeps the cache below cache-max-bytes, so keys are evicted earlier.",
              "For a larger cache, "
                  + (space.isOfDisk() ? "enlarge the disk." : "raise max-data-bytes.")
                  + " To end this notice, lower cache-max-bytes."));
    }
  }
}
