package heartwood.storage.version;

import heartwood.storage.Table;
import heartwood.storage.TableCursor;
import heartwood.storage.TablesWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Inserts the new rows of a checkpoint in an order that fills their pages. Confined to the
 * checkpoint thread.
 */
final class NewRows {
  /*
   * LMDB splits a full page in the middle, unless the new row is the page's last. So many ascending
   * rows in the gap between two stored rows leave half-empty pages behind. The elements of new
   * collections, the entries of a stream and the index of expiries are such rows.
   *
   * In a gap, somewhat more than half of the rows are inserted at once. The others follow at the end
   * of the slice, and fill the same pages:
   *
   *   at once     | 0 2 4 6 . . . . | 7 9 11 13 .  .  .  . |
   *   afterwards  | 0 1 2 3 4 5 6 . | 7 8 9  10 11 12 13 . |
   *
   * A split leaves up to one and a half rows more than half of them (mdb_page_split). So the larger
   * the rows are, the fewer are deferred. Wrong estimates cost space, not correctness.
   */
  private static final int PAGE_BYTES = 4080;

  /** LMDB's header and pointer, and the checksum. */
  private static final int ROW_OVERHEAD_BYTES = 15;

  /** Less than 1, because rows differ in size, and a page that overflows is half empty again. */
  private static final double TARGET_FILL = 0.91;

  /** About how many of the last rows count for the mean size. */
  private static final int MEAN_ROWS = 16;

  /**
   * Finding a gap's end costs a search, which is wasted on scattered rows. So only one in this many
   * rows outside a known gap does it.
   */
  private static final int ROWS_PER_SEARCH = 32;

  private record Row(ByteBuffer key, ByteBuffer value) {}

  private final Table table;
  private final List<Row> deferred = new ArrayList<>();

  /** The stored key at which the present gap ends; null outside a gap, or after the last row. */
  private byte @Nullable [] gapEnd;

  private int rowsOutsideGaps;
  private double meanRowBytes;

  /** How many rows are due to be deferred. Each row adds a fraction, and a deferred one takes 1. */
  private double credit;

  NewRows(Table table) {
    this.table = table;
  }

  /**
   * Inserts a row that the table does not have, now or in {@link #endSlice}. Keys must ascend, and
   * their bytes and those of the values must not change.
   */
  void insert(TablesWriter writer, byte[] key, ByteBuffer value) {
    int rowBytes = key.length + value.remaining() + ROW_OVERHEAD_BYTES;
    meanRowBytes += (Math.min(rowBytes, PAGE_BYTES) - meanRowBytes) / MEAN_ROWS;
    if (gapEnd == null || Arrays.compareUnsigned(key, gapEnd) > 0) {
      gapEnd = ++rowsOutsideGaps % ROWS_PER_SEARCH == 0 ? keyAfter(writer, key) : null;
      credit = 0;
    } else {
      credit += shareToDefer();
    }
    if (credit >= 1) {
      credit--;
      deferred.add(new Row(ByteBuffer.wrap(key), value));
    } else {
      writer.put(table, ByteBuffer.wrap(key), value);
    }
  }

  private double shareToDefer() {
    double rowsInPage = Math.max(1, Math.floor(PAGE_BYTES / meanRowBytes));
    double fillAfterSplit = 0.5 + 1.5 / rowsInPage;
    return Math.max(0, 1 - fillAfterSplit / TARGET_FILL);
  }

  private byte @Nullable [] keyAfter(TablesWriter writer, byte[] key) {
    try (TableCursor cursor = writer.cursor(table)) {
      return cursor.seek(ByteBuffer.wrap(key)) ? MergeCursor.bytesOf(cursor.key()) : null;
    }
  }

  /** Inserts the deferred rows. Must be called before the transaction commits. */
  void endSlice(TablesWriter writer) {
    deferred.forEach(row -> writer.put(table, row.key, row.value));
    deferred.clear();
  }
}
