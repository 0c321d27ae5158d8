package heartwood.engine.keyspace;

import heartwood.engine.version.Feature;
import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import heartwood.storage.WriteTxn;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Frees the flushed keys that no moment can show, without waiting for the horizon. Since cluster
 * version 10. Confined to one transaction, for one slice.
 *
 * <p>It frees what a DEL in place of the flush would have freed: a row that was written under an
 * exclusion which was active at the flush. A key stays until the horizon if its row or its object
 * is older than that exclusion, or if a rename brought its object from another history. Older
 * versions of a freed key stay too. What a key that stays has gained under the exclusion becomes
 * {@link UncountedRows}.
 *
 * <p>A flush puts an item at the head of the {@link GarbageQueue}, and each slice goes on where its
 * {@link FreedKeys} say. A slice depends only on the state, so all nodes free the same rows.
 */
final class FlushSweep {
  /** To match so many bytes of a name counts as one more row. */
  private static final int NAME_BYTES_A_ROW = 1024;

  private static final byte[] END = {};

  /** A key to free, with the rows that list it by a time. */
  private record Key(byte[] rawKey, long objectId, List<byte[]> indexRows) {}

  private final WriteTxn txn;
  private final FreedKeys freed;
  private final List<Exclusion> exclusions;
  private final List<Key> found = new ArrayList<>();

  /** The objects that stay, with the exclusions under which they have got rows. */
  private final Map<Long, Exclusion> uncounted = new LinkedHashMap<>();

  private final boolean countsRemains;

  FlushSweep(WriteTxn txn, FreedKeys freed, Exclusions all, boolean countsRemains) {
    this.countsRemains = countsRemains;
    this.txn = txn;
    this.freed = freed;
    this.exclusions = all.activeAt(freed.revision, freed.database);
  }

  /**
   * Queues the sweep of a {@linkplain Namespaces namespace} that the present revision flushes, if
   * it needs one.
   */
  static void maybeQueue(RunningCommand command, int database, int namespace) {
    WriteTxn txn = command.writes();
    if (command.has(Feature.EARLY_FLUSH_SWEEPS)
        && !command.rules().exclusions().activeAt(txn.revision(), database).isEmpty()) {
      txn.put(queueKey(namespace), GarbageQueue.FORMAT);
      new FreedKeys(namespace, txn.revision(), database).write(txn);
    }
  }

  /** Whether the sweep of a flushed namespace is unfinished. */
  static boolean isQueued(ReadTxn txn, int namespace) {
    return txn.get(queueKey(namespace)) != null;
  }

  private static byte[] queueKey(int namespace) {
    return KeyLayout.deadKey(GarbageQueue.PURGED, KeyLayout.DEAD_EXCLUDED, namespace);
  }

  /** Visits about so many keys, and returns how many. Their objects go to the queue. */
  int run(int maxRows) {
    int rowCount = 0;
    byte[] end = KeyLayout.after(KeyLayout.namespacePosition(KeyLayout.DIRECTORY, freed.namespace));
    try (Cursor rows = txn.scan(freed.next, end)) {
      boolean isOnRow = rows.next();
      for (; isOnRow && rowCount < maxRows; isOnRow = rows.next()) {
        byte[] name = MetadataRow.keyOf(rows.key(), rows.value());
        visit(rows, name);
        rowCount += 1 + name.length / NAME_BYTES_A_ROW;
      }
      freed.next = isOnRow ? KeyLayout.bytes(rows.key()) : END;
    }
    found.forEach(this::free);
    uncounted.forEach((objectId, exclusion) -> UncountedRows.queue(txn, objectId, exclusion));
    freed.write(txn);
    return rowCount;
  }

  private void visit(Cursor row, byte[] name) {
    Exclusion oldest = null;
    Exclusion ofCache = null;
    for (Exclusion each : exclusions) {
      if (each.scope().mayInclude(freed.database, name)) {
        oldest = oldest == null ? each : oldest;
        ofCache = each.scope().isCache() ? each : ofCache;
      }
    }
    if (oldest == null) {
      freed.hasHistory = true;
      return;
    }
    ByteBuffer value = row.value();
    long objectId =
        MetadataRow.isPacked(value) ? KeyEntry.NO_OBJECT : MetadataRow.objectIdOf(value);
    if (row.born() >= oldest.fromRevision()
        && (objectId == KeyEntry.NO_OBJECT
            || oldest.hidesObject(objectId, MetadataRow.isMoved(value)))) {
      byte[] rawKey = KeyLayout.bytes(row.key());
      found.add(new Key(rawKey, objectId, indexRows(rawKey, value, oldest)));
      byte[] pattern = (ofCache != null ? ofCache : oldest).scope().glob().bytes();
      freed.add(rawKey, pattern, oldest.fromRevision(), ofCache != null);
    } else if (countsRemains
        && row.born() >= oldest.fromRevision()
        && !MetadataRow.isMoved(value)) {
      uncounted.put(objectId, oldest);
    }
  }

  /** A time that is older than the exclusion keeps its row, for the versions of that age. */
  private List<byte[]> indexRows(byte[] rawKey, ByteBuffer value, Exclusion exclusion) {
    List<byte[]> indexRows = new ArrayList<>();
    for (byte table : new byte[] {KeyLayout.EXPIRY, KeyLayout.FIELDS}) {
      long millis = MetadataRow.timeIn(table, value);
      if (millis != KeyEntry.NO_EXPIRY) {
        byte[] indexKey = KeyLayout.expiryKey(table, rawKey, millis);
        Row row = txn.get(indexKey);
        if (row != null && row.born() >= exclusion.fromRevision()) {
          indexRows.add(indexKey);
        }
      }
    }
    return indexRows;
  }

  private void free(Key key) {
    txn.forget(key.rawKey);
    key.indexRows.forEach(txn::forget);
    if (key.objectId != KeyEntry.NO_OBJECT) {
      GarbageQueue.addPurged(txn, key.objectId);
    }
  }
}
