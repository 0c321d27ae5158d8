package heartwood.tools.history;

import heartwood.engine.command.Timeline;
import heartwood.resp.Reply;
import heartwood.tools.client.Words;
import heartwood.tools.console.Escapes;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A change that TIMELINE SUMMARY lists, or one of its rows with its example. Immutable. */
record SummaryEntry(Reply reply) {

  long number(String name) {
    return Words.number(Words.field(reply, name));
  }

  String text(String name) {
    return Words.text(Words.field(reply, name));
  }

  byte @Nullable [] bytes(String name) {
    Reply value = Words.field(reply, name);
    return value instanceof Reply.Null ? null : Words.bytes(value);
  }

  /** A name that is safe on a terminal; empty if there is none. */
  String shown(String name) {
    byte[] value = bytes(name);
    return value == null ? "" : value.length == 0 ? "\"\"" : Escapes.textOf(value);
  }

  /** Its field or path, or what else has changed. */
  String part() {
    return switch (text("part")) {
      case "key" -> "(" + (text("type").equals("ReJSON-RL") ? "document" : text("type")) + ")";
      case "expiry" -> "(expiry)";
      case "field-expiry" -> shown("field") + " (expiry)";
      case "string-path" -> shown("field") + " (in a string)";
      case "entry", "group" -> shown("field") + " (" + text("part") + ")";
      default -> shown("field");
    };
  }

  /** Its old and its new value. Longer ones are cut around their first difference. */
  String values(int maxChars) {
    String before = value("old");
    String after = value("new");
    int same = 0;
    while (same < Math.min(before.length(), after.length())
        && before.charAt(same) == after.charAt(same)) {
      same++;
    }
    int start =
        Math.max(before.length(), after.length()) > maxChars && same > maxChars / 2
            ? same - maxChars / 4
            : 0;
    return cut(before, start, maxChars) + " -> " + cut(after, start, maxChars);
  }

  private String value(String name) {
    if (bytes(name) == null) {
      return "(none)";
    }
    return text("part").endsWith("expiry") ? Timeline.iso(Long.parseLong(text(name))) : shown(name);
  }

  private static String cut(String text, int start, int maxChars) {
    String rest = (start > 0 ? "..." : "") + text.substring(start);
    return rest.length() <= maxChars ? rest : rest.substring(0, maxChars - 3) + "...";
  }

  /** The line of a listed change. */
  String line(boolean showsDatabase) {
    return (showsDatabase ? "db " + number("db") + "  " : "")
        + String.join("  ", shown("key"), part(), text("change"), values(Integer.MAX_VALUE))
        + (number("cut") == 0 ? "" : "  (cut)");
  }

  /** The members of a listed change's line of JSON. */
  Map<String, @Nullable Object> json() {
    Map<String, @Nullable Object> members = new LinkedHashMap<>();
    members.put("db", number("db"));
    put(members, "key", "type", "part", "field", "change", "old", "new", "address");
    members.put("cut", number("cut") != 0);
    return members;
  }

  void put(Map<String, @Nullable Object> members, String... names) {
    for (String name : names) {
      byte[] value = bytes(name);
      if (value == null) {
        members.put(name, null);
      } else {
        JsonLine.put(members, name, value);
      }
    }
  }
}
