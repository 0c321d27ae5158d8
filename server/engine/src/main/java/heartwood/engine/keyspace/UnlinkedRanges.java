package heartwood.engine.keyspace;

import heartwood.engine.version.Feature;
import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Ranges of rows that a value has given up, and that are still stored. History reads them until the
 * {@link GarbageQueue} deletes them. Stateless.
 *
 * <p>The ranges are listed by object, so that a purge finds them. The queue has a row for each
 * object and revision. Both bounds are raw keys, without the object's position:
 *
 * <pre>
 *   4D │ object id 8 │ revision 8 │ from …   →   format 1 │ to …
 * </pre>
 *
 * <p>Invariant: the value's type never writes into such a range again, and {@link
 * KeyType#linkedRows} hides it. So no command notices how far the sweep has come.
 *
 * <p>XGROUP DESTROY, and a trim of more than 1,000 stream entries, unlink a range. Some such
 * commands still take time. A trim after XDEL may count the entries in part of the stream. A trim
 * with ACKED or DELREF reads each entry that it removes. XSETID of an emptied stream copies its
 * groups, if the new id is below unlinked ids.
 */
final class UnlinkedRanges {
  private static final int OBJECT_BYTES = KeyLayout.ELEMENT_HEAD - 1;
  private static final int HEAD_BYTES = 1 + 2 * Long.BYTES;

  /** The rows {@code from <= key < to}, and the key of the row that lists them. */
  record Range(byte[] rawKey, byte[] from, byte[] to) {
    long revision() {
      return ByteBuffer.wrap(rawKey).getLong(1 + Long.BYTES);
    }
  }

  private UnlinkedRanges() {}

  /**
   * @param revision the first one that does not need the rows, or {@link GarbageQueue#PURGED}
   */
  static void add(RowWriter writer, long objectId, long revision, byte[] from, byte[] to) {
    writer.putRow(
        join(position(objectId, revision), from, OBJECT_BYTES),
        join(GarbageQueue.FORMAT, to, OBJECT_BYTES));
    enqueue(writer, objectId, revision);
  }

  /** Lets the next sweep delete the ranges that only moments below the object's floor can see. */
  static void hasten(RunningCommand command, RowWriter writer, long objectId, long floor) {
    if (command.has(Feature.UNLINKED_RANGES) && first(command.reads(), objectId, floor) != null) {
      enqueue(writer, objectId, GarbageQueue.PURGED);
    }
  }

  private static void enqueue(RowWriter writer, long objectId, long revision) {
    writer.putRow(
        KeyLayout.deadKey(revision, KeyLayout.DEAD_RANGES, objectId), GarbageQueue.FORMAT);
  }

  /** The first of the ranges that an object has lost up to a revision, or null. */
  static @Nullable Range first(ReadTxn txn, long objectId, long lastRevision) {
    try (Cursor rows = txn.scan(position(objectId, 0), position(objectId, lastRevision + 1))) {
      return rows.next() ? decode(objectId, rows) : null;
    }
  }

  /** The ranges that an object has lost in one revision, in ascending order. */
  static List<Range> of(ReadTxn txn, long objectId, long revision) {
    List<Range> ranges = new ArrayList<>();
    try (Cursor rows = txn.scan(position(objectId, revision), position(objectId, revision + 1))) {
      while (rows.next()) {
        ranges.add(decode(objectId, rows));
      }
    }
    return ranges;
  }

  private static Range decode(long objectId, Cursor row) {
    return decode(objectId, KeyLayout.bytes(row.key()), row.value());
  }

  static Range decode(long objectId, byte[] rawKey, ByteBuffer value) {
    byte[] object = KeyLayout.objectPosition(objectId);
    return new Range(
        rawKey,
        join(object, rawKey, HEAD_BYTES),
        join(object, KeyLayout.bytes(value), GarbageQueue.FORMAT.length));
  }

  private static byte[] position(long objectId, long revision) {
    return ByteBuffer.allocate(HEAD_BYTES)
        .put(KeyLayout.UNLINKED)
        .putLong(objectId)
        .putLong(revision)
        .array();
  }

  private static byte[] join(byte[] head, byte[] source, int offset) {
    byte[] joined = Arrays.copyOf(head, head.length + source.length - offset);
    System.arraycopy(source, offset, joined, head.length, source.length - offset);
    return joined;
  }
}
