package heartwood.engine.types.zset;

import static java.nio.charset.StandardCharsets.US_ASCII;

import heartwood.engine.command.CommandTable;
import heartwood.engine.command.RedisText;
import heartwood.engine.command.data.DataType;
import heartwood.engine.command.data.PayloadCheck;
import heartwood.engine.history.diff.DiffPage;
import heartwood.engine.history.diff.MemberDiff;
import heartwood.engine.history.diff.ValuePair;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.Value;
import heartwood.engine.keyspace.collection.BulkRemoval;
import heartwood.engine.keyspace.collection.MemberType;
import heartwood.engine.keyspace.collection.Unit;
import heartwood.engine.version.Feature;
import heartwood.rdb.ValueType;
import heartwood.rdb.ValueVisitor;
import heartwood.resp.DoubleText;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The type of sorted sets. A member's value is its score, as the 8 bytes of a double. */
public enum SortedSetType implements DataType, MemberType {
  SORTED_SET;

  @Override
  public int code() {
    return 5;
  }

  @Override
  public String redisName() {
    return "zset";
  }

  /** The rows of the members come first. The tree repeats each member, in less space. */
  @Override
  public double weightOf(ByteBuffer row) {
    return 0.7;
  }

  @Override
  public void clearRemains(Keyspace keyspace, KeyEntry entry) {
    new ScoreTree(keyspace, entry).renewLimits();
  }

  @Override
  public Value open(Keyspace keyspace, KeyEntry entry) {
    return SortedSetValue.open(keyspace, entry);
  }

  @Override
  public void registerCommands(CommandTable table) {
    SortedSetCommands.register(table);
    BlockingSortedSetCommands.register(table);
  }

  @Override
  public byte memberKind() {
    return SortedSetValue.MEMBER_KIND;
  }

  @Override
  public void forEach(Keyspace keyspace, KeyEntry entry, Visitor visitor) {
    SortedSetValue.open(keyspace, entry)
        .forEach(
            0,
            entry.size(),
            false,
            each -> visitor.member(each.member(), bytesOf(each.score()), KeyEntry.NO_EXPIRY));
  }

  private static ByteBuffer bytesOf(double score) {
    return ByteBuffer.allocate(Double.BYTES).putDouble(0, score);
  }

  /** The rows of the tree are left out, because they are derived from those of the members. */
  @Override
  public byte[] comparedRows(long objectId) {
    return KeyLayout.elementPosition(objectId, memberKind());
  }

  @Override
  public ByteBuffer valueIn(ByteBuffer row) {
    return SortedSetValue.scoreIn(row);
  }

  @Override
  public byte[] shown(byte[] value, boolean hasLargeIntegers) {
    return RedisText.ascii(DoubleText.of(ByteBuffer.wrap(value).getDouble(), hasLargeIntegers));
  }

  /** A large sorted set may get a new object id when it shrinks. */
  @Override
  public boolean hasStayed(long sizeBefore, long sizeAfter, BooleanSupplier hasSameValue) {
    return sizeBefore > BulkRemoval.MANY_ELEMENTS
        && sizeAfter < sizeBefore
        && hasSameValue.getAsBoolean();
  }

  @Override
  public byte[] nameIn(ByteBuffer rawKey, ByteBuffer row) {
    return SortedSetValue.memberOf(rawKey, row);
  }

  @Override
  public byte[] valueOfShown(byte[] text) {
    return ByteBuffer.allocate(Double.BYTES)
        .putDouble(Double.parseDouble(new String(text, US_ASCII)))
        .array();
  }

  @Override
  public byte @Nullable [] valueOf(long number) {
    boolean isExact = Math.abs(number) < 1L << 53;
    return isExact ? ByteBuffer.allocate(Double.BYTES).putDouble((double) number).array() : null;
  }

  @Override
  public boolean putUnit(
      Keyspace keyspace, KeyEntry draft, Unit unit, Keyspace then, KeyEntry source) {
    SortedSetValue.open(keyspace, draft).put(unit.name(), unit.content().get(0).getDouble(0));
    return true;
  }

  @Override
  public void removeUnit(Keyspace keyspace, KeyEntry draft, Unit unit) {
    SortedSetValue.open(keyspace, draft).remove(unit.name());
  }

  @Override
  public boolean diff(ValuePair values, DiffPage page) {
    return MemberDiff.diff(
        this,
        score ->
            ByteBuffer.wrap(
                shown(
                    KeyLayout.bytes(score), values.after().present().has(Feature.LARGE_INTEGERS))),
        values,
        page);
  }

  @Override
  public ValueType rdbType() {
    return ValueType.SORTED_SET;
  }

  /** Redis loads a sorted set fastest from its highest member down. */
  @Override
  public void dump(Keyspace keyspace, KeyEntry entry, Dump out) {
    SortedSetValue set = SortedSetValue.open(keyspace, entry);
    out.writer().beginSortedSet(set.size());
    set.forEach(0, set.size(), true, each -> out.writer().member(each.member(), each.score()));
  }

  @Override
  public ValueVisitor check(Keyspace keyspace, PayloadCheck check) {
    return new ValueVisitor() {
      @Override
      public void member(byte[] member, double score) {
        check.onMember(member, true);
      }
    };
  }

  @Override
  public ValueVisitor restore(Keyspace keyspace, KeyEntry entry) {
    SortedSetValue set = SortedSetValue.open(keyspace, entry);
    List<ScoredMember> members = new ArrayList<>();
    return new ValueVisitor() {
      @Override
      public void member(byte[] member, double score) {
        keyspace.meter().collect((long) PayloadCheck.NODE_BYTES + member.length);
        members.add(new ScoredMember(member, score));
      }

      @Override
      public void end() {
        set.create(members);
      }
    };
  }
}
