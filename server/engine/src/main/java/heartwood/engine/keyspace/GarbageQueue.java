package heartwood.engine.keyspace;

import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import heartwood.storage.WriteTxn;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Deleted values, {@linkplain Namespaces namespaces} and {@link UnlinkedRanges} whose rows are
 * still stored, in the order of deletion. Deleting even a huge value writes just one row here. The
 * value's own rows are removed later, in small slices. Confined to one transaction.
 *
 * <p>A slice deletes the first rows that it finds for the first entry of the queue. It needs no
 * record of its progress, because deleted rows are not found again. It depends only on the state,
 * so every node deletes the same rows after the same entry.
 */
public final class GarbageQueue {
  static final byte[] FORMAT = {1};

  /**
   * The revision under which purged values are queued. They cannot be read at any revision, so they
   * are swept first.
   */
  public static final long PURGED = 0;

  private final WriteTxn txn;
  private final Exclusions exclusions;
  private final boolean countsRemains;
  private final IntConsumer namespaceGone;
  private final Runnable floorGone;
  private int budgetRows;
  private long releasedBytes;

  /**
   * @param countsRemains whether the cluster version has {@link UncountedRows}
   * @param namespaceGone called with each namespace that has no rows left
   * @param floorGone called for each floor that the horizon has reached
   */
  GarbageQueue(
      WriteTxn txn,
      Exclusions exclusions,
      boolean countsRemains,
      IntConsumer namespaceGone,
      Runnable floorGone) {
    this.txn = txn;
    this.exclusions = exclusions;
    this.countsRemains = countsRemains;
    this.namespaceGone = namespaceGone;
    this.floorGone = floorGone;
  }

  /** The queue key of a purged object, which the next sweep deletes. */
  static byte[] purgedKey(long objectId) {
    return KeyLayout.deadKey(PURGED, KeyLayout.DEAD_OBJECT, objectId);
  }

  /** The queue row for the floor of a prefix. */
  static byte[] floorRow(byte[] beginning) {
    byte[] row = new byte[1 + beginning.length];
    row[0] = FORMAT[0];
    System.arraycopy(beginning, 0, row, 1, beginning.length);
    return row;
  }

  /** Queues an object that no moment refers to, so the next sweep deletes it. */
  public static void addPurged(WriteTxn txn, long objectId) {
    txn.put(purgedKey(objectId), FORMAT);
  }

  /** Queues an object that the moments from a revision on do not refer to. */
  public static void addObject(RowWriter writer, long revision, long objectId) {
    writer.putRow(KeyLayout.deadKey(revision, KeyLayout.DEAD_OBJECT, objectId), FORMAT);
  }

  /** Queues a dropped index. Its rows have no history, so they need not wait for the horizon. */
  public static void addIndex(WriteTxn txn, long indexId) {
    txn.put(KeyLayout.deadKey(PURGED, KeyLayout.DEAD_INDEX, indexId), FORMAT);
  }

  static void add(WriteTxn txn, byte kind, long id) {
    txn.put(KeyLayout.deadKey(txn.revision(), kind, id), FORMAT);
  }

  /** Whether the queue has no values that were deleted before the revision {@code horizon}. */
  public static boolean isEmpty(ReadTxn txn, long horizon) {
    try (Cursor cursor =
        txn.scan(new byte[] {KeyLayout.DEAD}, KeyLayout.deadKey(horizon, (byte) 0, 0))) {
      return !cursor.next();
    }
  }

  /**
   * Deletes up to {@code rows} rows of values that were deleted before the revision {@code
   * horizon}. Returns how much that takes out of the {@link GarbageSize}.
   */
  long sweep(int rows, long horizon) {
    budgetRows = rows;
    byte[] from = {KeyLayout.DEAD};
    byte[] to = KeyLayout.deadKey(horizon, (byte) 0, 0);
    while (budgetRows > 0) {
      byte[] first = firstKey(from, to);
      if (first == null || !sweepOne(first, horizon)) {
        break;
      }
      txn.delete(first);
      releasedBytes += GarbageSize.release(txn, first);
      budgetRows--;
    }
    return releasedBytes;
  }

