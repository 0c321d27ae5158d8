package heartwood.tools.importing;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import heartwood.engine.types.json.text.JsonPrinter;
import heartwood.engine.types.json.value.JsonKind;
import heartwood.engine.types.json.value.JsonMeter;
import heartwood.engine.types.json.value.JsonValue;
import heartwood.engine.types.string.hyperloglog.HyperLogLogCommands;
import heartwood.rdb.EntryId;
import heartwood.rdb.ValueType;
import heartwood.rdb.ValueVisitor;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A hash of one value that does not depend on its encoding. Confined to one thread.
 *
 * <p>It leaves out what Redis does not replicate: the encoding and the cached count of a
 * HyperLogLog, and the counters, times and idle consumers of a stream. Servers also differ in the
 * order of a document's members, and in how they spell its numbers.
 */
final class ValueDigest implements ValueVisitor {
  private static final Hasher64 HASHER = Hashing.komihash5_0();
  private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

  private final byte[] key;
  private final long expiry;
  private final long ignoredUntilMillis;
  private @Nullable ValueType type;
  private boolean hasContents;
  private long stringBytes;
  private long hash;
  private long group;
  private long consumer;

  /**
   * @param ignoredUntilMillis fields that expire by then are left out, because they may expire
   *     between two reads
   */
  ValueDigest(byte[] key, long expiry, long ignoredUntilMillis) {
    this.key = key;
    this.expiry = expiry;
    this.ignoredUntilMillis = ignoredUntilMillis;
  }

  long expiry() {
    return expiry;
  }

  long ignoredUntilMillis() {
    return ignoredUntilMillis;
  }

  /** Whether the key exists, with something to compare. */
  boolean hasContents() {
    return hasContents;
  }

  boolean isShortString() {
    return type == ValueType.STRING && stringBytes <= StringSum.MAX_BYTES;
  }

  long hash() {
    return hash;
  }

  long hashWithType() {
    return of(hash, String.valueOf(type).hashCode());
  }

  boolean hasSameValue(ValueDigest other) {
    return type == other.type && hash == other.hash;
  }

  @Override
  public void begin(ValueType valueType) {
    type = valueType;
  }

  /** All readers divide a string at the same offsets. */
  @Override
  public void stringPart(byte[] part) {
    stringBytes += part.length;
    byte[] registers = hasContents ? null : HyperLogLogCommands.registersOf(part);
    addInOrder(registers == null ? of(part) : of(of(registers), registers.length));
  }

  @Override
  public void element(byte[] element) {
    if (type == ValueType.LIST) {
      addInOrder(of(element));
    } else {
      add(of(element));
    }
  }

  @Override
  public void member(byte[] member, double score) {
    add(of(of(member), Double.doubleToLongBits(score + 0.0))); // The sum turns -0 into 0.
  }

  @Override
  public void field(byte[] field, byte[] value, long fieldExpiry) {
    if (fieldExpiry == NO_EXPIRY || fieldExpiry > ignoredUntilMillis) {
      add(of(of(of(field), of(value)), fieldExpiry));
    }
  }

  @Override
  public void document(byte[] text) {
    add(of(DocumentParts.parse(key, text)));
  }

  @Override
  public void entry(EntryId id, List<byte[]> parts) {
    addInOrder(of(id));
    parts.forEach(part -> addInOrder(of(part)));
  }

  @Override
  public void streamState(EntryId lastId, long entriesAdded, EntryId highestDeletedId) {
    addInOrder(of(lastId));
  }

  @Override
  public void group(byte[] name, EntryId lastDelivered, long entriesRead) {
    group = of(name);
    add(of(group, of(lastDelivered)));
  }

  @Override
  public void consumer(byte[] name, long seenMillis, long activeMillis) {
    consumer = of(name);
  }

  @Override
  public void owned(EntryId id) {
    add(of(of(group, consumer), of(id)));
  }

  /** Heartwood's DUMP gives a released entry to a consumer with the empty name. */
  @Override
  public void released(EntryId id) {
    add(of(of(group, of(new byte[0])), of(id)));
  }

  private void add(long part) {
    hasContents = true;
    hash += part;
  }

  private void addInOrder(long part) {
    hash *= MULTIPLIER;
    add(part);
  }

  private static long of(byte[] bytes) {
    return HASHER.hashBytesToLong(bytes);
  }

  private static long of(JsonValue value) {
    if (!value.kind().isContainer()) {
      return of(JsonPrinter.compact(value, JsonMeter.NONE));
    }
    long sum = 0;
    for (JsonValue child : value.children()) {
      byte[] name = child.name();
      sum += of(name == null ? child.index() : of(name), of(child));
    }
    return of(sum, value.kind() == JsonKind.ARRAY ? 1 : 0);
  }

  private static long of(EntryId id) {
    return of(id.millis(), id.sequence());
  }

  private static long of(long first, long second) {
    return HASHER.hashLongLongToLong(first, second);
  }
}
