package heartwood.server.cache;

import heartwood.server.keyspace.GarbageSize;
import heartwood.server.keyspace.KeyEntry;
import heartwood.server.keyspace.KeyLayout;
import heartwood.server.keyspace.KeyType;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.keyspace.MetadataRow;
import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Measures the stored size of keys, in bounded time. It adds up the rows of a value, and
 * extrapolates a large one from its first rows. It opens no value, so it charges no command, and
 * works in the middle of a write. Confined to the apply thread, for one entry or one page.
 */
final class RowMeter {
  /** Work is counted in rows, and this many bytes count as another row. */
  private static final int BYTES_A_ROW = 1024;

  /** The most work for one value: about a millisecond. */
  private static final int MAX_VALUE_ROWS = 4096;

  /** After this much work, each further value gets only a short sample. */
  private static final int MAX_ROWS = 8 * MAX_VALUE_ROWS;

  private static final int SAMPLE_ROWS = 32;

  private final Keyspace keyspace;
  private long workRows;
  private long estimatedBytes;

  RowMeter(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /** The work so far, in rows. */
  long workRows() {
    return workRows;
  }

  void onVisit(ByteBuffer row) {
    workRows += 1 + row.remaining() / BYTES_A_ROW;
  }

  /** The bytes that were extrapolated since the last call. */
  long takeEstimatedBytes() {
    long taken = estimatedBytes;
    estimatedBytes = 0;
    return taken;
  }

  /** A key with its value. */
  long keyBytes(byte[] metadataKey, ByteBuffer row, ReadTxn txn) {
    return metadataBytes(metadataKey.length, row)
        + (MetadataRow.isPacked(row) ? 0 : objectBytes(metadataKey, row, txn));
  }

  /** A metadata row, with its row in the expiry index. */
  static long metadataBytes(int keyLength, ByteBuffer row) {
    boolean expires = MetadataRow.expiryOf(row) != KeyEntry.NO_EXPIRY;
    return GarbageSize.storedBytes(keyLength, row.remaining())
        + (expires ? GarbageSize.storedBytes(keyLength + Long.BYTES, 1) : 0);
  }

  /** The element rows that a metadata row refers to, without the unlinked ones. */
  long objectBytes(byte[] metadataKey, ByteBuffer row, ReadTxn txn) {
    long objectId = MetadataRow.objectIdOf(row);
    if (objectId == KeyEntry.NO_OBJECT) {
      return 0;
    }
    byte[] key = MetadataRow.keyOf(ByteBuffer.wrap(metadataKey), row);
    KeyEntry entry = keyspace.decode(key, metadataKey, new Row(0, row), 0);
    KeyType type = entry.requireType();
    byte[] from = KeyLayout.objectPosition(objectId);
    return sum(from, KeyLayout.after(from), type, type.rowsOf(entry.size()), entry.linkedRows(txn));
  }

  /** The rows {@code from <= key < to}; -1 if they are too many to add up. */
  long rangeBytes(byte[] from, byte[] to, ReadTxn txn) {
    return sum(from, to, null, 0, txn);
  }

  private long sum(byte[] from, byte[] to, @Nullable KeyType type, long rowCount, ReadTxn txn) {
    long lastWork = workRows + (workRows < MAX_ROWS ? MAX_VALUE_ROWS : SAMPLE_ROWS);
    long bytes = 0;
    double weight = 0;
    try (Cursor rows = txn.scan(from, to)) {
      rows.reuseBuffers();
      while (rows.next()) {
        if (workRows >= lastWork) {
          return type == null ? -1 : extrapolate(bytes, rowCount / Math.max(1, weight));
        }
        ByteBuffer value = rows.value();
        onVisit(value);
        bytes += GarbageSize.storedBytes(rows.key().remaining(), value.remaining());
        weight += type == null ? 0 : type.weightOf(value);
      }
    }
    return bytes;
  }

  private long extrapolate(long sampledBytes, double factor) {
    long bytes = (long) (sampledBytes * Math.max(1, factor));
    estimatedBytes += bytes;
    return bytes;
  }
}
