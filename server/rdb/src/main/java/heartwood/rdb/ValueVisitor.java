package heartwood.rdb;

import java.util.List;

/**
 * Receives one value: {@link #begin}, its elements in the order of the input, and {@link #end}. It
 * may keep the arrays, but must not change them. Times are milliseconds since 1970.
 *
 * <p>The reader keeps no elements. So it does not notice an element that occurs twice, or a pending
 * entry without exactly one owner. A collection may have no elements: Redis skips such keys.
 */
public interface ValueVisitor {
  /** The expiry of a key or a field that never expires. Every other expiry is positive. */
  long NO_EXPIRY = 0;

  /** Stands for an unknown count of read entries, and for a consumer that was never active. */
  long UNKNOWN = -1;

  /** The most bytes in one {@link #stringPart}. */
  int PART_BYTES = 1 << 20;

  default void begin(ValueType type) {}

  /** The next bytes of a string. Called at least once. */
  default void stringPart(byte[] part) {}

  /** An element of a list, or a member of a set. */
  default void element(byte[] element) {}

  /** A member of a sorted set. The score is not NaN. */
  default void member(byte[] member, double score) {}

  default void field(byte[] field, byte[] value, long expiry) {}

  /**
   * An entry of a stream. Ids ascend.
   *
   * @param parts a field, its value, the next field, and so on
   */
  default void entry(EntryId id, List<byte[]> parts) {}

  /** A stream states another length than it has entries. Servers load such a stream. */
  default void wrongLength(long statedLength, long entryCount) {}

  /** Follows the entries of a stream, and precedes its groups. */
  default void streamState(EntryId lastId, long entriesAdded, EntryId highestDeletedId) {}

  /** A consumer group. Its pending entries, its consumers and its released entries follow. */
  default void group(byte[] name, EntryId lastDelivered, long entriesRead) {}

  /** A pending entry of the last group. A later {@link #owned} or {@link #released} names it. */
  default void pending(EntryId id, long deliveredMillis, long deliveryCount) {}

  /** A consumer of the last group. */
  default void consumer(byte[] name, long seenMillis, long activeMillis) {}

  /** A pending entry that belongs to the last consumer. */
  default void owned(EntryId id) {}

  /** A pending entry of the last group that XNACK has released, so it has no consumer. */
  default void released(EntryId id) {}

  /** An id that XADD IDMP remembers, with its entry. Each producer's oldest id comes first. */
  default void idempotentId(byte[] producer, byte[] id, EntryId entry) {}

  /** A whole JSON document as text in UTF-8. The reader has not checked it. */
  default void document(byte[] text) {}

  default void end() {}
}
