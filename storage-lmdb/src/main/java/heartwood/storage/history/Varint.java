package heartwood.storage.history;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Encodes numbers in as few bytes as they need: seven bits in a byte, the low ones first. The top
 * bit says that another byte follows. Stateless.
 */
public final class Varint {
  public static final int MAX_BYTES = 10;

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long HIGH_BITS = 0x8080808080808080L;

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
  public static int end(byte[] source, int offset, int limit) {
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

  /** Writes a number in exactly this many bytes, so that a larger one can take its place. */
  public static void putPadded(ByteBuffer target, long value, int byteCount) {
    for (int i = 0; i < byteCount; i++) {
      target.put((byte) (((value >>> (7 * i)) & 0x7f) | (i < byteCount - 1 ? 0x80 : 0)));
    }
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
    throw new IllegalStateException("a number has over 10 bytes");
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
