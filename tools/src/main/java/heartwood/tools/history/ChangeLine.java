package heartwood.tools.history;

import com.fasterxml.jackson.core.JsonProcessingException;
import heartwood.resp.Reply;
import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** An entry of the change feed as a {@link JsonLine}. Confined to one thread. */
final class ChangeLine {
  static final String NO_CURSOR = "0";

  private final String id;
  private final Map<String, Object> members = new LinkedHashMap<>();
  private final List<Map<String, Object>> changes = new ArrayList<>();
  private String cursor = NO_CURSOR;

  ChangeLine(Reply entry) {
    id = Words.text(Words.list(entry).get(0));
    List<Reply> fields = Words.list(Words.list(entry).get(1));
    if (!Words.text(fields.get(0)).equals("event")) {
      throw Failure.failed("a real key has the name of this change feed, and hides it");
    }
    members.put("id", id);
    members.put("revision", revision());
    for (int i = 0; i < fields.size(); i += 2) {
      add(Words.text(fields.get(i)), fields.get(i + 1));
    }
  }

  /** A further line of the same entry, for a key in the reply of TIMELINE SHOW. */
  ChangeLine(ChangeLine previous, Reply key) {
    id = previous.id;
    members.put("id", id);
    members.put("revision", revision());
    for (String name : List.of("event", "key", "type", "unknown")) {
      if (Words.field(key, name) instanceof Reply.BulkString value) {
        add(name, value);
      }
    }
    members.put("changes", changes);
    Words.list(Words.field(key, "changes")).forEach(change -> changes.add(membersOf(change)));
    if (previous.members.containsKey("last")) {
      members.put("last", true);
    }
  }

  /** Says that a further line follows. */
  void markContinued() {
    members.remove("last");
    members.put("more", true);
  }

  private void add(String name, Reply value) {
    int dot = name.indexOf('.');
    if (dot > 0) {
      addToChange(Integer.parseInt(name.substring(0, dot)), name.substring(dot + 1), value);
      return;
    }
    switch (name) {
      case "changes" -> members.put(name, changes);
      case "cursor" -> cursor = Words.text(value);
      case "time", "expires" -> members.put(name, Long.parseLong(Words.text(value)));
      case "last", "truncated" -> members.put(name, true);
      default -> JsonLine.put(members, name, Words.bytes(value));
    }
  }

  private void addToChange(int number, String name, Reply value) {
    if (number == changes.size()) {
      changes.add(new LinkedHashMap<>());
    }
    put(changes.get(number), name, value);
  }

  /** A change in the reply of TIMELINE SHOW, as the members of a JSON object. */
  static Map<String, Object> membersOf(Reply change) {
    Map<String, Object> members = new LinkedHashMap<>();
    List<Reply> fields = Words.list(change);
    for (int i = 0; i < fields.size(); i += 2) {
      put(members, Words.text(fields.get(i)), fields.get(i + 1));
    }
    return members;
  }

  private static void put(Map<String, Object> change, String name, Reply value) {
    if (name.equals("cut")) {
      change.put(name, true);
    } else {
      JsonLine.put(change, name, Words.bytes(value));
    }
  }

  /** Where TIMELINE SHOW continues with the entry's changes. */
  String cursor() {
    return cursor;
  }

  String id() {
    return id;
  }

  long revision() {
    return Long.parseLong(id.substring(0, id.indexOf('-')));
  }

  boolean isProgress() {
    return "progress".equals(members.get("event"));
  }

  String json() throws JsonProcessingException {
    return JsonLine.of(members);
  }
}
