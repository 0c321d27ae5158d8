package heartwood.engine.types.stream;

import heartwood.engine.history.diff.RowRange;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.version.Feature;
import heartwood.storage.Cursor;
import heartwood.storage.Row;
import heartwood.storage.history.Varint;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a group's {@link PendingEntry pending entries}. Confined to the thread of its
 * keyspace, valid within one command. The group's row holds:
 *
 * <pre>
 *   varint   the number in the keys of these rows
 *   varint   deliveries until the rows may move to a new number
 *   varint   an id that no pending entry is below: ms │ varint   sequence
 * </pre>
 *
 * <p>An acknowledged entry leaves a tombstone, which the store's cursor skips. Below cluster
 * version 3 the group avoids tombstones itself, and replayed entries must do the same: it raises
 * the lowest id to the first pending entry, and moves the rows to a new number from time to time.
 */
final class PendingRows {
  static final int MAX_BYTES = 4 * Varint.MAX_BYTES;

  /** The minimum number of deliveries between two moves of the rows to a new number. */
  private static final int LEAST_DELIVERIES = 256;

  /** The minimum number of deliveries before the next move, per entry moved. */
  private static final int DELIVERIES_A_MOVED_ENTRY = 16;

  /** If the entries take more memory than this, they do not move. */
  private static final int MAX_MOVED_BYTES = 256 << 10;

  private final Keyspace keyspace;
  private final StreamValue stream;
  private long number;
  private long deliveriesUntilMove = LEAST_DELIVERIES;

  /** Invariant: no pending entry has a lower id. */
  private StreamId lowest = StreamId.MAX;

  private boolean isChanged;

  PendingRows(Keyspace keyspace, StreamValue stream, long number) {
    this.keyspace = keyspace;
    this.stream = stream;
    this.number = number;
  }

  static PendingRows decode(Keyspace keyspace, StreamValue stream, ByteBuffer source) {
    PendingRows rows = new PendingRows(keyspace, stream, Varint.get(source));
    rows.deliveriesUntilMove = Varint.get(source);
    rows.lowest = StreamHead.getId(source);
    return rows;
  }

  void encode(ByteBuffer target) {
    Varint.put(target, number);
    Varint.put(target, deliveriesUntilMove);
    StreamHead.putId(target, lowest);
  }

  /** Whether the fields stored in the group's row have changed since the last call. */
  boolean takeChange() {
    boolean wasChanged = isChanged;
    isChanged = false;
    return wasChanged;
  }

  @Nullable PendingEntry find(StreamId id) {
    Row row = keyspace.reads().get(rawKey(id));
    return row == null ? null : PendingEntry.decode(id, row.value());
  }

  /** Visits the entries {@code from <= id <= to} until the visitor returns false. */
  void forEach(StreamId from, StreamId to, boolean isReverse, StreamGroup.PendingVisitor visitor) {
    StreamId first = lowest.isAfter(from) ? lowest : from;
    if (first.isAfter(to)) {
      return;
    }
    byte[] begin = rawKey(first);
    byte[] end = KeyLayout.after(rawKey(to));
    try (Cursor cursor =
        isReverse ? keyspace.reads().scanReverse(begin, end) : keyspace.reads().scan(begin, end)) {
      while (cursor.next()) {
        keyspace.budget().onRow();
        StreamId id = StreamLayout.idOf(cursor.key());
        if (!visitor.visit(PendingEntry.decode(id, cursor.value()))) {
          return;
        }
      }
    }
  }

  RowRange range() {
    return RowRange.of(keyspace.reads(), prefix()).between(rawKey(lowest), rawKey(StreamId.MAX));
  }

  void put(PendingEntry pending) {
    if (lowest.isAfter(pending.id())) {
      setLowest(pending.id());
    }
    stream.putRow(rawKey(pending.id()), pending.encode());
  }

  void delete(StreamId id) {
    stream.deleteRow(rawKey(id));
  }

  byte[] prefix() {
    return KeyLayout.numberedKey(stream.entry().objectId(), StreamLayout.PENDING, number);
  }

  /**
   * Below cluster version 3, raises {@link #lowest} to the first entry that is still pending, so
   * that later scans skip the tombstones before it.
   */
  void skipAcknowledged() {
    if (keyspace.has(Feature.PENDING_INDEX)) {
      return;
    }
    StreamId[] first = {StreamId.MAX};
    forEach(
        lowest,
        StreamId.MAX,
        false,
        each -> {
          first[0] = each.id();
          return false;
        });
    setLowest(first[0]);
  }

  private void setLowest(StreamId id) {
    isChanged |= !id.equals(lowest);
    lowest = id;
  }

  /**
   * Below cluster version 3, counts entries that are about to become pending. If a move is due,
   * first moves the existing rows to a new number.
   */
  void willDeliver(int count) {
    if (keyspace.has(Feature.PENDING_INDEX)) {
      return;
    }
    if (deliveriesUntilMove == 0) {
      maybeMove();
    }
    deliveriesUntilMove = Math.max(0, deliveriesUntilMove - count);
    isChanged = true;
  }

  private void maybeMove() {
    List<PendingEntry> found = new ArrayList<>();
    long[] bytes = {0};
    forEach(
        lowest,
        StreamId.MAX,
        false,
        each -> {
          found.add(each);
          bytes[0] += each.memoryBytes();
          return bytes[0] <= MAX_MOVED_BYTES;
        });
    deliveriesUntilMove = Math.max(LEAST_DELIVERIES, DELIVERIES_A_MOVED_ENTRY * found.size());
    if (bytes[0] <= MAX_MOVED_BYTES) {
      found.forEach(each -> delete(each.id()));
      number = stream.takeNumber();
      found.forEach(this::put);
    }
  }

  private byte[] rawKey(StreamId id) {
    return StreamLayout.pendingKey(stream.entry().objectId(), number, id);
  }
}
