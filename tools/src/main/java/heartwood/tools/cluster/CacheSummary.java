package heartwood.tools.cluster;

import static heartwood.tools.client.Words.infoNumber;

import heartwood.server.report.NodeReport.Cache;
import heartwood.tools.console.Progress;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The cache of a cluster, from the INFO of its members. Immutable.
 *
 * @param infos the fields of each member that has replied
 */
record CacheSummary(List<Map<String, String>> infos) {
  private static final String OWN_LIMIT = "cache-max-bytes";
  private static final Pattern KEY = Pattern.compile("db=(\\d+),key=(.*)");

  /**
   * Null without a cache. Each node counts only the reads that it has answered, so those add up.
   * But each applies all evictions, so the node that has run longest has counted most.
   */
  @Nullable Cache figures() {
    List<Map<String, String>> known =
        infos.stream().filter(info -> "1".equals(info.get("cache_enabled"))).toList();
    if (known.isEmpty()) {
      return null;
    }
    Map<String, String> counted =
        known.stream()
            .filter(info -> infoNumber(info, "cache_counted") == 1)
            .findFirst()
            .orElse(known.get(0));
    return new Cache(
        infoNumber(counted, "cache_used_bytes"),
        infoNumber(counted, "cache_max_bytes"),
        infoNumber(counted, "cache_used_keys"),
        infoNumber(counted, "cache_counted") == 1,
        numbers("cache_hits").sum(),
        numbers("cache_misses").sum(),
        numbers("cache_evicted_keys").max().orElse(0));
  }

  private LongStream numbers(String field) {
    return infos.stream().mapToLong(info -> infoNumber(info, field));
  }

  /** No line without a cache. */
  List<String> lines() {
    Cache cache = figures();
    if (cache == null) {
      return List.of();
    }
    long reads = cache.hits() + cache.misses();
    return List.of(
        String.format(
            Locale.ROOT,
            "Cache: %s%s %s, %,d %s, %s, %,d evicted.%s",
            cache.isCounted() ? "" : "at least ",
            Progress.bytesText(cache.bytes()),
            cache.maxBytes() == 0
                ? "without a limit"
                : "of " + Progress.bytesText(cache.maxBytes()),
            cache.keys(),
            cache.keys() == 1 ? "key" : "keys",
            reads == 0
                ? "no reads"
                : "hit rate " + Math.floor(1e3 * cache.hits() / reads) / 10 + " %",
            cache.evictedKeys(),
            lackOfSpace()));
  }

  /** A sentence if a disk or max-data-bytes keeps the cache below its limit; otherwise empty. */
  private String lackOfSpace() {
    return infos.stream()
        .filter(info -> !info.getOrDefault("cache_limited_by", OWN_LIMIT).equals(OWN_LIMIT))
        .min(Comparator.comparingLong(info -> infoNumber(info, "cache_limit_bytes")))
        .map(
            info ->
                " %s limits it to %s."
                    .formatted(
                        "disk".equals(info.get("cache_limited_by")) ? "A disk" : "max-data-bytes",
                        Progress.bytesText(infoNumber(info, "cache_limit_bytes"))))
        .orElse("");
  }

  /** A warning names no key. INFO does, if the user may read that key. */
  List<String> keyLines() {
    return Stream.of(
            linesOf("cache_blocked_key", "The cache key that a client has blocked on"),
            linesOf("cache_popped_key", "The cache key that a client has popped from"),
            linesOf("cache_evicted_set", "The set without an expiry that was evicted"))
        .flatMap(List::stream)
        .toList();
  }

  private List<String> linesOf(String field, String label) {
    return infos.stream()
        .map(info -> KEY.matcher(info.getOrDefault(field, "")))
        .filter(Matcher::matches)
        .map(key -> "%s: %s in database %s.".formatted(label, key.group(2), key.group(1)))
        .distinct()
        .toList();
  }
}
