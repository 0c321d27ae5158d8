package heartwood.storage.version;

import heartwood.storage.Table;
import heartwood.storage.TableCursor;
import heartwood.storage.Tables;
import heartwood.storage.TablesView;
import heartwood.storage.TablesWriter;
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

  /**
   * Restores some of the rows that the slices have overwritten.
   *
   * @param from the first key; empty: no bound
   * @return the key at which to continue, or null after the last row
   */
  byte @Nullable [] putBack(TablesWriter writer, Table current, byte[] from, int maxRows) {
    try (TableCursor rows = writer.cursor(table)) {
      boolean on = from.length == 0 ? rows.first() : rows.seek(ByteBuffer.wrap(from));
      for (int count = 0; on; on = rows.next()) {
        if (count++ == maxRows) {
          ByteBuffer key = rows.key();
          byte[] next = new byte[key.remaining()];
          key.get(key.position(), next);
          return next;
        }
        if (rows.value().hasRemaining()) {
          writer.put(current, rows.key(), rows.value());
        } else {
          writer.delete(current, rows.key());
        }
      }
    }
    return null;
  }

  boolean isEmpty(TablesView view) {
    try (TableCursor rows = view.cursor(table)) {
      return !rows.first();
    }
  }
}
