package heartwood.tools.backup;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads all that a small node holds. Its names and values must have no spaces. Stateless. */
final class NodeContent {
  static final int DATABASES = 2;

  /** The database of a function library. */
  static final int LIBRARY = -1;

  /**
   * A key, a field of a hash, or a function library.
   *
   * @param goneMillis when it expires, alone or with its key
   */
  record Item(int database, String name, String value, long goneMillis) {
    @Override
    public String toString() {
      return database + " " + name + " " + value.replaceAll("v{9,}", "v…") + " until " + goneMillis;
    }
  }

  private static final Pattern LIBRARY_CODE = Pattern.compile("#!lua name=(\\w+)\n\\S+");

  private NodeContent() {}

  /** Leaves database 0 selected. */
  static List<Item> of(TestNode node) {
    List<Item> items = new ArrayList<>();
    for (int database = DATABASES - 1; database >= 0; database--) {
      node.run("SELECT " + database);
      for (String key : words(node.call("KEYS", "*"))) {
        addKey(node, database, key, items);
      }
    }
    for (MatchResult code :
        LIBRARY_CODE.matcher(node.call("FUNCTION", "LIST", "WITHCODE")).results().toList()) {
      items.add(new Item(LIBRARY, code.group(1), code.group(), Long.MAX_VALUE));
    }
    return items;
  }

  private static void addKey(TestNode node, int database, String key, List<Item> items) {
    String type = node.call("TYPE", key);
    long gone = expiry(node.call("PEXPIRETIME", key));
    if (type.equals("hash")) {
      for (String field : words(node.call("HKEYS", key))) {
        long own = expiry(node.call("HPEXPIRETIME", key, "FIELDS", "1", field));
        String value = field + " " + node.call("HGET", key, field) + " " + own + " " + gone;
        items.add(new Item(database, key, value, Math.min(own, gone)));
      }
      return;
    }
    String value =
        switch (type) {
          case "string" -> node.call("GET", key);
          case "list" -> node.call("LRANGE", key, "0", "-1");
          case "set" -> words(node.call("SMEMBERS", key)).toString();
          case "zset" -> node.call("ZRANGE", key, "0", "-1", "WITHSCORES");
          case "ReJSON-RL" -> node.call("JSON.GET", key);
          default -> node.call("XINFO", "STREAM", key, "FULL", "COUNT", "0");
        };
    items.add(new Item(database, key, type + " " + value, gone));
  }

  private static long expiry(String reply) {
    return reply.equals("-1") ? Long.MAX_VALUE : Long.parseLong(reply);
  }

  private static List<String> words(String reply) {
    return Stream.of(reply.split(" ")).filter(word -> !word.isEmpty()).sorted().toList();
  }
}