  private boolean sweepOne(byte[] deadKey, long horizon) {
    ByteBuffer key = ByteBuffer.wrap(deadKey);
    byte kind = key.get(9);
    long id = key.getLong(10);
    return switch (kind) {
      case KeyLayout.DEAD_OBJECT -> key.getLong(1) == PURGED ? sweepPurged(id) : sweepObject(id);
      case KeyLayout.DEAD_RANGES -> sweepUnlinked(id, key.getLong(1));
      case KeyLayout.DEAD_NAMESPACE -> sweepNamespace((int) id);
      case KeyLayout.DEAD_EXCLUDED -> sweepExcluded((int) id, horizon);
      case KeyLayout.DEAD_UNCOUNTED -> countRows(deadKey);
      case KeyLayout.DEAD_FOOTPRINT, KeyLayout.DEAD_COMMANDS -> true;
      case KeyLayout.DEAD_INDEX ->
          sweepRange(KeyLayout.indexPosition(id), KeyLayout.indexPosition(id + 1));
      default -> sweepFloor(deadKey, key.getLong(1));
    };
  }

  /**
   * Sweeps a purged object. Once it is gone, rewrites its floor so that the store soon removes the
   * old rows from disk.
   */
  private boolean sweepPurged(long objectId) {
    boolean isGone = sweepObject(objectId);
    if (isGone) {
      rewriteFloor(objectId);
    }
    return isGone;
  }

  private void rewriteFloor(long objectId) {
    byte[] floorKey = KeyLayout.floorKey(KeyLayout.objectPosition(objectId));
    Row floor = txn.get(floorKey);
    if (floor != null) {
      txn.put(floorKey, KeyLayout.bytes(floor.value()));
    }
  }

  /** Sweeps the ranges that an object has lost up to a revision, or else up to its floor. */
  private boolean sweepUnlinked(long objectId, long revision) {
    Row floor = txn.get(KeyLayout.floorKey(KeyLayout.objectPosition(objectId)));
    long last = revision == PURGED && floor != null ? Floor.of(floor.value()).revision() : revision;
    while (budgetRows > 0) {
      UnlinkedRanges.Range range = UnlinkedRanges.first(txn, objectId, last);
      if (range == null) {
        if (revision == PURGED) {
          rewriteFloor(objectId);
        }
        return true;
      }
      if (sweepRange(range.from(), range.to())) {
        txn.delete(range.rawKey());
        // A purge sweeps a range before its own item is due.
        releasedBytes +=
            GarbageSize.release(
                txn, KeyLayout.deadKey(range.revision(), KeyLayout.DEAD_RANGES, objectId));
        budgetRows--;
      }
    }
    return false;
  }

  /**
   * Deletes a floor that the horizon has reached. If the floor was raised since it was queued, it
   * is queued again under its new revision.
   */
  private boolean sweepFloor(byte[] deadKey, long revision) {
    Row queued = txn.get(deadKey);
    if (queued != null) {
      byte[] row = KeyLayout.bytes(queued.value());
      byte[] floorKey = KeyLayout.floorKey(Arrays.copyOfRange(row, 1, row.length));
      Row floor = txn.get(floorKey);
      long raisedTo = floor == null ? 0 : Floor.of(floor.value()).revision();
      if (raisedTo > revision) {
        long id = ByteBuffer.wrap(deadKey).getLong(10);
        txn.put(KeyLayout.deadKey(raisedTo, KeyLayout.DEAD_FLOOR, id), row);
      } else if (floor != null) {
        txn.delete(floorKey);
        floorGone.run();
      }
    }
    return true;
  }

  /** Returns whether the object has no rows left. */
  private boolean sweepObject(long objectId) {
    return sweepRange(KeyLayout.objectPosition(objectId), KeyLayout.objectPosition(objectId + 1));
  }

