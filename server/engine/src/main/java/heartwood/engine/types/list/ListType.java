package heartwood.engine.types.list;

import heartwood.engine.command.CommandTable;
import heartwood.engine.command.data.DataType;
import heartwood.engine.command.data.PayloadCheck;
import heartwood.engine.history.QueueType;
import heartwood.engine.history.diff.DiffPage;
import heartwood.engine.history.diff.ValuePair;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.Value;
import heartwood.engine.keyspace.ValueComparison;
import heartwood.rdb.ValueType;
import heartwood.rdb.ValueVisitor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** The type of lists. */
public enum ListType implements DataType, QueueType {
  LIST;

  @Override
  public int code() {
    return 3;
  }

  @Override
  public String redisName() {
    return "list";
  }

  @Override
  public Value open(Keyspace keyspace, KeyEntry entry) {
    return ListValue.open(keyspace, entry);
  }

  @Override
  public double weightOf(ByteBuffer row) {
    return ListTree.elementsIn(row);
  }

  @Override
  public void registerCommands(CommandTable table) {
    ListCommands.register(table);
    BlockingListCommands.register(table);
  }

  @Override
  public ValueComparison.Result compare(ValueComparison values) {
    return ListValue.compare(values);
  }

  @Override
  public List<byte[]> excerpt(Keyspace keyspace, KeyEntry entry, int maxParts, int maxBytes) {
    List<byte[]> parts = new ArrayList<>();
    ListValue.open(keyspace, entry)
        .forEach(
            0,
            Math.min(entry.size(), maxParts),
            each ->
                parts.add(
                    KeyLayout.bytes(each.slice().limit(Math.min(each.remaining(), maxBytes)))));
    return parts;
  }

  @Override
  public void forEachFrom(
      Keyspace keyspace, KeyEntry entry, long index, Predicate<ByteBuffer> visitor) {
    ListWalk walk = ListValue.open(keyspace, entry).walk();
    for (long i = index; i < entry.size(); i++) {
      walk.moveTo(i);
      if (!visitor.test(walk.get(i))) {
        return;
      }
    }
  }

  @Override
  public void push(Keyspace keyspace, KeyEntry entry, boolean isLeft, List<ByteBuffer> elements) {
    ListValue.open(keyspace, entry).push(isLeft ? ListEnd.LEFT : ListEnd.RIGHT, elements);
  }

  @Override
  public void drop(Keyspace keyspace, KeyEntry entry, boolean isLeft, long count) {
    ListValue.open(keyspace, entry).drop(isLeft ? ListEnd.LEFT : ListEnd.RIGHT, count);
  }

  @Override
  public boolean diff(ValuePair values, DiffPage page) {
    return ListDiff.diff(values, page);
  }

  @Override
  public void clearRemains(Keyspace keyspace, KeyEntry entry) {
    ListValue.open(keyspace, entry).clearRemains();
  }

  @Override
  public ValueType rdbType() {
    return ValueType.LIST;
  }

  @Override
  public void dump(Keyspace keyspace, KeyEntry entry, Dump out) {
    ListValue list = ListValue.open(keyspace, entry);
    out.writer().beginList(list.size());
    list.forEach(0, list.size(), out.writer()::element);
  }

  @Override
  public ValueVisitor check(Keyspace keyspace, PayloadCheck check) {
    return new ValueVisitor() {
      @Override
      public void element(byte[] element) {
        check.onElement();
      }
    };
  }

  @Override
  public ValueVisitor restore(Keyspace keyspace, KeyEntry entry) {
    return new ListRestore(ListValue.open(keyspace, entry));
  }
}
