package heartwood.engine.types.stream;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.BlockingRequest;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.version.Feature;
import heartwood.storage.Cursor;
import heartwood.storage.history.Varint;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A group's pending entries in the order of their last delivery, so that XREADGROUP CLAIM finds the
 * idle ones without a scan. Released entries come first, because their time is 0. Confined to the
 * thread of its keyspace, valid within one command.
 *
 * <pre>
 *   03 │ object id 8 │ 10 │ group 8 │ time 8 │ order 8   →   format 1 (high four bits) │ varints: id
 *
 *   in the group's row:
 *   varint   the next order
 *   varint   released entries
 *   1        1 if older entries may be missing, then varints: the id from which on
 * </pre>
 *
 * <p>The index costs a row for each delivery, so a group has none until its first CLAIM or XNACK.
 * From then on each delivery is indexed, and each CLAIM adds a batch of the older entries.
 */
final class DeliveryIndex {
  static final int MAX_BYTES = 1 + 4 * Varint.MAX_BYTES;

  /**
   * The limit for the older pending entries that one command adds to the index, and for the deleted
   * entries that it drops from it.
   */
  static final int BATCH_ENTRIES = 2000;

  private static final byte FORMAT = 1 << 4;
  private static final long OFF = 0;

  private final Keyspace keyspace;
  private final StreamValue stream;
  private final long group;
  private final PendingRows pendingRows;

  private long nextOrder = OFF;
  private long releasedCount;

  /**
   * The id from which older pending entries may still be missing in the index, or null if none is.
   * Invariant: every pending entry below it is indexed, unless its stream entry was deleted.
   */
  private @Nullable StreamId missingFrom = StreamId.ZERO;

  private boolean isChanged;

  DeliveryIndex(Keyspace keyspace, StreamValue stream, long group, PendingRows pendingRows) {
    this.keyspace = keyspace;
    this.stream = stream;
    this.group = group;
    this.pendingRows = pendingRows;
  }

  void decode(ByteBuffer source) {
    nextOrder = Varint.get(source);
    releasedCount = Varint.get(source);
    missingFrom = source.get() == 0 ? null : StreamHead.getId(source);
  }

  void encode(ByteBuffer target) {
    Varint.put(target, nextOrder);
    Varint.put(target, releasedCount);
    target.put((byte) (missingFrom == null ? 0 : 1));
    if (missingFrom != null) {
      StreamHead.putId(target, missingFrom);
    }
  }

  /** Whether the fields stored in the group's row have changed since the last call. */
  boolean takeChange() {
    boolean wasChanged = isChanged;
    isChanged = false;
    return wasChanged;
  }

  boolean isOn() {
    return nextOrder != OFF;
  }

  void turnOn() {
    if (!isOn()) {
      nextOrder = 1;
      isChanged = true;
    }
  }

  long releasedCount() {
    return releasedCount;
  }

  /**
   * Stores a pending entry, and indexes it if the index is on.
   *
   * @param was the state of the entry that this replaces, or null
   */
  void put(PendingEntry pending, @Nullable PendingEntry was) {
    if (!isOn()) {
      pendingRows.put(pending);
      return;
    }
    if (was != null) {
      remove(was);
    }
    PendingEntry indexed = pending.withOrder(nextOrder++);
    releasedCount += pending.isReleased() ? 1 : 0;
    isChanged = true;
    ByteBuffer row = ByteBuffer.allocate(1 + 2 * Varint.MAX_BYTES).put(FORMAT);
    StreamHead.putId(row, pending.id());
    stream.putRow(rawKey(indexed), KeyLayout.bytes(row.flip()));
    pendingRows.put(indexed);
  }

  /** Forgets an entry whose pending row the caller deletes or replaces. */
  void remove(PendingEntry pending) {
    if (pending.order() != PendingEntry.NOT_INDEXED) {
      stream.deleteRow(rawKey(pending));
    }
    if (pending.isReleased()) {
      releasedCount--;
      isChanged = true;
    }
  }

