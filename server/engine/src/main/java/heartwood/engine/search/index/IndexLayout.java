package heartwood.engine.search.index;

import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.search.schema.ByteStrings;
import heartwood.engine.search.schema.Field;
import heartwood.storage.history.Varint;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * The rows of an index. Stateless.
 *
 * <p>They have no history. They are ordered by value, so a purge of a key could not find their old
 * versions. Numbers are big endian, "…" is escaped as in {@link KeyLayout}, and a "sized" value
 * follows its length. Lengths are {@link Varint}s.
 *
 * <pre>
 *   4A │ index id 8 │
 *     HEAD      00                                 → see IndexSummary
 *     KEY       01 │ slot 2 │ hash 8 │ key …       → document number 8
 *     DOCUMENT  02 │ number 8                      → sized key │ its values, without vectors
 *     POSTING   03 │ field 2 │ term … │ number 8   → the term, if it is hashed
 *     BULK      04 │ field 2 │ number 8            → vectors, or each sized term
 *     MISSING   05 │ field 2 │ number 8            → nothing
 *     FAILURE   06 │ slot 2 │ hash 8 │ key …       → sized key │ reason
 *     REBUILD   07                                 → see Rebuild
 * </pre>
 *
 * A term is a tag, a token, the eight ordered bytes of a number, or those of a latitude and a
 * longitude.
 */
final class IndexLayout {
  static final byte HEAD = 0;
  static final byte KEY = 1;
  static final byte DOCUMENT = 2;
  static final byte POSTING = 3;
  static final byte BULK = 4;
  static final byte MISSING = 5;
  static final byte FAILURE = 6;
  static final byte REBUILD = 7;

  /** The bytes before the term of a posting. */
  static final int FIELD_END = 12;

  /** The bytes before the slot of a raw metadata key. */
  static final int NAMESPACE_END = 5;

  private static final int KIND_END = 10;

  private IndexLayout() {}

  static byte[] of(Index index, byte kind) {
    return begin(index, kind, 0).array();
  }

  static byte[] of(Index index, byte kind, Field field) {
    return begin(index, kind, Short.BYTES).putShort((short) field.position()).array();
  }

  static byte[] of(Index index, byte kind, byte[] metadataKey) {
    int length = metadataKey.length - NAMESPACE_END;
    return begin(index, kind, length).put(metadataKey, NAMESPACE_END, length).array();
  }

  private static ByteBuffer begin(Index index, byte kind, int moreBytes) {
    return ByteBuffer.allocate(KIND_END + moreBytes)
        .put(KeyLayout.INDEX)
        .putLong(index.id())
        .put(kind);
  }

  /** What all postings of a term begin with. */
  static byte[] postings(Index index, Field field, String term) {
    return KeyLayout.namedKey(of(index, POSTING, field), ByteStrings.bytes(term));
  }

  /** What the postings of all terms with a prefix begin with. A long prefix is shortened. */
  static byte[] postingsFrom(Index index, Field field, String prefix) {
    int length = Math.min(prefix.length(), KeyLayout.MAX_WHOLE_BYTES / 2);
    byte[] terminated = postings(index, field, prefix.substring(0, length));
    return Arrays.copyOf(terminated, terminated.length - 2);
  }

  static byte[] numbered(byte[] head, long number) {
    return ByteBuffer.allocate(head.length + Long.BYTES).put(head).putLong(number).array();
  }

  /** The document number at the end of a key or value. */
  static long numberIn(ByteBuffer bytes) {
    return bytes.getLong(bytes.limit() - Long.BYTES);
  }

  /** A term that sorts as the number does. */
  static String termOf(double number) {
    long bits = Double.doubleToLongBits(number + 0.0); // The sum turns -0 into 0.
    return ByteStrings.of(numbered(new byte[0], bits < 0 ? ~bits : bits ^ Long.MIN_VALUE));
  }

  static double doubleIn(String term, int offset) {
    long bits = ByteBuffer.wrap(ByteStrings.bytes(term)).getLong(offset);
    return Double.longBitsToDouble(bits < 0 ? bits ^ Long.MIN_VALUE : ~bits);
  }

  private static byte[] varint(int number) {
    ByteBuffer bytes = ByteBuffer.allocate(Varint.length(number));
    Varint.put(bytes, number);
    return bytes.array();
  }

  static byte[] sized(byte[] first, byte[] rest) {
    return join(List.of(varint(first.length), first, rest));
  }

  /** Reads a sized value, and moves the buffer's position after it. */
  static byte[] takeSized(ByteBuffer row) {
    byte[] bytes = new byte[(int) Varint.get(row)];
    row.get(bytes);
    return bytes;
  }

  static byte[] join(List<byte[]> parts) {
    int length = 0;
    for (byte[] part : parts) {
      length += part.length;
    }
    ByteBuffer joined = ByteBuffer.allocate(length);
    parts.forEach(joined::put);
    return joined.array();
  }
}
