package heartwood.engine.types.json.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.engine.command.CommandException;
import heartwood.engine.types.json.value.JsonBuilder;
import heartwood.engine.types.json.value.JsonMeter;
import heartwood.engine.types.json.value.JsonSink;
import heartwood.engine.types.json.value.JsonValue;
import java.util.HexFormat;

/**
 * Reads one JSON text (RFC 8259), and sends its events to a sink. Errors have RedisJSON's words and
 * positions. Recursion ends at {@link JsonValue#MAX_DEPTH}. Confined to one command.
 *
 * <p>A number without a fraction or an exponent is an integer if it fits into 64 bits, signed or
 * unsigned. All other numbers are doubles, and so is {@code -0}.
 */
public final class JsonParser {
  private static final int END = -1;
  private static final int STEPS_A_BYTE = 4;
  private static final int STEPS_A_DOUBLE = 200;

  /** The largest number, as unsigned, that does not overflow when it is multiplied by ten. */
  private static final long MAX_TENTH = Long.divideUnsigned(-1, 10);

  private static final String ESCAPES = "\"\\/bfnrt";
  private static final String ESCAPED = "\"\\/\b\f\n\r\t";
  private static final String EOF_IN_VALUE = "EOF while parsing a value";
  private static final String EOF_IN_STRING = "EOF while parsing a string";

  private final byte[] text;
  private final int start;
  private final int end;
  private final JsonSink sink;
  private final JsonMeter meter;
  private final String errorPrefix;
  private int position;

  /** Holds the latest string that had escapes. */
  private byte[] unescaped = new byte[0];

  private JsonParser(
      byte[] text, int offset, int length, JsonSink sink, JsonMeter meter, String errorPrefix) {
    this.text = text;
    this.start = offset;
    this.end = offset + length;
    this.sink = sink;
    this.meter = meter;
    this.errorPrefix = errorPrefix;
    position = offset;
  }

  public static JsonValue literal(byte[] text, JsonMeter meter) {
    JsonBuilder builder = new JsonBuilder(meter);
    parse(text, 0, text.length, builder, meter, "");
    return builder.build();
  }

  /**
   * @param errorPrefix begins the error for text that is not JSON. RedisJSON has {@code "ERR "} in
   *     some commands, and nothing in others
   * @throws CommandException after the sink has got the events before the error
   */
  public static void parse(
      byte[] text, int offset, int length, JsonSink sink, JsonMeter meter, String errorPrefix) {
    meter.steps((long) STEPS_A_BYTE * length);
    Utf8.require(text, offset, length);
    JsonParser parser = new JsonParser(text, offset, length, sink, meter, errorPrefix);
    parser.value(0);
    if (parser.skipSpace() != END) {
      throw parser.error("trailing characters");
    }
  }

  private void value(int depth) {
    int first = skipSpace();
    switch (first) {
      case END -> throw error(EOF_IN_VALUE);
      case '[' -> array(depth + 1);
      case '{' -> object(depth + 1);
      case '"' -> string(false);
      case 't', 'f' -> {
        word(first == 't' ? "true" : "false");
        sink.bool(first == 't');
      }
      case 'n' -> {
        word("null");
        sink.nullValue();
      }
      default -> {
        if (first != '-' && !isDigit(first)) {
          throw error("expected value");
        }
        number();
      }
    }
  }

  private void array(int depth) {
    open(depth);
    sink.beginArray();
    for (boolean isFirst = true; hasNext(isFirst, ']', "a list"); isFirst = false) {
      value(depth);
    }
    sink.endArray();
  }

  private void object(int depth) {
    open(depth);
    sink.beginObject();
    for (boolean isFirst = true; hasNext(isFirst, '}', "an object"); isFirst = false) {
      if (peek() != '"') {
        throw error(peek() == END ? EOF_IN_VALUE : "key must be a string");
      }
      string(true);
      if (skipSpace() != ':') {
        throw error(peek() == END ? "EOF while parsing an object" : "expected `:`");
      }
      position++;
      value(depth);
    }
    sink.endObject();
  }

  private void open(int depth) {
    if (depth > JsonValue.MAX_DEPTH) {
      throw error("recursion limit exceeded");
    }
    position++;
  }

  /** Moves to the next element or member, or past the end of the container. */
  private boolean hasNext(boolean isFirst, char closer, String container) {
    int next = skipSpace();
    if (next == END) {
      throw error("EOF while parsing " + container);
    }
    if (next == closer) {
      position++;
      return false;
    }
    if (!isFirst && !accept(',')) {
      throw error("expected `,` or `" + closer + "`");
    }
    if (skipSpace() == closer) {
      throw error("trailing comma");
    }
    return true;
  }

  private void word(String word) {
    for (int i = 0; i < word.length(); i++) {
      if (!accept(word.charAt(i))) {
        throw error(peek() == END ? EOF_IN_VALUE : "expected ident");
      }
    }
  }

  private void number() {
    int begin = position;
    boolean isNegative = accept('-');
    int digitsBegin = position;
    if (!accept('0')) {
      digits();
    } else if (isDigit(peek())) {
      throw error("invalid number");
    }
    int digitsEnd = position;
    if (accept('.')) {
      digits();
    }
    if (accept('e') || accept('E')) {
      if (peek() == '+' || peek() == '-') {
        position++;
      }
      digits();
    }
    if (position > digitsEnd || !tryInteger(digitsBegin, isNegative)) {
      floatingPoint(begin);
    }
  }

