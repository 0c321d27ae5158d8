package heartwood.engine.search.schema;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.storage.history.Varint;
import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.RandomAccess;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The tokens of one text, as {@link ValuesCodec} stores them. A token becomes a string only when it
 * is asked for, because a score needs few of them. Confined to one thread.
 */
public final class StoredTokens extends AbstractList<String> implements RandomAccess {
  private final byte[] bytes;
  private final int[] offsets;
  private final int[] lengths;
  private final @Nullable String[] decoded;
  private long tokenBytes;

  /**
   * Moves a buffer past one list of strings.
   *
   * @param in must have an array that never changes
   */
  StoredTokens(ByteBuffer in) {
    bytes = in.array();
    offsets = new int[(int) Varint.get(in)];
    lengths = new int[offsets.length];
    decoded = new String[offsets.length];
    int offset = in.arrayOffset() + in.position();
    for (int i = 0; i < offsets.length; i++) {
      boolean isShort = bytes[offset] >= 0;
      lengths[i] = isShort ? bytes[offset] : (int) Varint.get(bytes, offset);
      offsets[i] = offset + (isShort ? 1 : Varint.length(lengths[i]));
      offset = offsets[i] + lengths[i];
      tokenBytes += lengths[i];
    }
    in.position(offset - in.arrayOffset());
  }

  @Override
  public int size() {
    return offsets.length;
  }

  @Override
  public String get(int position) {
    String token = decoded[position];
    if (token == null) {
      token = new String(bytes, offsets[position], lengths[position], ISO_8859_1);
      decoded[position] = token;
    }
    return token;
  }

  /** The sum of all tokens' lengths. */
  public long tokenBytes() {
    return tokenBytes;
  }

  /** Tests the tokens that begin with a prefix, and counts those that pass. */
  public int count(String prefix, Predicate<String> test) {
    int count = 0;
    for (int i = 0; i < offsets.length; i++) {
      if (startsWith(i, prefix) && test.test(get(i))) {
        count++;
      }
    }
    return count;
  }

  private boolean startsWith(int position, String prefix) {
    // The length comes last, because the processor cannot predict that test.
    int offset = offsets[position];
    for (int i = 0; i < prefix.length(); i++) {
      if (offset + i == bytes.length || bytes[offset + i] != (byte) prefix.charAt(i)) {
        return false;
      }
    }
    return lengths[position] >= prefix.length();
  }
}
