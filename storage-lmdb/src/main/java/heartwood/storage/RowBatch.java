package heartwood.storage;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.zip.Checksum;

/**
 * A copy of consecutive rows of a table, in one array. Each key is directly followed by its value.
 * Confined to one thread.
 */
public final class RowBatch {
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

  private byte[] bytes = {};
  private ByteBuffer keyView = ByteBuffer.wrap(bytes);
  private ByteBuffer valueView = keyView;

  /** Three for each row: of its key, of its value, and of its end. */
  private int[] offsets = new int[3 * 32];

  private int count;
  private int cutBytes;

  /** Removes all rows, and returns the array to fill. Earlier buffers become invalid. */
  public byte[] reset(int length) {
    if (bytes.length != length) {
      bytes = new byte[length];
      keyView = ByteBuffer.wrap(bytes).asReadOnlyBuffer();
      valueView = keyView.duplicate();
    }
    count = 0;
    cutBytes = 0;
    return bytes;
  }

  public void add(int keyOffset, int valueOffset, int endOffset) {
    int at = 3 * count++;
    if (at == offsets.length) {
      offsets = Arrays.copyOf(offsets, 2 * at);
    }
    offsets[at] = keyOffset;
    offsets[at + 1] = valueOffset;
    offsets[at + 2] = endOffset;
  }

  public int count() {
    return count;
  }

  /** Keeps the first rows, each without the last bytes of its value. */
  public void cut(int rows, int lastBytes) {
    count = rows;
    cutBytes += lastBytes;
  }

  public void pointAtKey(int row, KeySpan span) {
    span.set(bytes, keyAt(row), valueAt(row) - keyAt(row));
  }

  /** Read-only. The next call moves the same buffer. */
  public ByteBuffer key(int row) {
    return keyView.limit(valueAt(row)).position(keyAt(row));
  }

  /** Read-only. The next call moves the same buffer. */
  public ByteBuffer value(int row) {
    return valueView.limit(endOf(row)).position(valueAt(row));
  }

  /** Whether a row's value ends with 32 bits of the checksum of its key and its other bytes. */
  public boolean endsWith(int row, Checksum checksum) {
    int end = endOf(row) - Integer.BYTES;
    if (end < valueAt(row)) {
      return false;
    }
    checksum.reset();
    checksum.update(bytes, keyAt(row), end - keyAt(row));
    return (int) INT.get(bytes, end) == (int) checksum.getValue();
  }

  private int keyAt(int row) {
    return offsets[3 * row];
  }

  private int valueAt(int row) {
    return offsets[3 * row + 1];
  }

  private int endOf(int row) {
    return offsets[3 * row + 2] - cutBytes;
  }
}
