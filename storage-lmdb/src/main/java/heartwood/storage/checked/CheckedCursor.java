package heartwood.storage.checked;

import heartwood.storage.KeySpan;
import heartwood.storage.RowBatch;
import heartwood.storage.Table;
import heartwood.storage.TableCursor;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A cursor that checks the rows whose key or value the caller reads, each row once. It does not
 * check rows that it only passes. Confined to the thread of its transaction.
 */
final class CheckedCursor implements TableCursor {
  private final Table table;
  private final TableCursor cursor;
  private final RowChecksum checksum;
  private final KeyOrder order = new KeyOrder();

  /** Whether the present row has been checked. */
  private boolean isChecked;

  /**
   * The value of the checked row until the caller asks for it. Most callers read the key, then the
   * value.
   */
  private @Nullable ByteBuffer unclaimed;

  /**
   * @param checksum shared with the transaction
   */
  CheckedCursor(Table table, TableCursor cursor, RowChecksum checksum) {
    this.table = table;
    this.cursor = cursor;
    this.checksum = checksum;
  }

  @Override
  public boolean first() {
    moved();
    order.onJump();
    return cursor.first();
  }

  @Override
  public boolean last() {
    moved();
    order.onJump();
    return cursor.last();
  }

  @Override
  public boolean seek(ByteBuffer key) {
    moved();
    order.onSeek(key, 1);
    return cursor.seek(key);
  }

  @Override
  public boolean seekBefore(ByteBuffer key) {
    moved();
    order.onSeek(key, -1);
    return cursor.seekBefore(key);
  }

  @Override
  public boolean next() {
    moved();
    order.onStep(1);
    return cursor.next();
  }

  @Override
  public boolean previous() {
    moved();
    order.onStep(-1);
    return cursor.previous();
  }

  @Override
  public void readAhead(long bytes, int bytesOfEach) {
    moved();
    order.onJump();
    cursor.readAhead(bytes, bytesOfEach);
  }

  /** Ends before a damaged row, so that only a caller who moves to that row fails. */
  @Override
  public void peek(RowBatch rows) {
    KeySpan former = new KeySpan(KeyOrder.copyOf(key()));
    KeySpan next = new KeySpan();
    cursor.peek(rows);
    int sound = 0;
    for (; sound < rows.count() && checksum.holds(rows, sound); sound++) {
      rows.pointAtKey(sound, next);
      if (former.compareWith(next) >= 0) {
        break;
      }
      rows.pointAtKey(sound, former);
    }
    rows.cut(sound, RowChecksum.BYTES);
  }

  @Override
  public int skip(int maxRows, @Nullable KeySpan limit) {
    int rows = cursor.skip(maxRows, limit);
    if (rows > 0) {
      moved();
      order.onStep(1);
    }
    return rows;
  }

  @Override
  public ByteBuffer key() {
    ByteBuffer key = cursor.key();
    if (!isChecked) {
      unclaimed = checked(key);
    }
    return key;
  }

  @Override
  public ByteBuffer value() {
    if (!isChecked) {
      return checked(cursor.key());
    }
    ByteBuffer value = unclaimed;
    unclaimed = null;
    return value != null ? value : RowChecksum.valueOf(cursor.value());
  }

  private ByteBuffer checked(ByteBuffer key) {
    ByteBuffer row = cursor.value();
    checksum.require(table, key, row);
    order.require(table, key);
    isChecked = true;
    return RowChecksum.valueOf(row);
  }

  /** Records that the cursor has moved to a row that is not checked yet. */
  private void moved() {
    isChecked = false;
    unclaimed = null;
  }

  @Override
  public void close() {
    cursor.close();
  }
}
