package heartwood.engine.keyspace;

import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.storage.Cursor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The fields of a hash in the order of their expiries: one row, under the hash's object id, for
 * each field that expires. Confined to the thread of its keyspace, valid within one command.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>Each field with an expiry has one row here, and no other field has one.
 *   <li>The key's entry has the number of these rows, the first expiry and the last.
 *   <li>The entry was touched before anything is written here.
 * </ol>
 *
 * <p>The metadata row stores the first and the last expiry. So these rows need not be read to count
 * the fields of a hash if none or all of them have expired.
 */
public final class FieldExpiries {
  /** A flag in the first byte of a field's row: the next 8 bytes are its expiry. */
  public static final int HAS_EXPIRY = 1;

  private static final byte[] FORMAT = {1};

  private final Keyspace keyspace;
  private final KeyEntry entry;

  public FieldExpiries(Keyspace keyspace, KeyEntry entry) {
    this.keyspace = keyspace;
    this.entry = entry;
  }

  public void add(byte[] fieldKey, long expiry) {
    keyspace.writer().putElement(entry, KeyLayout.fieldExpiryKey(fieldKey, expiry), FORMAT);
    long count = entry.expiringElements();
    entry.setElementExpiries(
        count + 1,
        count == 0 ? expiry : Math.min(expiry, entry.firstElementExpiry()),
        Math.max(expiry, entry.lastElementExpiry()));
  }

  public void remove(byte[] fieldKey, long expiry) {
    keyspace.writer().deleteElement(entry, KeyLayout.fieldExpiryKey(fieldKey, expiry));
    long first = entry.firstElementExpiry();
    long last = entry.lastElementExpiry();
    entry.setElementExpiries(
        entry.expiringElements() - 1,
        expiry == first ? readFirst() : first,
        expiry == last ? readLast() : last);
  }

  /**
   * Whether a row of a hash belongs to an expired field. It may be the field's own row or its row
   * here.
   */
  static boolean isDue(ByteBuffer rawKey, ByteBuffer row, long stampMillis) {
    int position = rawKey.position() + KeyLayout.ELEMENT_HEAD;
    byte kind = rawKey.get(position - 1);
    if (kind == KeyLayout.FIELD) {
      long expiry = expiryOf(row);
      return expiry != KeyEntry.NO_EXPIRY && expiry <= stampMillis;
    }
    return kind == KeyLayout.FIELD_EXPIRY && rawKey.getLong(position) <= stampMillis;
  }

  /** Adds to the expiry in a copy of either row of a field. Other rows stay as they are. */
  static void postpone(byte[] rawKey, byte[] row, long millis) {
    byte kind = rawKey[KeyLayout.ELEMENT_HEAD - 1];
    if (kind == KeyLayout.FIELD_EXPIRY) {
      long expiry = ByteBuffer.wrap(rawKey).getLong(KeyLayout.ELEMENT_HEAD);
      KeyLayout.putLong(rawKey, KeyLayout.ELEMENT_HEAD, expiry + millis);
    } else if (kind == KeyLayout.FIELD && (row[0] & HAS_EXPIRY) != 0) {
      KeyLayout.putLong(row, 1, expiryOf(ByteBuffer.wrap(row)) + millis);
    }
  }

  /** The expiry in a field's row. */
  public static long expiryOf(ByteBuffer row) {
    int position = row.position();
    boolean hasExpiry = (row.get(position) & HAS_EXPIRY) != 0;
    return hasExpiry ? row.getLong(position + 1) : KeyEntry.NO_EXPIRY;
  }

  /** The first expiry after the stamp, or {@link KeyEntry#NO_EXPIRY}. */
  public long next() {
    long next = entry.firstElementExpiry();
    CommandClock clock = keyspace.clock();
    if (clock.isDue(next)) {
      byte[] from = KeyLayout.fieldExpiryPosition(entry.objectId(), clock.expiredUntilMillis() + 1);
      try (Cursor cursor = keyspace.reads().scan(from, end())) {
        next = cursor.next() ? expiryOf(cursor) : KeyEntry.NO_EXPIRY;
      }
    }
    if (next != KeyEntry.NO_EXPIRY) {
      clock.dependOn(next);
    }
    return next;
  }

