package heartwood.engine.history.summary;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.engine.history.JsonSlice;
import heartwood.storage.Hash64;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * What a change applies to: a whole key, its expiry, a field, a member of a JSON document and so
 * on. Immutable.
 *
 * @param names the name of a field or member, or one name for each step of a path. Each character
 *     is a byte, and a long name is {@link #shortened}
 */
public record Part(Kind kind, List<String> names) {
  static final Part KEY = new Part(Kind.KEY, List.of());
  static final Part EXPIRY = new Part(Kind.EXPIRY, List.of());

  public enum Kind {
    KEY,
    EXPIRY,
    FIELD,
    FIELD_EXPIRY,
    MEMBER,
    PATH,
    /** A member of a JSON object in a string. No undo can select it. */
    STRING_PATH,
    ENTRY,
    GROUP;

    /** Parses a kind as a diff or a report of conflicts writes it, such as {@code field-expiry}. */
    static Kind of(String word) {
      return valueOf(word.toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    public String word() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Whether an undo selects it with FIELD. */
    boolean isField() {
      return this == FIELD || this == FIELD_EXPIRY || this == MEMBER;
    }

    boolean isPath() {
      return this == PATH || this == STRING_PATH;
    }
  }

  static Part of(Kind kind, byte[] name) {
    return new Part(kind, List.of(text(shortened(name))));
  }

  static byte[] shortened(byte[] bytes) {
    return bytes.length <= Listing.MAX_VALUE_BYTES ? bytes : shortened(bytes, 0, bytes.length);
  }

  static byte[] shortened(JsonSlice text) {
    return shortened(text.array(), text.from(), text.from() + text.length());
  }

  /**
   * A copy of a name or value. A summary shows only the beginning of a long one, and tests whether
   * two are equal, so the rest is replaced by a hash.
   */
  static byte[] shortened(byte[] bytes, int from, int to) {
    if (to - from <= Listing.MAX_VALUE_BYTES) {
      return Arrays.copyOfRange(bytes, from, to);
    }
    return ByteBuffer.allocate(Listing.MAX_VALUE_BYTES + Long.BYTES)
        .put(bytes, from, Listing.MAX_VALUE_BYTES)
        .putLong(Hash64.hash(0, bytes, from, to - from))
        .array();
  }

  /** The length of all its names. */
  int nameBytes() {
    int bytes = 0;
    for (String name : names) {
      bytes += name.length();
    }
    return bytes;
  }

  static String text(byte[] bytes) {
    return new String(bytes, ISO_8859_1);
  }

  static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }

  /** The field's name, or the path as in {@code $.offer.price}. Null if the part has no name. */
  public byte @Nullable [] name() {
    if (kind.isPath()) {
      return path(step -> false);
    }
    return names.isEmpty() ? null : bytes(names.get(0));
  }

  /** The path, with a star for each step whose index passes the test. */
  byte[] path(IntPredicate varies) {
    StringBuilder path = new StringBuilder("$");
    for (int i = 0; i < names.size(); i++) {
      String name = names.get(i);
      if (varies.test(i)) {
        path.append(".*");
      } else if (name.matches("[A-Za-z_]\\w*")) {
        path.append('.').append(name);
      } else {
        path.append("[\"").append(name.replace("\\", "\\\\").replace("\"", "\\\"")).append("\"]");
      }
    }
    return bytes(path.toString());
  }
}
