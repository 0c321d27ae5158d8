package heartwood.storage;

import java.nio.ByteBuffer;

/**
 * Iterates over rows. A new cursor starts before the first row. Buffers are valid until it moves.
 */
public interface Cursor extends AutoCloseable {
  /** Moves to the next row; false when there is none. */
  boolean next();

  /** Like so many calls of {@link #next}, but it need not read or check the rows in between. */
  default boolean advance(int rows) {
    for (int i = 0; i < rows; i++) {
      if (!next()) {
        return false;
      }
    }
    return true;
  }

  /**
   * Allows {@link #key} and {@link #value} to return one buffer each for all calls, and a move to
   * overwrite its bytes. Long scans then allocate less.
   */
  default void reuseBuffers() {}

  ByteBuffer key();

  ByteBuffer value();

  /** The revision that wrote the row. */
  long born();

  @Override
  void close();
}
