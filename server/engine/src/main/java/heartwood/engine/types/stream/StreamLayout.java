package heartwood.engine.types.stream;

import heartwood.engine.keyspace.KeyLayout;
import java.nio.ByteBuffer;

/**
 * The raw keys of a stream's rows. An id is {@code ms 8 │ sequence 8}. Stateless.
 *
 * <pre>
 *   03 │ object id 8 │ 08 │ id 16                           see StreamEntry
 *                  … │ 09 │ name …                          see StreamGroup
 *                  … │ 0B │ group 8 │ name …                see StreamConsumer
 *                  … │ 0C │ number 8 │ id 16                see PendingRows
 *                  … │ 0D │ group 8 │ consumer 8 │ id 16    see PendingIndex
 *                  … │ 10 │ group 8 │ time 8 │ order 8      see DeliveryIndex
 *                  … │ 11 │ …                               see IdempotentIds
 * </pre>
 */
final class StreamLayout {
  static final byte ENTRY = 8;
  static final byte GROUP = 9;
  static final byte CONSUMER = 11;
  static final byte PENDING = 12;
  static final byte PENDING_INDEX = 13;
  static final byte DELIVERY_INDEX = 16;
  static final byte IDEMPOTENT_ID = 17;

  static final int ENTRY_KEY_BYTES = KeyLayout.ELEMENT_HEAD + 2 * Long.BYTES;
  static final int PENDING_KEY_BYTES = ENTRY_KEY_BYTES + Long.BYTES;
  static final int PENDING_INDEX_KEY_BYTES = PENDING_KEY_BYTES + Long.BYTES;

  private StreamLayout() {}

  static byte[] entryKey(long objectId, StreamId id) {
    return key(objectId, ENTRY, id.millis(), id.sequence());
  }

  static byte[] groupKey(long objectId, byte[] name) {
    return KeyLayout.namedKey(key(objectId, GROUP), name);
  }

  static byte[] consumerKey(long objectId, long group, byte[] name) {
    return KeyLayout.namedKey(key(objectId, CONSUMER, group), name);
  }

  static byte[] pendingKey(long objectId, long group, StreamId id) {
    return key(objectId, PENDING, group, id.millis(), id.sequence());
  }

  static byte[] pendingIndexKey(long objectId, long group, long consumer, StreamId id) {
    return key(objectId, PENDING_INDEX, group, consumer, id.millis(), id.sequence());
  }

  static byte[] deliveryKey(long objectId, long group, long millis, long order) {
    return key(objectId, DELIVERY_INDEX, group, millis, order);
  }

  static byte kindOf(ByteBuffer raw) {
    return raw.get(raw.position() + KeyLayout.ELEMENT_HEAD - 1);
  }

  /** Whether the keys of this kind of row have a group's number after the kind byte. */
  static boolean hasGroupNumber(byte kind) {
    return kind == CONSUMER || kind == PENDING || kind == PENDING_INDEX || kind == DELIVERY_INDEX;
  }

  /** The id at the end of the key of an entry or a pending entry. */
  static StreamId idOf(ByteBuffer raw) {
    return new StreamId(raw.getLong(raw.limit() - 16), raw.getLong(raw.limit() - 8));
  }

  private static byte[] key(long objectId, byte kind, long... numbers) {
    byte[] raw = KeyLayout.elementKey(objectId, kind, Long.BYTES * numbers.length);
    for (int i = 0; i < numbers.length; i++) {
      KeyLayout.putLong(raw, KeyLayout.ELEMENT_HEAD + Long.BYTES * i, numbers[i]);
    }
    return raw;
  }
}
