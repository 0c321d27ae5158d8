package heartwood.tools.history;

import com.fasterxml.jackson.core.JsonProcessingException;
import heartwood.resp.Reply;
import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** An entry of the change feed as a {@link JsonLine}. Immutable. */
final class ChangeLine {
  private final String id;
  private final Map<String, Object> members = new LinkedHashMap<>();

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

  private void add(String name, Reply value) {
    switch (name) {
      case "time", "expires" -> members.put(name, Long.parseLong(Words.text(value)));
      case "last", "truncated" -> members.put(name, true);
      default -> JsonLine.put(members, name, Words.bytes(value));
    }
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
