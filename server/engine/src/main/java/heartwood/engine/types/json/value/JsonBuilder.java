package heartwood.engine.types.json.value;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.engine.command.CommandException;
import heartwood.storage.history.Varint;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Builds a literal: a value in one array, which belongs to no document. If an object has a name
 * twice, the last value stands at the first position. Confined to one thread.
 */
public final class JsonBuilder implements JsonSink {
  private static final int PADDED_BYTES = 5;

  /** A container begins with room for its tag, its length and its count. */
  private static final int HEAD_BYTES = 1 + 2 * PADDED_BYTES;

  /** What a name costs in a map, besides its bytes. */
  private static final int MAP_ENTRY_BYTES = 128;

  private final JsonMeter meter;
  private final Bytes out;

  /** For each open container: where it begins, and how many values it has. */
  private int[] open = new int[8];

  private int depth;

  public JsonBuilder(JsonMeter meter) {
    this.meter = meter;
    this.out = new Bytes(meter, 32);
  }

  /** The value, which must be complete. */
  public JsonValue build() {
    meter.collect(JsonValue.BYTES);
    return JsonValue.literal(out.keep());
  }

  @Override
  public void nullValue() {
    begin(Encoding.NULL);
  }

  @Override
  public void bool(boolean value) {
    begin(value ? Encoding.TRUE : Encoding.FALSE);
  }

  @Override
  public void integer(long value) {
    begin(Encoding.INTEGER).addVarint(Varint.zigzag(value));
  }

  @Override
  public void unsigned(long bits) {
    begin(Encoding.UNSIGNED).next(Long.BYTES).putLong(bits);
  }

  @Override
  public void number(double value) {
    begin(Encoding.DOUBLE).next(Long.BYTES).putDouble(value);
  }

  @Override
  public void string(byte[] utf8, int offset, int length) {
    begin(Encoding.STRING).addCounted(utf8, offset, offset + length);
  }

  @Override
  public void name(byte[] utf8, int offset, int length) {
    out.addCounted(utf8, offset, offset + length);
  }

  @Override
  public void beginArray() {
    beginContainer(Encoding.ARRAY);
  }

  @Override
  public void beginObject() {
    beginContainer(Encoding.OBJECT);
  }

  @Override
  public void endArray() {
    depth--;
    endContainer(open[2 * depth], open[2 * depth + 1]);
  }

  @Override
  public void endObject() {
    depth--;
    int first = open[2 * depth] + HEAD_BYTES;
    int count = open[2 * depth + 1];
    boolean mayRepeat = count > 1 && mayRepeatName(first, count);
    endContainer(first - HEAD_BYTES, mayRepeat ? dropRepeatedNames(first) : count);
  }

  private Bytes begin(byte tag) {
    if (depth > 0) {
      open[2 * depth - 1]++;
    }
    return out.add(tag);
  }

  private void beginContainer(byte tag) {
    if (depth == JsonValue.MAX_DEPTH) {
      throw new CommandException(JsonValue.TOO_DEEP);
    }
    begin(tag).next(HEAD_BYTES - 1);
    if (2 * depth == open.length) {
      open = Arrays.copyOf(open, 2 * open.length);
    }
    open[2 * depth] = out.length - HEAD_BYTES;
    open[2 * depth + 1] = 0;
    depth++;
  }

  /** A large container keeps its long head. Moving it at each level would not be linear. */
  private void endContainer(int at, int count) {
    int bodyBytes = out.length - at - HEAD_BYTES;
    ByteBuffer head = ByteBuffer.wrap(out.array).position(at + 1);
    if (bodyBytes > ValueWriter.MAX_INLINE_BYTES) {
      Varint.putPadded(head, PADDED_BYTES + bodyBytes, PADDED_BYTES);
      Varint.putPadded(head, count, PADDED_BYTES);
    } else {
      Varint.put(head, Varint.length(count) + bodyBytes);
      Varint.put(head, count);
      System.arraycopy(out.array, at + HEAD_BYTES, out.array, head.position(), bodyBytes);
      out.length = head.position() + bodyBytes;
    }
  }

  /** Compares hashes of the names. If they were chosen to collide, it gives up and returns true. */
  private boolean mayRepeatName(int first, int count) {
    int bits = Integer.SIZE + 1 - Integer.numberOfLeadingZeros(count);
    meter.requireFree((long) Long.BYTES << bits);
    long[] hashes = new long[1 << bits];
    long probesLeft = 4L * count;
    byte[] bytes = out.array;
    for (int at = first; at < out.length; ) {
      int nameEnd = Encoding.skipCounted(bytes, at);
      long hash = 1;
      for (; at < nameEnd; at++) {
        hash = (hash + bytes[at]) * 0x9e3779b97f4a7c15L;
      }
      int slot = (int) (hash >>> -bits);
      for (; hashes[slot] != 0; slot = (slot + 1) % hashes.length) {
        if (hashes[slot] == (hash | 1) || --probesLeft < 0) {
          return true;
        }
      }
      hashes[slot] = hash | 1;
      at = Encoding.skipValue(bytes, nameEnd);
    }
    return false;
  }

  /** Returns how many members are left. */
  private int dropRepeatedNames(int first) {
    byte[] members = Arrays.copyOfRange(out.array, first, out.length);
    Map<String, Integer> positions = new LinkedHashMap<>();
    for (int at = 0; at < members.length; at = endOfMember(members, at)) {
      meter.requireFree(2L * members.length + (long) MAP_ENTRY_BYTES * positions.size());
      meter.steps(MAP_ENTRY_BYTES);
      positions.put(
          new String(members, at, Encoding.skipCounted(members, at) - at, ISO_8859_1), at);
    }
    meter.steps(members.length / 4);
    out.length = first;
    positions.values().forEach(at -> out.add(members, at, endOfMember(members, at)));
    return positions.size();
  }

  private static int endOfMember(byte[] members, int at) {
    return Encoding.skipEntries(Encoding.OBJECT, members, at, 1);
  }
}
