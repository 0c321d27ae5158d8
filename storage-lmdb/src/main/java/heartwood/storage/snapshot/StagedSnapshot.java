package heartwood.storage.snapshot;

import heartwood.raft.message.SnapshotId;
import heartwood.storage.Directories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot that is offered to peers. Until it is closed, the log must keep the entries after its
 * index.
 *
 * <p>Thread-safe.
 */
public final class StagedSnapshot implements AutoCloseable {
  private final StateBytes bytes;

  /** Of the copy; null if there is none. */
  private final @Nullable Path directory;

  private final SnapshotId id;

  StagedSnapshot(Path directory, SnapshotId id) {
    this(new FileBytes(directory.resolve(StateDirectory.DATA_FILE)), directory, id);
  }

  StagedSnapshot(StateBytes bytes, @Nullable Path directory, SnapshotId id) {
    this.bytes = bytes;
    this.directory = directory;
    this.id = id;
  }

  /** Whether it is read from the state's own file, which grows meanwhile. */
  public boolean isStreamed() {
    return directory == null;
  }

  public SnapshotId id() {
    return id;
  }

  /** Whether the file matches the digest in its id. Reads the whole file. */
  public boolean isSound() {
    return bytes.digest() == id.digest();
  }

  /**
   * Fills the buffer from an offset on. Returns the number of bytes read, which is less at the end
   * of the file, and 0 after it.
   */
  public int read(long offset, ByteBuffer target) {
    try {
      int start = target.position();
      bytes.read(offset, target);
      return target.position() - start;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Withdraws the offer and removes the file. */
  @Override
  public void close() {
    bytes.close();
    if (directory != null) {
      Directories.delete(directory);
    }
  }
}
