package heartwood.server.keyspace;

import java.nio.ByteBuffer;

/**
 * An entry that a group has delivered and that was not acknowledged. Immutable.
 *
 * <pre>
 *   pending row   03 │ object id 8 │ 0C │ number 8 │ ms 8 │ sequence 8   →
 *
 *   1        format 1 (high four bits)
 *   varint   when it was delivered: milliseconds since 1970
 *   varint   how often
 *   rest     the consumer's name
 * </pre>
 *
 * @param deliveredMillis milliseconds since 1970
 * @param deliveryCount how often it was delivered
 */
public record PendingEntry(StreamId id, byte[] consumer, long deliveredMillis, long deliveryCount) {
  private static final byte FORMAT = 1 << 4;

  /** The memory that an entry needs besides the consumer's name. */
  private static final int ENTRY_BYTES = 96;

  static PendingEntry decode(StreamId id, ByteBuffer row) {
    ByteBuffer value = row.slice();
    byte format = value.get();
    if (format != FORMAT) {
      throw new IllegalStateException("format of a pending entry: " + (format >> 4 & 0xf));
    }
    long delivered = Varint.get(value);
    long count = Varint.get(value);
    return new PendingEntry(id, KeyLayout.bytes(value), delivered, count);
  }

  /** About how much memory the entry takes. */
  public int memoryBytes() {
    return ENTRY_BYTES + consumer.length;
  }

  byte[] encode() {
    ByteBuffer row = ByteBuffer.allocate(1 + 2 * Varint.MAX_BYTES + consumer.length);
    row.put(FORMAT);
    Varint.put(row, deliveredMillis);
    Varint.put(row, deliveryCount);
    return KeyLayout.bytes(row.put(consumer).flip());
  }
}
