package heartwood.engine.types.stream;

import heartwood.engine.keyspace.CommandClock;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.storage.history.Varint;
import java.nio.ByteBuffer;

/**
 * An entry that a group has delivered and that was not acknowledged. Immutable.
 *
 * <pre>
 *   pending row   03 │ object id 8 │ 0C │ number 8 │ ms 8 │ sequence 8   →
 *
 *   1        format 1 (high four bits) │ flags (low four bits): 1 has an order, 2 is released
 *   varint   when it was delivered: milliseconds since 1970
 *   varint   how often
 *   varint   with the flag: its order
 *   rest     the consumer's name
 * </pre>
 *
 * @param consumer empty if the entry is released
 * @param deliveredMillis milliseconds since 1970; 0 if the entry is released
 * @param deliveryCount how often it was delivered
 * @param isReleased whether XNACK has given it back to the group, so that it has no consumer
 * @param order the end of its key in the {@link DeliveryIndex}, or {@link #NOT_INDEXED}
 */
public record PendingEntry(
    StreamId id,
    byte[] consumer,
    long deliveredMillis,
    long deliveryCount,
    boolean isReleased,
    long order) {
  static final long NOT_INDEXED = 0;

  private static final byte FORMAT = 1 << 4;
  private static final byte HAS_ORDER = 1;
  private static final byte IS_RELEASED = 2;

  /** The memory that an entry needs besides the consumer's name. */
  private static final int ENTRY_BYTES = 96;

  static PendingEntry decode(StreamId id, ByteBuffer row) {
    ByteBuffer value = row.slice();
    byte format = value.get();
    if ((format & ~(HAS_ORDER | IS_RELEASED)) != FORMAT) {
      throw new IllegalStateException("format of a pending entry: " + (format >> 4 & 0xf));
    }
    long delivered = Varint.get(value);
    long count = Varint.get(value);
    long order = (format & HAS_ORDER) == 0 ? NOT_INDEXED : Varint.get(value);
    return new PendingEntry(
        id, KeyLayout.bytes(value), delivered, count, (format & IS_RELEASED) != 0, order);
  }

  /** Whether another consumer may claim it. A released entry can always be claimed. */
  public boolean isIdle(long minIdleMillis, long nowMillis) {
    return isReleased || minIdleMillis == 0 || nowMillis - deliveredMillis >= minIdleMillis;
  }

  /** Like {@link #isIdle}. If the entry is not idle yet, the clock learns when it will be. */
  boolean checkIdle(long minIdleMillis, long nowMillis, CommandClock clock) {
    if (isIdle(minIdleMillis, nowMillis)) {
      return true;
    }
    clock.dependOn(
        deliveredMillis + Math.min(minIdleMillis, Long.MAX_VALUE - Math.max(0, deliveredMillis)));
    return false;
  }

  /** About how much memory the entry takes. */
  public int memoryBytes() {
    return ENTRY_BYTES + consumer.length;
  }

  PendingEntry withOrder(long newOrder) {
    return new PendingEntry(id, consumer, deliveredMillis, deliveryCount, isReleased, newOrder);
  }

  byte[] encode() {
    ByteBuffer row = ByteBuffer.allocate(1 + 3 * Varint.MAX_BYTES + consumer.length);
    row.put(
        (byte) (FORMAT | (order == NOT_INDEXED ? 0 : HAS_ORDER) | (isReleased ? IS_RELEASED : 0)));
    Varint.put(row, deliveredMillis);
    Varint.put(row, deliveryCount);
    if (order != NOT_INDEXED) {
      Varint.put(row, order);
    }
    return KeyLayout.bytes(row.put(consumer).flip());
  }
}
