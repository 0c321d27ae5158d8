package heartwood.storage.snapshot;

import heartwood.storage.Directories;
import heartwood.storage.checked.CheckedTables;
import heartwood.storage.checked.RowWalk;
import heartwood.storage.lmdb.LmdbOptions;
import heartwood.storage.lmdb.LmdbTables;
import heartwood.storage.version.VersionedStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A copy of a checkpoint for a backup, which is read once from start to end. Each read also checks
 * as many bytes of rows, so the reader's pace limits that work too. Confined to one thread at a
 * time.
 */
final class CopiedState implements StateBytes {
  private static final long MIN_SHRINK_BYTES = 8 << 20;
  private static final long MAX_SHRINK_STEPS = 1024;

  private final Path directory;
  private final LmdbTables tables;
  private final RowWalk walk;
  private final long index;
  private final FileBytes bytes;
  private final long byteCount;

  CopiedState(Path directory, LmdbOptions options) throws IOException {
    this.directory = directory;
    LmdbTables.readThrough(directory);
    tables = LmdbTables.open(directory, options);
    try {
      index = VersionedStore.appliedOf(tables).index();
      walk = new CheckedTables(tables).walk();
      Path file = directory.resolve(StateDirectory.DATA_FILE);
      byteCount = Files.size(file);
      bytes = new FileBytes(file);
    } catch (IOException | RuntimeException e) {
      tables.close();
      throw e;
    }
  }

  StateCopy asCopy() {
    return new StateCopy(this, index, byteCount);
  }

  @Override
  public void read(long offset, ByteBuffer target) throws IOException {
    long end = offset + target.remaining();
    bytes.read(offset, target);
    long goal = end >= byteCount ? Long.MAX_VALUE : end;
    while (walk.bytes() < goal && walk.step(goal - walk.bytes(), Long.MAX_VALUE)) {}
  }

  /** Removes the copy. */
  @Override
  public void close() {
    try {
      try (tables) {
        bytes.close();
      }
      shrink();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      Directories.delete(directory);
    }
  }

  /**
   * Frees the file's blocks in steps. A file system that discards freed blocks does so in its next
   * commit, and the log's fsync may have to wait for that.
   */
  private void shrink() throws IOException {
    long stepBytes = Math.max(MIN_SHRINK_BYTES, byteCount / MAX_SHRINK_STEPS);
    try (FileChannel file =
        FileChannel.open(directory.resolve(StateDirectory.DATA_FILE), StandardOpenOption.WRITE)) {
      for (long left = byteCount - stepBytes; left > 0; left -= stepBytes) {
        file.truncate(left).force(true);
      }
    }
  }
}
