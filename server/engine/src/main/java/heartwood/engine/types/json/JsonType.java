package heartwood.engine.types.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.engine.command.CommandTable;
import heartwood.engine.command.acl.Selector;
import heartwood.engine.command.data.DataType;
import heartwood.engine.command.data.DocumentType;
import heartwood.engine.command.data.PayloadCheck;
import heartwood.engine.history.Excerpt;
import heartwood.engine.history.TreeType;
import heartwood.engine.history.diff.DiffPage;
import heartwood.engine.history.diff.ValuePair;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.ValueComparison;
import heartwood.engine.keyspace.name.GlobPattern;
import heartwood.engine.types.json.path.JsonPath;
import heartwood.engine.types.json.path.StepLimit;
import heartwood.engine.types.json.text.JsonPrinter;
import heartwood.engine.types.json.value.JsonDocument;
import heartwood.engine.types.json.value.JsonMeter;
import heartwood.engine.types.json.value.JsonValue;
import heartwood.rdb.ValueType;
import heartwood.rdb.ValueVisitor;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The type of JSON documents. */
public enum JsonType implements DataType, TreeType, DocumentType {
  JSON;

  /** So many bytes take about as long to compare as a row. Logged rewinds depend on this number. */
  private static final int ROW_BYTES = 256;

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
  public double weightOf(ByteBuffer row) {
    return (double) row.remaining() / ROW_BYTES;
  }

  @Override
  public long rowsOf(long size) {
    return size / ROW_BYTES;
  }

  @Override
  public boolean comparesInlineValues() {
    return true;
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
  public byte @Nullable [] inlineBytesOf(KeyEntry entry) {
    return null; // Most walks through history need no text.
  }

  @Override
  public byte[] bytesOf(Keyspace keyspace, KeyEntry entry) {
    return entry.exists() ? textOf(keyspace, entry, Integer.MAX_VALUE).start() : new byte[0];
  }

  @Override
  public Excerpt textOf(Keyspace keyspace, KeyEntry entry, int maxBytes) {
    long mark = keyspace.meter().collectedBytes();
    Excerpt text = tree(keyspace, entry).shown(List.of(), maxBytes);
    if (keyspace.meter().countsHistory()) {
      keyspace.meter().dropCollectedSince(mark);
    }
    return text;
  }

  @Override
  public Tree tree(Keyspace keyspace, KeyEntry entry) {
    return new JsonTree(open(keyspace, entry), keyspace);
  }

  /** Shows what JSON.GET would: the first match of a legacy path, or an array of all matches. */
  @Override
  public Selector selector(Keyspace keyspace, byte[] text) {
    JsonMeter meter = new StepLimit(keyspace);
    JsonPath path = JsonPath.parse(text, keyspace.command().clusterVersion(), meter);
    return (then, entry) -> {
      List<JsonValue> matches = path.find(new JsonDocument(then, entry, this, meter).root(), meter);
      if (matches.isEmpty()) {
        return null;
      } else if (path.isLegacy()) {
        return JsonPrinter.compact(matches.get(0), meter);
      }
      return asArray(matches, meter);
    };
  }

  static byte[] asArray(List<JsonValue> matches, JsonMeter meter) {
    JsonPrinter printer = new JsonPrinter(meter);
    printer.beginArray();
    matches.forEach(each -> each.emit(printer));
    printer.endArray();
    return printer.toArray();
  }

  @Override
  public List<GlobPattern> stepsOf(Keyspace keyspace, byte[] path) {
    return JsonPath.parse(path, keyspace.command().clusterVersion(), new StepLimit(keyspace))
        .namePatterns();
  }

  @Override
  public byte[] pathOf(List<byte[]> names, int maxBytes) {
    PathText path = new PathText(maxBytes);
    names.forEach(path::addName);
    return path.finish().start();
  }

  /** The part of a path that selects a member. */
  public static String stepTo(byte[] name) {
    return new String(JSON.pathOf(List.of(name), Integer.MAX_VALUE), UTF_8).substring(1);
  }

  @Override
  public boolean diff(ValuePair values, DiffPage page) {
    return JsonDiff.diff(values, page);
  }

  @Override
  public boolean isRewrittenIn(KeyEntry entry, long revision) {
    return JsonDocument.isRewrittenIn(entry, revision);
  }

  @Override
  public void requireIdentifier(Keyspace keyspace, byte[] identifier) {
    JsonContent.path(identifier, new StepLimit(keyspace));
  }

  @Override
  public Content content(Keyspace keyspace, KeyEntry entry) {
    return new JsonContent(keyspace, entry);
  }

  @Override
  public ValueType rdbType() {
    return ValueType.JSON;
  }

  @Override
  public @Nullable String faultInRedis(Keyspace keyspace, KeyEntry entry) {
    return JsonPayloads.faultInRedis(keyspace, entry);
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
