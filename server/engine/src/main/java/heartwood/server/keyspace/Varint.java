package heartwood.server.keyspace;

import java.nio.ByteBuffer;

/**
 * Numbers in the rows of collections: seven bits in each byte, the least significant first. The
 * high bit is set in all bytes but the last. Stateless.
 */
public final class Varint {
  public static final int MAX_BYTES = 10;

  private Varint() {}

  public static int length(long value) {
    return value == 0 ? 1 : (70 - Long.numberOfLeadingZeros(value)) / 7;
  }

  public static void put(ByteBuffer target, long value) {
    long rest = value;
    while ((rest & ~0x7fL) != 0) {
      target.put((byte) (rest | 0x80));
      rest >>>= 7;
    }
    target.put((byte) rest);
  }

  /** Reads a number and moves the buffer's position after it. */
  public static long get(ByteBuffer source) {
    long value = 0;
    for (int shift = 0; shift < 7 * MAX_BYTES; shift += 7) {
      byte next = source.get();
      value |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return value;
      }
    }
    throw new IllegalStateException("a number in a row has over 10 bytes");
  }

  /** The offset after the number that begins at an offset. */
  public static int skip(byte[] source, int offset) {
    int last = offset;
    while (source[last] < 0) {
      last++;
    }
    return last + 1;
  }

  /** Zigzag-encodes a number, so that small values of either sign become small unsigned values. */
  public static long zigzag(long value) {
    return value << 1 ^ value >> 63;
  }

  public static long unzigzag(long value) {
    return value >>> 1 ^ -(value & 1);
  }
}
