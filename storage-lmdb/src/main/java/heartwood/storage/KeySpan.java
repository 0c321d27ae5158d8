package heartwood.storage;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/** Points at a key inside an array, so that a scan need not copy it. Confined to one thread. */
public final class KeySpan {
  private static final byte[] NO_BYTES = {};
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private byte[] bytes = NO_BYTES;
  private int from;
  private int length;

  public KeySpan() {}

  public KeySpan(byte[] key) {
    set(key, 0, key.length);
  }

  public void set(byte[] array, int offset, int keyBytes) {
    if (bytes != array) { // Storing a reference costs a barrier of the collector.
      bytes = array;
    }
    from = offset;
    length = keyBytes;
  }

  public byte[] copy() {
    return Arrays.copyOfRange(bytes, from, from + length);
  }

  /** By unsigned bytes. Most keys differ in their first words, where this beats the JDK's loop. */
  public int compareWith(KeySpan other) {
    int common = Math.min(length, other.length);
    int at = 0;
    for (; at + Long.BYTES <= common; at += Long.BYTES) {
      long ours = (long) LONG.get(bytes, from + at);
      long theirs = (long) LONG.get(other.bytes, other.from + at);
      if (ours != theirs) {
        return Long.compareUnsigned(ours, theirs);
      }
    }
    for (; at < common; at++) {
      if (bytes[from + at] != other.bytes[other.from + at]) {
        return Byte.compareUnsigned(bytes[from + at], other.bytes[other.from + at]);
      }
    }
    return length - other.length;
  }
}
