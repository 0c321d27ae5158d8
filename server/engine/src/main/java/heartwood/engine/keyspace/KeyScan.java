package heartwood.engine.keyspace;

import heartwood.engine.keyspace.name.Slots;
import heartwood.engine.version.Feature;
import heartwood.storage.Cursor;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a database in stored order: slot, hash, key. Confined to the thread of its keyspace,
 * valid until the next write.
 *
 * <p>A SCAN cursor is a position in that order, so it means the same on every node and at any time:
 *
 * <pre>
 *   bit   52 … 39   38 … 0
 *         slot      the top 39 bits of the hash
 * </pre>
 *
 * It is the position of the first key of the next page. A page ends only between keys with
 * different cursor values, so a key that exists during the whole scan is visited exactly once. 0
 * means both the beginning and the end. This is unambiguous: the first page visits at least one key
 * if there are any, so no later page begins at 0.
 */
public final class KeyScan {
  private static final int HASH_BITS = 39;
  private static final long HASH_MASK = (1L << HASH_BITS) - 1;
  private static final int UNUSED_BITS = 64 - HASH_BITS;

  /** Receives the keys of a walk. */
  @FunctionalInterface
  public interface Visitor {
    void key(byte[] key, KeyType type);
  }

  private final Keyspace keyspace;
  private final int namespace;
  private final long stampMillis;

  KeyScan(Keyspace keyspace, int namespace) {
    this.keyspace = keyspace;
    this.namespace = namespace;
    this.stampMillis = keyspace.clock().expiredUntilMillis();
  }

  /** Visits at least {@code count} rows, or all that are left, and returns the next cursor or 0. */
  public long page(long cursorValue, long count, Visitor visitor) {
    if (cursorValue >>> HASH_BITS >= Slots.COUNT) {
      return 0;
    }
    willVisit(count);
    long visited = 0;
    long last = -1;
    try (Cursor cursor = rows(keyspace, namespace, cursorValue)) {
      cursor.reuseBuffers();
      while (cursor.next()) {
        if (isHidden(cursor)) {
          continue; // Do not count it, because another node may have deleted it.
        }
        ByteBuffer rawKey = cursor.key();
        long here = cursorValue(rawKey);
        if (visited >= count && here != last) {
          return here;
        }
        last = here;
        visited++;
        visit(rawKey, cursor.value(), visitor);
      }
    }
    return 0;
  }

  /** The metadata rows of the selected database starting at a cursor, expired ones included. */
  public static Cursor rows(Keyspace keyspace, long cursorValue) {
    return rows(keyspace, keyspace.databases().counts().namespace, cursorValue);
  }

  /** Like {@link #rows(Keyspace, long)}, but for the given {@linkplain Namespaces namespace}. */
  public static Cursor rows(Keyspace keyspace, int namespace, long cursorValue) {
    return keyspace
        .reads()
        .scan(
            rawPosition(namespace, cursorValue),
            KeyLayout.directoryPosition(namespace, Slots.COUNT, 0));
  }

  /** The raw key at which a cursor begins. */
  public static byte[] rawPosition(int namespace, long cursorValue) {
    int slot = (int) Math.min(cursorValue >>> HASH_BITS, Slots.COUNT);
    long hash = slot == Slots.COUNT ? 0 : (cursorValue & HASH_MASK) << UNUSED_BITS;
    return KeyLayout.directoryPosition(namespace, slot, hash);
  }

  /** The position of a metadata row, as a cursor. */
  public static long cursorValue(ByteBuffer rawKey) {
    int position = rawKey.position();
    long slot = rawKey.getShort(position + 5) & 0xffffL;
    return slot << HASH_BITS | rawKey.getLong(position + 7) >>> UNUSED_BITS;
  }

  static int slotOf(ByteBuffer rawKey) {
    return (int) (cursorValue(rawKey) >>> HASH_BITS);
  }

  /** The part of its slot's hashes that are not after a row's: above 0, and at most 1. */
  static double placeInSlot(ByteBuffer rawKey) {
    return ((cursorValue(rawKey) & HASH_MASK) + 1.0) / (HASH_MASK + 1);
  }

