package heartwood.engine.cache;

import heartwood.engine.keyspace.GarbageSize;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.KnownRows;
import heartwood.engine.keyspace.MetadataRow;
import heartwood.engine.keyspace.RowSize;
import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import java.nio.ByteBuffer;

/**
 * Adds up the stored size of rows, and counts the work that this takes. It opens no value, so it
 * charges no command, and works in the middle of a write. Confined to the apply thread, for one
 * entry or one page.
 */
final class RowMeter {
  static final long UNBOUNDED = Long.MAX_VALUE;

  /** Work is counted in rows, and this many bytes count as another row. */
  static final int BYTES_PER_ROW = 1024;

  private final Keyspace keyspace;
  private long workRows;

  RowMeter(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /** The work so far, in rows. */
  long workRows() {
    return workRows;
  }

  void addWork(long rows) {
    workRows += rows;
  }

  void onVisit(ByteBuffer row) {
    workRows += workOf(row);
  }

  private static int workOf(ByteBuffer row) {
    return workOf(row.remaining());
  }

  private static int workOf(int rowBytes) {
    return 1 + rowBytes / BYTES_PER_ROW;
  }

  /** The stored size of a metadata row, together with its rows in the expiry indexes. */
  static long metadataBytes(int keyLength, ByteBuffer row) {
    return RowSize.storedBytes(keyLength, row.remaining())
        + GarbageSize.expiryBytes(keyLength, row);
  }

  /**
   * Measures the element rows that a metadata row refers to. It reads none of them if they are
   * {@link KnownRows}, so they must not have changed since the metadata row was encoded.
   */
  ValueSize measure(byte[] metadataKey, ByteBuffer row, long maxWorkRows, ReadTxn txn) {
    KeyEntry entry = decode(metadataKey, row);
    KnownRows rows = entry.requireType().knownRows(entry);
    ValueSize none = ValueSize.unmeasured(metadataKey, entry.objectId());
    if (rows == null) {
      return resume(none, entry, maxWorkRows, txn);
    }
    workRows++;
    int weightRows = (rows.count() - 1) * workOf(rows.rowBytes()) + workOf(rows.lastRowBytes());
    return none.plus(rows.storedBytes(), weightRows).complete();
  }

  /**
   * Continues to measure the element rows that a metadata row refers to. Rows that were unlinked
   * from the value, and only wait for their deletion, do not count.
   */
  ValueSize resume(ValueSize size, ByteBuffer row, long maxWorkRows, ReadTxn txn) {
    return resume(size, decode(size.metadataKey(), row), maxWorkRows, txn);
  }

  private KeyEntry decode(byte[] metadataKey, ByteBuffer row) {
    byte[] key = MetadataRow.keyOf(ByteBuffer.wrap(metadataKey), row);
    return keyspace.types().decode(key, metadataKey, new Row(0, row), 0);
  }

  private ValueSize resume(ValueSize size, KeyEntry entry, long maxWorkRows, ReadTxn txn) {
    byte[] end = KeyLayout.objectPosition(entry.objectId() + 1);
    return resume(size, end, maxWorkRows, entry.linkedRows(txn));
  }

  /**
   * Continues to measure, up to the raw key {@code end}. Rows of the current revision are in
   * memory, and their command has paid for them, so they do not count as work.
   */
  ValueSize resume(ValueSize size, byte[] end, long maxWorkRows, ReadTxn txn) {
    long revision = keyspace.isWriting() ? keyspace.context().revision() : Long.MAX_VALUE;
    long firstWork = workRows;
    long bytes = 0;
    double weightRows = 0;
    try (Cursor rows = txn.scan(size.next(), end)) {
      rows.reuseBuffers();
      while (rows.next()) {
        if (workRows - firstWork >= maxWorkRows) {
          return size.plus(bytes, weightRows).pausedAt(KeyLayout.bytes(rows.key()));
        }
        ByteBuffer value = rows.value();
        bytes += RowSize.storedBytes(rows.key().remaining(), value.remaining());
        weightRows += workOf(value);
        workRows += rows.born() < revision ? workOf(value) : 0;
      }
    }
    return size.plus(bytes, weightRows).complete();
  }
}
