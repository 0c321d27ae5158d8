package heartwood.storage.snapshot;

import heartwood.raft.message.SnapshotId;
import heartwood.storage.Directories;
import heartwood.storage.DiskAccount.Reservation;
import heartwood.storage.PrivateFiles;
import heartwood.storage.StorageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot that is being received, chunk by chunk, in order. It must pass {@link #verify} before
 * it is used.
 *
 * <p>A failed write or sync condemns the file. After a failed sync the kernel treats the pages as
 * written: later syncs succeed, and the checksum matches, because both see the page cache. But
 * after a power cut the disk may hold something else. So the pull starts again with a new file.
 *
 * <p>Confined to one thread at a time.
 */
public final class IncomingSnapshot implements AutoCloseable {
  /**
   * Bytes written between two syncs. Syncing gigabytes at once at the end would delay all other
   * writers.
   */
  private static final long SYNC_BYTES = 64L << 20;

  /** Makes the writes to a file durable, and its length if asked. */
  interface Sync {
    void force(FileChannel file, boolean withLength) throws IOException;
  }

  private final Path directory;
  private final SnapshotId id;
  private final FileChannel channel;
  private final Sync sync;
  private @Nullable Reservation space;
  private long syncedBytes;

  /** Includes bytes received by an earlier process; {@link #verify} checks those too. */
  private long receivedBytes;

  private boolean isVerified;
  private boolean isCondemned;

  IncomingSnapshot(Path directory, SnapshotId id) {
    this(directory, id, FileChannel::force);
  }

  IncomingSnapshot(Path directory, SnapshotId id, Sync sync) {
    this.directory = directory;
    this.id = id;
    this.sync = sync;
    try {
      this.channel =
          PrivateFiles.open(
              directory.resolve(StateDirectory.DATA_FILE),
              StandardOpenOption.CREATE,
              StandardOpenOption.WRITE);
      this.receivedBytes = channel.size();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Keeps the reservation until the file is closed. */
  IncomingSnapshot holding(Reservation reserved) {
    space = reserved;
    return this;
  }

  public SnapshotId id() {
    return id;
  }

  /** The offset of the next chunk. An interrupted pull resumes from here. */
  public long receivedBytes() {
    return receivedBytes;
  }

  boolean isComplete() {
    return receivedBytes == id.byteCount();
  }

  /**
   * Writes the next chunk.
   *
   * @throws IllegalArgumentException when the chunk does not begin where the last one ended, or is
   *     longer than the missing part
   */
  public void write(long offset, ByteBuffer chunk) {
    requireNotCondemned();
    if (offset != receivedBytes) {
      throw new IllegalArgumentException(
          "chunk at " + offset + " (expected: " + receivedBytes + ")");
    }
    if (chunk.remaining() > id.byteCount() - receivedBytes) {
      throw new IllegalArgumentException(
          "chunk of " + chunk.remaining() + " at " + offset + " (length: " + id.byteCount() + ")");
    }
    try {
      while (chunk.hasRemaining()) {
        receivedBytes += channel.write(chunk, receivedBytes);
      }
      if (receivedBytes - syncedBytes >= SYNC_BYTES) {
        sync.force(channel, false);
        syncedBytes = receivedBytes;
      }
    } catch (IOException e) {
      isCondemned = true;
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Checks length and digest and makes the file durable.
   *
   * @throws StorageException.Corrupt when the file differs from the one that was offered, or the
   *     disk failed to store it
   */
  void verify() {
    requireNotCondemned();
    if (!isComplete()) {
      throw new StorageException.Corrupt(
          "snapshot " + id + ": " + receivedBytes + " bytes (expected: " + id.byteCount() + ")");
    }
    try {
      sync.force(channel, true);
    } catch (IOException e) {
      isCondemned = true;
      throw new StorageException.Corrupt("snapshot " + id + ": not durable: " + e.getMessage());
    }
    if (StateDirectory.digest(directory.resolve(StateDirectory.DATA_FILE)) != id.digest()) {
      throw new StorageException.Corrupt("snapshot " + id + ": digest mismatch");
    }
    Directories.sync(directory);
    isVerified = true;
  }

  /** Whether a write or sync has failed: the file must not be used. */
  public boolean isCondemned() {
    return isCondemned;
  }

  private void requireNotCondemned() {
    if (isCondemned) {
      throw new StorageException.Corrupt("snapshot " + id + ": an earlier write or sync failed");
    }
  }

  boolean isVerified() {
    return isVerified;
  }

  Path directory() {
    return directory;
  }

  void closeChannel() {
    if (space != null) {
      space.close();
    }
    try {
      channel.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Deletes the received part. Does nothing after the installation. */
  @Override
  public void close() {
    closeChannel();
    Directories.delete(directory);
  }
}
