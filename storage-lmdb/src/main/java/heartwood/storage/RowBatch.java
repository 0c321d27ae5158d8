package heartwood.storage;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.Checksum;

/**
 * A copy of consecutive rows of a table, in one array. Each key is directly followed by its value.
 * Its buffers stay valid after the transaction. Immutable.
 */
public final class RowBatch {
  public static final RowBatch EMPTY = new RowBatch(new byte[0], new int[0], 0);

  private final byte[] bytes;
  private final ByteBuffer view;
  private final int[] offsets;
  private final int count;
  private final int cutBytes;

  /**
   * Takes over both arrays.
   *
   * @param offsets three for each row: of its key, of its value, and of its end
   */
  public RowBatch(byte[] bytes, int[] offsets, int count) {
    this(bytes, offsets, count, 0);
  }

  private RowBatch(byte[] bytes, int[] offsets, int count, int cutBytes) {
    this.bytes = bytes;
    this.view = ByteBuffer.wrap(bytes).asReadOnlyBuffer();
    this.offsets = offsets;
    this.count = count;
    this.cutBytes = cutBytes;
  }

  public int count() {
    return count;
  }

  /** The first rows, each without the last bytes of its value. */
  public RowBatch cut(int rows, int lastBytes) {
    return new RowBatch(bytes, offsets, rows, cutBytes + lastBytes);
  }

  public byte[] key(int row) {
    return Arrays.copyOfRange(bytes, keyAt(row), valueAt(row));
  }

  /** A new, read-only buffer. */
  public ByteBuffer value(int row) {
    return view.slice(valueAt(row), endOf(row) - valueAt(row));
  }

  /** Whether a row's key is greater than that of the row before. */
  public boolean ascendsAt(int row) {
    int before = row - 1;
    return Arrays.compareUnsigned(
            bytes, keyAt(before), valueAt(before), bytes, keyAt(row), valueAt(row))
        < 0;
  }

  /** Whether a row's value ends with 32 bits of the checksum of its key and its other bytes. */
  public boolean endsWith(int row, Checksum checksum) {
    int end = endOf(row) - Integer.BYTES;
    if (end < valueAt(row)) {
      return false;
    }
    checksum.reset();
    checksum.update(bytes, keyAt(row), end - keyAt(row));
    return view.getInt(end) == (int) checksum.getValue();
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
