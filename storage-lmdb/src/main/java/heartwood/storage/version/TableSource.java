package heartwood.storage.version;

import heartwood.storage.RowBatch;
import heartwood.storage.StorageException;
import heartwood.storage.TableCursor;
import java.nio.ByteBuffer;

/**
 * The rows of the table {@code current}. Rows newer than a revision are not visible. Confined to
 * one thread.
 */
final class TableSource implements RowSource {
  /** A batch with fewer rows has cost more than it saves. The next rows are probably large too. */
  private static final int MIN_BATCH_ROWS = 3;

  private static final int MOVES_AFTER_SMALL_BATCH = 16;
  private static final int ON_CURSOR = -1;

  private final TableCursor cursor;
  private final long revision;

  /** Rows after the cursor's. The cursor stays behind while they are read. */
  private RowBatch ahead = RowBatch.EMPTY;

  private int aheadAt = ON_CURSOR;
  private int lastBatchRows = MIN_BATCH_ROWS;

  TableSource(TableCursor cursor, long revision) {
    this.cursor = cursor;
    this.revision = revision;
  }

  @Override
  public boolean seek(byte[] key) {
    dropBatch();
    return key.length == 0 ? cursor.first() : cursor.seek(ByteBuffer.wrap(key));
  }

  @Override
  public boolean seekBefore(byte[] key) {
    dropBatch();
    return key.length == 0 ? cursor.last() : cursor.seekBefore(ByteBuffer.wrap(key));
  }

  @Override
  public boolean next() {
    if (aheadAt + 1 < ahead.count()) {
      aheadAt++;
      return true;
    }
    catchUp();
    return cursor.next();
  }

  @Override
  public boolean previous() {
    catchUp();
    return cursor.previous();
  }

  @Override
  public int prefetch() {
    catchUp();
    ahead = cursor.peek();
    boolean areSmall = Math.max(lastBatchRows, ahead.count()) < MIN_BATCH_ROWS;
    lastBatchRows = ahead.count();
    return areSmall ? MOVES_AFTER_SMALL_BATCH : ahead.count() + 1;
  }

  /** Moves the cursor to the present row. */
  private void catchUp() {
    if (aheadAt != ON_CURSOR) {
      ByteBuffer key = key();
      if (!cursor.seek(key) || !cursor.key().equals(key)) {
        throw new StorageException.Corrupt("table current: its keys are out of order");
      }
    }
    dropBatch();
  }

  private void dropBatch() {
    ahead = RowBatch.EMPTY;
    aheadAt = ON_CURSOR;
  }

  @Override
  public boolean isVisible() {
    return revision == Long.MAX_VALUE || born() <= revision;
  }

  @Override
  public ByteBuffer key() {
    return aheadAt == ON_CURSOR ? cursor.key() : ByteBuffer.wrap(keyBytes());
  }

  @Override
  public byte[] keyBytes() {
    return aheadAt == ON_CURSOR ? MergeCursor.bytesOf(cursor.key()) : ahead.key(aheadAt);
  }

  @Override
  public boolean isDeletion() {
    return false;
  }

  @Override
  public long born() {
    return CurrentRow.born(row());
  }

  @Override
  public ByteBuffer value() {
    return CurrentRow.value(row());
  }

  private ByteBuffer row() {
    return aheadAt == ON_CURSOR ? cursor.value() : ahead.value(aheadAt);
  }

  @Override
  public void close() {
    cursor.close();
  }
}
