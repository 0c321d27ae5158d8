package heartwood.engine.keyspace;

import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import heartwood.storage.WriteTxn;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * Measures what waits in the {@link GarbageQueue}, since cluster version 7. Those rows are history,
 * although the store takes them for current ones. Confined to one transaction.
 *
 * <p>A delete does not know the size of its value, and must not take the time to find out. So the
 * ends of entries walk through the queue, a slice at a time, and add up the rows. The walk depends
 * only on the state. It records the size of each item, to subtract it when the item leaves.
 *
 * <pre>
 *   42 │ 30                                →  the sum of the sizes 8
 *   42 │ 31                                →  the walk's place; three times: length 2 │ raw key
 *   42 │ 32 │ an item's key in the queue   →  its size 8
 * </pre>
 */
public final class GarbageSize {
  private static final byte[] SUM = KeyLayout.counterKey(KeyLayout.COUNTER_GARBAGE_SUM);
  private static final byte[] PLACE = KeyLayout.counterKey(KeyLayout.COUNTER_GARBAGE_PLACE);
  private static final byte[] QUEUE_END = {KeyLayout.DEAD + 1};
  private static final byte[] START = {};

  // The levels of the walk: an item of the queue, its rows, and the elements of a flushed key.
  private static final int ITEM = 0;
  private static final int ROW = 1;
  private static final int ELEMENT = 2;

  /** The most items that {@link #bytesAfter} adds up. */
  private static final int MAX_SUMMED_ITEMS = 4096;

  /** The raw keys {@code from <= key < to}. */
  @SuppressWarnings("ArrayRecordComponent") // Ranges are never compared.
  record Range(byte[] from, byte[] to) {
    static Range of(byte[] prefix) {
      return new Range(prefix, KeyLayout.after(prefix));
    }
  }

  /** A sum ends after so many items, or once it has reached so many bytes. */
  public record Bound(int items, long bytes) {}

  /**
   * @param isComplete false if a {@link Bound} has ended the sum
   */
  public record Sum(long bytes, boolean isComplete) {}

  /** Gets the size of each item, and the revision that deleted it. */
  public interface Visitor {
    void visit(long revision, long bytes);
  }

  private final WriteTxn txn;

  /** For each level, the raw key from which the walk goes on. */
  private final byte[][] place;

  private int rowsLeft;

  /** What this slice has found of the present item. */
  private long foundBytes;

  public GarbageSize(WriteTxn txn) {
    this.txn = txn;
    this.place = readPlace(txn);
  }

  /** About how many bytes the measured items take on disk. */
  public static long bytes(ReadTxn txn) {
    return number(txn, SUM);
  }

  /** The part of that which was deleted after a revision; less if that was very many items. */
  public static long bytesAfter(ReadTxn txn, long revision) {
    Bound bound = new Bound(MAX_SUMMED_ITEMS, Long.MAX_VALUE);
    return sum(txn, revision + 1, Long.MAX_VALUE, bound, (deleted, bytes) -> {}).bytes;
  }

  /** Adds up what was deleted from a first revision to a last one, the oldest items first. */
  public static Sum sum(ReadTxn txn, long first, long last, Bound bound, Visitor visitor) {
    byte[] from = sizeKey(KeyLayout.deadKey(first, (byte) 0, 0));
    byte[] end = last == Long.MAX_VALUE ? QUEUE_END : KeyLayout.deadKey(last + 1, (byte) 0, 0);
    int revisionOffset = sizeKey(QUEUE_END).length;
    long sum = 0;
    try (Cursor sizes = txn.scan(from, sizeKey(end))) {
      for (int count = 0; sizes.next(); count++) {
        if (count == bound.items || sum >= bound.bytes) {
          return new Sum(sum, false);
        }
        long bytes = sizes.value().slice().getLong();
        visitor.visit(sizes.key().slice().getLong(revisionOffset), bytes);
        sum += bytes;
      }
    }
    return new Sum(sum, true);
  }

  /** Whether {@link #bytes} includes all that was deleted at or after the revision. */
  public static boolean isComplete(ReadTxn txn, long horizon) {
    try (Cursor items = unmeasured(txn, readPlace(txn)[ITEM], horizon)) {
      return !items.next();
    }
  }

  /** Takes an item that leaves the queue out of the sum, and returns its size. */
  static long release(WriteTxn txn, byte[] item) {
    byte[] sizeKey = sizeKey(item);
    long bytes = number(txn, sizeKey);
    if (bytes > 0) {
      txn.delete(sizeKey);
      add(txn, SUM, -bytes);
    }
    return bytes;
  }

  /** Whether the last slice ended inside an item. */
  public boolean isInsideItem() {
    return place[ROW].length > 0;
  }

