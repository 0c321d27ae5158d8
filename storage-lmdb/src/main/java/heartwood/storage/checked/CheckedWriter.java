package heartwood.storage.checked;

import heartwood.storage.Table;
import heartwood.storage.TableCursor;
import heartwood.storage.Tables;
import heartwood.storage.TablesView;
import heartwood.storage.TablesWriter;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The write transaction, which adds checksums and updates the sums. Confined to the thread that
 * began it.
 */
final class CheckedWriter implements TablesWriter, CheckedView {
  private final CheckedTables tables;
  private static final int USUAL_BYTES = 4096;
  private static final int MAX_KEPT_BYTES = 1 << 20;

  private final TablesWriter writer;
  private final RowChecksum checksum = new RowChecksum();

  /** Scratch space where a value and its checksum are joined. */
  private ByteBuffer row = ByteBuffer.allocate(USUAL_BYTES);

  private @Nullable StoredSums sums;

  /** The row that was looked up last. A checkpoint reads most rows just before it writes them. */
  private @Nullable Table foundTable;

  private final ByteBuffer foundKey = ByteBuffer.allocate(Tables.MAX_KEY_BYTES);
  private int foundRows;
  private long foundHash;

  /** What {@link #extendSums} may still read. */
  private long bytesToSum;

  private boolean isCommitted;
  private boolean isClosed;

  CheckedWriter(CheckedTables tables, TablesWriter writer) {
    this.tables = tables;
    this.sums = tables.newestSumsIn(writer);
    this.writer = writer;
  }

  @Override
  public void put(Table table, ByteBuffer key, ByteBuffer value) {
    ByteBuffer added = row(key, value);
    findFormer(table, key);
    writer.put(table, key, added);
    onWrite(table, key, 1 - foundRows, RowChecksum.hashOf(added) - foundHash);
  }

  @Override
  public void append(Table table, ByteBuffer key, ByteBuffer value) {
    ByteBuffer added = row(key, value);
    writer.append(table, key, added);
    onWrite(table, key, 1, RowChecksum.hashOf(added));
  }

  /** Looks up the row that a write replaces, if any sum needs it. */
  private void findFormer(Table table, ByteBuffer key) {
    boolean isNeeded = sums != null || !tables.walks.isEmpty();
    if (isNeeded && !(table.equals(foundTable) && foundKey.equals(key))) {
      find(table, key);
    }
  }

  private @Nullable ByteBuffer find(Table table, ByteBuffer key) {
    ByteBuffer found = writer.get(table, key);
    foundTable = table;
    foundKey.limit(key.remaining()).put(0, key, key.position(), key.remaining());
    foundRows = found == null ? 0 : 1;
    foundHash = found == null ? 0 : RowChecksum.hashOf(found);
    return found;
  }

  private void onWrite(Table table, ByteBuffer key, int addedRows, long addedHash) {
    forEachSum(table, sum -> sum.onWrite(key, addedRows, addedHash));
  }

  private void forEachSum(Table changed, Consumer<TableSum> change) {
    if (changed.equals(foundTable)) {
      foundTable = null;
    }
    if (sums != null) {
      change.accept(sums.of(changed.name()));
    }
    for (TableSum walk : tables.walks) {
      if (walk.table.equals(changed.name())) {
        change.accept(walk);
      }
    }
  }

  /** See {@link CheckedTables#extendSums}. */
  void extendSums(long maxBytes) {
    StoredSums present = sums;
    if (present == null) {
      present = new StoredSums(tables.openNames());
      sums = present;
      store(present);
      onWrite(tables.handle(StoredSums.TABLE), StoredSums.key(), 1, 0);
    }
    bytesToSum = maxBytes;
    for (TableSum sum : present.all()) {
      if (!sum.isWhole()) {
        extend(sum, tables.handle(sum.table));
      }
    }
  }

  private void extend(TableSum sum, Table table) {
    sum.walk(
        writer,
        table,
        (key, found) -> {
          if (bytesToSum <= 0) {
            return false;
          }
          checksum.require(table, ByteBuffer.wrap(key), found);
          bytesToSum -= key.length + found.remaining();
          return true;
        });
    if (sum.isWhole()) {
      sum.requireComplete(writer, table, null);
    }
  }

  private void store(StoredSums present) {
    ByteBuffer key = StoredSums.key();
    writer.put(tables.handle(StoredSums.TABLE), key, row(key, present.nextValue()));
  }

  private ByteBuffer row(ByteBuffer key, ByteBuffer value) {
    int length = value.remaining();
    int needed = length + RowChecksum.BYTES;
    boolean isTooLarge = row.capacity() > MAX_KEPT_BYTES && needed <= MAX_KEPT_BYTES;
    if (row.capacity() < needed || isTooLarge) {
      row = ByteBuffer.allocate(Math.max(needed, USUAL_BYTES));
    }
    row.clear();
    value.get(value.position(), row.array(), 0, length);
    return row.putInt(length, checksum.of(key, row.array(), length)).limit(needed);
  }

  @Override
  public @Nullable ByteBuffer get(Table table, ByteBuffer key) {
    ByteBuffer found = find(table, key);
    if (found == null) {
      return null;
    }
    checksum.require(table, key, found);
    return RowChecksum.valueOf(found);
  }

  @Override
  public OptionalLong rowCount(Table table) {
    return writer.rowCount(table);
  }

  @Override
  public TablesView plain() {
    return writer;
  }

  @Override
  public @Nullable StoredSums sums() {
    return sums;
  }

  @Override
  public TableCursor cursor(Table table) {
    return new CheckedCursor(table, writer.cursor(table), checksum);
  }

  @Override
  public boolean delete(Table table, ByteBuffer key) {
    findFormer(table, key);
    onWrite(table, key, -foundRows, -foundHash);
    return writer.delete(table, key);
  }

  @Override
  public void clear(Table table) {
    writer.clear(table);
    forEachSum(table, TableSum::onClear);
  }

  @Override
  public void commit() {
    try {
      if (sums != null) {
        store(sums);
      }
      writer.commit();
      isCommitted = true;
      tables.remember(sums);
    } finally {
      close();
    }
  }

  @Override
  public void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    try {
      if (!isCommitted) {
        tables.walks.forEach(TableSum::restart); // They include writes that did not happen.
      }
      writer.close();
    } finally {
      tables.turn.unlock();
    }
  }
}
