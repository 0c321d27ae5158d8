package heartwood.storage.version;

import heartwood.storage.KeySpan;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One of the ordered layers that a scan merges. Every move returns whether the source is on a row.
 * The row may be a deletion, which hides the layers below. Confined to one thread.
 */
interface RowSource extends AutoCloseable {
  /**
   * Moves to the first row whose key is at least the given one. An empty key means the first row.
   */
  boolean seek(byte[] key);

  /**
   * Moves to the last row whose key is less than the given one. An empty key means the last row.
   */
  boolean seekBefore(byte[] key);

  boolean next();

  boolean previous();

  /**
   * Moves forward by some live rows without reading them, and ends on a live row. Returns their
   * number, which may be 0 at any time.
   *
   * @param limit a key that the source must stay before; null: no limit
   */
  default int skip(int maxRows, @Nullable KeySpan limit) {
    return 0;
  }

  ByteBuffer key();

  /** The span is valid until this source moves. */
  default void pointAtKey(KeySpan span) {
    byte[] copy = MergeCursor.bytesOf(key());
    span.set(copy, 0, copy.length);
  }

  /** See {@link heartwood.storage.Cursor#reuseBuffers}. */
  default void reuseBuffers() {}

  /** Hints that the next rows will be read. Returns after how many moves it wants the next hint. */
  default int prefetch() {
    return Integer.MAX_VALUE;
  }

  /**
   * Whether the present row existed in this layer at the revision of the scan. If not, it says
   * nothing about the key, and the merging cursor skips it. The source itself cannot skip it,
   * because it does not know the bounds of the scan.
   */
  default boolean isVisible() {
    return true;
  }

  /** Whether all rows are visible, and none is a deletion. */
  default boolean hasOnlyLiveRows() {
    return false;
  }

  boolean isDeletion();

  long born();

  /** Read-only. */
  ByteBuffer value();

  @Override
  void close();
}