  /**
   * Returns 1 if {@link #forEachIdle} would find an entry, and {@link BlockingRequest#UNKNOWN} if
   * its batch may end before it finds one. Otherwise returns 0, and reports to the keyspace's clock
   * when the next entry becomes idle. Only reads.
   */
  long idleSupply(long minIdleMillis, long nowMillis) {
    boolean[] isFound = {false};
    int[] deletedCount = {0};
    Predicate<PendingEntry> isIdle =
        each -> each.checkIdle(minIdleMillis, nowMillis, keyspace.clock());
    scan(
        each -> {
          if (!isIdle.test(each)) {
            return false;
          }
          isFound[0] = stream.contains(each.id()) || endsScan(++deletedCount[0]);
          return !isFound[0];
        });
    boolean mayContinue = keyspace.has(Feature.CONTINUED_CLAIMS);
    if (isFound[0] && !mayContinue) {
      return 1;
    }
    // The command indexes this batch first, so its deleted entries may precede the found one.
    StreamId unseen =
        scanMissing(
            each -> {
              if (isIdle.test(each)) {
                boolean exists = stream.contains(each.id());
                isFound[0] |= exists;
                deletedCount[0] += exists ? 0 : 1;
              }
            });
    if (isFound[0]) {
      return mayContinue && endsScan(deletedCount[0]) ? BlockingRequest.UNKNOWN : 1;
    }
    if (unseen != null && !mayContinue) {
      keyspace.clock().dependOn(nowMillis); // An upgrade changes the answer without a write.
    }
    return unseen != null && mayContinue ? BlockingRequest.UNKNOWN : 0;
  }

  /**
   * Whether a scan must stop after it has met this many deleted entries. The next command continues
   * after them.
   */
  private boolean endsScan(int deletedCount) {
    return deletedCount >= BATCH_ENTRIES && keyspace.has(Feature.BOUNDED_CLAIMS);
  }

  /**
   * Visits the idle entries that are still in the stream, the oldest first, until the visitor
   * returns false. The visitor must not write.
   */
  void forEachIdle(long minIdleMillis, long nowMillis, StreamGroup.PendingVisitor visitor) {
    addMissing();
    List<PendingEntry> deleted = new ArrayList<>();
    scan(
        each -> {
          if (!each.checkIdle(minIdleMillis, nowMillis, keyspace.clock())) {
            return false;
          }
          if (stream.contains(each.id())) {
            return visitor.visit(each);
          }
          if (deleted.size() < BATCH_ENTRIES) {
            keep(each, deleted);
          }
          return !endsScan(deleted.size());
        });
    // They stay pending, as in Redis. Without their rows here, later scans do not meet them again.
    for (PendingEntry each : deleted) {
      stream.deleteRow(rawKey(each));
      pendingRows.put(each.withOrder(PendingEntry.NOT_INDEXED));
    }
  }

  private void addMissing() {
    turnOn();
    if (missingFrom != null) {
      List<PendingEntry> missing = new ArrayList<>();
      missingFrom = scanMissing(each -> keep(each, missing));
      isChanged = true;
      missing.forEach(each -> put(each, each));
    }
  }

  private void keep(PendingEntry pending, List<PendingEntry> target) {
    keyspace.meter().collect(pending.memoryBytes());
    target.add(pending);
  }

  /**
   * Visits the pending entries that are not indexed yet, in the batch that begins at {@link
   * #missingFrom}. Returns the first id of the next batch, or null if there is none.
   */
  private @Nullable StreamId scanMissing(Consumer<PendingEntry> visitor) {
    @Nullable StreamId[] next = new StreamId[1];
    int[] rest = {BATCH_ENTRIES};
    if (missingFrom != null) {
      pendingRows.forEach(
          missingFrom,
          StreamId.MAX,
          false,
          each -> {
            if (rest[0]-- == 0) {
              next[0] = each.id();
            } else if (each.order() == PendingEntry.NOT_INDEXED) {
              visitor.accept(each);
            }
            return rest[0] >= 0;
          });
    }
    return next[0];
  }

  private void scan(StreamGroup.PendingVisitor visitor) {
    try (Cursor cursor = keyspace.reads().scan(prefix(), KeyLayout.after(prefix()))) {
      boolean goesOn = true;
      while (goesOn && cursor.next()) {
        keyspace.budget().onRow();
        StreamId id = StreamHead.getId(cursor.value().slice().position(1));
        goesOn = visitor.visit(requireNonNull(pendingRows.find(id)));
      }
    }
  }

  byte[] prefix() {
    return KeyLayout.numberedKey(stream.entry().objectId(), StreamLayout.DELIVERY_INDEX, group);
  }

  private byte[] rawKey(PendingEntry pending) {
    return StreamLayout.deliveryKey(
        stream.entry().objectId(), group, pending.deliveredMillis(), pending.order());
  }
}
