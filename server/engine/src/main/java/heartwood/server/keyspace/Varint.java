package heartwood.server.keyspace;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Numbers in the rows of collections: seven bits in each byte, the least significant first. The
 * high bit is set in all bytes but the last. Stateless.
 */
public final class Varint {
  public static final int MAX_BYTES = 10;

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long HIGH_BITS = 0x8080808080808080L;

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

  /** The offset after several numbers. It counts their last bytes, in eight bytes at a time. */
  public static int skip(byte[] source, int offset, int count) {
    int next = offset;
    int left = count;
    for (; left >= Long.BYTES; next += Long.BYTES) {
      left -= Long.bitCount(~(long) LONG.get(source, next) & HIGH_BITS);
    }
    while (left > 0) {
      left -= ~source[next++] >>> 31;
    }
    return next;
  }

  /** Zigzag-encodes a number, so that small values of either sign become small unsigned values. */
  public static long zigzag(long value) {
    return value << 1 ^ value >> 63;
  }

  public static long unzigzag(long value) {
    return value >>> 1 ^ -(value & 1);
  }
}
