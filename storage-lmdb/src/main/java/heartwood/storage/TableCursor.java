package heartwood.storage;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the rows of one table. Every move returns whether the cursor is now on a row.
 * Buffers are read-only and valid until the next move. Confined to the thread of its transaction.
 */
public interface TableCursor extends AutoCloseable {
  boolean first();

  boolean last();

  /** Moves to the first row whose key is equal to or greater than the given one. */
  boolean seek(ByteBuffer key);

  /** Moves to the last row whose key is less than the given one. */
  boolean seekBefore(ByteBuffer key);

  /** Moves to the next row. Only allowed while the cursor is on a row. */
  boolean next();

  /** Moves to the previous row. Only allowed while the cursor is on a row. */
  boolean previous();

  /**
   * Hints that about this many bytes of values will be read soon, from the present row on. The
   * cursor must be on a row, and must be positioned again afterwards.
   *
   * @param bytesOfEach how much will be read of each value, at most
   */
  default void readAhead(long bytes, int bytesOfEach) {}

  /**
   * Copies some of the rows that follow the present one, if that is cheaper than moving to each.
   * May copy none at any time. The cursor must be on a row, and stays there.
   */
  default void peek(RowBatch target) {
    target.cut(0, 0);
  }

  /**
   * Moves forward by some rows, if that is cheaper than moving to each. Returns their number, which
   * may be 0 at any time. The cursor must be on a row.
   *
   * @param limit a key that the cursor must stay before; null: no limit
   */
  default int skip(int maxRows, @Nullable KeySpan limit) {
    return 0;
  }

  ByteBuffer key();

  ByteBuffer value();

  @Override
  void close();
}
