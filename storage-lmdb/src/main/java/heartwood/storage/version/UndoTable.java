package heartwood.storage.version;

import heartwood.storage.Table;
import heartwood.storage.TableCursor;
import heartwood.storage.Tables;
import heartwood.storage.TablesView;
import heartwood.storage.TablesWriter;
import heartwood.storage.checked.TableCheck;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The rows that the slices of an unfinished checkpoint have overwritten. After a crash between two
 * slices, {@link UnfinishedCheckpoint} restores them. The table {@code undo}:
 *
 * <pre>
 *   raw key → born(8) value     the former row
 *   raw key → (empty)           there was no row
 * </pre>
 *
 * <p>A version that the checkpoint has written to its run is not repeated here.
 *
 * <p>Confined to the thread that writes.
 */
final class UndoTable {
  private static final ByteBuffer ABSENT = ByteBuffer.allocate(0);

  private final Table table;

  UndoTable(Tables tables) {
    this.table = tables.open("undo");
  }

  /** Saves a former row. Keys must come in ascending order. */
  void append(TablesWriter writer, byte[] key, ByteBuffer row) {
    writer.append(table, ByteBuffer.wrap(key), row);
  }

  void appendAbsent(TablesWriter writer, byte[] key) {
    writer.append(table, ByteBuffer.wrap(key), ABSENT);
  }

  /** Removes all rows, because the checkpoint is complete. */
  void clear(TablesWriter writer) {
    writer.clear(table);
  }

  interface Visitor {
    /**
     * @param row the former row; null if there was none
     */
    void visit(byte[] key, @Nullable ByteBuffer row);
  }

  /**
   * Visits some of the rows that the slices have overwritten.
   *
   * @param from the first key; empty: no bound
   * @return the key at which to continue, or null after the last row
   */
  byte @Nullable [] forEach(TablesView view, byte[] from, int maxRows, Visitor visitor) {
    try (TableCursor rows = view.cursor(table)) {
      boolean on = from.length == 0 ? rows.first() : rows.seek(ByteBuffer.wrap(from));
      for (int count = 0; on; on = rows.next()) {
        byte[] key = MergeCursor.bytesOf(rows.key());
        if (count++ == maxRows) {
          return key;
        }
        visitor.visit(key, rows.value().hasRemaining() ? rows.value() : null);
      }
    }
    return null;
  }

  boolean isEmpty(TablesView view) {
    try (TableCursor rows = view.cursor(table)) {
      return !rows.first();
    }
  }

  /** Throws if the table lacks rows or has stale ones. */
  void check(TablesView view) {
    new TableCheck(table).finish(view);
  }
}
