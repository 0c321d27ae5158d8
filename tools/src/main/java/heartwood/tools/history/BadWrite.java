package heartwood.tools.history;

import heartwood.resp.Reply;
import heartwood.tools.client.Words;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A row of TIMELINE CONFLICTS … WRITES: what one bad write (one that the undo selects) did to a key
 * with conflicts. Immutable.
 *
 * @param others the first of the other keys that it wrote, each as a database and a name
 */
record BadWrite(
    long revision,
    String command,
    List<Reply> changes,
    boolean isCut,
    long otherCount,
    List<List<Reply>> others) {
  static BadWrite of(Reply row) {
    List<Reply> parts = Words.list(row);
    return new BadWrite(
        Words.number(parts.get(0)),
        Words.text(parts.get(1)),
        Words.list(parts.get(2)),
        Words.number(parts.get(3)) == 1,
        Words.number(parts.get(4)),
        Words.list(parts.get(5)).stream().map(Words::list).toList());
  }

  Map<String, Object> json() {
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("revision", revision);
    members.put("command", command);
    members.put("changes", changes.stream().map(ChangeLines::membersOf).toList());
    List<Map<String, Object>> keys = new ArrayList<>();
    for (List<Reply> other : others) {
      Map<String, Object> key = new LinkedHashMap<>(Map.of("db", Words.number(other.get(0))));
      JsonLine.put(key, "key", Words.bytes(other.get(1)));
      keys.add(key);
    }
    members.put("other_keys", keys);
    if (isCut || otherCount > others.size()) {
      members.put("truncated", true);
    }
    return members;
  }
}
