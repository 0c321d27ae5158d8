package heartwood.storage.checked;

import heartwood.storage.Hash64;
import heartwood.storage.RowBatch;
import heartwood.storage.StorageException;
import heartwood.storage.Table;
import java.nio.ByteBuffer;
import java.util.function.IntConsumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The checksum of a row, which follows the value:
 *
 * <pre>
 *   0           n         n + 4
 *   +-----------+---------+
 *   | value ... | CRC-32C |      of the key and the value; big endian
 *   +-----------+---------+
 * </pre>
 *
 * <p>Processors have an instruction for CRC-32C, and Java applies it to LMDB's pages in place,
 * without a copy. Confined to one thread.
 */
final class RowChecksum {
  static final int BYTES = 4;

  private final CRC32C crc = new CRC32C();
  private @Nullable IntConsumer onRequire;

  /** Sets or removes a listener that gets the size of each row before {@link #require} reads it. */
  void reportTo(@Nullable IntConsumer listener) {
    onRequire = listener;
  }

  /** The checksum of a row to be written. Does not change any buffer's position. */
  int of(ByteBuffer key, byte[] value, int length) {
    addFirst(key);
    crc.update(value, 0, length);
    return (int) crc.getValue();
  }

  /** Whether the checksum of a row matches. Does not change any buffer's position. */
  boolean holds(ByteBuffer key, ByteBuffer row) {
    int from = row.position();
    int limit = row.limit();
    int end = limit - BYTES;
    if (end < from) {
      return false;
    }
    addFirst(key);
    crc.update(row.limit(end));
    row.limit(limit).position(from);
    return row.getInt(end) == (int) crc.getValue();
  }

  boolean holds(RowBatch rows, int row) {
    return rows.endsWith(row, crc);
  }

  private void addFirst(ByteBuffer key) {
    int from = key.position();
    crc.reset();
    crc.update(key);
    key.position(from);
  }

  /**
   * @throws StorageException.DamagedRow when the checksum does not match
   */
  void require(Table table, ByteBuffer key, ByteBuffer row) {
    if (onRequire != null) {
      onRequire.accept(row.remaining());
    }
    if (!holds(key, row)) {
      throw new StorageException.DamagedRow(table.name(), key);
    }
  }

  /** Limits the buffer of a row to its value. */
  static ByteBuffer valueOf(ByteBuffer row) {
    return row.limit(row.limit() - BYTES);
  }

  /**
   * A row's share of its table's sum. It is derived from the checksum, which covers the key too.
   */
  static long hashOf(ByteBuffer row) {
    int length = row.remaining();
    return length < BYTES ? 0 : Hash64.mix(Hash64.mix(row.getInt(row.limit() - BYTES), length), 0);
  }
}
