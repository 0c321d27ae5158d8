package heartwood.engine.types.stream;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.diff.Change;
import heartwood.engine.history.diff.DiffPage;
import heartwood.engine.history.diff.RowPairs;
import heartwood.engine.history.diff.RowRange;
import heartwood.engine.history.diff.ValuePair;
import heartwood.engine.keyspace.Keyspace;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Compares two streams: their entries, last ids, groups, consumers and pending entries. Confined to
 * the thread of its keyspace, valid within one command.
 */
final class StreamDiff {
  private static final int ID_BYTES = 16;

  private final ValuePair values;
  private final StreamValue was;
  private final StreamValue is;
  private final @Nullable NavigableSet<byte[]> marks;
  private final DiffPage page;

  StreamDiff(ValuePair values, DiffPage page) {
    this.values = values;
    this.page = page;
    was = StreamValue.open(values.before(), values.was());
    is = StreamValue.open(values.after(), values.is());
    marks = values.sortedMarks();
  }

  /**
   * How many leading bytes of a row's element key are recorded as the mark of a write to it. Names
   * are left out, so one mark stands for all groups, or for all consumers of a group.
   */
  static int markedBytes(byte kind) {
    return switch (kind) {
      case StreamLayout.ENTRY -> 1 + ID_BYTES;
      case StreamLayout.GROUP -> 1;
      case StreamLayout.CONSUMER -> 1 + Long.BYTES;
      case StreamLayout.PENDING -> 1 + Long.BYTES + ID_BYTES;
      default -> 0;
    };
  }

  boolean diff() {
    return page.inOrder(this::diffEntries, this::diffGroups)
        && page.add("last-id", null, lastIdOf(was), lastIdOf(is));
  }

  private static @Nullable ByteBuffer lastIdOf(StreamValue stream) {
    return stream.exists() ? Change.text(stream.lastId()) : null;
  }

  /**
   * Compares the entries. Unlinking entries records no marks, so the unlinked range is compared in
   * full.
   */
  private boolean diffEntries() {
    StreamId unlinked = is.head().lastUnlinked;
    if (marks == null || !unlinked.isAfter(was.head().lastUnlinked)) {
      return diffEntries(StreamId.ZERO, StreamId.MAX, marks);
    }
    StreamId next = unlinked.next();
    return page.inOrder(
        () -> diffEntries(StreamId.ZERO, unlinked, null),
        () -> next == null || diffEntries(next, StreamId.MAX, marks));
  }

  private boolean diffEntries(StreamId from, StreamId to, @Nullable NavigableSet<byte[]> marked) {
    RowRange older = entriesOf(values.before(), was, from, to);
    RowRange newer = entriesOf(values.after(), is, from, to);
    return new RowPairs(older, newer, marked)
        .forEach(page, id -> diffEntry(textOf(id), partsOf(older, id), partsOf(newer, id)));
  }

  private static RowRange entriesOf(
      Keyspace keyspace, StreamValue stream, StreamId from, StreamId to) {
    long objectId = stream.entry().objectId();
    return stream.size() == 0
        ? RowRange.NONE
        : RowRange.of(keyspace, stream.entry(), StreamLayout.ENTRY)
            .between(
                StreamLayout.entryKey(objectId, Collections.max(List.of(from, stream.firstId()))),
                StreamLayout.entryKey(objectId, Collections.min(List.of(to, stream.lastId()))));
  }

  private static List<ByteBuffer> partsOf(RowRange entries, byte[] id) {
    StreamEntry entry =
        entries.get(id, (rawKey, row) -> StreamEntry.decode(StreamLayout.idOf(rawKey), row));
    return entry == null ? List.of() : entry.parts();
  }

