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
        long seconds = Long.parseLong(info.getOrDefault("history_horizon_time_ms", "0")) / 1000;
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
