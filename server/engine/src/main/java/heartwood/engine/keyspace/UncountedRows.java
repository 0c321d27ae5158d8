package heartwood.engine.keyspace;

import heartwood.storage.Cursor;
import heartwood.storage.Row;
import heartwood.storage.WriteTxn;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Counts rows as written bytes of history, some time after they were written. Since cluster version
 * 11. Confined to the thread of its keyspace.
 *
 * <p>The horizon moves by written bytes, and a key without history counts none, because its rows
 * normally go with it. But a rename can give them to a key with history, and the rows of a value
 * that is older than its exclusion wait for the horizon. Uncounted, they could fill the disk while
 * the horizon stands still.
 *
 * <p>A command must not take the time to add them up. So it puts an item at the head of the {@link
 * GarbageQueue}, and the ends of entries count a slice each. An item has ranges of raw keys. Of
 * each, it takes the rows that were written from a first revision up to the item's last one. An
 * empty {@code to} stands for the end of the object.
 *
 * <pre>
 *   41 │ 0 (8 bytes) │ 08 │ id 8   →   format 1 (1 byte) │ last revision 8 │ range …
 *   range:  first revision 8 │ length 2 │ from │ length 2 │ to
 * </pre>
 *
 * <p>Items are not charged to the command's budget, so that a command still runs if it fit before
 * version 11. To bound their memory, the objects of one command share items. An unlinked range has
 * an item of its own.
 */
final class UncountedRows {
  private static final int HEAD_BYTES = 1 + Long.BYTES;
  private static final int OBJECT_BYTES = KeyLayout.objectPosition(0).length;
  private static final byte[] OBJECT_END = {};

  /** An item of this size takes no more objects, because each one copies it. */
  private static final int FULL_ITEM_BYTES = 700;

  /** To read so many bytes of a row counts as one more row. */
  private static final int BYTES_A_ROW = 4096;

  private record Item(byte[] key, byte[] value) {}

  private record Range(long firstRevision, byte[] from, byte[] to) {
    static Range ofObject(long objectId, Exclusion exclusion) {
      return new Range(exclusion.fromRevision(), KeyLayout.objectPosition(objectId), OBJECT_END);
    }

    static Range read(ByteBuffer in) {
      return new Range(in.getLong(), readKey(in), readKey(in));
    }

    private static byte[] readKey(ByteBuffer in) {
      byte[] key = new byte[in.getShort()];
      in.get(key);
      return key;
    }

    byte[] end() {
      return to.length > 0 ? to : KeyLayout.after(Arrays.copyOf(from, OBJECT_BYTES));
    }

    byte[] encodeBetween(byte[] before, byte[] after) {
      int bytes = Long.BYTES + 2 * Short.BYTES + from.length + to.length;
      return ByteBuffer.allocate(before.length + bytes + after.length)
          .put(before)
          .putLong(firstRevision)
          .putShort((short) from.length)
          .put(from)
          .putShort((short) to.length)
          .put(to)
          .put(after)
          .array();
    }
  }

  /** The item that has the last object of the current revision. */
  private @Nullable Item open;

  /** Begins a revision. */
  void begin() {
    open = null;
  }

  /** Queues the rows that an object has got under an exclusion, up to the present revision. */
  void add(WriteTxn txn, long objectId, Exclusion exclusion) {
    Item item = open == null || open.value.length >= FULL_ITEM_BYTES ? empty(txn, objectId) : open;
    open = append(txn, item, Range.ofObject(objectId, exclusion));
  }

  /** The same in an item of its own. */
  static void queue(WriteTxn txn, long objectId, Exclusion exclusion) {
    append(txn, empty(txn, objectId), Range.ofObject(objectId, exclusion));
  }

  /**
   * The same for the rows {@code from <= key < to}.
   *
   * @param id an object id that no other item has
   */
  static void queue(WriteTxn txn, long id, Exclusion exclusion, byte[] from, byte[] to) {
    append(txn, empty(txn, id), new Range(exclusion.fromRevision(), from, to));
  }

  private static Item empty(WriteTxn txn, long id) {
    return new Item(
        KeyLayout.deadKey(GarbageQueue.PURGED, KeyLayout.DEAD_UNCOUNTED, id), head(txn.revision()));
  }

  private static byte[] head(long lastRevision) {
    return ByteBuffer.allocate(HEAD_BYTES).put(GarbageQueue.FORMAT).putLong(lastRevision).array();
  }

  private static Item append(WriteTxn txn, Item item, Range range) {
    byte[] value = range.encodeBetween(item.value, new byte[0]);
    if (txn instanceof MeteredTxn ofCommand) {
      ofCommand.putUncharged(item.key, value);
    } else {
      txn.put(item.key, value);
    }
    return new Item(item.key, value);
  }

  /** Counts about so many rows of an item, and returns how many. It is done if these are fewer. */
  static int count(WriteTxn txn, byte[] item, int maxRows) {
    Row queued = Objects.requireNonNull(txn.get(item));
    ByteBuffer ranges =
        ByteBuffer.wrap(KeyLayout.bytes(queued.value())).position(GarbageQueue.FORMAT.length);
    long lastRevision = ranges.getLong();
    int rowCount = 0;
    while (ranges.hasRemaining()) {
      Range range = Range.read(ranges);
      Range rest = null;
      try (Cursor rows = txn.scan(range.from, range.end())) {
        while (rows.next()) {
          if (rowCount >= maxRows) {
            rest = new Range(range.firstRevision, KeyLayout.bytes(rows.key()), range.to);
            break;
          }
          if (rows.born() >= range.firstRevision && rows.born() <= lastRevision) {
            txn.countWritten(rows.key().remaining(), rows.value().remaining());
          }
          rowCount += 1 + rows.value().remaining() / BYTES_A_ROW;
        }
      }
      if (rest != null) {
        txn.put(item, rest.encodeBetween(head(lastRevision), KeyLayout.bytes(ranges)));
        return maxRows;
      }
    }
    return Math.min(rowCount, maxRows - 1); // The last row may have used up the slice.
  }
}
