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

  /** How many versions of the block come before this one. */
  private int ordinal;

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
    for (boolean on = enter(true); on; on = next()) {
      if (block.compareTo(key, died) >= 0) {
        return true;
      }
    }
    return false;
  }

  /** Moves to the last version before a key and death. */
  boolean seekBefore(byte[] key, long died) {
    if (!cursor.seekBefore(ByteBuffer.wrap(RunTable.blockKey(key, died)))) {
      return false;
    }
    int last = -1;
    block.open(cursor.value());
    while (block.next() && block.compareTo(key, died) < 0) {
      last++;
    }
    return stand(last);
  }

  boolean last() {
    return cursor.seekBefore(ByteBuffer.wrap(RunTable.pieceKey(0))) && standOnLast();
  }

  boolean next() {
    if (block.next()) {
      ordinal++;
      return true;
    }
    return enter(cursor.next());
  }

  /** Reads the block from its beginning again: backward moves are rare, and a block is short. */
  boolean previous() {
    if (ordinal > 0) {
      return stand(ordinal - 1);
    }
    return cursor.previous() && standOnLast();
  }

  private boolean standOnLast() {
    block.open(cursor.value());
    int last = -1;
    while (block.next()) {
      last++;
    }
    return stand(last);
  }

  private boolean stand(int wanted) {
    block.open(cursor.value());
    for (int i = 0; i <= wanted; i++) {
      block.next();
    }
    ordinal = wanted;
    return true;
  }

  private boolean enter(boolean isOnRow) {
    if (!isOnRow || !RunTable.isBlock(cursor.key())) {
      return false;
    }
    block.open(cursor.value());
    ordinal = 0;
    return block.next();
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
