package heartwood.server.recovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;

/** What a history lacks of a moment, in lines for the user. Confined to one thread. */
final class Omissions {
  private static final int MAX_NAMED_KEYS = 100;

  private final List<String> keys = new ArrayList<>();
  private final List<String> others = new ArrayList<>();
  private long keyCount;

  void addKey(int database, byte[] key) {
    if (++keyCount <= MAX_NAMED_KEYS) {
      keys.add("  " + quoted(key) + " in database " + database);
    }
  }

  void addPattern(byte[] pattern) {
    others.add("any deleted keys that match the history-exclude-pattern " + quoted(pattern));
  }

  void addLibrary(String name) {
    others.add("the function library " + name + ", which was loaded or replaced later");
  }

  /** Empty if nothing is missing. */
  List<String> lines() {
    List<String> lines = new ArrayList<>();
    if (keyCount > 0) {
      lines.add(keyCount + " keys whose history was trimmed, purged or excluded:");
      lines.addAll(keys);
    }
    if (keyCount > keys.size()) {
      lines.add("  and " + (keyCount - keys.size()) + " more");
    }
    lines.addAll(others);
    return lines;
  }

  private static String quoted(byte[] name) {
    return '"' + new String(name, UTF_8).replaceAll("\\p{Cntrl}", "?") + '"';
  }
}
