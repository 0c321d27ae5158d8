package heartwood.server.types.json;

import heartwood.rdb.ValueType;
import heartwood.rdb.ValueVisitor;
import heartwood.server.command.CommandTable;
import heartwood.server.command.data.DataType;
import heartwood.server.command.data.PayloadCheck;
import heartwood.server.keyspace.KeyEntry;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.keyspace.ValueComparison;
import heartwood.server.types.json.value.JsonDocument;
import heartwood.server.types.json.value.JsonMeter;
import heartwood.server.types.json.value.JsonValue;

/** The type of JSON documents. */
public enum JsonType implements DataType {
  JSON;

  /** About the size of a page. Logged rewinds depend on this number. */
  private static final int ROW_BYTES = 2048;

  @Override
  public int code() {
    return 7;
  }

  @Override
  public String redisName() {
    return "ReJSON-RL";
  }

  @Override
  public JsonDocument open(Keyspace keyspace, KeyEntry entry) {
    return new JsonDocument(keyspace, entry, this, JsonMeter.of(keyspace));
  }

  @Override
  public void registerCommands(CommandTable table) {
    JsonGetCommands.register(table);
    JsonQueryCommands.register(table);
    JsonSetCommands.register(table);
    JsonDeleteCommands.register(table);
    JsonScalarCommands.register(table);
    JsonArrayCommands.register(table);
  }

  @Override
  public long rowsOf(long size) {
    return size / ROW_BYTES;
  }

  /** Equal documents may have different pages. A document fits into one command. */
  @Override
  public ValueComparison.Result compare(ValueComparison values) {
    if (!values.slice().tryTake(values.was().size())) {
      return values.unfinishedAt(ValueComparison.BEGINNING);
    }
    long mark = values.keyspace().meter().collectedBytes();
    JsonValue is = open(values.keyspace(), values.is()).root();
    boolean isSame = is.isSameInOrder(open(values.then(), values.was()).root());
    values.keyspace().meter().dropCollectedSince(mark);
    return ValueComparison.Result.of(isSame);
  }

  @Override
  public ValueType rdbType() {
    return ValueType.JSON;
  }

  @Override
  public void dump(Keyspace keyspace, KeyEntry entry, Dump out) {
    JsonPayloads.dump(keyspace, entry, out.writer());
  }

  @Override
  public ValueVisitor check(Keyspace keyspace, PayloadCheck check) {
    return JsonPayloads.check(keyspace, check);
  }

  @Override
  public ValueVisitor restore(Keyspace keyspace, KeyEntry entry) {
    return JsonPayloads.restore(keyspace, entry);
  }
}
