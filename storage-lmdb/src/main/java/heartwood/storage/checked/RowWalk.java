package heartwood.storage.checked;

import heartwood.storage.StorageException;
import heartwood.storage.Table;
import heartwood.storage.Tables;
import heartwood.storage.TablesReader;
import heartwood.storage.TablesView;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks all rows of all tables, one slice at a time. Each slice reads one commit, so that the walk
 * does not keep LMDB from reusing pages for long. The walk does not see rows that are written to a
 * table after it has passed them. It also compares each table with its count and its sum.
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
  private final CheckedTables owner;
  private final Consumer<StorageException.DamagedRow> onDamage;
  private final RowChecksum checksum = new RowChecksum();
  private List<String> names;
  private final Map<String, Long> rowsByTable = new TreeMap<>();

  /** The table being checked, and the sum of the rows passed; null between two tables. */
  private int nameAt;

  private @Nullable TableSum sum;
  private boolean hasFoundDamage;
  private long nextLookBytes;
  private long rows;
  private long bytes;

  /**
   * @param tables the plain tables, whose values include the checksums
   * @param onDamage called for each damaged row; if it throws, the walk stops at that row
   */
  RowWalk(Tables tables, CheckedTables owner, Consumer<StorageException.DamagedRow> onDamage) {
    this.owner = owner;
    this.tables = tables;
    this.onDamage = onDamage;
    this.names = tables.names();
  }

  /** Limits the walk to one table. To be called before its first step. */
  public RowWalk only(String table) {
    names = names.stream().filter(table::equals).toList();
    return this;
  }

  /**
   * Checks the next rows of one table. Returns false when all rows are checked.
   *
   * @param maxBytes of keys and values, approximately: the last row may be of any size
   * @param maxNanos approximate
   */
  public boolean step(long maxBytes, long maxNanos) {
    owner.turn.lock();
    try {
      // Most tables are empty, and each turn may have to wait for a slice of a checkpoint.
      long before = rows;
      while (stepInTable(Math.max(1, maxBytes), maxNanos) && rows == before) {}
      return nameAt < names.size();
    } finally {
      owner.turn.unlock();
    }
  }

  private boolean stepInTable(long maxBytes, long maxNanos) {
    if (nameAt == names.size()) {
      return false;
    }
    Table table = tables.open(names.get(nameAt));

    try (TablesReader reader = tables.read()) {
      TableSum present = sum != null ? sum : begin(table);
      walk(reader, table, present, maxBytes, maxNanos);
      if (present.isWhole()) {
        abandon();
        if (!hasFoundDamage) {
          present.requireComplete(reader, table, owner.newestSumsIn(reader));
        }
        nameAt++;
      }
    }
    return nameAt < names.size();
  }

  /** Checks all remaining rows. */
  public void finish() {
    while (step(Long.MAX_VALUE, Long.MAX_VALUE)) {}
  }

  private TableSum begin(Table table) {
    TableSum begun = new TableSum(table.name());
    sum = begun;
    owner.walks.add(begun);
    return begun;
  }

  /** Spares writers the work for a walk that will not continue. */
  public void abandon() {
    owner.walks.remove(sum);
    sum = null;
  }

  private void walk(TablesView view, Table table, TableSum present, long maxBytes, long maxNanos) {
    long began = System.nanoTime();
    long bytesBefore = bytes;
    long rowsBefore = rows;
    nextLookBytes = bytes + BYTES_PER_LOOK;
    present.walk(
        view,
        table,
        (key, row) -> {
          if (bytes - bytesBefore >= maxBytes || isLate(began, maxNanos)) {
            return false;
          }
          if (!checksum.holds(ByteBuffer.wrap(key), row)) {
            hasFoundDamage = true;
            onDamage.accept(new StorageException.DamagedRow(table.name(), ByteBuffer.wrap(key)));
          }
          rows++;
          bytes += key.length + row.remaining() + ROW_BYTES;
          return true;
        });
    if (rows > rowsBefore) {
      rowsByTable.merge(table.name(), rows - rowsBefore, Long::sum);
    }
  }

  private boolean isLate(long beganNanos, long maxNanos) {
    if (bytes < nextLookBytes) {
      return false;
    }
    nextLookBytes = bytes + BYTES_PER_LOOK;
    return System.nanoTime() - beganNanos >= maxNanos;
  }

  /** The number of rows checked so far. */
  public long rows() {
    return rows;
  }

  /** The approximate number of bytes checked so far. */
  public long bytes() {
    return bytes;
  }

  /** The number of rows checked so far, by table. Empty tables are left out. */
  public Map<String, Long> rowsByTable() {
    return Collections.unmodifiableMap(rowsByTable);
  }
}