  /** If the horizon has reached the flush, the item of its namespace frees all rows. */
  private boolean sweepExcluded(int namespace, long horizon) {
    FreedKeys freed = FreedKeys.read(txn, namespace);
    if (freed == null || freed.revision < horizon) {
      return true;
    }
    budgetRows -= new FlushSweep(txn, freed, exclusions, countsRemains).run(budgetRows);
    return freed.isComplete();
  }

  private boolean countRows(byte[] deadKey) {
    budgetRows -= UncountedRows.count(txn, deadKey, budgetRows);
    return budgetRows > 0;
  }

  private boolean sweepNamespace(int namespace) {
    byte[] from = KeyLayout.namespacePosition(KeyLayout.DIRECTORY, namespace);
    byte[] to = KeyLayout.after(from);
    while (budgetRows > 0) {
      List<byte[]> keys = keys(from, to, Math.min(budgetRows, 256));
      if (keys.isEmpty()) {
        break;
      }
      for (byte[] rawKey : keys) {
        Row row = txn.get(rawKey);
        long objectId = row == null ? KeyEntry.NO_OBJECT : MetadataRow.objectIdOf(row.value());
        if ((objectId != KeyEntry.NO_OBJECT && !sweepObject(objectId)) || budgetRows == 0) {
          return false;
        }
        txn.forget(rawKey);
        budgetRows--;
      }
    }
    if (!sweepTable(KeyLayout.EXPIRY, namespace) || !sweepTable(KeyLayout.FIELDS, namespace)) {
      return false;
    }
    txn.forget(KeyLayout.metaKey(KeyLayout.META_COUNTS, namespace));
    txn.forget(FreedKeys.rawKey(namespace));
    namespaceGone.accept(namespace);
    return true;
  }

  /** Returns whether no rows are left and the budget is not used up. */
  private boolean sweepTable(byte table, int namespace) {
    byte[] from = KeyLayout.namespacePosition(table, namespace);
    return budgetRows > 0 && sweepRange(from, KeyLayout.after(from)) && budgetRows > 0;
  }

  private boolean sweepRange(byte[] from, byte[] to) {
    List<byte[]> keys = keys(from, to, budgetRows);
    for (byte[] rawKey : keys) {
      txn.forget(rawKey);
    }
    boolean isEmpty = keys.size() < budgetRows;
    budgetRows -= keys.size();
    return isEmpty;
  }

  /** The rows that an item of the queue stands for, in ascending order. */
  static List<GarbageSize.Range> rangesOf(ReadTxn txn, byte[] deadKey) {
    long id = ByteBuffer.wrap(deadKey).getLong(10);
    return switch (deadKey[9]) {
      case KeyLayout.DEAD_OBJECT -> List.of(GarbageSize.Range.of(KeyLayout.objectPosition(id)));
      case KeyLayout.DEAD_NAMESPACE ->
          Stream.of(
                  KeyLayout.namespacePosition(KeyLayout.DIRECTORY, (int) id),
                  KeyLayout.namespacePosition(KeyLayout.EXPIRY, (int) id),
                  KeyLayout.namespacePosition(KeyLayout.FIELDS, (int) id),
                  FreedKeys.rawKey((int) id))
              .map(GarbageSize.Range::of)
              .toList();
      case KeyLayout.DEAD_RANGES ->
          UnlinkedRanges.of(txn, id, ByteBuffer.wrap(deadKey).getLong(1)).stream()
              .map(range -> new GarbageSize.Range(range.from(), range.to()))
              .toList();
      default -> List.of();
    };
  }

  private byte @Nullable [] firstKey(byte[] from, byte[] to) {
    List<byte[]> keys = keys(from, to, 1);
    return keys.isEmpty() ? null : keys.get(0);
  }

  private List<byte[]> keys(byte[] from, byte[] to, int limit) {
    List<byte[]> keys = new ArrayList<>();
    try (Cursor cursor = txn.scan(from, to)) {
      while (keys.size() < limit && cursor.next()) {
        keys.add(KeyLayout.bytes(cursor.key()));
      }
    }
    return keys;
  }
}
