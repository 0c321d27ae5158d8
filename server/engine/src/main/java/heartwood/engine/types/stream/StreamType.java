package heartwood.engine.types.stream;

import heartwood.engine.command.CommandTable;
import heartwood.engine.command.data.DataType;
import heartwood.engine.command.data.PayloadCheck;
import heartwood.engine.history.diff.DiffPage;
import heartwood.engine.history.diff.ValuePair;
import heartwood.engine.keyspace.EarlyRefusal;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.Value;
import heartwood.engine.keyspace.ValueComparison;
import heartwood.engine.keyspace.collection.GroupedType;
import heartwood.engine.keyspace.collection.Unit;
import heartwood.engine.version.Feature;
import heartwood.rdb.ValueType;
import heartwood.rdb.ValueVisitor;
import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The type of streams, with their consumer groups. */
public enum StreamType implements DataType, GroupedType {
  STREAM;

  @Override
  public int code() {
    return 6;
  }

  @Override
  public String redisName() {
    return "stream";
  }

  @Override
  public Value open(Keyspace keyspace, KeyEntry entry) {
    return StreamValue.open(keyspace, entry);
  }

  @Override
  public void registerCommands(CommandTable table) {
    StreamCommands.register(table);
    StreamParts.register(table);
  }

  /**
   * Compares the heads first, because streams with the same entries can differ there, as in their
   * last ids.
   */
  @Override
  public ValueComparison.Result compare(ValueComparison values) {
    if (!values.is().payload().equals(values.was().payload())) {
      return ValueComparison.Result.DIFFERENT;
    }
    return values.keyspace().has(Feature.WAITING_CONSUMERS)
        ? values.compareRows(KeyLayout::objectPosition, StreamType::isSameRow)
        : values.compareRows();
  }

  /**
   * Compares two rows, but ignores a consumer's seen time. A blocked read updates that time without
   * a new version of the stream.
   */
  private static boolean isSameRow(Cursor left, Cursor right) {
    return StreamLayout.kindOf(left.key()) == StreamLayout.CONSUMER
        ? Arrays.equals(withoutSeenTime(left), withoutSeenTime(right))
        : left.value().equals(right.value());
  }

  private static byte[] withoutSeenTime(Cursor row) {
    StreamConsumer consumer = StreamConsumer.decode(row.key(), row.value());
    consumer.seen(0);
    return consumer.encode(KeyLayout.bytes(row.key()));
  }

  @Override
  public ReadTxn linkedRows(ReadTxn view, KeyEntry entry) {
    return LinkedRows.of(view, entry.objectId(), StreamHead.decode(entry.payload()));
  }

  @Override
  public long leastCopyBytes(Keyspace keyspace, KeyEntry entry) {
    return entry.size() * EarlyRefusal.rowBytes(StreamLayout.ENTRY_KEY_BYTES)
        + StreamValue.open(keyspace, entry).sumOverGroups(0, StreamConsumer::leastPendingBytes);
  }

  @Override
  public byte[] firstLinkedId(KeyEntry entry) {
    StreamId last =
        entry.type() == STREAM ? StreamHead.decode(entry.payload()).lastUnlinked : StreamId.ZERO;
    if (last.equals(StreamId.ZERO)) {
      return new byte[0];
    }
    byte[] rawKey = KeyLayout.after(StreamLayout.entryKey(entry.objectId(), last));
    return Arrays.copyOfRange(rawKey, KeyLayout.ELEMENT_HEAD - 1, rawKey.length);
  }

  @Override
  public byte firstUnitKind() {
    return StreamLayout.ENTRY;
  }

  @Override
  public byte lastUnitKind() {
    return StreamLayout.GROUP;
  }

  @Override
  public Unit unitIn(Keyspace keyspace, KeyEntry entry, ByteBuffer rawKey, ByteBuffer row) {
    return StreamUnits.decode(keyspace, entry, rawKey, row);
  }

  @Override
  public List<ByteBuffer> shownContent(Unit unit, boolean hasLargeIntegers) {
    return StreamUnits.shown(unit);
  }

  @Override
  public boolean putUnit(
      Keyspace keyspace, KeyEntry draft, Unit unit, Keyspace then, KeyEntry source) {
    return StreamUnits.put(StreamValue.open(keyspace, draft), unit, StreamValue.open(then, source));
  }

  @Override
  public void removeUnit(Keyspace keyspace, KeyEntry draft, Unit unit) {
    StreamUnits.remove(StreamValue.open(keyspace, draft), unit);
  }

  @Override
  public void finishDraft(Keyspace keyspace, KeyEntry draft, KeyEntry before, KeyEntry now) {
    StreamValue.open(keyspace, draft)
        .prepareToReplace(StreamValue.open(keyspace, before), StreamValue.open(keyspace, now));
  }

  @Override
  public int markedBytes(byte kind) {
    return StreamDiff.markedBytes(kind);
  }

  @Override
  public boolean diff(ValuePair values, DiffPage page) {
    return new StreamDiff(values, page).diff();
  }

  @Override
  public byte[] positionOf(Unit group) {
    return StreamUnits.positionOf(group);
  }

  @Override
  public List<ByteBuffer> headOf(KeyEntry entry) {
    return StreamUnits.headText(entry);
  }

  @Override
  public void takeHead(Keyspace keyspace, KeyEntry entry, KeyEntry old) {
    StreamUnits.takeHead(StreamValue.open(keyspace, entry), old);
  }

  @Override
  public String textOf(byte[] entryId) {
    return StreamLayout.idOf(ByteBuffer.wrap(entryId)).toString();
  }

  @Override
  public boolean isSummary(Unit unit) {
    return StreamUnits.hasPendingEntries(unit);
  }

  @Override
  public boolean outlastsMerge(
      KeyEntry before, KeyEntry after, @Nullable KeyEntry next, long stampMillis) {
    return StreamUnits.outlastsMerge(before, after, next, stampMillis);
  }

  @Override
  public ValueType rdbType() {
    return ValueType.STREAM;
  }

  @Override
  public void dump(Keyspace keyspace, KeyEntry entry, Dump out) {
    StreamDump.write(
        StreamValue.open(keyspace, entry),
        keyspace.clock().offset(),
        out.writer(),
        out.willBuffer());
  }

  @Override
  public ValueVisitor check(Keyspace keyspace, PayloadCheck check) {
    return new StreamCheck(keyspace, check);
  }

  @Override
  public ValueVisitor restore(Keyspace keyspace, KeyEntry entry) {
    return new StreamRestore(StreamValue.open(keyspace, entry), keyspace);
  }
}
