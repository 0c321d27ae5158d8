package heartwood.tools.cluster;

import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RedisClient;
import heartwood.tools.client.Words;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names the keys that use up the history. A node's status names no keys, because not everyone who
 * sees it may read the data. So this asks for INFO as the user, which lists only the keys that the
 * user may read. Stateless.
 */
final class HistoryWriters {
  private static final int SHOWN_KEYS = 5;
  private static final Pattern KEY = Pattern.compile("db=(\\d+),key=(.*),written_bytes=(\\d+)");

  private HistoryWriters() {}

  /** A line from the first node that names any key. Every node applies all writes. */
  static Optional<String> line(List<ClientOptions> nodes) {
    return nodes.stream()
        .map(HistoryWriters::ask)
        .filter(keys -> !keys.isEmpty())
        .findFirst()
        .map(keys -> "The keys that write most: " + String.join(", ", keys) + ".");
  }

  private static List<String> ask(ClientOptions node) {
    try (RedisClient client = new RedisClient(node.withTimeout(ClusterStatus.TIMEOUT))) {
      return Words.infoFields(client.call("INFO", "history")).values().stream()
          .map(KEY::matcher)
          .filter(Matcher::matches)
          .limit(SHOWN_KEYS)
          .map(HistoryWriters::describe)
          .toList();
    } catch (IOException e) {
      return List.of(); // The table of members shows why.
    }
  }

  private static String describe(Matcher key) {
    long megabytes = Math.max(1, Long.parseLong(key.group(3)) >> 20);
    String database = key.group(1).equals("0") ? "" : " in database " + key.group(1);
    return key.group(2) + database + " (" + megabytes + " MB)";
  }
}
