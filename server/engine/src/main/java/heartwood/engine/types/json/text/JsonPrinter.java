package heartwood.engine.types.json.text;

import heartwood.engine.history.Excerpt;
import heartwood.engine.types.json.value.JsonMeter;
import heartwood.engine.types.json.value.JsonSink;
import heartwood.engine.types.json.value.JsonValue;
import heartwood.resp.ReplySink;
import heartwood.resp.ShortestDecimal;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes events as JSON text, byte for byte as RedisJSON does. The meter is charged before the
 * buffer grows. Confined to one command.
 */
public final class JsonPrinter implements JsonSink {
  /**
   * The white space of a text. The arrays must not be changed.
   *
   * @param newline precedes each element and member, and the end of a container that has any
   * @param indent follows the newline, once for each level
   * @param space follows each colon
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  public record Layout(byte[] indent, byte[] newline, byte[] space) {
    public static final Layout COMPACT = new Layout(new byte[0], new byte[0], new byte[0]);
  }

  private static final int PART_BYTES = 32 << 10;
  private static final int FIRST_BYTES = 128;

  /** A longer excerpt is measured first, because a buffer that grows needs thrice its memory. */
  private static final int MAX_GROWN_BYTES = 1 << 20;

  private static final int STEPS_A_VALUE = 15;
  private static final int STEPS_A_DOUBLE = 100;
  private static final int STEPS_AN_ESCAPE = 10;
  private static final String ESCAPED = "\"\\\b\f\n\r\t";
  private static final String ESCAPES = "\"\\bfnrt";

  private final JsonMeter meter;
  private final Layout layout;
  private byte[] bytes = new byte[FIRST_BYTES];
  private int length;
  private int depth;

  /** Whether the innermost open container has no element or member yet. */
  private boolean isEmpty;

  private boolean followsName;

  /** Takes the text in parts; null if the buffer keeps all of it. */
  private @Nullable Consumer<ByteBuffer> drain;

  /** The text beyond this length is only counted. */
  private long maxLength = Long.MAX_VALUE;

  private long omittedBytes;

  public JsonPrinter(JsonMeter meter) {
    this(meter, Layout.COMPACT);
  }

  public JsonPrinter(JsonMeter meter, Layout layout) {
    this.meter = meter;
    this.layout = layout;
  }

  /** The text of a value, without white space. */
  public static byte[] compact(JsonValue value, JsonMeter meter) {
    JsonPrinter printer = new JsonPrinter(meter);
    value.emit(printer);
    return printer.toArray();
  }

  /** The beginning of the compact text. The caller does not keep it for long, or meters it. */
  public static Excerpt excerpt(JsonValue value, JsonMeter meter, int maxBytes) {
    Excerpt first = excerpt(value, meter, 0, Math.min(maxBytes, MAX_GROWN_BYTES));
    int wanted = (int) Math.min(maxBytes, first.length());
    return first.start().length == wanted ? first : excerpt(value, meter, wanted, wanted);
  }

  private static Excerpt excerpt(JsonValue value, JsonMeter meter, int minBytes, int maxBytes) {
    JsonPrinter printer = new JsonPrinter(meter);
    printer.maxLength = maxBytes;
    printer.reserve(minBytes);
    value.emit(printer);
    meter.collect(FIRST_BYTES - printer.bytes.length);
    return new Excerpt(
        Excerpt.of(printer.bytes, printer.length).start(), printer.length + printer.omittedBytes);
  }

  /** Passes the compact text of a value on in parts. Each is valid only during the call. */
  public static void stream(JsonValue value, JsonMeter meter, Consumer<ByteBuffer> drain) {
    JsonPrinter printer = new JsonPrinter(meter);
    printer.drain = drain;
    value.emit(printer);
    drain.accept(ByteBuffer.wrap(printer.bytes, 0, printer.length));
  }

  /** A copy of the text. */
  public byte[] toArray() {
    meter.collect(length);
    return Arrays.copyOf(bytes, length);
  }

  /** Replies with the text, and begins a new one. */
  public void replyTo(ReplySink reply) {
    meter.steps(length / 4);
    reply.bulk(bytes, 0, length);
    length = 0;
  }

  @Override
  public void nullValue() {
    scalar("null");
  }

  @Override
  public void bool(boolean value) {
    scalar(value ? "true" : "false");
  }

  @Override
  public void integer(long value) {
    scalar(Long.toString(value));
  }

  @Override
  public void unsigned(long bits) {
    scalar(Long.toUnsignedString(bits));
  }

