package heartwood.storage.snapshot;

import heartwood.storage.Table;
import heartwood.storage.Tables;
import heartwood.storage.TablesWriter;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Writes any number of rows to a table, in commits of a bounded size. Closing commits the rest.
 * Confined to one thread.
 */
public final class RowBatches implements AutoCloseable {
  private static final int MAX_BYTES = 16 << 20;
  private static final int PAGE_BYTES = 4096;

  private final Tables tables;
  private final Table table;
  private final boolean isAscending;
  private @Nullable TablesWriter writer;
  private long bytes;
  private long count;

  /**
   * @param isAscending whether each row follows all others of the table
   */
  public RowBatches(Tables tables, String table, boolean isAscending) {
    this.tables = tables;
    this.table = tables.open(table);
    this.isAscending = isAscending;
  }

  /**
   * @param row null deletes it
   */
  public void write(byte[] key, @Nullable ByteBuffer row) {
    if (writer == null) {
      writer = tables.write();
    }
    if (row == null) {
      writer.delete(table, ByteBuffer.wrap(key));
    } else if (isAscending) {
      writer.append(table, ByteBuffer.wrap(key), row);
    } else {
      writer.put(table, ByteBuffer.wrap(key), row);
    }
    count++;
    bytes += isAscending && row != null ? key.length + row.remaining() : PAGE_BYTES;
    if (bytes >= MAX_BYTES) {
      close();
    }
  }

  long count() {
    return count;
  }

  @Override
  public void close() {
    try (TablesWriter last = writer) {
      writer = null;
      bytes = 0;
      if (last != null) {
        last.commit();
      }
    }
  }
}