  private void digits() {
    if (!isDigit(peek())) {
      throw error(peek() == END ? EOF_IN_VALUE : "invalid number");
    }
    while (isDigit(peek())) {
      position++;
    }
  }

  private boolean tryInteger(int begin, boolean isNegative) {
    long unsigned = 0;
    for (int i = begin; i < position; i++) {
      long next = unsigned * 10 + (text[i] - '0');
      if (unsigned < 0 || unsigned > MAX_TENTH || (unsigned == MAX_TENTH && next >= 0)) {
        return false;
      }
      unsigned = next;
    }
    if (isNegative && -unsigned >= 0) {
      return false;
    }
    if (!isNegative && unsigned < 0) {
      sink.unsigned(unsigned);
    } else {
      sink.integer(isNegative ? -unsigned : unsigned);
    }
    return true;
  }

  /** Java specifies that it rounds to the nearest double. It copies the digits twice. */
  private void floatingPoint(int begin) {
    meter.steps(STEPS_A_DOUBLE);
    meter.requireFree(3L * (position - begin));
    double value = Double.parseDouble(new String(text, begin, position - begin, ISO_8859_1));
    if (Double.isInfinite(value)) {
      position--;
      throw error("number out of range");
    }
    sink.number(value);
  }

  private void string(boolean isName) {
    int begin = ++position;
    skipPlain();
    byte[] bytes = text;
    int length = position - begin;
    if (peek() != '"') {
      length = unescape(begin);
      bytes = unescaped;
      begin = 0;
    }
    position++;
    if (isName) {
      sink.name(bytes, begin, length);
    } else {
      sink.string(bytes, begin, length);
    }
  }

  private void skipPlain() {
    int i = position;
    while (i < end && text[i] != '"' && text[i] != '\\' && (text[i] & 0xff) >= ' ') {
      i++;
    }
    position = i;
  }

  /** Decodes a string into {@link #unescaped}, and returns its length. Stops at the quote. */
  private int unescape(int begin) {
    int close = position;
    while (close < end && text[close] != '"') {
      close += text[close] == '\\' ? 2 : 1;
    }
    if (close - begin > unescaped.length) {
      meter.collect((long) close - begin - unescaped.length);
      unescaped = new byte[close - begin];
    }
    int length = 0;
    for (int plain = begin; ; plain = position) {
      skipPlain();
      System.arraycopy(text, plain, unescaped, length, position - plain);
      length += position - plain;
      if (peek() == '"') {
        return length;
      }
      if (!accept('\\')) {
        throw stringError("control character (\\u0000-\\u001F) found while parsing a string");
      }
      length = Utf8.put(unescaped, length, escape());
    }
  }

  /** Reads what follows a backslash, and returns its code point. */
  private int escape() {
    if (!accept('u')) {
      int simple = ESCAPES.indexOf(peek());
      if (simple < 0) {
        throw stringError("invalid escape");
      }
      position++;
      return ESCAPED.charAt(simple);
    }
    char first = hexUnit();
    if (!Character.isSurrogate(first)) {
      return first;
    }
    if (Character.isHighSurrogate(first)) {
      if (!accept('\\') || !accept('u')) {
        throw stringError("unexpected end of hex escape");
      }
      char second = hexUnit();
      if (Character.isLowSurrogate(second)) {
        return Character.toCodePoint(first, second);
      }
    }
    position--;
    throw error("lone leading surrogate in hex escape");
  }

  private char hexUnit() {
    if (end - position < 4) {
      position = end;
      throw error(EOF_IN_STRING);
    }
    int unit = 0;
    for (int i = position; i < position + 4; i++) {
      if (!HexFormat.isHexDigit(text[i] & 0xff)) {
        position += 3;
        throw error("invalid escape");
      }
      unit = (unit << 4) | HexFormat.fromHexDigit(text[i]);
    }
    position += 4;
    return (char) unit;
  }

  /** Returns the first byte that is no white space, and stops at it. */
  private int skipSpace() {
    int next = peek();
    while (next == ' ' || next == '\n' || next == '\r' || next == '\t') {
      position++;
      next = peek();
    }
    return next;
  }

  private int peek() {
    return position < end ? text[position] & 0xff : END;
  }

  private boolean accept(char expected) {
    boolean isThere = peek() == expected;
    if (isThere) {
      position++;
    }
    return isThere;
  }

  private static boolean isDigit(int letter) {
    return letter >= '0' && letter <= '9';
  }

  private CommandException stringError(String what) {
    return error(peek() == END ? EOF_IN_STRING : what);
  }

  /** An error at the current byte, or at the last one. Columns count bytes. */
  private CommandException error(String what) {
    int line = 1;
    int column = 0;
    for (int i = start; i <= position && i < end; i++) {
      line += text[i] == '\n' ? 1 : 0;
      column = text[i] == '\n' ? 0 : column + 1;
    }
    return new CommandException(errorPrefix + what + " at line " + line + " column " + column);
  }
}
