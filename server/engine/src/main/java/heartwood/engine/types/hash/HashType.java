package heartwood.engine.types.hash;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.RedisText;
import heartwood.engine.command.data.DataType;
import heartwood.engine.command.data.DocumentType;
import heartwood.engine.command.data.PayloadCheck;
import heartwood.engine.history.diff.DiffPage;
import heartwood.engine.history.diff.MemberDiff;
import heartwood.engine.history.diff.ValuePair;
import heartwood.engine.keyspace.ClockOffset;
import heartwood.engine.keyspace.FieldExpiries;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.Value;
import heartwood.engine.keyspace.collection.MemberType;
import heartwood.engine.keyspace.collection.Unit;
import heartwood.rdb.RdbWriter;
import heartwood.rdb.ValueType;
import heartwood.rdb.ValueVisitor;
import java.nio.ByteBuffer;

/** The type of hashes. Their members are fields, which may expire. */
public enum HashType implements DataType, MemberType, DocumentType {
  HASH;

  @Override
  public int code() {
    return 2;
  }

  @Override
  public String redisName() {
    return "hash";
  }

  @Override
  public Value open(Keyspace keyspace, KeyEntry entry) {
    return HashValue.open(keyspace, entry);
  }

  @Override
  public void registerCommands(CommandTable table) {
    HashCommands.register(table);
    HashExpiryCommands.register(table);
  }

  @Override
  public byte memberKind() {
    return KeyLayout.FIELD;
  }

  @Override
  public void forEach(Keyspace keyspace, KeyEntry entry, MemberType.Visitor visitor) {
    HashValue hash = HashValue.open(keyspace, entry);
    boolean mayExpire = entry.expiringElements() > 0;
    hash.forEach(
        (field, value) ->
            visitor.member(field, value, mayExpire ? hash.expiry(field) : KeyEntry.NO_EXPIRY));
  }

  @Override
  public ByteBuffer valueIn(ByteBuffer row) {
    return HashValue.valueOf(row);
  }

  @Override
  public long expiryIn(ByteBuffer row) {
    return FieldExpiries.expiryOf(row);
  }

  @Override
  public long shownSize(Keyspace then, byte[] key, long storedSize) {
    return HashValue.open(then, key).size();
  }

  @Override
  public boolean purgesFormerNames() {
    return true;
  }

  @Override
  public byte[] nameIn(ByteBuffer rawKey, ByteBuffer row) {
    return HashValue.fieldOf(rawKey, row);
  }

  @Override
  public String unitKind() {
    return "field";
  }

  @Override
  public byte[] valueOf(long number) {
    return RedisText.ascii(Long.toString(number));
  }

  @Override
  public boolean putUnit(
      Keyspace keyspace, KeyEntry draft, Unit unit, Keyspace then, KeyEntry source) {
    HashValue.open(keyspace, draft).put(unit.name(), unit.content().get(0).array(), unit.expiry());
    return true;
  }

  @Override
  public void removeUnit(Keyspace keyspace, KeyEntry draft, Unit unit) {
    HashValue.open(keyspace, draft).remove(unit.name());
  }

  @Override
  public boolean diff(ValuePair values, DiffPage page) {
    return MemberDiff.diff(this, value -> value, values, page);
  }

  @Override
  public Content content(Keyspace keyspace, KeyEntry entry) {
    return new HashContent(keyspace, HashValue.open(keyspace, entry));
  }

  @Override
  public ValueType rdbType() {
    return ValueType.HASH;
  }

  @Override
  public boolean hasFieldExpiries(Keyspace keyspace, KeyEntry entry) {
    boolean[] isFound = {false};
    if (entry.mayElementsExpire()) {
      HashValue hash = HashValue.open(keyspace, entry);
      hash.forEach(
          (field, value) -> isFound[0] = isFound[0] || hash.expiry(field) != KeyEntry.NO_EXPIRY);
    }
    return isFound[0];
  }

  @Override
  public void dump(Keyspace keyspace, KeyEntry entry, Dump out) {
    HashValue hash = HashValue.open(keyspace, entry);
    RdbWriter writer = out.writer();
    ClockOffset offset = keyspace.clock().offset();
    writer.beginHash(hash.size(), out.hasExpiries());
    hash.forEach(
        (field, value) ->
            writer.field(
                field,
                value,
                out.hasExpiries() ? offset.toClockMillis(hash.expiry(field)) : KeyEntry.NO_EXPIRY));
  }

  @Override
  public ValueVisitor check(Keyspace keyspace, PayloadCheck check) {
    return new ValueVisitor() {
      @Override
      public void field(byte[] field, byte[] value, long expiry) {
        if (expiry > HashValue.MAX_EXPIRY) {
          throw new CommandException(
              PayloadCheck.BAD_FORMAT + ": a field expires later than HEXPIRE allows");
        }
        check.onMember(field, isLive(expiry, keyspace));
      }
    };
  }

  @Override
  public ValueVisitor restore(Keyspace keyspace, KeyEntry entry) {
    HashValue hash = HashValue.open(keyspace, entry);
    return new ValueVisitor() {
      @Override
      public void field(byte[] field, byte[] value, long expiry) {
        if (expiry == NO_EXPIRY) {
          hash.put(field, value);
        } else if (isLive(expiry, keyspace)) {
          hash.put(field, value, FieldArguments.toLogMillis(expiry, keyspace));
        }
      }
    };
  }

  private static boolean isLive(long expiry, Keyspace keyspace) {
    return expiry == ValueVisitor.NO_EXPIRY
        || FieldArguments.toLogMillis(expiry, keyspace) > keyspace.clock().expiredUntilMillis();
  }
}
