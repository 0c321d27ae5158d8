package heartwood.engine.types.json.path;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.Errors;
import heartwood.engine.types.json.path.Condition.Comparison;
import heartwood.engine.types.json.path.Condition.Literal;
import heartwood.engine.types.json.path.Condition.Operand;
import heartwood.engine.types.json.path.Segment.Descent;
import heartwood.engine.types.json.path.Segment.Filter;
import heartwood.engine.types.json.path.Segment.Indexes;
import heartwood.engine.types.json.path.Segment.Names;
import heartwood.engine.types.json.path.Segment.Slice;
import heartwood.engine.types.json.path.Segment.Wildcard;
import heartwood.engine.types.json.text.JsonParser;
import heartwood.engine.types.json.value.JsonMeter;
import heartwood.engine.types.json.value.JsonValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Parses one JSONPath in linear time. Spaces may stand between any two tokens.
 *
 * <pre>
 *   path      = ("$" | "@") [name | "*"] {segment}          "@" only in a filter
 *   segment   = ("." | "..") (name | "*" | bracket) | bracket
 *   bracket   = "[" ("*" | string {"," string} | integer {"," integer} | slice | "?" condition) "]"
 *   slice     = [integer] ":" [integer] [":" [step]]
 *   condition = all {"||" all}
 *   all       = test {"&amp;&amp;" test}
 *   test      = "(" condition ")" | operand [(comparison | "=~") operand]
 *   operand   = path | string | integer ["." digits] | "true" | "false" | "null"
 * </pre>
 *
 * A string is in single or double quotes. A backslash may precede only that quote, or a backslash.
 */
final class PathParser {
  /** The path of each filter can recurse through all levels of a document. */
  private static final int MAX_FILTER_DEPTH = 8;

  private static final int MAX_PARENTHESES = 64;
  private static final int END = -1;
  private static final String NAME_SYMBOLS = "-_`~+#%$^/:";

  /** The most memory that a byte of a path becomes: {@code .a} is four objects. */
  private static final int BYTES_A_BYTE = 64;

  private static final int STEPS_A_BYTE = 20;

  private final byte[] text;
  private final JsonMeter meter;
  private int position;
  private int filterDepth;
  private int parentheses;

  private PathParser(byte[] text, JsonMeter meter) {
    this.text = text;
    this.meter = meter;
  }

  /**
   * @param text begins with {@code $}
   */
  static List<Segment> parse(byte[] text, JsonMeter meter) {
    meter.collect((long) BYTES_A_BYTE * text.length);
    meter.steps((long) STEPS_A_BYTE * text.length);
    PathParser parser = new PathParser(text, meter);
    List<Segment> segments = parser.path();
    parser.require(parser.peek() == END, "'.' or '['");
    return segments;
  }

  private List<Segment> path() {
    position++;
    List<Segment> segments = new ArrayList<>();
    if (peek() == '*' || isInName(peek())) {
      segments.add(selector());
    }
    while (peek() == '.' || peek() == '[') {
      if (accept("..")) {
        segments.add(new Descent());
      } else {
        accept(".");
      }
      segments.add(selector());
    }
    return segments;
  }

  private Segment selector() {
    if (accept("*")) {
      return new Wildcard();
    }
    if (accept("[")) {
      Segment segment = bracket();
      require(accept("]"), "']'");
      return segment;
    }
    int begin = position;
    while (isInName(at(position))) {
      position++;
    }
    require(position > begin, "a name, '*' or '['");
    return new Names(List.of(Arrays.copyOfRange(text, begin, position)));
  }

  private static boolean isInName(int letter) {
    int lower = letter | 0x20;
    return letter >= 0x80
        || (lower >= 'a' && lower <= 'z')
        || isDigit(letter)
        || NAME_SYMBOLS.indexOf(letter) >= 0;
  }

