package heartwood.engine.types.json.value;

import static java.util.Objects.requireNonNull;

import heartwood.storage.history.Varint;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A cursor on a value in a document or in a literal. It decodes only what it is asked for.
 * Immutable, and confined to the thread of its document.
 *
 * <p>A cursor is also an address: the names and indexes that lead to it from the root. After an
 * edit of its document it is only that, and {@link JsonDocument#find} reads the value again.
 */
public final class JsonValue {
  /** The most levels of containers in a value. It bounds all recursion over values. */
  public static final int MAX_DEPTH = 128;

  public static final String TOO_DEEP = "ERR recursion limit exceeded";

  /** About how much memory a cursor takes. */
  public static final int BYTES = 56;

  public static final JsonValue NULL = built(JsonSink::nullValue);

  private static final int CHILD_STEPS = 15;

  /** STRING, ARRAY or OBJECT also if the value is in pages. */
  final byte tag;

  /** The value is from {@code at} to {@code end}. A member's name begins at {@code entryAt}. */
  final byte[] bytes;

  final int entryAt;
  final int at;
  final int end;

  /** Null in a literal. */
  private final @Nullable Pages pages;

  private final @Nullable JsonValue parent;
  private final int index;

  private JsonValue(
      @Nullable Pages pages, byte[] bytes, int entryAt, @Nullable JsonValue parent, int index) {
    this.pages = pages;
    this.bytes = bytes;
    this.entryAt = entryAt;
    this.parent = parent;
    this.index = index;
    boolean isMember = parent != null && parent.tag == Encoding.OBJECT;
    at = isMember ? Encoding.skipCounted(bytes, entryAt) : entryAt;
    end = Encoding.skipValue(bytes, at);
    tag = (byte) (bytes[at] > Encoding.OBJECT ? bytes[at] - Encoding.PAGED : bytes[at]);
  }

  static JsonValue literal(byte[] bytes) {
    return new JsonValue(null, bytes, 0, null, 0);
  }

  static JsonValue stored(Pages pages, byte[] bytes) {
    return new JsonValue(pages, bytes, 0, null, 0);
  }

  public static JsonValue of(boolean value) {
    return built(sink -> sink.bool(value));
  }

  public static JsonValue of(long value) {
    return built(sink -> sink.integer(value));
  }

  /** An integer from -2^63 to 2^64 - 1. */
  public static JsonValue of(BigInteger value) {
    long bits = value.longValue();
    return value.bitLength() < Long.SIZE ? of(bits) : built(sink -> sink.unsigned(bits));
  }

  public static JsonValue of(double value) {
    return built(sink -> sink.number(value));
  }

  public static JsonValue ofString(byte[] utf8) {
    return built(sink -> sink.string(utf8, 0, utf8.length));
  }

  public static JsonValue emptyArray() {
    return literal(new byte[] {Encoding.ARRAY, 1, 0});
  }

  public static JsonValue emptyObject() {
    return literal(new byte[] {Encoding.OBJECT, 1, 0});
  }

  private static JsonValue built(Consumer<JsonSink> content) {
    JsonBuilder builder = new JsonBuilder(JsonMeter.NONE);
    content.accept(builder);
    return builder.build();
  }

  // Its content.

  public JsonKind kind() {
    return switch (tag) {
      case Encoding.NULL -> JsonKind.NULL;
      case Encoding.FALSE, Encoding.TRUE -> JsonKind.BOOLEAN;
      case Encoding.INTEGER -> JsonKind.INTEGER;
      case Encoding.UNSIGNED, Encoding.DOUBLE -> JsonKind.NUMBER;
      case Encoding.STRING -> JsonKind.STRING;
      case Encoding.ARRAY -> JsonKind.ARRAY;
      case Encoding.OBJECT -> JsonKind.OBJECT;
      default -> throw new IllegalStateException("tag of a JSON value: " + tag);
    };
  }

  /** The number of elements, of members, or of a string's bytes. Otherwise 0. */
  public int size() {
    if (tag < Encoding.STRING) {
      return 0;
    }
    int afterLength = Varint.skip(bytes, at + 1);
    return bytes[at] == Encoding.STRING
        ? end - afterLength
        : (int) Encoding.varint(bytes, afterLength);
  }

  public boolean asBoolean() {
    return tag == Encoding.TRUE;
  }

  /** Whether it is an integer from 2^63 to 2^64 - 1, whose kind is {@link JsonKind#NUMBER}. */
  public boolean isUnsigned() {
    return tag == Encoding.UNSIGNED;
  }

  /** The value of an {@link JsonKind#INTEGER}. */
  public long asLong() {
    return Varint.unzigzag(Encoding.varint(bytes, at + 1));
  }

  /** The value of an integer, which may be {@linkplain #isUnsigned unsigned}. */
  public BigInteger asBigInteger() {
    return isUnsigned()
        ? new BigInteger(1, bytes, at + 1, Long.BYTES)
        : BigInteger.valueOf(asLong());
  }

  /** The value of any number, rounded to the nearest double. */
  public double asDouble() {
    if (tag == Encoding.INTEGER) {
      return (double) asLong();
    }
    long bits = fixedBits();
    return tag == Encoding.DOUBLE
        ? Double.longBitsToDouble(bits)
        : 2 * (double) ((bits >>> 1) | (bits & 1));
  }

  private long fixedBits() {
    return ByteBuffer.wrap(bytes).getLong(at + 1);
  }

  /** A copy of a string's bytes. */
  public byte[] asString() {
    Bytes string = new Bytes(meter(), size());
    meter().steps(size() / 8);
    while (string.length < string.array.length) {
      Run run = seek(string.length);
      string.add(run.bytes(), run.from(), run.to());
    }
    return string.finish();
  }

  /** Null if the member is missing, or if this is no object. */
  public @Nullable JsonValue member(byte[] name) {
    if (tag != Encoding.OBJECT) {
      return null;
    }
    if (isPaged()) {
      return names().find(name, this::child);
    }
    int position = 0;
    int next = firstEntry();
    for (; next < end && !isName(next, name); position++) {
      next = Encoding.skipEntries(tag, bytes, next, 1);
    }
    meter().steps(CHILD_STEPS + 5L * position + name.length / 8);
    return next < end ? new JsonValue(pages, bytes, next, this, position) : null;
  }

  /** The element or member at a position that exists. */
  public JsonValue child(int position) {
    Run run = seek(position);
    return new JsonValue(pages, run.bytes(), run.from(), this, position);
  }

  /** The elements or members, in order. A scalar has none. */
  public Iterable<JsonValue> children() {
    return children(0);
  }

  /** The elements or members from a position on. */
  public Iterable<JsonValue> children(int from) {
    return children(from, tag >= Encoding.ARRAY ? size() : 0);
  }

  /** The elements or members {@code from <= i < to}, which must exist. */
  public Iterable<JsonValue> children(int from, int to) {
    return () -> new Children(from, to);
  }

  public void emit(JsonSink sink) {
    switch (tag) {
      case Encoding.NULL -> sink.nullValue();
      case Encoding.FALSE, Encoding.TRUE -> sink.bool(asBoolean());
      case Encoding.INTEGER -> sink.integer(asLong());
      case Encoding.UNSIGNED -> sink.unsigned(fixedBits());
      case Encoding.DOUBLE -> sink.number(asDouble());
      case Encoding.STRING -> {
        int size = size();
        sink.string(isPaged() ? asString() : bytes, isPaged() ? 0 : end - size, size);
      }
      case Encoding.ARRAY -> {
        sink.beginArray();
        for (JsonValue element : children()) {
          element.emit(sink);
        }
        sink.endArray();
      }
      default -> {
        sink.beginObject();
        for (JsonValue member : children()) {
          int nameAt = Varint.skip(member.bytes, member.entryAt);
          sink.name(member.bytes, nameAt, member.at - nameAt);
          member.emit(sink);
        }
        sink.endObject();
      }
    }
  }

  /** The levels of containers in it: 0 for a scalar, 1 for {@code []} or {@code [1]}. */
  public int height() {
    int below = 0;
    for (JsonValue child : children()) {
      below = Math.max(below, child.height());
    }
    return tag >= Encoding.ARRAY ? 1 + below : 0;
  }

  /** Whether both have the same text, apart from the order of members. So 1 is not 1.0. */
  public boolean isSame(JsonValue other) {
    return other.isLiteral() ? other.isSame(this, false) : isSame(other, false); // Uses an index.
  }

  /** Whether both have the same text. */
  public boolean isSameInOrder(JsonValue other) {
    return isSame(other, true);
  }

  private boolean isSame(JsonValue other, boolean isInOrder) {
    if (tag != other.tag || size() != other.size()) {
      return false;
    }
    if (tag == Encoding.STRING && (isPaged() || other.isPaged())) {
      return Arrays.equals(asString(), other.asString());
    }
    if (tag <= Encoding.STRING) {
      return Arrays.equals(bytes, at, end, other.bytes, other.at, other.end);
    }
    Iterator<JsonValue> others = other.children().iterator();
    for (JsonValue child : children()) {
      JsonValue twin = others.next();
      if (!child.hasNameOf(twin)) {
        twin = isInOrder ? null : other.member(child.requireName());
      }
      if (twin == null || !child.isSame(twin, isInOrder)) {
        return false;
      }
    }
    return true;
  }

  // Its address.

  public @Nullable JsonValue parent() {
    return parent;
  }

  /** Its position in its parent. */
  public int index() {
    return index;
  }

  /** A copy of its name; null unless it is a member. */
  public byte @Nullable [] name() {
    return entryAt == at ? null : requireName();
  }

  /** How many containers it is in. */
  public int depth() {
    return parent == null ? 0 : 1 + parent.depth();
  }

  byte[] requireName() {
    meter().steps((at - entryAt) / 8);
    return copyOfName();
  }

  /** Counts no steps, for a caller that has just looked the name up. */
  byte[] copyOfName() {
    return Arrays.copyOfRange(bytes, Varint.skip(bytes, entryAt), at);
  }

  boolean hasName(byte[] name) {
    return isName(entryAt, name);
  }

  /** Whether both are members with one name, or both are no members. */
  public boolean hasNameOf(JsonValue other) {
    (isLiteral() ? other : this).meter().steps((at - entryAt) / 8); // A literal has no meter.
    return Arrays.equals(bytes, entryAt, at, other.bytes, other.entryAt, other.at);
  }

  private boolean isName(int nameAt, byte[] name) {
    int from = Varint.skip(bytes, nameAt);
    return Arrays.equals(bytes, from, Encoding.skipCounted(bytes, nameAt), name, 0, name.length);
  }

  // Its layout.

  boolean isLiteral() {
    return pages == null;
  }

  boolean isPaged() {
    return bytes[at] > Encoding.OBJECT;
  }

  Pages pages() {
    return requireNonNull(pages);
  }

  PageTree tree() {
    return new PageTree(pages(), tag, Encoding.varint(bytes, firstEntry()));
  }

  NameIndex names() {
    return new NameIndex(pages(), tree().root(), size());
  }

  /** The position after the head of a string or container. */
  int firstEntry() {
    int afterLength = Varint.skip(bytes, at + 1);
    return bytes[at] == Encoding.STRING ? afterLength : Varint.skip(bytes, afterLength);
  }

  private Run seek(int position) {
    if (isPaged()) {
      return tree().seek(position);
    }
    meter().steps(CHILD_STEPS + 2L * position);
    return new Run(bytes, Encoding.skipEntries(tag, bytes, firstEntry(), position), end);
  }

  private JsonMeter meter() {
    return pages == null ? JsonMeter.NONE : pages.meter;
  }

  private final class Children implements Iterator<JsonValue> {
    private final int to;
    private int position;
    private byte[] leaf = bytes;
    private int next;
    private int leafEnd;

    Children(int from, int to) {
      this.to = to;
      position = from;
    }

    @Override
    public boolean hasNext() {
      return position < to;
    }

    @Override
    public JsonValue next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      if (next == leafEnd) {
        Run run = seek(position);
        leaf = run.bytes();
        next = run.from();
        leafEnd = run.to();
      }
      meter().steps(CHILD_STEPS);
      JsonValue child = new JsonValue(pages, leaf, next, JsonValue.this, position++);
      next = child.end;
      return child;
    }
  }
}
