package heartwood.storage.history;

import heartwood.storage.Hash64;
import heartwood.storage.Table;
import heartwood.storage.TablesWriter;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Writes a run to an empty table, in one or more transactions. Confined to the thread that writes.
 */
final class RunWriter {
  private final Table table;
  private final Block block;
  private TablesWriter writer;
  private final KeyFilterBuilder keys;
  private byte[] lastKey = new byte[0];
  private long lastDied;
  private long versionCount;
  private long byteCount;

  /**
   * @param maxKeys see {@link KeyFilterBuilder}
   */
  RunWriter(Table table, TablesWriter writer, BlockLayout layout, long maxKeys) {
    this.keys = new KeyFilterBuilder(maxKeys);
    this.block = new Block(layout);
    this.table = table;
    this.writer = writer;
  }

  /** Continues in another transaction after the previous one was committed. */
  void continueIn(TablesWriter next) {
    writer = next;
  }

  /** Adds a version after the last one. Versions must be ordered by key, then by death. */
  void add(byte[] key, long born, long died, ByteBuffer value) {
    while (!block.tryAdd(key, born, died, value)) {
      flush();
    }
    lastDied = Math.max(lastDied, died);
    versionCount++;
    if (!Arrays.equals(key, lastKey)) {
      lastKey = key;
      keys.add(Hash64.hash(0, key));
    }
  }

  /** Writes the buffered block. It is durable once the transaction commits. */
  void flush() {
    if (block.isEmpty()) {
      return;
    }
    ByteBuffer bytes = block.bytes();
    byteCount += bytes.remaining();
    byte[] rowKey = RunTable.blockKey(block.firstKey(), block.firstDied());
    writer.append(table, ByteBuffer.wrap(rowKey), bytes);
    block.clear();
  }

  /** Writes the last block and the filter. No version may be added afterwards. */
  KeyFilter finish() {
    flush();
    KeyFilter filter = keys.build();
    int piece = 0;
    for (int from = 0; from < filter.byteCount(); from += RunTable.PIECE_BYTES) {
      ByteBuffer bytes =
          ByteBuffer.allocate(Math.min(RunTable.PIECE_BYTES, filter.byteCount() - from));
      filter.copyTo(from, bytes);
      writer.append(table, ByteBuffer.wrap(RunTable.pieceKey(piece++)), bytes.flip());
    }
    byteCount += filter.byteCount();
    return filter;
  }

  /** The latest death so far. */
  long lastDied() {
    return lastDied;
  }

  long versionCount() {
    return versionCount;
  }

  long byteCount() {
    return byteCount;
  }
}
