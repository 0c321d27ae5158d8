package heartwood.engine.types.string;

import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.data.DataType;
import heartwood.engine.command.data.PayloadCheck;
import heartwood.engine.history.BytesType;
import heartwood.engine.history.diff.DiffPage;
import heartwood.engine.history.diff.ValuePair;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.KnownRows;
import heartwood.engine.keyspace.Value;
import heartwood.rdb.ValueType;
import heartwood.rdb.ValueVisitor;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The type of strings, which also hold counters, bitmaps and HyperLogLogs. */
public enum StringType implements DataType, BytesType {
  STRING;

  /** About the size of a chunk. Logged rewinds depend on this number. */
  private static final int ROW_BYTES = 4096;

  /** How much of a string is dumped at a time. */
  private static final int PART_BYTES = 256 << 10;

  @Override
  public int code() {
    return 1;
  }

  @Override
  public String redisName() {
    return "string";
  }

  @Override
  public Value open(Keyspace keyspace, KeyEntry entry) {
    return StringValue.open(keyspace, entry);
  }

  @Override
  public void registerCommands(CommandTable table) {
    StringCommands.register(table);
    CounterCommands.register(table);
    StringRangeCommands.register(table);
    LcsCommand.register(table);
    BitCommands.register(table);
  }

  @Override
  public long rowsOf(long size) {
    return size / ROW_BYTES;
  }

  @Override
  public @Nullable KnownRows knownRows(KeyEntry entry) {
    return StringValue.knownRows(entry);
  }

  @Override
  public byte @Nullable [] inlineBytesOf(KeyEntry entry) {
    return entry.hasObject() ? null : KeyLayout.bytes(entry.payload());
  }

  @Override
  public byte[] bytesOf(Keyspace keyspace, KeyEntry entry) {
    return StringValue.open(keyspace, entry).copy();
  }

  @Override
  public void put(Keyspace keyspace, KeyEntry entry, byte[] bytes) {
    StringValue.open(keyspace, entry).set(bytes);
  }

  @Override
  public List<byte[]> excerpt(Keyspace keyspace, KeyEntry entry, int maxParts, int maxBytes) {
    return List.of(
        StringValue.open(keyspace, entry).range(0, (int) Math.min(entry.size(), maxBytes)));
  }

  @Override
  public int markedBytes(byte kind) {
    return 1 + Integer.BYTES;
  }

  @Override
  public boolean diff(ValuePair values, DiffPage page) {
    return StringDiff.diff(values, page);
  }

  @Override
  public boolean isRewrittenIn(KeyEntry entry, long revision) {
    return StringValue.isRewrittenIn(entry, revision);
  }

  @Override
  public ValueType rdbType() {
    return ValueType.STRING;
  }

  @Override
  public void dump(Keyspace keyspace, KeyEntry entry, Dump out) {
    StringValue string = StringValue.open(keyspace, entry);
    long length = string.length();
    out.writer().beginString(length);
    for (long from = 0; from < length; from += PART_BYTES) {
      int count = (int) Math.min(PART_BYTES, length - from);
      out.writer().stringPart(ByteBuffer.wrap(string.range(from, count)));
    }
  }

  @Override
  public ValueVisitor check(Keyspace keyspace, PayloadCheck check) {
    return new ValueVisitor() {
      private long length;

      @Override
      public void stringPart(byte[] part) {
        check.onElement();
        length += part.length;
        Errors.require(length <= StringValue.MAX_BYTES, Errors.STRING_TOO_LONG);
      }
    };
  }

  @Override
  public ValueVisitor restore(Keyspace keyspace, KeyEntry entry) {
    StringValue string = StringValue.open(keyspace, entry);
    return new ValueVisitor() {
      @Override
      public void stringPart(byte[] part) {
        if (string.exists()) {
          string.append(part, 0, part.length);
        } else {
          string.set(part);
        }
      }
    };
  }
}
