package heartwood.engine.keyspace;

import heartwood.engine.keyspace.settings.HistorySettings;
import heartwood.engine.keyspace.settings.SettingRow;
import heartwood.engine.version.Feature;
import heartwood.storage.Hash64;
import heartwood.storage.Row;
import java.nio.ByteBuffer;

/**
 * Remembers the creations of keys that history does not show. WATCH needs them, because a key that
 * is created and deleted again leaves no row. Confined to the thread of its keyspace.
 *
 * <p>It is a hash table of a fixed size. Each bucket keeps its last four keys, the newest first.
 *
 * <pre>
 *   42 │ 10 │ bucket 2     →   revision of the last evicted key 8 │ four times: hash 4 │ revision 8
 *   42 │ 11 │ database 2   →   revision of its last SWAPDB 8
 * </pre>
 */
public record RecentCreations(RunningCommand command) {
  /** With less history than this, a transaction may outlast it. */
  private static final long MIN_RETENTION_MILLIS = 60_000;

  private static final long MIN_HISTORY_BYTES = 64 << 20;

  private static final int BUCKETS = 1 << 14;
  private static final int SLOT_BYTES = Integer.BYTES + Long.BYTES;
  private static final int ROW_BYTES = Long.BYTES + 4 * SLOT_BYTES;

  /** Called after a key's row was written or deleted. */
  void onSave(KeyEntry entry) {
    // History also has no trace of a row that one revision writes and deletes.
    boolean isNeeded =
        entry.exists()
            ? entry.version() == 0 && lacksHistory(entry)
            : entry.version() == command.context().revision();
    // Nor does it show what a database held between the steps of one revision.
    isNeeded |= command.state().namespaces().isRemapped();
    if (isNeeded && command.has(Feature.COMPLETE_WATCH)) {
      add(hashOf(command.databaseOf(entry.counts), entry.key));
    }
  }

  private void add(long hash) {
    ByteBuffer old = bucketOf(hash);
    int replaced = slotOf(hash, old);
    long evicted = old.getLong(old.getInt(replaced) == (int) hash ? 0 : replaced + Integer.BYTES);
    ByteBuffer row = ByteBuffer.allocate(ROW_BYTES).putLong(evicted);
    row.putInt((int) hash).putLong(command.context().revision());
    row.put(old.slice(Long.BYTES, replaced - Long.BYTES)).put(old.position(replaced + SLOT_BYTES));
    command.writes().put(bucketKey(hash), row.array());
  }

  /** A swap may bring any key into a database. */
  void onSwap(int database) {
    byte[] row = ByteBuffer.allocate(Long.BYTES).putLong(command.context().revision()).array();
    command.writes().put(rawKey(KeyLayout.COUNTER_SWAPS, database), row);
  }

  /** Whether it knows that a key was created after a revision. */
  public boolean hasSince(int database, KeyEntry entry, long revision) {
    long hash = hashOf(database, entry.key);
    ByteBuffer bucket = bucketOf(hash);
    int slot = slotOf(hash, bucket);
    return bucket.getInt(slot) == (int) hash && bucket.getLong(slot + Integer.BYTES) > revision;
  }

  /** Whether it knows that a key was not created after a revision. */
  public boolean rulesOutSince(int database, KeyEntry entry, long revision) {
    return lacksHistory(entry)
        && !hasSince(database, entry, revision)
        && !isWrittenSince(SettingRow.HISTORY.rawKey(), revision)
        && !isWrittenSince(SettingRow.CACHE.rawKey(), revision)
        && !isWrittenSince(rawKey(KeyLayout.COUNTER_SWAPS, database), revision)
        && bucketOf(hashOf(database, entry.key)).getLong(0) <= revision;
  }

  private boolean isWrittenSince(byte[] rawKey, long revision) {
    Row row = command.reads().get(rawKey);
    return row != null && row.born() > revision;
  }

  private boolean lacksHistory(KeyEntry entry) {
    HistorySettings settings = command.rules().settings();
    return settings.retentionMillis() < MIN_RETENTION_MILLIS
        || (settings.maxBytes() > 0 && settings.maxBytes() < MIN_HISTORY_BYTES)
        || command.rules().exclusionOf(entry) != null;
  }

  long hashOf(int database, byte[] key) {
    return Hash64.mix(command.state().layout().hash(key), database);
  }

  /** The position of the slot that has a hash, or else of the oldest one. */
  private static int slotOf(long hash, ByteBuffer bucket) {
    int slot = Long.BYTES;
    while (slot + SLOT_BYTES < ROW_BYTES && bucket.getInt(slot) != (int) hash) {
      slot += SLOT_BYTES;
    }
    return slot;
  }

  private ByteBuffer bucketOf(long hash) {
    Row row = command.reads().get(bucketKey(hash));
    return row == null ? ByteBuffer.allocate(ROW_BYTES) : row.value().slice();
  }

  static byte[] bucketKey(long hash) {
    return rawKey(KeyLayout.COUNTER_CREATIONS, (int) ((hash >>> Integer.SIZE) % BUCKETS));
  }

  private static byte[] rawKey(byte kind, int number) {
    return new byte[] {KeyLayout.COUNTER, kind, (byte) (number >>> 8), (byte) number};
  }
}
