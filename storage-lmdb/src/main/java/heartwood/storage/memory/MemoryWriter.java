package heartwood.storage.memory;

import heartwood.storage.StorageException;
import heartwood.storage.Table;
import heartwood.storage.TableCursor;
import heartwood.storage.Tables;
import heartwood.storage.TablesWriter;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Builds the next image of the tables. Confined to one thread. */
final class MemoryWriter implements TablesWriter {
  private final MemoryTables tables;
  private final NavigableMap<String, RowTree> next;
  private boolean isClosed;

  MemoryWriter(MemoryTables tables) {
    this.tables = tables;
    this.next = new TreeMap<>(tables.image());
  }

  @Override
  public @Nullable ByteBuffer get(Table table, ByteBuffer key) {
    return MemoryReader.valueOf(rows(table), key);
  }

  @Override
  public TableCursor cursor(Table table) {
    rowsMayBeUsed();
    return new MemoryCursor(() -> Objects.requireNonNull(next.get(table.name())));
  }

  @Override
  public void put(Table table, ByteBuffer key, ByteBuffer value) {
    int length = key.remaining();
    if (length < 1 || length > Tables.MAX_KEY_BYTES) {
      throw new StorageException("key: " + length + " bytes (expected: 1..511)");
    }
    next.put(table.name(), rows(table).with(MemoryReader.bytes(key), MemoryReader.bytes(value)));
  }

  @Override
  public void append(Table table, ByteBuffer key, ByteBuffer value) {
    RowTree.Node last = rows(table).last();
    if (last != null && Arrays.compareUnsigned(last.key, MemoryReader.bytes(key)) >= 0) {
      throw new StorageException(
          "append to " + table.name() + ": the key is not greater than the last one");
    }
    put(table, key, value);
  }

  @Override
  public boolean delete(Table table, ByteBuffer key) {
    RowTree rows = rows(table);
    byte[] bytes = MemoryReader.bytes(key);
    if (rows.get(bytes) == null) {
      return false;
    }
    next.put(table.name(), rows.without(bytes));
    return true;
  }

  @Override
  public void clear(Table table) {
    rowsMayBeUsed();
    next.put(table.name(), RowTree.EMPTY);
  }

  @Override
  public void commit() {
    rowsMayBeUsed();
    try {
      tables.commit(next);
    } finally {
      close();
    }
  }

  @Override
  public void close() {
    if (!isClosed) {
      isClosed = true;
      tables.writerClosed();
    }
  }

  private RowTree rows(Table table) {
    rowsMayBeUsed();
    return Objects.requireNonNull(next.get(table.name()));
  }

  private void rowsMayBeUsed() {
    if (isClosed) {
      throw new IllegalStateException("the transaction is over");
    }
  }
}