  @Override
  public void number(double value) {
    meter.steps(STEPS_A_DOUBLE);
    scalar(textOf(value));
  }

  /** A double always has a point or an exponent, so that it does not read back as an integer. */
  private static String textOf(double value) {
    String sign = Double.doubleToRawLongBits(value) < 0 ? "-" : "";
    if (value == 0) {
      return sign + "0.0";
    }
    ShortestDecimal decimal = ShortestDecimal.of(Math.abs(value));
    String digits = Long.toString(decimal.digits());
    int point = digits.length() + decimal.exponent();
    if (point > 16 || point <= -5) {
      String fraction = digits.length() == 1 ? "" : "." + digits.substring(1);
      return sign + digits.charAt(0) + fraction + "e" + (point - 1);
    }
    if (point <= 0) {
      return sign + "0." + "0".repeat(-point) + digits;
    }
    return decimal.exponent() >= 0
        ? sign + digits + "0".repeat(decimal.exponent()) + ".0"
        : sign + digits.substring(0, point) + "." + digits.substring(point);
  }

  @Override
  public void string(byte[] utf8, int offset, int count) {
    beginValue();
    meter.steps(count);
    put('"');
    int plain = offset;
    for (int i = offset; i < offset + count; i++) {
      int letter = utf8[i] & 0xff;
      if (letter < ' ' || letter == '"' || letter == '\\') {
        put(utf8, plain, i - plain);
        putEscape(letter);
        plain = i + 1;
      }
    }
    put(utf8, plain, offset + count - plain);
    put('"');
  }

  private void putEscape(int letter) {
    meter.steps(STEPS_AN_ESCAPE);
    int simple = ESCAPED.indexOf(letter);
    put('\\');
    if (simple >= 0) {
      put(ESCAPES.charAt(simple));
    } else {
      put(letter < 16 ? "u000" : "u001");
      put(Character.forDigit(letter & 15, 16));
    }
  }

  @Override
  public void name(byte[] utf8, int offset, int count) {
    string(utf8, offset, count);
    put(':');
    putWhiteSpace(layout.space);
    followsName = true;
  }

  @Override
  public void beginArray() {
    open('[');
  }

  @Override
  public void endArray() {
    close(']');
  }

  @Override
  public void beginObject() {
    open('{');
  }

  @Override
  public void endObject() {
    close('}');
  }

  private void scalar(String ascii) {
    beginValue();
    put(ascii);
  }

  private void open(char bracket) {
    beginValue();
    put(bracket);
    depth++;
    isEmpty = true;
  }

  private void close(char bracket) {
    depth--;
    if (!isEmpty) {
      breakLine();
    }
    put(bracket);
    isEmpty = false;
  }

  private void beginValue() {
    meter.steps(STEPS_A_VALUE);
    if (depth > 0 && !followsName) {
      if (!isEmpty) {
        put(',');
      }
      breakLine();
    }
    followsName = false;
    isEmpty = false;
  }

  private void breakLine() {
    putWhiteSpace(layout.newline);
    for (int level = 0; layout.indent.length > 0 && level < depth; level++) {
      putWhiteSpace(layout.indent);
    }
  }

  private void putWhiteSpace(byte[] text) {
    if (text.length > 0) {
      meter.steps(text.length);
      put(text, 0, text.length);
    }
  }

  private void put(char ascii) {
    if (reserve(1) == 1) {
      bytes[length++] = (byte) ascii;
    }
  }

  private void put(String ascii) {
    int kept = reserve(ascii.length());
    for (int i = 0; i < kept; i++) {
      bytes[length++] = (byte) ascii.charAt(i);
    }
  }

  private void put(byte[] source, int offset, int count) {
    if (count > 0) {
      int kept = reserve(count);
      System.arraycopy(source, offset, bytes, length, kept);
      length += kept;
    }
  }

  /** Makes space for more text, and returns how much of it is kept. */
  private int reserve(int wanted) {
    int count = (int) Math.min(wanted, maxLength - length);
    omittedBytes += wanted - count;
    if (drain != null && length >= PART_BYTES) {
      drain.accept(ByteBuffer.wrap(bytes, 0, length));
      length = 0;
    }
    if (count > bytes.length - length) {
      long capacity = Math.min(maxLength, (long) length + count + Math.max(length / 2, 128));
      meter.requireFree(capacity); // The old buffer is held until it is copied.
      meter.collect(capacity - bytes.length);
      bytes = Arrays.copyOf(bytes, Math.toIntExact(capacity));
    }
    return count;
  }
}
