package heartwood.engine.types.stream;

import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.version.Feature;
import heartwood.storage.Cursor;
import java.util.function.Predicate;

/**
 * The ids of a group's pending entries, by consumer. Confined to the thread of its keyspace, valid
 * within one command.
 *
 * <pre>
 *   03 │ object id 8 │ 0D │ group 8 │ consumer 8 │ ms 8 │ sequence 8   →   format 1 (high four bits)
 * </pre>
 *
 * <p>Only deliveries from cluster version 3 on are indexed. A consumer's row counts its indexed
 * entries. Its index is complete once its older entries are acknowledged or delivered again.
 */
final class PendingIndex {
  private static final byte[] ROW = {1 << 4};

  private final Keyspace keyspace;
  private final StreamValue stream;
  private final long group;

  PendingIndex(Keyspace keyspace, StreamValue stream, long group) {
    this.keyspace = keyspace;
    this.stream = stream;
    this.group = group;
  }

  /** Whether a pending entry is in the index. The entry must belong to this consumer. */
  boolean contains(StreamConsumer owner, StreamId id) {
    return owner.indexedCount() > 0
        && (owner.isFullyIndexed() || keyspace.reads().get(rawKey(owner, id)) != null);
  }

  /** Adds an entry that the index does not have. Does nothing before cluster version 3. */
  void add(StreamConsumer owner, StreamId id) {
    if (!keyspace.has(Feature.PENDING_INDEX)) {
      return;
    }
    if (owner.number() == StreamConsumer.NO_NUMBER) {
      owner.setNumber(stream.takeNumber());
    }
    stream.putRow(rawKey(owner, id), ROW);
    owner.addIndexed(1);
  }

  /** Removes one of the consumer's pending entries, if the index has it. */
  void remove(StreamConsumer owner, StreamId id) {
    if (contains(owner, id)) {
      stream.deleteRow(rawKey(owner, id));
      owner.addIndexed(-1);
    }
  }

  /** Visits a consumer's ids from the given one on, until the visitor returns false. */
  void forEach(StreamConsumer owner, StreamId from, Predicate<StreamId> visitor) {
    byte[] end = KeyLayout.after(rawKey(owner, StreamId.MAX));
    try (Cursor cursor = keyspace.reads().scan(rawKey(owner, from), end)) {
      while (cursor.next()) {
        keyspace.budget().onRow();
        if (!visitor.test(StreamLayout.idOf(cursor.key()))) {
          return;
        }
      }
    }
  }

  byte[] prefix() {
    return KeyLayout.numberedKey(stream.entry().objectId(), StreamLayout.PENDING_INDEX, group);
  }

  private byte[] rawKey(StreamConsumer owner, StreamId id) {
    return StreamLayout.pendingIndexKey(stream.entry().objectId(), group, owner.number(), id);
  }
}
