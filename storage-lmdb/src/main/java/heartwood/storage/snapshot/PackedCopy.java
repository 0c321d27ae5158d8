package heartwood.storage.snapshot;

import heartwood.storage.Table;
import heartwood.storage.TableCursor;
import heartwood.storage.Tables;
import heartwood.storage.TablesReader;
import heartwood.storage.TablesWriter;
import java.nio.ByteBuffer;

/**
 * Copies all tables row by row. It appends the rows in order, which fills every page. LMDB's own
 * copy keeps pages as they are, and random inserts leave them a third empty. Confined to one
 * thread.
 */
final class PackedCopy {
  /** A transaction holds its pages in memory until it commits. */
  private static final long SLICE_BYTES = 16 << 20;

  /** LMDB's header and pointer. */
  private static final int ROW_OVERHEAD_BYTES = 11;

  private final Tables from;
  private final Tables to;
  private final DefragProgress progress;

  /**
   * @param from plain tables that do not change during the copy
   * @param to plain, empty tables
   */
  PackedCopy(Tables from, Tables to, DefragProgress progress) {
    this.from = from;
    this.to = to;
    this.progress = progress;
  }

  /**
   * Durable on return. Copies checksums and sums as they are, so the caller must check the copy.
   */
  void run() {
    for (String name : from.names()) {
      Table source = from.open(name);
      Table target = to.open(name);
      try (TablesReader reader = from.read();
          TableCursor rows = reader.cursor(source)) {
        for (boolean isOnRow = rows.first(); isOnRow; ) {
          progress.requireNotCancelled();
          isOnRow = copySlice(rows, target);
        }
      }
    }
  }

  /** Returns whether rows are left. */
  private boolean copySlice(TableCursor rows, Table target) {
    try (TablesWriter writer = to.write()) {
      boolean isOnRow = true;
      for (long bytes = 0; isOnRow && bytes < SLICE_BYTES; isOnRow = rows.next()) {
        ByteBuffer key = rows.key();
        ByteBuffer value = rows.value();
        bytes += key.remaining() + value.remaining() + ROW_OVERHEAD_BYTES;
        writer.append(target, key, value);
      }
      writer.commit();
      return isOnRow;
    }
  }
}
