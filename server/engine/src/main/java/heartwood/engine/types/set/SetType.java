package heartwood.engine.types.set;

import heartwood.engine.command.CommandTable;
import heartwood.engine.command.data.DataType;
import heartwood.engine.command.data.PayloadCheck;
import heartwood.engine.history.diff.Change;
import heartwood.engine.history.diff.DiffPage;
import heartwood.engine.history.diff.MemberDiff;
import heartwood.engine.history.diff.ValuePair;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.PackedElements;
import heartwood.engine.keyspace.Value;
import heartwood.engine.keyspace.collection.MemberType;
import heartwood.engine.keyspace.collection.Unit;
import heartwood.rdb.ValueType;
import heartwood.rdb.ValueVisitor;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BooleanSupplier;

/** The type of sets. In history, each member has the value "1". */
public enum SetType implements DataType, MemberType {
  SET;

  private static final byte[] IS_MEMBER = {'1'};

  @Override
  public int code() {
    return 4;
  }

  @Override
  public String redisName() {
    return "set";
  }

  @Override
  public Value open(Keyspace keyspace, KeyEntry entry) {
    return SetValue.open(keyspace, entry);
  }

  @Override
  public void registerCommands(CommandTable table) {
    SetCommands.register(table);
  }

  @Override
  public byte memberKind() {
    return SetValue.MEMBER_KIND;
  }

  @Override
  public void forEach(Keyspace keyspace, KeyEntry entry, Visitor visitor) {
    ByteBuffer noValue = ByteBuffer.allocate(0);
    SetValue.open(keyspace, entry)
        .forEach(member -> visitor.member(member, noValue, KeyEntry.NO_EXPIRY));
  }

  @Override
  public boolean isListedByHash(Keyspace keyspace, KeyEntry entry) {
    return SetValue.open(keyspace, entry).isListedByHash();
  }

  @Override
  public ByteBuffer valueIn(ByteBuffer row) {
    return ByteBuffer.wrap(IS_MEMBER);
  }

  @Override
  public byte[] valueIn(PackedElements packed, int position) {
    return IS_MEMBER;
  }

  /** A set may get a new object id at any time. */
  @Override
  public boolean hasStayed(long sizeBefore, long sizeAfter, BooleanSupplier hasSameValue) {
    return true;
  }

  @Override
  public byte[] nameIn(ByteBuffer rawKey, ByteBuffer row) {
    return SetValue.memberOf(rawKey, row);
  }

  @Override
  public List<ByteBuffer> shownContent(Unit unit, boolean hasLargeIntegers) {
    return List.of();
  }

  @Override
  public boolean putUnit(
      Keyspace keyspace, KeyEntry draft, Unit unit, Keyspace then, KeyEntry source) {
    SetValue.open(keyspace, draft).add(unit.name());
    return true;
  }

  @Override
  public void removeUnit(Keyspace keyspace, KeyEntry draft, Unit unit) {
    SetValue.open(keyspace, draft).remove(unit.name());
  }

  @Override
  public boolean diff(ValuePair values, DiffPage page) {
    return MemberDiff.diff(this, value -> Change.text(""), values, page);
  }

  @Override
  public ValueType rdbType() {
    return ValueType.SET;
  }

  @Override
  public void dump(Keyspace keyspace, KeyEntry entry, Dump out) {
    SetValue set = SetValue.open(keyspace, entry);
    out.writer().beginSet(set.size());
    set.forEach(member -> out.writer().element(ByteBuffer.wrap(member)));
  }

  @Override
  public ValueVisitor check(Keyspace keyspace, PayloadCheck check) {
    return new ValueVisitor() {
      @Override
      public void element(byte[] member) {
        check.onMember(member, true);
      }
    };
  }

  @Override
  public ValueVisitor restore(Keyspace keyspace, KeyEntry entry) {
    SetValue set = SetValue.open(keyspace, entry);
    return new ValueVisitor() {
      @Override
      public void element(byte[] member) {
        set.add(member);
      }
    };
  }
}