  /**
   * Visits up to this many rows of what was deleted at or after the revision {@code horizon}.
   * Earlier items are about to be swept.
   */
  public void measure(int rows, long horizon) {
    rowsLeft = rows;
    long sum = 0;
    while (rowsLeft > 0) {
      byte[] item;
      boolean isDone;
      try (Cursor items = unmeasured(txn, place[ITEM], horizon)) {
        if (!items.next()) {
          break;
        }
        item = KeyLayout.bytes(items.key());
        if (item[9] == KeyLayout.DEAD_NAMESPACE
            && FlushSweep.isQueued(txn, (int) ByteBuffer.wrap(item).getLong(10))) {
          break; // The rows that its sweep will free must not be in the sum.
        }
        foundBytes = 0;
        if (!Arrays.equals(item, place[ITEM])) {
          place[ROW] = START;
          place[ELEMENT] = START;
          foundBytes =
              storedBytes(items) + sizeKey(item).length + Long.BYTES + RowSize.OVERHEAD_BYTES;
        }
        isDone = walk(GarbageQueue.rangesOf(txn, item), ROW);
      }
      place[ITEM] = isDone ? Arrays.copyOf(item, item.length + 1) : item;
      add(txn, sizeKey(item), foundBytes);
      sum += foundBytes;
      rowsLeft--;
    }
    if (rowsLeft < rows) {
      add(txn, SUM, sum);
      writePlace();
    }
  }

  /** Returns whether it has reached the end of the ranges, which must ascend. */
  private boolean walk(List<Range> ranges, int level) {
    for (Range range : ranges) {
      if (Arrays.compareUnsigned(place[level], range.to) >= 0) {
        continue;
      }
      try (Cursor rows = txn.scan(later(range.from, place[level]), range.to)) {
        while (rows.next()) {
          long bytes = storedBytes(rows);
          if (rowsLeft <= 0 || (range.from[0] == KeyLayout.DIRECTORY && !walkValue(rows.value()))) {
            place[level] = KeyLayout.bytes(rows.key());
            return false;
          }
          foundBytes += bytes;
          rowsLeft--;
        }
      }
    }
    place[level] = START;
    return true;
  }

  private boolean walkValue(ByteBuffer metadata) {
    long objectId = MetadataRow.objectIdOf(metadata);
    return objectId == KeyEntry.NO_OBJECT
        || MetadataRow.isPacked(metadata)
        || walk(List.of(Range.of(KeyLayout.objectPosition(objectId))), ELEMENT);
  }

  private static long storedBytes(Cursor row) {
    return RowSize.storedBytes(row.key().remaining(), row.value().remaining());
  }

  /** The space of the rows that list a metadata row in the expiry indexes. */
  public static long expiryBytes(int keyBytes, ByteBuffer row) {
    long bytes = 0;
    if (MetadataRow.timeIn(KeyLayout.EXPIRY, row) != KeyEntry.NO_EXPIRY) {
      boolean isByFields = MetadataRow.expiryOf(row) == KeyEntry.NO_EXPIRY;
      bytes += RowSize.storedBytes(keyBytes + Long.BYTES, isByFields ? 2 : 1);
    }
    if (MetadataRow.timeIn(KeyLayout.FIELDS, row) != KeyEntry.NO_EXPIRY) {
      bytes += RowSize.storedBytes(keyBytes + Long.BYTES, 1);
    }
    return bytes;
  }

  private static Cursor unmeasured(ReadTxn txn, byte[] from, long horizon) {
    return txn.scan(later(from, KeyLayout.deadKey(horizon, (byte) 0, 0)), QUEUE_END);
  }

  private static byte[] later(byte[] one, byte[] other) {
    return Arrays.compareUnsigned(one, other) > 0 ? one : other;
  }

  private static byte[][] readPlace(ReadTxn txn) {
    byte[][] place = {START, START, START};
    Row row = txn.get(PLACE);
    if (row != null) {
      ByteBuffer value = row.value().slice();
      for (int level = ITEM; level <= ELEMENT; level++) {
        place[level] = new byte[value.getShort()];
        value.get(place[level]);
      }
    }
    return place;
  }

  private void writePlace() {
    ByteBuffer row =
        ByteBuffer.allocate(Arrays.stream(place).mapToInt(key -> Short.BYTES + key.length).sum());
    for (byte[] key : place) {
      row.putShort((short) key.length).put(key);
    }
    txn.put(PLACE, row.array());
  }

  private static byte[] sizeKey(byte[] item) {
    byte[] head = KeyLayout.counterKey(KeyLayout.COUNTER_GARBAGE_ITEM);
    return ByteBuffer.allocate(head.length + item.length).put(head).put(item).array();
  }

  private static long number(ReadTxn txn, byte[] rawKey) {
    Row row = txn.get(rawKey);
    return row == null ? 0 : row.value().slice().getLong();
  }

  private static void add(WriteTxn txn, byte[] rawKey, long more) {
    txn.put(rawKey, ByteBuffer.allocate(Long.BYTES).putLong(number(txn, rawKey) + more).array());
  }
}