  private boolean diffEntry(ByteBuffer id, List<ByteBuffer> older, List<ByteBuffer> newer) {
    if (older.equals(newer)) {
      older.forEach(each -> page.spendOnBytes(each.remaining()));
      return true;
    }
    return page.inOrder(
        () ->
            page.forEach(
                0,
                older.size() / 2,
                i ->
                    page.add(
                        "entry", id, older.get(2 * (int) i), older.get(2 * (int) i + 1), null)),
        () ->
            page.forEach(
                0,
                newer.size() / 2,
                i ->
                    page.add(
                        "entry", id, newer.get(2 * (int) i), null, newer.get(2 * (int) i + 1))));
  }

  private boolean diffGroups() {
    RowRange older = RowRange.of(values.before(), values.was(), StreamLayout.GROUP);
    RowRange newer = RowRange.of(values.after(), values.is(), StreamLayout.GROUP);
    return new RowPairs(older, newer, marks)
        .forEach(
            page,
            id ->
                diffGroup(
                    older.get(
                        id, (rawKey, row) -> StreamGroup.decode(values.before(), was, rawKey, row)),
                    newer.get(
                        id, (rawKey, row) -> StreamGroup.decode(values.after(), is, rawKey, row))));
  }

  private boolean diffGroup(@Nullable StreamGroup older, @Nullable StreamGroup newer) {
    ByteBuffer name = ByteBuffer.wrap(requireNonNull(newer == null ? older : newer).name());
    boolean isUnlinked =
        is.head().hasUnlinkedRows
            && older != null
            && (newer == null || newer.number() != older.number());
    NavigableSet<byte[]> marked = isUnlinked ? null : marks;
    return page.inOrder(
        () ->
            diffConsumers(
                name,
                rowsOf(older, StreamGroup::consumerRange),
                rowsOf(newer, StreamGroup::consumerRange),
                marked),
        () ->
            diffPending(
                name,
                rowsOf(older, StreamGroup::pendingRange),
                rowsOf(newer, StreamGroup::pendingRange),
                marked),
        () -> page.add("group", name, positionOf(older), positionOf(newer)));
  }

  private static RowRange rowsOf(
      @Nullable StreamGroup group, Function<StreamGroup, RowRange> rows) {
    return group == null ? RowRange.NONE : rows.apply(group);
  }

  private static @Nullable ByteBuffer positionOf(@Nullable StreamGroup group) {
    return group == null ? null : Change.text(group.lastDelivered());
  }

  private boolean diffConsumers(
      ByteBuffer group, RowRange older, RowRange newer, @Nullable NavigableSet<byte[]> marked) {
    ByteBuffer exists = Change.text("");
    return new RowPairs(older, newer, marked)
        .forEach(
            page,
            id -> {
              StreamConsumer before = older.get(id, StreamConsumer::decode);
              StreamConsumer after = newer.get(id, StreamConsumer::decode);
              ByteBuffer name =
                  ByteBuffer.wrap(requireNonNull(after == null ? before : after).name());
              return page.add(
                  "consumer",
                  group,
                  name,
                  before == null ? null : exists,
                  after == null ? null : exists);
            });
  }

  private boolean diffPending(
      ByteBuffer group, RowRange older, RowRange newer, @Nullable NavigableSet<byte[]> marked) {
    return new RowPairs(older, newer, marked)
        .forEach(
            page,
            id ->
                page.add(
                    "pending",
                    group,
                    textOf(id),
                    older.get(id, StreamDiff::deliveryIn),
                    newer.get(id, StreamDiff::deliveryIn)));
  }

  private static ByteBuffer deliveryIn(ByteBuffer rawKey, ByteBuffer row) {
    PendingEntry pending = PendingEntry.decode(StreamLayout.idOf(rawKey), row);
    ByteBuffer numbers =
        Change.text(pending.deliveryCount() + " " + pending.deliveredMillis() + " ");
    return ByteBuffer.allocate(numbers.remaining() + pending.consumer().length)
        .put(numbers)
        .put(pending.consumer())
        .flip();
  }

  private static ByteBuffer textOf(byte[] id) {
    return Change.text(StreamLayout.idOf(ByteBuffer.wrap(id)));
  }
}
