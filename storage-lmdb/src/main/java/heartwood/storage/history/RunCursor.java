package heartwood.storage.history;

import heartwood.storage.TableCursor;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Iterates over the versions of a run, ordered by key, then by death. Every move returns whether
 * the cursor is on a version. Buffers are valid until the next move. Confined to one thread.
 */
final class RunCursor implements AutoCloseable {
  private final TableCursor cursor;
  private final BlockReader block = new BlockReader();

  /** Whether the last {@link #seekVersionOf} found a version. */
  private boolean hasFound;

  RunCursor(TableCursor cursor) {
    this.cursor = cursor;
  }

  boolean first() {
    return enter(cursor.first());
  }

  /** Moves to the first version at or after a key and death. */
  boolean seek(byte[] key, long died) {
    byte[] target = RunTable.blockKey(key, died);
    byte[] after = Arrays.copyOf(target, target.length + 1);
    if (!cursor.seekBefore(ByteBuffer.wrap(after))) {
      return first();
    }
    return open() && (block.seek(key, died) || enter(cursor.next()));
  }

  /**
   * Moves to the first version of a key that died after a revision, and returns whether there is
   * one. A cursor that uses this must make no other moves.
   *
   * <p>A diff asks for two neighbouring versions of a key, so the open block is searched first. A
   * version that was visible at the revision is the right one, because lifetimes do not overlap.
   */
  boolean seekVersionOf(byte[] key, long revision) {
    boolean isNear = hasFound && isOn(key);
    hasFound = false; // A damaged block may throw.
    hasFound =
        (isNear && block.seek(key, revision + 1) && isOn(key) && block.born() <= revision)
            || (seek(key, revision + 1) && isOn(key));
    return hasFound;
  }

  private boolean isOn(byte[] key) {
    return block.compareTo(key) == 0;
  }

  /** Moves to the last version before a key and death. */
  boolean seekBefore(byte[] key, long died) {
    if (!cursor.seekBefore(ByteBuffer.wrap(RunTable.blockKey(key, died)))) {
      return false;
    }
    block.open(cursor.value());
    return !block.seek(key, died) || block.previous();
  }

  boolean last() {
    return cursor.seekBefore(ByteBuffer.wrap(RunTable.pieceKey(0))) && standOnLast();
  }

  boolean next() {
    return block.next() || enter(cursor.next());
  }

  boolean previous() {
    return block.previous() || (cursor.previous() && standOnLast());
  }

  private boolean standOnLast() {
    block.open(cursor.value());
    block.last();
    return true;
  }

  private boolean enter(boolean isOnRow) {
    return isOnRow && open() && block.next();
  }

  /** False if the cursor's row is not a block. */
  private boolean open() {
    boolean isBlock = RunTable.isBlock(cursor.key());
    if (isBlock) {
      block.open(cursor.value());
    }
    return isBlock;
  }

  /** See {@link TableCursor#readAhead}. */
  void readAhead(long bytes) {
    cursor.readAhead(bytes, Integer.MAX_VALUE);
  }

  BlockReader version() {
    return block;
  }

  @Override
  public void close() {
    cursor.close();
  }
}
