package heartwood.engine.types.json.value;

import heartwood.storage.history.Varint;

/**
 * The bytes of a JSON value. Stateless.
 *
 * <pre>
 *   00  null     01  false     02  true
 *   03  integer, as a zigzag varint
 *   04  unsigned integer 8                05  double 8
 *   06  length │ the bytes of a string
 *   07  length │ count │ the elements of an array
 *   08  length │ count │ the members of an object, each: length │ name │ value
 *   09, 0A, 0B  length │ count │ page     a string, array or object in a {@link PageTree}
 * </pre>
 *
 * <p>Lengths, counts and pages are varints, and a length counts the bytes that follow it. So a
 * reader skips a value without looking into it. Fixed numbers are big endian.
 *
 * <p>An <i>entry</i> is a byte of a string, an element of an array, or a member of an object.
 */
final class Encoding {
  static final byte NULL = 0;
  static final byte FALSE = 1;
  static final byte TRUE = 2;
  static final byte INTEGER = 3;
  static final byte UNSIGNED = 4;
  static final byte DOUBLE = 5;
  static final byte STRING = 6;
  static final byte ARRAY = 7;
  static final byte OBJECT = 8;

  /** Added to the tag of a value whose entries are in pages. */
  static final int PAGED = 3;

  private Encoding() {}

  /** The position after the value that begins at a position. */
  static int skipValue(byte[] bytes, int at) {
    return switch (bytes[at]) {
      case NULL, FALSE, TRUE -> at + 1;
      case INTEGER -> Varint.skip(bytes, at + 1);
      case UNSIGNED, DOUBLE -> at + 1 + Long.BYTES;
      default -> skipCounted(bytes, at + 1);
    };
  }

  /** The position after some entries of a string, array or object. */
  static int skipEntries(byte tag, byte[] bytes, int at, int count) {
    if (tag == STRING) {
      return at + count;
    }
    int next = at;
    for (int i = 0; i < count; i++) {
      next = skipValue(bytes, tag == OBJECT ? skipCounted(bytes, next) : next);
    }
    return next;
  }

  /** The position after a length and the bytes that it counts. */
  static int skipCounted(byte[] bytes, int at) {
    int first = bytes[at];
    return first >= 0 ? at + 1 + first : Varint.skip(bytes, at) + (int) varint(bytes, at);
  }

  static long varint(byte[] bytes, int at) {
    long value = 0;
    for (int i = 0; ; i++) {
      value |= (bytes[at + i] & 0x7fL) << (7 * i);
      if (bytes[at + i] >= 0) {
        return value;
      }
    }
  }
}
