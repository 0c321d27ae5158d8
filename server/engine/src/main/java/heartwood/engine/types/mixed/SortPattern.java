package heartwood.engine.types.mixed;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.types.hash.HashType;
import heartwood.engine.types.hash.HashValue;
import heartwood.engine.types.string.StringType;
import heartwood.engine.types.string.StringValue;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A pattern of SORT's BY or GET. It names another key for each element, or a field of a hash, such
 * as {@code weight_*} or {@code user:*->name}. {@code #} is the element itself. Immutable.
 */
final class SortPattern {
  private static final int NONE = -1;

  private final byte[] pattern;
  private final int star;

  /** Where the key's name ends: at {@code ->}, or at the end of the pattern. */
  private final int keyEnd;

  SortPattern(byte[] pattern) {
    this.pattern = pattern;
    int end = indexOf((byte) 0, 0); // Redis looks for * and -> only before a zero byte.
    int textEnd = end == NONE ? pattern.length : end;
    int found = indexOf((byte) '*', 0);
    star = found < textEnd ? found : NONE;
    int arrow = star == NONE ? NONE : arrow(star + 1, textEnd);
    keyEnd = arrow == NONE || arrow + 2 == textEnd ? pattern.length : arrow;
  }

  private int indexOf(byte letter, int from) {
    for (int i = from; i < pattern.length; i++) {
      if (pattern[i] == letter) {
        return i;
      }
    }
    return NONE;
  }

  private int arrow(int from, int to) {
    for (int i = from; i + 1 < to; i++) {
      if (pattern[i] == '-' && pattern[i + 1] == '>') {
        return i;
      }
    }
    return NONE;
  }

  /** Whether the pattern names a key for each element. */
  boolean namesKeys() {
    return star != NONE;
  }

  private boolean isElement() {
    return pattern.length > 0 && pattern[0] == '#' && (pattern.length == 1 || pattern[1] == 0);
  }

  /**
   * Looks up the pattern's value for an element, or returns null. The result is a view that is
   * valid until the next write.
   */
  @Nullable ByteBuffer valueFor(byte[] element, Keyspace keyspace) {
    if (isElement()) {
      return ByteBuffer.wrap(element);
    }
    if (!namesKeys()) {
      return null;
    }
    keyspace.command().onRepeatedName(pattern.length);
    KeyEntry entry = keyspace.find(keyFor(element));
    if (keyEnd < pattern.length) {
      return entry.type() == HashType.HASH
          ? HashValue.open(keyspace, entry)
              .get(Arrays.copyOfRange(pattern, keyEnd + 2, pattern.length))
          : null;
    }
    return entry.type() == StringType.STRING ? StringValue.open(keyspace, entry).bytes() : null;
  }

  private byte[] keyFor(byte[] element) {
    return ByteBuffer.allocate(keyEnd - 1 + element.length)
        .put(pattern, 0, star)
        .put(element)
        .put(pattern, star + 1, keyEnd - star - 1)
        .array();
  }
}
