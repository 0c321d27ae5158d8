package heartwood.server.keyspace;

import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import java.nio.ByteBuffer;

/**
 * The setting {@code stream-node-max-entries}: how many entries form a block of a stream, see
 * {@link StreamHead}. It decides what trimming with {@code ~} removes, so it is part of the state.
 *
 * <pre>
 *   01 │ 10   →   format 1 (1 byte) │ the setting 8
 * </pre>
 */
public final class StreamBlockSize {
  public static final String NAME = "stream-node-max-entries";
  public static final int DEFAULT = 100;

  /** The greatest block, also for the setting 0. Redis' limit of 4 KB has about this effect. */
  static final int MAX_ENTRIES = 512;

  private static final byte FORMAT = 1;

  private StreamBlockSize() {}

  /** The setting as it was given. */
  public static long read(ReadTxn txn) {
    Row row = txn.get(rawKey());
    return row == null ? DEFAULT : row.value().getLong(row.value().position() + 1);
  }

  /** The block size for a stream that gets its first entry now. */
  static int forEmptyStream(Keyspace keyspace) {
    long setting = read(keyspace.reads());
    return (int) (setting == 0 ? MAX_ENTRIES : Math.min(setting, MAX_ENTRIES));
  }

  public static void write(Keyspace keyspace, long setting) {
    keyspace
        .writer()
        .putRow(rawKey(), ByteBuffer.allocate(1 + Long.BYTES).put(FORMAT).putLong(setting).array());
  }

  private static byte[] rawKey() {
    return KeyLayout.metaKey(KeyLayout.META_STREAM_BLOCK_SIZE);
  }
}
