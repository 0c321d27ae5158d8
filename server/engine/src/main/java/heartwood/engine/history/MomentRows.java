package heartwood.engine.history;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.KeyScan;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.MomentGuard;
import heartwood.storage.Cursor;
import heartwood.storage.Row;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The metadata rows of a database at one moment, in the order of {@link KeyScan}. Two of these are
 * walked in parallel to compare two moments. A new one is already on its first row. Confined to the
 * thread of its keyspace, valid until the next write.
 */
final class MomentRows implements AutoCloseable {
  private final Keyspace keyspace;
  private final Cursor cursor;
  private boolean isOnRow;

  /**
   * @param position where to begin, as a cursor of {@link KeyScan}
   */
  MomentRows(Keyspace keyspace, long position) {
    this.keyspace = keyspace;
    this.cursor = KeyScan.rows(keyspace, position);
    advance();
  }

  /**
   * Moves to the next key whose history reaches back to the moment. Other nodes may have deleted
   * the rows of the other keys.
   */
  void advance() {
    MomentGuard guard = keyspace.history().guard();
    do {
      isOnRow = cursor.next();
    } while (isOnRow && guard != null && guard.hides(cursor.key(), cursor.value()));
  }

  /** False after the last row. */
  boolean isOnRow() {
    return isOnRow;
  }

  byte[] rawKey() {
    return KeyLayout.bytes(cursor.key());
  }

  long position() {
    return KeyScan.cursorValue(cursor.key());
  }

  /** Compares the keys without the prefix of their database. A walk that has ended sorts last. */
  int compareTo(MomentRows other) {
    if (!isOnRow || !other.isOnRow) {
      return isOnRow ? -1 : 1;
    }
    return Arrays.compareUnsigned(tail(), other.tail());
  }

  private byte[] tail() {
    byte[] tail = new byte[cursor.key().remaining() - 5];
    cursor.key().get(cursor.key().position() + 5, tail);
    return tail;
  }

  /** The key of this row, or null if it has expired by the moment. */
  @Nullable KeyEntry visible() {
    return KeyDiff.visible(keyspace, rawKey(), new Row(cursor.born(), cursor.value()));
  }

  @Override
  public void close() {
    cursor.close();
  }
}
