package heartwood.storage.history;

/**
 * Encodes numbers in as few bytes as they need: seven bits in a byte, the low ones first. The top
 * bit says that another byte follows. Stateless.
 */
public final class Varint {
  public static final int MAX_BYTES = 10;

  private Varint() {}

  /** Writes a number as unsigned. Returns the position after it. */
  public static int put(byte[] target, int offset, long value) {
    int position = offset;
    long rest = value;
    while ((rest & ~0x7fL) != 0) {
      target[position++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    target[position++] = (byte) rest;
    return position;
  }

  /**
   * The position after the number at an offset, or -1 if the number does not end before the limit.
   */
  static int end(byte[] source, int offset, int limit) {
    int last = Math.min(limit, offset + MAX_BYTES);
    for (int i = offset; i < last; i++) {
      if (source[i] >= 0) {
        return i + 1;
      }
    }
    return -1;
  }

  /** The number at an offset. {@link #end} must have found it complete. */
  public static long get(byte[] source, int offset) {
    long value = 0;
    int shift = 0;
    for (int i = offset; ; i++) {
      value |= (source[i] & 0x7fL) << shift;
      if (source[i] >= 0) {
        return value;
      }
      shift += 7;
    }
  }
}