  /** Counts the fields that have expired at the stamp. Reads rows only if there are some. */
  public long countDue() {
    long first = entry.firstElementExpiry();
    if (first == KeyEntry.NO_EXPIRY) {
      return 0;
    }
    long stampMillis = keyspace.clock().expiredUntilMillis();
    if (first > stampMillis) {
      keyspace.clock().dependOn(first);
      return 0;
    }
    long count = 0;
    byte[] from = begin();
    try (Cursor cursor = keyspace.reads().scan(from, end())) {
      while (cursor.next()) {
        long expiry = expiryOf(cursor);
        if (expiry > stampMillis) {
          keyspace.clock().dependOn(expiry);
          break;
        }
        count++;
      }
    }
    keyspace.command().onExpiredRows(count);
    return count;
  }

  /**
   * Deletes up to {@code budgetFields} expired fields, the earliest first, and returns how many it
   * deleted.
   */
  int sweep(int budgetFields) {
    List<byte[]> due = due(budgetFields);
    keyspace.writer().touch(entry);
    for (byte[] rawKey : due) {
      byte[] fieldKey = KeyLayout.fieldKeyOf(rawKey);
      entry.onEdit(
          KeyLayout.isHashed(fieldKey.length, KeyLayout.MEMBER_HEAD)
              ? null
              : KeyLayout.tail(ByteBuffer.wrap(fieldKey), KeyLayout.MEMBER_HEAD));
      keyspace.writer().deleteExpiredElement(entry, fieldKey);
      keyspace.writer().deleteElement(entry, rawKey);
    }
    leftOut(due.size());
    return due.size();
  }

  /** Deletes all expired fields now, as a sweep would. The key must have others. */
  public void sweepAll() {
    keyspace.writer().countExpiredFields(sweep(Integer.MAX_VALUE));
    keyspace.events().ofKey(NotificationClass.HASH, "hexpired", entry);
    keyspace.writer().save(entry);
  }

  /** Updates the entry after its earliest expired fields were deleted, or left out of a copy. */
  void leftOut(long dueFields) {
    entry.setSize(entry.size() - dueFields);
    long first = readFirst();
    long last = first == KeyEntry.NO_EXPIRY ? first : entry.lastElementExpiry();
    entry.setElementExpiries(entry.expiringElements() - dueFields, first, last);
  }

  /** Whether a field expires after the first stamp and not after the second. */
  public boolean hasExpiring(long afterMillis, long stampMillis) {
    byte[] from = KeyLayout.fieldExpiryPosition(entry.objectId(), afterMillis + 1);
    try (Cursor cursor = keyspace.reads().scan(from, end())) {
      if (!cursor.next()) {
        return false;
      }
      long expiry = expiryOf(cursor);
      if (expiry > stampMillis) {
        keyspace.clock().dependOn(expiry);
      }
      return expiry <= stampMillis;
    }
  }

  private List<byte[]> due(int limit) {
    List<byte[]> due = new ArrayList<>();
    byte[] from = begin();
    byte[] to =
        KeyLayout.fieldExpiryPosition(entry.objectId(), keyspace.clock().expiredUntilMillis() + 1);
    try (Cursor cursor = keyspace.reads().scan(from, to)) {
      while (due.size() < limit && cursor.next()) {
        due.add(KeyLayout.bytes(cursor.key()));
      }
    }
    return due;
  }

  private long readFirst() {
    byte[] from = begin();
    try (Cursor cursor = keyspace.reads().scan(from, end())) {
      return cursor.next() ? expiryOf(cursor) : KeyEntry.NO_EXPIRY;
    }
  }

  private long readLast() {
    byte[] from = begin();
    try (Cursor cursor = keyspace.reads().scanReverse(from, end())) {
      return cursor.next() ? expiryOf(cursor) : KeyEntry.NO_EXPIRY;
    }
  }

  /** The raw key where scans start: that of the first expiry. */
  private byte[] begin() {
    return KeyLayout.fieldExpiryPosition(entry.objectId(), entry.firstElementExpiry());
  }

  private byte[] end() {
    return KeyLayout.after(KeyLayout.elementPosition(entry.objectId(), KeyLayout.FIELD_EXPIRY));
  }

  private static long expiryOf(Cursor cursor) {
    return cursor.key().getLong(cursor.key().position() + KeyLayout.ELEMENT_HEAD);
  }
}
