package heartwood.storage.snapshot;

import heartwood.storage.StorageException;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/**
 * A checkpoint for a backup, which is read once from start to end. Confined to one thread at a
 * time.
 */
public final class StateCopy implements AutoCloseable {
  private final StateBytes bytes;
  private final long index;
  private final long byteCount;
  private long offset;

  StateCopy(StateBytes bytes, long index, long byteCount) {
    this.bytes = bytes;
    this.index = index;
    this.byteCount = byteCount;
  }

  /** The last entry that the copy includes. */
  public long index() {
    return index;
  }

  public long byteCount() {
    return byteCount;
  }

  /** Whether all bytes were read. Then all rows were checked. */
  public boolean isRead() {
    return offset == byteCount;
  }

  /**
   * Reads the next bytes of the file.
   *
   * @throws StorageException.Corrupt when a row is damaged
   */
  public byte[] next(int maxBytes) {
    ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(maxBytes, byteCount - offset));
    try {
      bytes.read(offset, chunk);
      if (chunk.hasRemaining()) {
        throw new EOFException("the copy of the state has become shorter");
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    offset += chunk.capacity();
    return chunk.array();
  }

  /** Removes the copy. */
  @Override
  public void close() {
    bytes.close();
  }
}
