package heartwood.engine.types.stream;

import heartwood.engine.keyspace.EarlyRefusal;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.storage.history.Varint;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A consumer of a stream's group. Confined to the thread of its keyspace, valid within one command.
 *
 * <pre>
 *   consumer row   03 │ object id 8 │ 0B │ group 8 │ name …   →
 *
 *   1        format 1 (high four bits) │ flags (low four bits): 1 has a number
 *   varint   pending entries
 *   varint   when it last asked for entries: milliseconds since 1970
 *   varint   when it last got some, plus one; 0: never
 *   varint   with the flag: its number in the keys of {@link PendingIndex}
 *   varint   with the flag: pending entries in that index
 *   rest     the full name, when the raw key holds only its hash
 * </pre>
 */
public final class StreamConsumer {
  /** The value of {@link #activeMillis()} for a consumer that has never received an entry. */
  public static final long NEVER = -1;

  /**
   * The value of {@link #number()} for a consumer that has never had an entry in the {@link
   * PendingIndex}.
   */
  static final long NO_NUMBER = 0;

  /** A poll that finds nothing needs a log entry only if the seen time is this old. */
  private static final long REFRESH_MILLIS = 1000;

  private static final byte FORMAT = 1 << 4;
  private static final byte HAS_NUMBER = 1;

  private final byte[] name;
  private long pendingCount;
  private long seenMillis;
  private long activeMillis = NEVER;
  private long number = NO_NUMBER;

  /**
   * How many of its pending entries are in the {@link PendingIndex}. Invariant: at most {@link
   * #pendingCount}.
   */
  private long indexedCount;

  private boolean isChanged;

  StreamConsumer(byte[] name) {
    this.name = name;
  }

  static StreamConsumer decode(ByteBuffer rawKey, ByteBuffer row) {
    ByteBuffer value = row.slice();
    byte format = value.get();
    if ((format & ~HAS_NUMBER) != FORMAT) {
      throw new IllegalStateException("format of a consumer: " + (format >> 4 & 0xf));
    }
    long pending = Varint.get(value);
    long seen = Varint.get(value);
    long active = Varint.get(value) - 1;
    long number = format == FORMAT ? NO_NUMBER : Varint.get(value);
    long indexed = format == FORMAT ? 0 : Varint.get(value);
    boolean isHashed = KeyLayout.isHashed(rawKey.remaining(), KeyLayout.MEMBER_HEAD);
    StreamConsumer consumer =
        new StreamConsumer(
            isHashed ? KeyLayout.bytes(value) : KeyLayout.tail(rawKey, KeyLayout.MEMBER_HEAD));
    consumer.pendingCount = pending;
    consumer.seenMillis = seen;
    consumer.activeMillis = active;
    consumer.number = number;
    consumer.indexedCount = indexed;
    return consumer;
  }

  static long pendingCountIn(ByteBuffer row) {
    return Varint.get(row.slice().position(1));
  }

  byte[] encode(byte[] rawKey) {
    boolean isHashed = KeyLayout.isHashed(rawKey.length, KeyLayout.MEMBER_HEAD);
    ByteBuffer row = ByteBuffer.allocate(1 + 5 * Varint.MAX_BYTES + (isHashed ? name.length : 0));
    row.put(number == NO_NUMBER ? FORMAT : (byte) (FORMAT | HAS_NUMBER));
    Varint.put(row, pendingCount);
    Varint.put(row, seenMillis);
    Varint.put(row, activeMillis + 1);
    if (number != NO_NUMBER) {
      Varint.put(row, number);
      Varint.put(row, indexedCount);
    }
    if (isHashed) {
      row.put(name);
    }
    return KeyLayout.bytes(row.flip());
  }

  public byte[] name() {
    return name;
  }

  /** The number of entries that this consumer has received but not acknowledged. */
  public long pendingCount() {
    return pendingCount;
  }

  /** When it last asked for entries: milliseconds since 1970. */
  public long seenMillis() {
    return seenMillis;
  }

  /** When a poll that finds nothing must store a new seen time: milliseconds since 1970. */
  long staleAtMillis() {
    return seenMillis + Math.min(REFRESH_MILLIS, Long.MAX_VALUE - Math.max(0, seenMillis));
  }

  /** When it last got entries: milliseconds since 1970, or {@link #NEVER}. */
  public long activeMillis() {
    return activeMillis;
  }

  /** The total number of pending entries of the given consumers. */
  public static long pendingCount(List<StreamConsumer> consumers) {
    return consumers.stream().mapToLong(StreamConsumer::pendingCount).sum();
  }

  /** A lower bound on the memory that copying or deleting its pending entries takes. */
  long leastPendingBytes() {
    return pendingCount * EarlyRefusal.rowBytes(StreamLayout.PENDING_KEY_BYTES)
        + indexedCount * EarlyRefusal.rowBytes(StreamLayout.PENDING_INDEX_KEY_BYTES);
  }

  void addPending(long more) {
    pendingCount += more;
    isChanged = true;
  }

  long number() {
    return number;
  }

  void setNumber(long newNumber) {
    number = newNumber;
    isChanged = true;
  }

  long indexedCount() {
    return indexedCount;
  }

  /** Whether {@link PendingIndex} has all of its pending entries. */
  boolean isFullyIndexed() {
    return indexedCount == pendingCount;
  }

  void addIndexed(long more) {
    indexedCount += more;
    isChanged = true;
  }

  /** Records when the consumer asked for entries. */
  void seen(long millis) {
    seenMillis = millis;
    isChanged = true;
  }

  /** Records when the consumer received entries. */
  void active(long millis) {
    activeMillis = millis;
    isChanged = true;
  }

  /** Whether it has changed since the last call. */
  boolean takeChange() {
    boolean wasChanged = isChanged;
    isChanged = false;
    return wasChanged;
  }
}
