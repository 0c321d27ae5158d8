package heartwood.tools.history;

import static java.util.stream.Collectors.joining;

import heartwood.engine.history.rewind.Cause;
import heartwood.rdb.KeyText;
import heartwood.resp.Reply;
import heartwood.tools.client.Words;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A row of TIMELINE CONFLICTS: a key, or a part of one, that was written again after its damage. A
 * null value was absent. Immutable.
 *
 * @param kind {@code key}, {@code expiry}, or a type's word for a part, such as {@code field}
 * @param name the name of that part
 * @param sum what the selected writes added to it in all, if clients use it as a counter
 * @param cause {@link Cause#NONE} in a preview of a merge
 */
record Conflict(
    String kind,
    byte @Nullable [] name,
    @Nullable Value before,
    @Nullable Value after,
    @Nullable Value now,
    @Nullable String sum,
    Cause cause) {
  /** Stands for the conflicts of a key that could not be read. */
  static final Conflict UNKNOWN = new Conflict("unknown", null, null, null, null, null, Cause.NONE);

  static final String JSON_TYPE = "ReJSON-RL";
  private static final int SHOWN_PARTS = 4;

  /** TIMELINE CONFLICTS truncates a name, and the content of a value, to this length. */
  private static final int MAX_BYTES = 4096;

  /**
   * @param size a whole key's elements, or the bytes of a string, a document or a part
   * @param expiryMillis negative if there is none
   * @param revision at which AT reads the value in full
   * @param content its beginning, or nothing for a whole collection
   */
  record Value(String type, long size, long expiryMillis, long revision, List<byte[]> content) {}

  static Conflict of(Reply row) {
    List<Reply> parts = Words.list(row);
    Cause cause = parts.size() > 6 ? causeOf(parts.get(6)) : Cause.NONE;
    // Any number has a difference, but that of a timestamp or a price is no sum.
    boolean hasSum = cause == Cause.INCREMENTED && parts.get(5) instanceof Reply.BulkString;
    return new Conflict(
        Words.text(parts.get(0)),
        parts.get(1) instanceof Reply.Null ? null : Words.bytes(parts.get(1)),
        value(parts.get(2)),
        value(parts.get(3)),
        value(parts.get(4)),
        hasSum ? Words.text(parts.get(5)) : null,
        cause);
  }

  static Cause causeOf(Reply word) {
    return Cause.valueOf(Words.text(word).toUpperCase(Locale.ROOT));
  }

  private static @Nullable Value value(Reply reply) {
    if (reply instanceof Reply.Null) {
      return null;
    }
    List<Reply> parts = Words.list(reply);
    return new Value(
        Words.text(parts.get(0)),
        Words.number(parts.get(1)),
        Words.number(parts.get(2)),
        Words.number(parts.get(3)),
        Words.list(parts.get(4)).stream().map(Words::bytes).toList());
  }

  /** For example {@code field "cents" was "900", became absent, and is now "5".}. */
  String text() {
    String part = name == null ? "the value" : kind + " " + KeyText.quote(name);
    return (kind.equals("expiry") ? "the expiry" : part)
        + (" was " + text(before) + ", became " + text(after) + ", and is now " + text(now) + ".")
        + (sum == null ? "" : " The selected writes added " + sum + ".");
  }

  private String text(@Nullable Value value) {
    if (value == null) {
      return "absent";
    }
    String expiry =
        value.expiryMillis < 0 ? "" : " until " + Instant.ofEpochMilli(value.expiryMillis);
    String content =
        value.content.stream().limit(SHOWN_PARTS).map(KeyText::quote).collect(joining(" "));
    if (countsElements(value)) {
      String more = value.size > SHOWN_PARTS ? " ..." : "";
      return String.format(Locale.ROOT, "%s of %,d", value.type, value.size)
          + (content.isEmpty() ? "" : " (" + content + more + ")")
          + expiry;
    } else if (content.isEmpty()) {
      return "present" + expiry;
    }
    return content + (value.content.size() > SHOWN_PARTS ? " ..." : "") + expiry;
  }

  private boolean countsElements(Value value) {
    return name == null && !value.type.equals("string") && !value.type.equals(JSON_TYPE);
  }

  /** Its part of a line in the file of conflicts. */
  Map<String, @Nullable Object> members() {
    Map<String, @Nullable Object> members = new LinkedHashMap<>();
    members.put("kind", kind);
    if (name != null) {
      JsonLine.put(members, "name", name);
      if (name.length >= MAX_BYTES) {
        members.put("name_truncated", true);
      }
    }
    if (!equals(UNKNOWN)) {
      members.put("before", json(before));
      members.put("after", json(after));
      members.put("now", json(now));
    }
    if (cause != Cause.NONE) {
      members.put("cause", cause.word());
    }
    if (sum != null) {
      members.put("sum", sum);
    }
    return members;
  }

  private @Nullable Map<String, Object> json(@Nullable Value value) {
    if (value == null) {
      return null;
    }
    Map<String, Object> members = new LinkedHashMap<>();
    JsonLine.putAll(members, "content", value.content);
    if (isTruncated(value)) {
      members.put("truncated", true);
    }
    members.put("type", value.type);
    members.put("size", value.size);
    if (value.expiryMillis >= 0) {
      members.put("expires", value.expiryMillis);
    }
    members.put("revision", value.revision);
    return members;
  }

  private boolean isTruncated(Value value) {
    long bytes = value.content.stream().mapToLong(part -> part.length).sum();
    return countsElements(value)
        ? value.content.size() < value.size || bytes >= MAX_BYTES
        : bytes < value.size;
  }
}
