package heartwood.storage.version;

import heartwood.storage.KeySpan;
import heartwood.storage.RowBatch;
import heartwood.storage.StorageException;
import heartwood.storage.TableCursor;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The rows of the table {@code current}. Rows newer than a revision are not visible. Confined to
 * one thread.
 */
final class TableSource implements RowSource {
  /** A batch with fewer rows has cost more than it saves. The next rows are probably large too. */
  private static final int MIN_BATCH_ROWS = 3;

  private static final int MOVES_AFTER_SMALL_BATCH = 16;
  private static final int ON_CURSOR = -1;

  /** Never filled. */
  private static final RowBatch NO_BATCH = new RowBatch();

  private final TableCursor cursor;
  private final long revision;

  /** Rows after the cursor's. The cursor stays behind while they are read. */
  private RowBatch ahead = NO_BATCH;

  private int aheadCount;

  private int aheadAt = ON_CURSOR;
  private boolean reusesBuffers;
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
    if (aheadAt + 1 < aheadCount) {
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
  public int skip(int maxRows, @Nullable KeySpan limit) {
    if (!hasOnlyLiveRows()) {
      return 0;
    }
    catchUp();
    return cursor.skip(maxRows, limit);
  }

  @Override
  public int prefetch() {
    catchUp();
    if (ahead == NO_BATCH || !reusesBuffers) {
      ahead = new RowBatch();
    }
    cursor.peek(ahead);
    aheadCount = ahead.count();
    boolean areSmall = Math.max(lastBatchRows, aheadCount) < MIN_BATCH_ROWS;
    lastBatchRows = aheadCount;
    return areSmall ? MOVES_AFTER_SMALL_BATCH : aheadCount + 1;
  }

  @Override
  public void reuseBuffers() {
    reusesBuffers = true;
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
    aheadCount = 0;
    aheadAt = ON_CURSOR;
  }

  @Override
  public boolean hasOnlyLiveRows() {
    return revision == Long.MAX_VALUE;
  }

  @Override
  public boolean isVisible() {
    return revision == Long.MAX_VALUE || born() <= revision;
  }

  @Override
  public ByteBuffer key() {
    return aheadAt == ON_CURSOR ? cursor.key() : forCaller(ahead.key(aheadAt));
  }

  @Override
  public void pointAtKey(KeySpan span) {
    if (aheadAt == ON_CURSOR) {
      RowSource.super.pointAtKey(span);
    } else {
      ahead.pointAtKey(aheadAt, span);
    }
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
    return aheadAt == ON_CURSOR ? cursor.value() : forCaller(ahead.value(aheadAt));
  }

  private ByteBuffer forCaller(ByteBuffer ofBatch) {
    return reusesBuffers ? ofBatch : ofBatch.slice();
  }

  @Override
  public void close() {
    cursor.close();
  }
}
