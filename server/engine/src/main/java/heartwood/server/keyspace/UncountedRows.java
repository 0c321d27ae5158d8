package heartwood.server.keyspace;

import heartwood.storage.Cursor;
import heartwood.storage.Row;
import heartwood.storage.WriteTxn;
import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * Counts rows as written bytes of history, some time after they were written. Since cluster version
 * 11. Stateless.
 *
 * <p>The horizon moves by written bytes, and a key without history counts none, because its rows
 * normally go with it. But a rename can give them to a key with history, and the rows of a value
 * that is older than its exclusion wait for the horizon. Uncounted, they could fill the disk while
 * the horizon stands still.
 *
 * <p>A command must not take the time to add them up. So it puts an item at the head of the {@link
 * GarbageQueue}, and the ends of entries count a slice each. It takes the rows from one raw key up
 * to another that were written in a span of revisions:
 *
 * <pre>
 *   41 │ 0 (8 bytes) │ 08 │ id 8   →   format 1 (1 byte) │ first revision 8 │ last revision 8 │
 *                                      length 2 │ from │ to
 * </pre>
 *
 * <p>The item is not charged to the command's budget, so that a command still runs if it fit before
 * version 11. The memory stays bounded, because each item comes with rows that are charged.
 */
final class UncountedRows {
  private static final int HEAD_BYTES = 1 + 2 * Long.BYTES + Short.BYTES;

  /** To read so many bytes of a row counts as one more row. */
  private static final int BYTES_A_ROW = 4096;

  private UncountedRows() {}

  /** Queues the rows that an object has got under an exclusion, up to the present revision. */
  static void queue(WriteTxn txn, long objectId, Exclusion exclusion) {
    byte[] from = KeyLayout.objectPosition(objectId);
    queue(txn, objectId, exclusion, from, KeyLayout.after(from));
  }

  /**
   * The same for the rows {@code from <= key < to}.
   *
   * @param id an object id that no other item has
   */
  static void queue(WriteTxn txn, long id, Exclusion exclusion, byte[] from, byte[] to) {
    byte[] item = KeyLayout.deadKey(GarbageQueue.PURGED, KeyLayout.DEAD_UNCOUNTED, id);
    byte[] value = encode(exclusion.fromRevision(), txn.revision(), from, to);
    if (txn instanceof MeteredTxn ofCommand) {
      ofCommand.putUncharged(item, value);
    } else {
      txn.put(item, value);
    }
  }

  private static byte[] encode(long firstRevision, long lastRevision, byte[] from, byte[] to) {
    return ByteBuffer.allocate(HEAD_BYTES + from.length + to.length)
        .put(GarbageQueue.FORMAT)
        .putLong(firstRevision)
        .putLong(lastRevision)
        .putShort((short) from.length)
        .put(from)
        .put(to)
        .array();
  }

  /** Counts about so many rows of an item, and returns how many. It is done if these are fewer. */
  static int count(WriteTxn txn, byte[] item, int maxRows) {
    Row queued = Objects.requireNonNull(txn.get(item));
    ByteBuffer value = queued.value().slice().position(GarbageQueue.FORMAT.length);
    long firstRevision = value.getLong();
    long lastRevision = value.getLong();
    byte[] from = new byte[value.getShort()];
    byte[] to = KeyLayout.bytes(value.get(from));
    int rowCount = 0;
    try (Cursor rows = txn.scan(from, to)) {
      while (rowCount < maxRows && rows.next()) {
        if (rows.born() >= firstRevision && rows.born() <= lastRevision) {
          txn.countWritten(rows.key().remaining(), rows.value().remaining());
        }
        rowCount += 1 + rows.value().remaining() / BYTES_A_ROW;
        if (rowCount >= maxRows) {
          from = rows.next() ? KeyLayout.bytes(rows.key()) : to;
        }
      }
    }
    if (rowCount >= maxRows) {
      txn.put(item, encode(firstRevision, lastRevision, from, to));
    }
    return Math.min(rowCount, maxRows);
  }
}
