package heartwood.server.recovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;

/** What a history lacks of a moment, in lines for the user. Confined to one thread. */
final class Omissions {
  private final KeyList keys = new KeyList();
  private final List<String> others = new ArrayList<>();

  void addKey(int database, byte[] key) {
    keys.add(database, key);
  }

  void addPattern(byte[] pattern) {
    others.add("any deleted keys that match the history-exclude-pattern " + quoted(pattern));
  }

  void addLibrary(String name) {
    others.add("the function library " + name + ", which was loaded or replaced later");
  }

  /** Empty if nothing is missing. */
  List<String> lines() {
    List<String> lines =
        new ArrayList<>(keys.lines("keys whose history was trimmed, purged or excluded:"));
    lines.addAll(others);
    return lines;
  }

  static String quoted(byte[] name) {
    return '"' + new String(name, UTF_8).replaceAll("\\p{Cntrl}", "?") + '"';
  }
}
