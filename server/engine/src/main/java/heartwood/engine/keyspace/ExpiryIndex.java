package heartwood.engine.keyspace;

import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;
import heartwood.storage.WriteTxn;
import java.util.ArrayList;
import java.util.List;

/**
 * Keys of a {@linkplain Namespaces namespace} in the order of a time: one row per key. A key whose
 * time is at or before the stamp is due. Commands do not see due keys, even before they are swept.
 * Stateless.
 */
public final class ExpiryIndex {
  /** Keys by the time when they expire, which is {@link KeyEntry#goneAt}. */
  public static final ExpiryIndex KEYS = new ExpiryIndex(KeyLayout.EXPIRY);

  /** Hashes by the time when their first field expires. */
  static final ExpiryIndex FIELDS = new ExpiryIndex(KeyLayout.FIELDS);

  static final byte[] FORMAT = {1};

  /** A key without an expiry of its own, which expires with its last field. */
  static final byte[] FORMAT_BY_FIELDS = {1, 1};

  private final byte table;

  private ExpiryIndex(byte table) {
    this.table = table;
  }

  void add(WriteTxn txn, byte[] metadataKey, long expiry, boolean isFormerKept) {
    txn.put(KeyLayout.expiryKey(table, metadataKey, expiry), FORMAT, isFormerKept);
  }

  void addByFields(WriteTxn txn, byte[] metadataKey, long expiry, boolean isFormerKept) {
    txn.put(KeyLayout.expiryKey(table, metadataKey, expiry), FORMAT_BY_FIELDS, isFormerKept);
  }

  /** The key of a row. */
  byte[] rawKey(byte[] metadataKey, long expiry) {
    return KeyLayout.expiryKey(table, metadataKey, expiry);
  }

  /** The metadata keys of up to {@code limit} due keys, the earliest first. */
  List<byte[]> due(ReadTxn txn, int namespace, long stampMillis, int limit) {
    List<byte[]> due = new ArrayList<>();
    byte[] from = KeyLayout.expiryPosition(table, namespace, 0);
    byte[] to = KeyLayout.expiryPosition(table, namespace, stampMillis + 1);
    try (Cursor cursor = txn.scan(from, to)) {
      while (due.size() < limit && cursor.next()) {
        due.add(KeyLayout.metadataKeyOf(cursor.key()));
      }
    }
    return due;
  }

  /** How many keys are due. */
  long countDue(RunningCommand command, int namespace) {
    long stampMillis = command.clock.expiredUntilMillis();
    byte[] from = KeyLayout.expiryPosition(table, namespace, 0);
    byte[] to = KeyLayout.after(KeyLayout.namespacePosition(table, namespace));
    long count = 0;
    try (Cursor cursor = command.reads().scan(from, to)) {
      while (cursor.next()) {
        long expiry = expiryOf(cursor);
        if (expiry > stampMillis) {
          command.clock.dependOn(expiry);
          break;
        }
        count++;
      }
    }
    command.onExpiredRows(count);
    return count;
  }

  /** The mean expiry of the keys of a namespace that have an expiry of their own. */
  public double meanExpiry(ReadTxn txn, NamespaceCounts counts) {
    double mean = 0;
    long count = 0;
    byte[] from = KeyLayout.namespacePosition(table, counts.namespace);
    try (Cursor cursor = txn.scan(from, KeyLayout.after(from))) {
      while (count < counts.expiring() && cursor.next()) {
        if (cursor.value().remaining() == FORMAT.length) {
          mean += (expiryOf(cursor) - mean) / ++count;
        }
      }
    }
    return mean;
  }

  /** The earliest time of a namespace, or Long.MAX_VALUE if nothing expires. */
  long first(ReadTxn txn, int namespace) {
    byte[] from = KeyLayout.namespacePosition(table, namespace);
    try (Cursor cursor = txn.scan(from, KeyLayout.after(from))) {
      return cursor.next() ? expiryOf(cursor) : Long.MAX_VALUE;
    }
  }

  /** The time in an index's row. */
  public static long expiryOf(Cursor cursor) {
    return cursor.key().getLong(cursor.key().position() + 5);
  }
}