  /** Visits every key. */
  public void all(Visitor visitor) {
    willVisit(Long.MAX_VALUE);
    walk(KeyLayout.directoryPosition(namespace, 0, 0), end(), Long.MAX_VALUE, visitor);
  }

  /** How many keys there are. */
  long count() {
    return walk(
        KeyLayout.directoryPosition(namespace, 0, 0), end(), Long.MAX_VALUE, (key, type) -> {});
  }

  /** Visits up to {@code limit} keys of a slot and returns how many it visited. */
  public long slot(int slot, long limit, Visitor visitor) {
    willVisit(limit);
    return walk(
        KeyLayout.directoryPosition(namespace, slot, 0),
        KeyLayout.directoryPosition(namespace, slot + 1, 0),
        limit,
        visitor);
  }

  /**
   * Announces that the scan will visit up to this many rows. The existing rows are counted only if
   * the number matters.
   */
  private void willVisit(long atMost) {
    if (keyspace.budget().mustAnnounce(atMost)) {
      keyspace.budget().willVisit(Math.min(atMost, keyspace.databases().rowCount()));
    }
  }

  private long walk(byte[] from, byte[] to, long limit, Visitor visitor) {
    long met = 0;
    try (Cursor cursor = keyspace.reads().scan(from, to)) {
      cursor.reuseBuffers();
      while (met < limit && cursor.next()) {
        if (!isHidden(cursor) && visit(cursor.key(), cursor.value(), visitor)) {
          met++;
        }
      }
    }
    return met;
  }

  private boolean visit(ByteBuffer rawKey, ByteBuffer value, Visitor visitor) {
    if (!isLive(value)) {
      return false;
    }
    visitor.key(MetadataRow.keyOf(rawKey, value), keyspace.types().ofRow(value));
    return true;
  }

  private boolean isHidden(Cursor cursor) {
    MomentGuard guard = keyspace.history().guard();
    return guard != null && guard.hides(cursor.key(), cursor.value());
  }

  private boolean isVisible(Cursor cursor) {
    return !isHidden(cursor) && isLive(cursor.value());
  }

  private boolean isLive(ByteBuffer row) {
    long goneAt = MetadataRow.goneAtOf(row);
    if (goneAt == KeyEntry.NO_EXPIRY) {
      return true;
    }
    if (goneAt <= stampMillis) {
      keyspace.command().onExpiredRows(1);
      return false;
    }
    keyspace.clock().dependOn(goneAt);
    return true;
  }

  /** A random key, or null if there is none. Draws a slot first, then a position within it. */
  public byte @Nullable [] random() {
    int slot = (int) keyspace.random().next(Slots.COUNT);
    boolean mayWeigh = !keyspace.present().isWriting() || keyspace.has(Feature.CHARGED_COMPUTING);
    if (mayWeigh && keyspace.history().guard() == null) { // Hidden rows may differ between nodes.
      slot = new SlotDraw(keyspace, namespace).from(slot);
    }
    byte[] origin = KeyLayout.directoryPosition(namespace, 0, 0);
    byte[] slotPosition = KeyLayout.directoryPosition(namespace, slot, 0);
    int met = firstSlot(slotPosition, end());
    if (met < 0) {
      met = firstSlot(origin, slotPosition);
    }
    if (met < 0) {
      return null;
    }
    byte[] start = KeyLayout.directoryPosition(namespace, met, 0);
    byte[] middle = KeyLayout.directoryPosition(namespace, met, keyspace.random().next());
    byte[] key = firstKey(middle, KeyLayout.directoryPosition(namespace, met + 1, 0));
    return key != null ? key : firstKey(start, middle);
  }

  private int firstSlot(byte[] from, byte[] to) {
    try (Cursor cursor = keyspace.reads().scan(from, to)) {
      while (cursor.next()) {
        if (isVisible(cursor)) {
          return slotOf(cursor.key());
        }
      }
    }
    return -1;
  }

  private byte @Nullable [] firstKey(byte[] from, byte[] to) {
    try (Cursor cursor = keyspace.reads().scan(from, to)) {
      while (cursor.next()) {
        if (isVisible(cursor)) {
          return MetadataRow.keyOf(cursor.key(), cursor.value());
        }
      }
    }
    return null;
  }

  private byte[] end() {
    return KeyLayout.directoryPosition(namespace, Slots.COUNT, 0);
  }
}
