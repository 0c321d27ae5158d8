package heartwood.engine.types.stream;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.diff.RowRange;
import heartwood.engine.keyspace.EarlyRefusal;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.version.Feature;
import heartwood.storage.Cursor;
import heartwood.storage.Row;
import heartwood.storage.history.Varint;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A consumer group of a stream, with a row for itself, one for each consumer and two for each
 * pending entry. Confined to the thread of its keyspace, valid within one command. Pending entries
 * are written at once, the group and its consumers by {@link #save}.
 *
 * <pre>
 *   group row   03 │ object id 8 │ 09 │ name …   →
 *
 *   1        format 1 (high four bits) │ flags (low four bits): 1 has a delivery index, 2 totals
 *   varint   the group's number in the keys of its consumers
 *   varint   the id that was delivered last: ms │ varint   sequence
 *   varint   entries read, plus one; 0: unknown
 *   varints  see {@link PendingRows}
 *   varints  with the flag: see {@link DeliveryIndex}
 *   varint   with the flag: consumers │ varint   their pending entries
 *   rest     the full name, when the raw key holds only its hash
 * </pre>
 */
public final class StreamGroup {
  /** Receives pending entries in the order of their ids. */
  @FunctionalInterface
  public interface PendingVisitor {
    /** Returns whether to continue. */
    boolean visit(PendingEntry pending);
  }

  /**
   * The number of a group's consumers, and of their pending entries. Released entries do not count.
   */
  record Totals(long consumerCount, long pendingCount) {}

  private static final byte FORMAT = 1 << 4;
  private static final byte HAS_DELIVERY_INDEX = 1;
  private static final byte HAS_TOTALS = 2;
  private static final int PAGE_ROWS = 512;

  /** A group begins to store its {@link Totals} when it gets more consumers than this. */
  private static final int FEW_CONSUMERS = 16;

  /** The memory of a decoded group or consumer, besides its name. */
  private static final int OPEN_BYTES = 256;

  private final Keyspace keyspace;
  private final StreamValue stream;
  private final byte[] name;
  private final long number;
  private final PendingRows pendingRows;
  private final PendingIndex index;
  private final DeliveryIndex deliveries;
  private StreamId lastDelivered = StreamId.ZERO;
  private long entriesRead = StreamValue.UNKNOWN;

  /** Null if the group's row does not store the totals. Then they are counted on demand. */
  private @Nullable Totals totals;

  private boolean hasNewConsumer;
  private boolean isChanged;

  /**
   * The consumers that this command has read or added, by name. {@link #save} writes the changed
   * ones.
   */
  private final TreeMap<ByteBuffer, StreamConsumer> consumers = new TreeMap<>();

  StreamGroup(Keyspace keyspace, StreamValue stream, byte[] name, long number) {
    this(keyspace, stream, name, number, new PendingRows(keyspace, stream, number));
  }

  private StreamGroup(
      Keyspace keyspace, StreamValue stream, byte[] name, long number, PendingRows pendingRows) {
    this(
        keyspace,
        stream,
        name,
        number,
        pendingRows,
        new DeliveryIndex(keyspace, stream, number, pendingRows));
  }

  private StreamGroup(
      Keyspace keyspace,
      StreamValue stream,
      byte[] name,
      long number,
      PendingRows pendingRows,
      DeliveryIndex deliveries) {
    this.keyspace = keyspace;
    this.stream = stream;
    this.name = name;
    this.number = number;
    this.pendingRows = pendingRows;
    this.deliveries = deliveries;
    this.index = new PendingIndex(keyspace, stream, number);
  }

  static @Nullable StreamGroup find(Keyspace keyspace, StreamValue stream, byte[] name) {
    byte[] rawKey = StreamLayout.groupKey(stream.entry().objectId(), name);
    Row row = keyspace.reads().get(rawKey);
    return row == null ? null : decode(keyspace, stream, ByteBuffer.wrap(rawKey), row.value());
  }

  static List<StreamGroup> all(Keyspace keyspace, StreamValue stream) {
    List<StreamGroup> groups = new ArrayList<>();
    byte[] begin = KeyLayout.elementPosition(stream.entry().objectId(), StreamLayout.GROUP);
    try (Cursor cursor = keyspace.reads().scan(begin, KeyLayout.after(begin))) {
      while (cursor.next()) {
        keyspace.budget().onRow();
        collect(keyspace, cursor);
        groups.add(decode(keyspace, stream, cursor.key(), cursor.value()));
      }
    }
    return groups;
  }

  /** Charges the memory of a decoded group or consumer to the command's budget. */
  private static void collect(Keyspace keyspace, Cursor row) {
    keyspace.meter().collect((long) OPEN_BYTES + row.key().remaining() + row.value().remaining());
  }

  static StreamGroup decode(
      Keyspace keyspace, StreamValue stream, ByteBuffer rawKey, ByteBuffer row) {
    ByteBuffer value = row.slice();
    byte format = value.get();
    if ((format & ~(HAS_DELIVERY_INDEX | HAS_TOTALS)) != FORMAT) {
      throw new IllegalStateException("format of a consumer group: " + (format >> 4 & 0xf));
    }
    long number = Varint.get(value);
    StreamId last = StreamHead.getId(value);
    long read = Varint.get(value) - 1;
    PendingRows pendingRows = PendingRows.decode(keyspace, stream, value);
    DeliveryIndex deliveries = new DeliveryIndex(keyspace, stream, number, pendingRows);
    if ((format & HAS_DELIVERY_INDEX) != 0) {
      deliveries.decode(value);
    }
    Totals totals =
        (format & HAS_TOTALS) == 0 ? null : new Totals(Varint.get(value), Varint.get(value));
    boolean isHashed = KeyLayout.isHashed(rawKey.remaining(), KeyLayout.ELEMENT_HEAD);
    byte[] name =
        isHashed ? KeyLayout.bytes(value) : KeyLayout.tail(rawKey, KeyLayout.ELEMENT_HEAD);
    StreamGroup group = new StreamGroup(keyspace, stream, name, number, pendingRows, deliveries);
    group.lastDelivered = last;
    group.entriesRead = read;
    group.totals = totals;
    return group;
  }

  /** The numbers in the keys of a group's rows: its own, and that of its pending entries. */
  static List<Long> numbersIn(ByteBuffer row) {
    ByteBuffer value = row.slice().position(1);
    long number = Varint.get(value);
    StreamHead.getId(value);
    Varint.get(value);
    return List.of(number, Varint.get(value));
  }

  long number() {
    return number;
  }

  RowRange consumerRange() {
    return RowRange.of(
        keyspace.reads(),
        KeyLayout.numberedKey(stream.entry().objectId(), StreamLayout.CONSUMER, number));
  }

  RowRange pendingRange() {
    return pendingRows.range();
  }

  private byte[] encode(byte[] rawKey) {
    boolean isHashed = KeyLayout.isHashed(rawKey.length, KeyLayout.ELEMENT_HEAD);
    ByteBuffer row =
        ByteBuffer.allocate(
            1
                + 6 * Varint.MAX_BYTES
                + PendingRows.MAX_BYTES
                + DeliveryIndex.MAX_BYTES
                + (isHashed ? name.length : 0));
    int flags = (deliveries.isOn() ? HAS_DELIVERY_INDEX : 0) | (totals == null ? 0 : HAS_TOTALS);
    row.put((byte) (FORMAT | flags));
    Varint.put(row, number);
    StreamHead.putId(row, lastDelivered);
    Varint.put(row, entriesRead + 1);
    pendingRows.encode(row);
    if (deliveries.isOn()) {
      deliveries.encode(row);
    }
    if (totals != null) {
      Varint.put(row, totals.consumerCount);
      Varint.put(row, totals.pendingCount);
    }
    if (isHashed) {
      row.put(name);
    }
    return KeyLayout.bytes(row.flip());
  }

  /** Writes the rows of the group and its consumers that have changed. */
  public void save() {
    for (StreamConsumer each : consumers.values()) {
      if (each.takeChange()) {
        byte[] rawKey = consumerKey(each.name());
        stream.putRow(rawKey, each.encode(rawKey));
      }
    }
    if (hasNewConsumer && totals == null && keyspace.has(Feature.GROUP_TOTALS)) {
      Totals counted = countRows();
      totals = counted.consumerCount > FEW_CONSUMERS ? counted : null;
    }
    hasNewConsumer = false;
    isChanged |= deliveries.takeChange();
    if (pendingRows.takeChange() || isChanged) {
      isChanged = false;
      byte[] rawKey = StreamLayout.groupKey(objectId(), name);
      stream.putRow(rawKey, encode(rawKey));
    }
  }

  /**
   * Counts the totals from the consumers' rows. The scan is not charged, so that a script can add a
   * consumer to a group that was large before totals were stored.
   */
  private Totals countRows() {
    long consumerCount = 0;
    long pendingCount = 0;
    try (Cursor cursor = scanConsumers()) {
      for (; cursor.next(); consumerCount++) {
        pendingCount += StreamConsumer.pendingCountIn(cursor.value());
      }
    }
    return new Totals(consumerCount, pendingCount);
  }

  private Cursor scanConsumers() {
    byte[] begin = KeyLayout.numberedKey(objectId(), StreamLayout.CONSUMER, number);
    return keyspace.reads().scan(begin, KeyLayout.after(begin));
  }

  Totals totals() {
    if (totals != null) {
      return totals;
    }
    List<StreamConsumer> all = consumers();
    return new Totals(all.size(), StreamConsumer.pendingCount(all));
  }

  private void addToTotals(long consumerCount, long pendingCount) {
    if (totals != null) {
      totals = new Totals(totals.consumerCount + consumerCount, totals.pendingCount + pendingCount);
    }
  }

  /** Deletes the group with its consumers and pending entries. */
  public void remove() {
    remove(keyspace.has(Feature.UNLINKED_RANGES) ? stream::unlinkRows : stream::deleteRows);
  }

  /**
   * @param removal removes the rows that have a prefix
   */
  void remove(Consumer<byte[]> removal) {
    consumers.clear();
    stream.deleteRow(StreamLayout.groupKey(objectId(), name));
    removal.accept(KeyLayout.numberedKey(objectId(), StreamLayout.CONSUMER, number));
    removal.accept(pendingRows.prefix());
    removal.accept(index.prefix());
    removal.accept(deliveries.prefix());
  }

  private long objectId() {
    return stream.entry().objectId();
  }

  // The group's position in the stream.

  public StreamValue stream() {
    return stream;
  }

  public byte[] name() {
    return name;
  }

  /** The last delivered id, or the group's starting id. */
  public StreamId lastDelivered() {
    return lastDelivered;
  }

  /** How many of the stream's entries the group has read, or {@link StreamValue#UNKNOWN}. */
  public long entriesRead() {
    return entriesRead;
  }

  public void setPosition(StreamId newLastDelivered, long newEntriesRead) {
    lastDelivered = newLastDelivered;
    entriesRead = newEntriesRead;
    isChanged = true;
  }

  /**
   * Advances the group's position to a delivered entry. Does nothing if the group has already
   * reached it.
   */
  private void advanceTo(StreamId id) {
    if (!id.isAfter(lastDelivered)) {
      return;
    }
    boolean isCounting =
        entriesRead != StreamValue.UNKNOWN
            && !stream.firstId().isAfter(lastDelivered)
            && !stream.hasGapFrom(lastDelivered);
    setPosition(id, isCounting ? entriesRead + 1 : stream.countUntil(id));
  }

  /** How many entries the group has yet to read, or {@link StreamValue#UNKNOWN}. */
  public long lag() {
    if (stream.size() == 0) {
      return 0;
    }
    if (stream.firstId().isAfter(lastDelivered) && stream.hasNoGaps()) {
      return stream.size();
    }
    long read =
        entriesRead != StreamValue.UNKNOWN && !stream.hasGapFrom(lastDelivered)
            ? entriesRead
            : stream.countUntil(lastDelivered);
    return read == StreamValue.UNKNOWN ? StreamValue.UNKNOWN : stream.entriesAdded() - read;
  }

  // Consumers.

  public @Nullable StreamConsumer consumer(byte[] consumerName) {
    StreamConsumer known = consumers.get(ByteBuffer.wrap(consumerName));
    if (known != null) {
      return known;
    }
    byte[] rawKey = consumerKey(consumerName);
    Row row = keyspace.reads().get(rawKey);
    return row == null ? null : keep(StreamConsumer.decode(ByteBuffer.wrap(rawKey), row.value()));
  }

  private StreamConsumer keep(StreamConsumer consumer) {
    StreamConsumer known = consumers.putIfAbsent(ByteBuffer.wrap(consumer.name()), consumer);
    return known == null ? consumer : known;
  }

  private byte[] consumerKey(byte[] consumerName) {
    return StreamLayout.consumerKey(objectId(), number, consumerName);
  }

  /** Adds a consumer, which must not exist. */
  public StreamConsumer addConsumer(byte[] consumerName) {
    StreamConsumer added = new StreamConsumer(consumerName);
    added.seen(now());
    hasNewConsumer = true;
    addToTotals(1, 0);
    onPartChanged();
    return keep(added);
  }

  /** Adds a consumer with the times that it had on another server. It must not exist. */
  public StreamConsumer addConsumer(byte[] consumerName, long seenMillis, long activeMillis) {
    StreamConsumer added = addConsumer(consumerName);
    added.seen(seenMillis);
    added.active(activeMillis);
    return added;
  }

  /**
   * Sets a consumer's seen time to now, because it asks for entries. A dry run keeps the time, and
   * its result holds only until that time is stale.
   */
  public void seen(StreamConsumer consumer) {
    if (keyspace.command().isDryRun() && consumer.seenMillis() <= now()) {
      keyspace.clock().dependOn(consumer.staleAtMillis());
    } else {
      consumer.seen(now());
    }
    pendingRows.skipAcknowledged();
  }

  /**
   * Updates a consumer's seen time and writes its row at once, without a new version of the stream.
   */
  void refresh(StreamConsumer consumer) {
    consumer.seen(now());
    byte[] rawKey = consumerKey(consumer.name());
    keyspace.writer().refreshElement(stream.entry(), rawKey, consumer.encode(rawKey));
  }

  /** All consumers in the order of their names. */
  public List<StreamConsumer> consumers() {
    return consumersWith(0);
  }

  /**
   * The consumers with at least this many pending entries, as their stored rows say. The command is
   * charged for the rows of all consumers.
   */
  List<StreamConsumer> consumersWith(long leastPending) {
    List<StreamConsumer> found = new ArrayList<>();
    try (Cursor cursor = scanConsumers()) {
      while (cursor.next()) {
        keyspace.budget().onRow();
        collect(keyspace, cursor);
        if (StreamConsumer.pendingCountIn(cursor.value()) >= leastPending) {
          found.add(keep(StreamConsumer.decode(cursor.key(), cursor.value())));
        }
      }
    }
    return found;
  }

  /** Deletes a consumer and its pending entries, and returns the number of those. */
  public long removeConsumer(StreamConsumer consumer) {
    EarlyRefusal.requireRoom(
        keyspace,
        consumer::leastPendingBytes,
        "move the consumer's pending entries with XAUTOCLAIM first, or use XGROUP DESTROY");
    long pendingCount = consumer.pendingCount();
    List<PendingEntry> page = new ArrayList<>();
    StreamId from = StreamId.ZERO;
    while (from != null) {
      page.clear();
      forEachPendingOf(
          consumer, from, pendingCount, each -> page.add(each) && page.size() < PAGE_ROWS);
      page.forEach(this::removePending);
      from = page.size() < PAGE_ROWS ? null : page.get(PAGE_ROWS - 1).id().next();
    }
    consumers.remove(ByteBuffer.wrap(consumer.name()));
    stream.deleteRow(consumerKey(consumer.name()));
    addToTotals(-1, 0);
    if (keyspace.has(Feature.MERGING_REWIND)) {
      onPartChanged();
      save();
    }
    return pendingCount;
  }

  // Pending entries.

  public @Nullable PendingEntry pending(StreamId id) {
    return pendingRows.find(id);
  }

  /** Visits the pending entries {@code from <= id <= to} until the visitor returns false. */
  public void forEachPending(
      StreamId from, StreamId to, boolean isReverse, PendingVisitor visitor) {
    pendingRows.forEach(from, to, isReverse, visitor);
  }

  /**
   * Visits the pending entries of one consumer starting at an id, until the visitor returns false.
   */
  public void forEachPendingOf(StreamConsumer consumer, StreamId from, PendingVisitor visitor) {
    forEachPendingOf(consumer, from, consumer.pendingCount(), visitor);
  }

  /**
   * @param max ends the walk after this many entries. The rows that the walk reads count against a
   *     script's budget, so this bound affects replay
   */
  private void forEachPendingOf(
      StreamConsumer consumer, StreamId from, long max, PendingVisitor visitor) {
    ByteBuffer wanted = ByteBuffer.wrap(consumer.name());
    long[] rest = {max};
    if (rest[0] > 0 && keyspace.has(Feature.PENDING_INDEX) && consumer.isFullyIndexed()) {
      index.forEach(
          consumer, from, id -> visitor.visit(requireNonNull(pending(id))) && --rest[0] > 0);
    } else if (rest[0] > 0) {
      forEachPending(
          from,
          StreamId.MAX,
          false,
          each ->
              each.isReleased()
                  || !ByteBuffer.wrap(each.consumer()).equals(wanted)
                  || (visitor.visit(each) && --rest[0] > 0));
    }
  }

  /**
   * Delivers entries that follow the last delivered one.
   *
   * @param needsAck whether they are pending until the consumer acknowledges them
   */
  public void deliverNew(List<StreamId> ids, StreamConsumer consumer, boolean needsAck) {
    if (needsAck) {
      pendingRows.willDeliver(ids.size());
      active(consumer);
    }
    for (StreamId id : ids) {
      advanceTo(id);
      if (needsAck) {
        // It may be pending already, since XGROUP SETID can move the group back.
        deliver(id, pending(id), consumer, now(), 1);
      }
    }
  }

  /**
   * Assigns an entry to a consumer, taking it from its previous owner if it has one.
   *
   * @param was the existing pending entry, or null
   */
  public void deliver(
      StreamId id,
      @Nullable PendingEntry was,
      StreamConsumer consumer,
      long deliveredMillis,
      long deliveryCount) {
    onPartChanged();
    StreamConsumer owner = was == null || was.isReleased() ? null : ownerOf(was);
    if (owner != consumer || !index.contains(consumer, id)) {
      if (owner != null) {
        takeFrom(owner, id);
      }
      consumer.addPending(1);
      addToTotals(0, 1);
      index.add(consumer, id);
    }
    deliveries.put(
        new PendingEntry(
            id, consumer.name(), deliveredMillis, deliveryCount, false, PendingEntry.NOT_INDEXED),
        was);
  }

  /** The delivery count after one more delivery. From cluster version 3 on it cannot overflow. */
  public long countAfter(long deliveryCount) {
    return deliveryCount == Long.MAX_VALUE && keyspace.has(Feature.CAPPED_DELIVERY_COUNT)
        ? deliveryCount
        : deliveryCount + 1;
  }

  /**
   * Makes an entry pending without a consumer, so that any consumer can claim it at once.
   *
   * @param was the existing pending entry, or null
   */
  public void release(StreamId id, @Nullable PendingEntry was, long deliveryCount) {
    if (was != null && !was.isReleased()) {
      takeFrom(ownerOf(was), id);
    }
    onPartChanged();
    deliveries.turnOn();
    deliveries.put(
        new PendingEntry(id, new byte[0], 0, deliveryCount, true, PendingEntry.NOT_INDEXED), was);
  }

  /** The number of pending entries that have no consumer. */
  public long releasedCount() {
    return deliveries.releasedCount();
  }

  /** Whether XREADGROUP CLAIM or XNACK was ever used on this group. */
  public boolean hasDeliveryIndex() {
    return deliveries.isOn();
  }

  /** See {@link DeliveryIndex#idleSupply}. */
  long idleSupply(long minIdleMillis, long nowMillis) {
    return deliveries.idleSupply(minIdleMillis, nowMillis);
  }

  /**
   * Visits the released entries, and then the idle ones from the oldest on, until the visitor
   * returns false. Skips those that the stream no longer has. The caller must save the group.
   */
  public void forEachIdle(long minIdleMillis, PendingVisitor visitor) {
    deliveries.forEachIdle(minIdleMillis, now(), visitor);
  }

  /** Sets a consumer's active time to now, because it receives entries. */
  public void active(StreamConsumer consumer) {
    consumer.active(now());
  }

  public void removePending(PendingEntry pending) {
    if (!pending.isReleased()) {
      takeFrom(ownerOf(pending), pending.id());
    }
    deliveries.remove(pending);
    pendingRows.delete(pending.id());
    onPartChanged();
  }

  /**
   * Makes {@link #save} rewrite the group's row after a change of a consumer or a pending entry. A
   * merging REWIND finds the group's writes in the history of that row.
   */
  private void onPartChanged() {
    isChanged |= keyspace.has(Feature.MERGING_REWIND);
  }

  private void takeFrom(StreamConsumer owner, StreamId id) {
    index.remove(owner, id);
    owner.addPending(-1);
    addToTotals(0, -1);
  }

  private StreamConsumer ownerOf(PendingEntry pending) {
    StreamConsumer owner = consumer(pending.consumer());
    if (owner == null) {
      throw new IllegalStateException("a pending entry has no consumer");
    }
    return owner;
  }

  private long now() {
    return keyspace.context().stampMillis();
  }
}
