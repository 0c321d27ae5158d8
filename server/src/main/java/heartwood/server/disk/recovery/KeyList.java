package heartwood.server.disk.recovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;

/** Counts keys, and names the first of them in lines for the user. Confined to one thread. */
final class KeyList {
  private static final int MAX_NAMED_KEYS = 100;

  private final List<String> named = new ArrayList<>();
  private long count;

  void add(int database, byte[] key) {
    if (++count <= MAX_NAMED_KEYS) {
      named.add("  " + quoted(key) + " in database " + database);
    }
  }

  /**
   * Empty if there are no keys.
   *
   * @param heading follows the number of keys
   */
  List<String> lines(String heading) {
    List<String> lines = new ArrayList<>();
    if (count > 0) {
      lines.add(count + " " + heading);
      lines.addAll(named);
    }
    if (count > named.size()) {
      lines.add("  and " + (count - named.size()) + " more");
    }
    return lines;
  }

  static String quoted(byte[] name) {
    return '"' + new String(name, UTF_8).replaceAll("\\p{Cntrl}", "?") + '"';
  }
}
