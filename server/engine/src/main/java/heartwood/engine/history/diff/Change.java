package heartwood.engine.history.diff;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.engine.keyspace.KeyEntry;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One step from a key's old value to its new one. The steps of a diff apply in order. Immutable.
 *
 * @param kind what has changed, such as {@code field} or {@code expiry}
 * @param name which field, member, index or the like; null if the key has only one of this kind
 * @param part a part of what is named, such as a field of a stream's entry
 * @param before null if it was added
 * @param after null if it was removed
 * @param isCut whether the name, the part or a value has only its first bytes
 */
public record Change(
    String kind,
    byte @Nullable [] name,
    byte @Nullable [] part,
    byte @Nullable [] before,
    byte @Nullable [] after,
    boolean isCut) {
  /** A number or an id, as a change shows it. */
  public static ByteBuffer text(Object value) {
    return ByteBuffer.wrap(value.toString().getBytes(UTF_8));
  }

  static @Nullable ByteBuffer expiry(long millis) {
    return millis == KeyEntry.NO_EXPIRY ? null : text(millis);
  }

  /** The fields that clients get, in order. */
  public Map<String, byte[]> fields() {
    Map<String, byte[]> fields = new LinkedHashMap<>();
    fields.put("kind", kind.getBytes(UTF_8));
    fields.put("name", name);
    fields.put("part", part);
    fields.put("old", before);
    fields.put("new", after);
    fields.put("cut", isCut ? new byte[] {'1'} : null);
    fields.values().removeIf(Objects::isNull);
    return fields;
  }
}
