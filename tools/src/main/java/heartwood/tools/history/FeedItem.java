package heartwood.tools.history;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import heartwood.engine.command.feed.ChangeCommands;
import heartwood.engine.history.diff.Change;
import heartwood.resp.Reply;
import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An entry of the change feed, or a further part of one from TIMELINE SHOW. Read-only.
 *
 * @param fields in the order of the reply, without the changes
 * @param commands for each change, what the node gives as its command; empty if it gives none
 */
record FeedItem(
    String id, Map<String, byte[]> fields, List<Change> changes, List<String> commands) {
  private static final List<String> OF_THE_WRITE =
      List.of("command", "commands", "time", "user", "client", "address", "connection");

  static FeedItem of(Reply entry) {
    List<Reply> pairs = Words.list(Words.list(entry).get(1));
    if (!Words.text(pairs.get(0)).equals("event")) {
      throw Failure.failed("a real key has the name of this change feed, and hides it");
    }
    Map<String, byte[]> fields = new LinkedHashMap<>();
    List<Map<String, byte[]>> changes = new ArrayList<>();
    for (int i = 0; i < pairs.size(); i += 2) {
      String name = Words.text(pairs.get(i));
      byte[] value = Words.bytes(pairs.get(i + 1));
      int dot = name.indexOf('.');
      if (dot < 0) {
        fields.put(name, value);
        continue;
      }
      int number = Integer.parseInt(name, 0, dot, 10);
      if (number == changes.size()) {
        changes.add(new HashMap<>());
      }
      changes.get(number).put(name.substring(dot + 1), value);
    }
    return new FeedItem(
        idOf(entry),
        fields,
        changes.stream().map(FeedItem::changeOf).toList(),
        changes.stream()
            .filter(change -> change.containsKey("command"))
            .map(change -> new String(change.get("command"), UTF_8))
            .toList());
  }

  static String idOf(Reply entry) {
    return Words.text(Words.list(entry).get(0));
  }

  /** A further part of this entry, for a key in the reply of TIMELINE SHOW. */
  FeedItem continuedBy(Reply key) {
    Map<String, byte[]> further = new LinkedHashMap<>();
    for (String name : List.of("event", "key", "type", "unknown")) {
      if (Words.field(key, name) instanceof Reply.BulkString value) {
        further.put(name, Words.bytes(value));
      }
    }
    OF_THE_WRITE.stream()
        .filter(fields::containsKey)
        .forEach(name -> further.put(name, fields.get(name)));
    List<Reply> shown = Words.list(Words.field(key, "changes"));
    further.put("changes", Words.word(shown.size()));
    return new FeedItem(id, further, shown.stream().map(FeedItem::changeOf).toList(), List.of());
  }

  /** A change in the reply of TIMELINE SHOW. */
  static Change changeOf(Reply change) {
    Map<String, byte[]> fields = new HashMap<>();
    List<Reply> pairs = Words.list(change);
    for (int i = 0; i < pairs.size(); i += 2) {
      fields.put(Words.text(pairs.get(i)), Words.bytes(pairs.get(i + 1)));
    }
    return changeOf(fields);
  }

  private static Change changeOf(Map<String, byte[]> fields) {
    return new Change(
        new String(requireNonNull(fields.get("kind")), UTF_8),
        fields.get("name"),
        fields.get("part"),
        fields.get("old"),
        fields.get("new"),
        fields.containsKey("cut"));
  }

  /** The command that made one of the changes. See {@link ChangeCommands#of}. */
  String commandOf(int position) {
    if (!commands.isEmpty()) {
      return commands.get(position);
    } else if (!has("commands")) {
      return text("command");
    }
    List<String> names = List.of(text("commands").split(" "));
    return new ChangeCommands(names, text("command"), text("event").equals("del"), null)
        .of(changes.get(position));
  }

  static long revisionOf(String id) {
    return Long.parseLong(id, 0, id.indexOf('-'), 10);
  }

  long revision() {
    return revisionOf(id);
  }

  /** Null for a reset, and for progress. */
  byte @Nullable [] key() {
    return fields.get("key");
  }

  boolean has(String field) {
    return fields.containsKey(field);
  }

  /** Empty if the field is missing. */
  String text(String field) {
    byte[] value = fields.get(field);
    return value == null ? "" : new String(value, UTF_8);
  }

  boolean isProgress() {
    return text("event").equals("progress");
  }
}
