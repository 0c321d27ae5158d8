package heartwood.storage.checked;

import heartwood.storage.StorageException;
import heartwood.storage.Table;
import heartwood.storage.TableCursor;
import heartwood.storage.Tables;
import heartwood.storage.TablesReader;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Checks all rows of all tables, one slice at a time. Each slice reads one commit, so that the walk
 * does not keep LMDB from reusing pages for long. The walk does not see rows that are written to a
 * table after it has passed them.
 *
 * <p>Confined to one thread.
 */
public final class RowWalk {
  /** How many bytes a slice reads before it looks at the clock again. */
  private static final long BYTES_PER_LOOK = 64 << 10;

  /**
   * An estimate of a row's cost in addition to its key and value, because empty rows take time,
   * too.
   */
  private static final int ROW_BYTES = 16;

  private final Tables tables;
  private final Consumer<StorageException.DamagedRow> onDamage;
  private final RowChecksum checksum = new RowChecksum();
  private final List<String> names;
  private final Map<String, Long> rowsByTable = new TreeMap<>();

  /** The table being checked, and the key of its next row. */
  private int nameAt;

  private byte[] next = {};
  private long rows;
  private long bytes;

  /**
   * @param tables the plain tables, whose values include the checksums
   * @param onDamage called for each damaged row; if it throws, the walk stops at that row
   */
  public RowWalk(Tables tables, Consumer<StorageException.DamagedRow> onDamage) {
    this.tables = tables;
    this.onDamage = onDamage;
    this.names = tables.names();
  }

  /** Checks every row of the tables. Returns the number of rows by table. */
  public static Map<String, Long> all(
      Tables tables, Consumer<StorageException.DamagedRow> onDamage) {
    RowWalk walk = new RowWalk(tables, onDamage);
    while (walk.step(Long.MAX_VALUE, Long.MAX_VALUE)) {}
    return walk.rowsByTable();
  }

  /**
   * Checks the next rows of one table. Returns false when all rows are checked.
   *
   * @param maxBytes of keys and values, approximately: the last row may be of any size
   * @param maxNanos approximate
   */
  public boolean step(long maxBytes, long maxNanos) {
    if (nameAt == names.size()) {
      return false;
    }
    Table table = tables.open(names.get(nameAt));
    try (TablesReader reader = tables.read();
        TableCursor cursor = reader.cursor(table)) {
      if (!walk(table, cursor, maxBytes, maxNanos)) {
        nameAt++;
        next = new byte[0];
      }
    }
    return nameAt < names.size();
  }

  /** False at the end of the table. */
  private boolean walk(Table table, TableCursor cursor, long maxBytes, long maxNanos) {
    long began = System.nanoTime();
    long from = bytes;
    long lookAt = from + BYTES_PER_LOOK;
    boolean isOn = next.length == 0 ? cursor.first() : cursor.seek(ByteBuffer.wrap(next));
    for (; isOn; isOn = cursor.next()) {
      ByteBuffer key = cursor.key();
      if (bytes - from >= maxBytes || (bytes >= lookAt && System.nanoTime() - began >= maxNanos)) {
        next = copyOf(key);
        return true;
      }
      lookAt = bytes >= lookAt ? bytes + BYTES_PER_LOOK : lookAt;
      ByteBuffer row = cursor.value();
      if (!checksum.holds(key, row)) {
        next = copyOf(key);
        onDamage.accept(new StorageException.DamagedRow(table.name(), key));
      }
      rows++;
      bytes += key.remaining() + row.remaining() + ROW_BYTES;
      rowsByTable.merge(table.name(), 1L, Long::sum);
    }
    return false;
  }

  private static byte[] copyOf(ByteBuffer key) {
    byte[] copy = new byte[key.remaining()];
    key.get(key.position(), copy);
    return copy;
  }

  /** The number of rows checked so far. */
  public long rows() {
    return rows;
  }

  /** The approximate number of bytes checked so far. */
  public long bytes() {
    return bytes;
  }

  /** The table being checked, or the last one when the walk has ended. */
  public String table() {
    return names.isEmpty() ? "" : names.get(Math.min(nameAt, names.size() - 1));
  }

  /** The number of rows checked so far, by table. Empty tables are left out. */
  public Map<String, Long> rowsByTable() {
    return Collections.unmodifiableMap(rowsByTable);
  }
}
