package heartwood.storage.checked;

import heartwood.storage.Table;
import heartwood.storage.TableCursor;
import heartwood.storage.TablesReader;
import heartwood.storage.TablesView;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** A read transaction that checks what it reads. Confined to one thread at a time. */
final class CheckedReader implements TablesReader, CheckedView {
  private final CheckedTables tables;
  private final TablesReader reader;
  private final RowChecksum checksum = new RowChecksum();

  CheckedReader(CheckedTables tables, TablesReader reader) {
    this.tables = tables;
    this.reader = reader;
  }

  @Override
  public @Nullable ByteBuffer get(Table table, ByteBuffer key) {
    ByteBuffer row = reader.get(table, key);
    if (row == null) {
      return null;
    }
    checksum.require(table, key, row);
    return RowChecksum.valueOf(row);
  }

  @Override
  public OptionalLong rowCount(Table table) {
    return reader.rowCount(table);
  }

  @Override
  public OptionalLong byteCount(Table table) {
    return reader.byteCount(table);
  }

  @Override
  public TablesView plain() {
    return reader;
  }

  @Override
  public @Nullable StoredSums sums() {
    return tables.sumsIn(reader);
  }

  @Override
  public TableCursor cursor(Table table) {
    return new CheckedCursor(table, reader.cursor(table), checksum);
  }

  @Override
  public void readAhead(Table table, List<byte[]> keys) {
    reader.readAhead(table, keys);
  }

  @Override
  public void reportChecksTo(@Nullable IntConsumer listener) {
    checksum.reportTo(listener);
  }

  @Override
  public long diskReads() {
    return reader.diskReads();
  }

  @Override
  public void renew() {
    reader.renew();
  }

  @Override
  public void close() {
    reader.close();
  }
}
