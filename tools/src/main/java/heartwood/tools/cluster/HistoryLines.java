package heartwood.tools.cluster;

import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RedisClient;
import heartwood.tools.client.Words;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Says how far history reaches, and which keys use it up. A node's status names no keys, because
 * not everyone who sees it may read the data. So this asks for INFO as the user, which lists only
 * the keys that the user may read. Stateless.
 */
final class HistoryLines {
  private static final int SHOWN_KEYS = 5;
  private static final Pattern KEY = Pattern.compile("db=(\\d+),key=(.*),written_bytes=(\\d+)");

  /** The values of space_step, the last one first, and what they mean. */
  private static final List<Map.Entry<String, String>> STEPS =
      List.of(
          Map.entry("refuse-writes", "writes that add data are refused"),
          Map.entry("refuse-cache-writes", "writes to the cache are refused"),
          Map.entry("empty-cache", "the cache shrinks as far as it must"),
          Map.entry("drop-history", "the oldest history is dropped"),
          Map.entry("shrink-cache", "the cache stays below its limit"));

  private HistoryLines() {}

  /** A line from the first node that names any key. Every node applies all writes. */
  static Optional<String> writers(List<Map<String, String>> histories) {
    return histories.stream()
        .map(HistoryLines::keysOf)
        .filter(keys -> !keys.isEmpty())
        .findFirst()
        .map(keys -> "The keys that write most: " + String.join(", ", keys) + ".");
  }

  private static List<String> keysOf(Map<String, String> info) {
    return info.values().stream()
        .map(KEY::matcher)
        .filter(Matcher::matches)
        .limit(SHOWN_KEYS)
        .map(HistoryLines::describe)
        .toList();
  }

  /** How far history reaches, and why. Empty until a limit has dropped some of it. */
  static Optional<String> reach(List<Map<String, String>> histories) {
    for (Map<String, String> info : histories) {
      String limit = info.get("history_limited_by");
      if (limit != null) {
        long seconds = Words.infoNumber(info, "history_horizon_time_ms") / 1000;
        String line =
            "History reaches back to "
                + Instant.ofEpochSecond(seconds)
                + " (limit: "
                + limit
                + ").";
        return seconds == 0 ? Optional.empty() : Optional.of(line);
      }
    }
    return Optional.empty();
  }

  /** The last step of giving way that any node has reached. Empty while space is not short. */
  static Optional<String> shortage(List<Map<String, String>> histories) {
    for (Map.Entry<String, String> step : STEPS) {
      for (Map<String, String> info : histories) {
        if (step.getKey().equals(info.get("space_step"))) {
          String cause = "disk".equals(info.get("space_limited_by")) ? "A disk" : "max-data-bytes";
          return Optional.of(
              "%s leaves too little space, so %s (%s)."
                  .formatted(cause, step.getValue(), step.getKey()));
        }
      }
    }
    return Optional.empty();
  }

  /** The fields that the other methods and {@link CacheSummary} read. Empty without a reply. */
  static Map<String, String> ask(ClientOptions node) {
    try (RedisClient client = new RedisClient(node)) {
      return Words.infoFields(client.call("INFO", "history", "cache"));
    } catch (IOException e) {
      return Map.of(); // The table of members shows why.
    }
  }

  private static String describe(Matcher key) {
    long megabytes = Math.max(1, Long.parseLong(key.group(3)) >> 20);
    String database = key.group(1).equals("0") ? "" : " in database " + key.group(1);
    return key.group(2) + database + " (" + megabytes + " MB)";
  }
}