  private Segment bracket() {
    if (accept("*")) {
      return new Wildcard();
    }
    if (accept("?")) {
      Errors.require(++filterDepth <= MAX_FILTER_DEPTH, "ERR filters are nested too deeply");
      Filter filter = new Filter(condition());
      filterDepth--;
      return filter;
    }
    if (isAtString()) {
      List<byte[]> names = new ArrayList<>();
      do {
        names.add(string());
      } while (accept(","));
      return new Names(names);
    }
    require(isAtNumber() || peek() == ':', "an index, a slice, a string, '*' or '?'");
    long first = isAtNumber() ? integer() : 0;
    if (accept(":")) {
      long end = isAtNumber() ? integer() : Long.MAX_VALUE;
      long step = accept(":") && isAtNumber() ? integer() : 1;
      require(step > 0, "a step above 0");
      return new Slice(first, end, step);
    }
    List<Long> indexes = new ArrayList<>(List.of(first));
    while (accept(",")) {
      indexes.add(integer());
    }
    return new Indexes(indexes);
  }

  private Condition condition() {
    List<Condition> any = new ArrayList<>();
    do {
      List<Condition> all = new ArrayList<>();
      do {
        all.add(test());
      } while (accept("&&"));
      any.add(all.size() == 1 ? all.get(0) : Condition.joined(all, false));
    } while (accept("||"));
    return any.size() == 1 ? any.get(0) : Condition.joined(any, true);
  }

  private Condition test() {
    if (accept("(")) {
      Errors.require(++parentheses <= MAX_PARENTHESES, "ERR parentheses are nested too deeply");
      Condition condition = condition();
      require(accept(")"), "')'");
      parentheses--;
      return condition;
    }
    Operand left = operand();
    if (accept("=~")) {
      return Condition.matches(left, operand(), meter);
    }
    for (Comparison comparison : Comparison.values()) {
      if (accept(comparison.symbol)) {
        return Condition.compares(left, comparison, operand());
      }
    }
    return Condition.exists(left);
  }

  private Operand operand() {
    if (peek() == '@' || peek() == '$') {
      boolean isFromRoot = peek() == '$';
      List<Segment> path = path();
      return (current, search, max) ->
          search.operandValues(isFromRoot ? search.root() : current, path, max);
    }
    if (isAtString()) {
      return new Literal(JsonValue.ofString(string()));
    }
    int begin = position;
    if (isAtNumber()) {
      integer();
      if (at(position) == '.' && isDigit(at(position + 1))) {
        do {
          position++;
        } while (isDigit(at(position)));
      }
    } else {
      require(accept("true") || accept("false") || accept("null"), "a path or a value");
    }
    return new Literal(JsonParser.literal(Arrays.copyOfRange(text, begin, position), meter));
  }

  private boolean isAtString() {
    return peek() == '"' || peek() == '\'';
  }

  private byte[] string() {
    require(isAtString(), "a string");
    int quote = at(position++);
    StringBuilder bytes = new StringBuilder();
    for (; at(position) != quote; position++) {
      require(at(position) != END, "the end of the string");
      if (at(position) == '\\') {
        position++;
        require(at(position) == '\\' || at(position) == quote, "a backslash or the quote");
      }
      bytes.append((char) at(position));
    }
    position++;
    return bytes.toString().getBytes(ISO_8859_1);
  }

  private boolean isAtNumber() {
    return peek() == '-' || isDigit(peek());
  }

  /** A number that is too large for an index stays too large. */
  private long integer() {
    boolean isNegative = accept("-");
    require(isDigit(at(position)), "a number");
    long value = 0;
    do {
      value = Math.min(value * 10 + at(position++) - '0', Integer.MAX_VALUE);
    } while (value > 0 && isDigit(at(position)));
    return isNegative ? -value : value;
  }

  private static boolean isDigit(int letter) {
    return letter >= '0' && letter <= '9';
  }

  private int at(int offset) {
    return offset < text.length ? text[offset] & 0xff : END;
  }

  /** Skips spaces, and returns the next byte. */
  private int peek() {
    while (at(position) == ' ') {
      position++;
    }
    return at(position);
  }

  private boolean accept(String token) {
    boolean isThere = peek() == token.charAt(0);
    for (int i = 1; isThere && i < token.length(); i++) {
      isThere = at(position + i) == token.charAt(i);
    }
    position += isThere ? token.length() : 0;
    return isThere;
  }

  private void require(boolean isValid, String expected) {
    if (!isValid) {
      throw new CommandException(
          "Error occurred at position " + position + ", expected " + expected);
    }
  }
}
