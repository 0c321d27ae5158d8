package heartwood.server.keyspace;

import heartwood.storage.Cursor;
import java.nio.ByteBuffer;

/**
 * Moves a hash that has lost many more fields than it has to a new object id, because scans step
 * over the keys of removed fields until the next checkpoint. Stateless.
 *
 * <p>The payload of the hash's directory row is empty until it loses a field under cluster version
 * 2 or later. Then it is:
 *
 * <pre>
 *   varint   fields removed since the last move, modulo 65,536
 *   varint   the revision of the last move, or 0
 * </pre>
 */
final class HashChurn {
  private static final int LEAST_REMOVED = 256;
  private static final int MAX_REMOVED = 1 << 16;
  private static final int REMOVED_A_FIELD = 4;

  /** A move copies at most this much for each removed field, so large values stay in place. */
  private static final int BYTES_A_REMOVED_FIELD = 64;

  private HashChurn() {}

  /** Counts fields that a hash has lost, and may move it. The entry must have been touched. */
  static void onRemoved(Keyspace keyspace, KeyEntry hash, int count) {
    if (keyspace.rules() < 2) {
      return;
    }
    long before = hash.payloadLength() == 0 ? 0 : ListVarint.get(hash.payload());
    long removed = before + count;
    // The check reads the whole hash, so it runs only when the count has doubled.
    boolean hasDoubled = Long.highestOneBit(removed) > before;
    if (hasDoubled && isWorthMoving(keyspace, hash, removed)) {
      move(keyspace, hash);
    } else {
      setPayload(hash, removed % MAX_REMOVED, movedRevision(hash));
    }
  }

  /** The revision that last moved a hash, or 0. */
  static long movedRevision(KeyEntry hash) {
    if (hash.payloadLength() == 0) {
      return 0;
    }
    ByteBuffer payload = hash.payload();
    ListVarint.get(payload);
    return ListVarint.get(payload);
  }

  private static boolean isWorthMoving(Keyspace keyspace, KeyEntry hash, long removed) {
    if (removed < Math.max(LEAST_REMOVED, REMOVED_A_FIELD * hash.size())) {
      return false;
    }
    if (keyspace.clock().isDue(hash.firstElementExpiry())) {
      return false; // A copy would drop expired fields without the sweep's events.
    }
    long roomBytes = removed * BYTES_A_REMOVED_FIELD;
    byte[] from = KeyLayout.objectPosition(hash.objectId());
    try (Cursor cursor = keyspace.reads().scan(from, KeyLayout.after(from))) {
      while (roomBytes >= 0 && cursor.next()) {
        roomBytes -= cursor.key().remaining() + cursor.value().remaining();
      }
    }
    return roomBytes >= 0;
  }

  private static void move(Keyspace keyspace, KeyEntry hash) {
    long oldObject = hash.objectId();
    hash.setObjectId(keyspace.writer().newObjectId());
    new KeyCopy(keyspace, keyspace.reads()).copyElements(oldObject, hash);
    setPayload(hash, 0, keyspace.context().revision());
    keyspace.writer().save(hash); // So that the old rows are swept, whatever follows.
  }

  private static void setPayload(KeyEntry hash, long removed, long movedRevision) {
    ByteBuffer payload = ByteBuffer.allocate(2 * ListVarint.MAX_BYTES);
    ListVarint.put(payload, removed);
    ListVarint.put(payload, movedRevision);
    hash.setPayload(payload.array(), 0, payload.position());
  }
}
