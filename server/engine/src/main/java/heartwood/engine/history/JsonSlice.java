package heartwood.engine.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The text of a JSON value within an array of bytes. It only splits objects into their members, and
 * does not check what is between the commas. Immutable.
 */
public final class JsonSlice {
  public static final JsonSlice EMPTY_OBJECT = new JsonSlice(new byte[] {'{', '}'});

  /** An object with more members counts as one value. */
  private static final int MAX_MEMBERS = 200_000;

  private static final int BROKEN = -1;
  private static final int UNIT_BYTES = 6;

  private final byte[] text;
  private final int from;
  private final int to;

  public JsonSlice(byte[] text) {
    this(text, 0, text.length);
  }

  private JsonSlice(byte[] text, int start, int end) {
    while (start < end && isBlank(text[start])) {
      start++;
    }
    while (end > start && isBlank(text[end - 1])) {
      end--;
    }
    this.text = text;
    from = start;
    to = end;
  }

  public int length() {
    return to - from;
  }

  /** The whole array, of which this is a slice. */
  public byte[] array() {
    return text;
  }

  public int from() {
    return from;
  }

  public boolean isSame(JsonSlice other) {
    return Arrays.equals(text, from, to, other.text, other.from, other.to);
  }

  /** Whether it has the braces of an object. {@link #memberStarts} checks more. */
  public boolean hasBraces() {
    return to - from >= 2 && text[from] == '{' && text[to - 1] == '}';
  }

  /**
   * The position of each member, and then the position after the last one's comma or end. Null
   * unless this is an object.
   */
  public int @Nullable [] memberStarts() {
    if (!hasBraces()) {
      return null;
    }
    IntStream.Builder starts = IntStream.builder();
    JsonSlice inside = inside();
    int at = inside.from;
    for (int count = 0; at < inside.to; count++) {
      int colon = inside.find(':', at);
      int comma = colon == BROKEN || colon == inside.to ? BROKEN : inside.find(',', colon + 1);
      if (comma == BROKEN || count == MAX_MEMBERS) {
        return null;
      }
      starts.add(at);
      at = comma + 1;
    }
    return starts.add(at).build().toArray();
  }

  /** The name of the member at a position, without its escapes. Null if it is no valid string. */
  public byte @Nullable [] nameAt(int start) {
    JsonSlice name = new JsonSlice(text, start, find(':', start));
    boolean isQuoted = name.length() >= 2 && text[name.from] == '"' && text[name.to - 1] == '"';
    return isQuoted ? unescaped(name.from + 1, name.to - 1) : null;
  }

  public JsonSlice valueAt(int start) {
    int colon = find(':', start);
    return new JsonSlice(text, colon + 1, inside().find(',', colon + 1));
  }

  /** The text between two positions. */
  public JsonSlice slice(int start, int end) {
    return new JsonSlice(text, start, end);
  }

  private JsonSlice inside() {
    return new JsonSlice(text, from + 1, to - 1);
  }

  /**
   * The first position of a byte outside strings and brackets. Without one, it is the end of the
   * text, or {@link #BROKEN} if a string or bracket is unbalanced.
   */
  private int find(char wanted, int start) {
    int depth = 0;
    boolean isInString = false;
    for (int at = start; at < to && depth >= 0; at++) {
      byte each = text[at];
      if (each == '"') {
        isInString = !isInString;
      } else if (isInString) {
        at += each == '\\' ? 1 : 0;
      } else if (each == '{' || each == '[') {
        depth++;
      } else if (each == '}' || each == ']') {
        depth--;
      } else if (each == wanted && depth == 0) {
        return at;
      }
    }
    return depth == 0 && !isInString ? to : BROKEN;
  }

  private byte @Nullable [] unescaped(int start, int end) {
    ByteBuffer name = ByteBuffer.allocate(end - start);
    for (int at = start; at < end; ) {
      if (text[at] != '\\') {
        name.put(text[at++]);
        continue;
      }
      int unit = unitAt(at, end);
      if (unit == BROKEN) {
        int escape = at + 1 < end ? "\"\\/bfnrt".indexOf(text[at + 1]) : BROKEN;
        if (escape == BROKEN) {
          return null;
        }
        name.put((byte) "\"\\/\b\f\n\r\t".charAt(escape));
        at += 2;
        continue;
      }
      at += UNIT_BYTES;
      int next = unitAt(at, end);
      if (Character.isSurrogatePair((char) unit, (char) next)) {
        unit = Character.toCodePoint((char) unit, (char) next);
        at += UNIT_BYTES;
      }
      name.put(Character.toString(unit).getBytes(UTF_8));
    }
    return name.hasRemaining() ? Arrays.copyOf(name.array(), name.position()) : name.array();
  }

  /** The UTF-16 unit of an escape with four hex digits; {@link #BROKEN} if there is none. */
  private int unitAt(int at, int end) {
    if (end - at < UNIT_BYTES || text[at] != '\\' || text[at + 1] != 'u') {
      return BROKEN;
    }
    int unit = 0;
    for (int i = at + 2; i < at + UNIT_BYTES; i++) {
      if (!HexFormat.isHexDigit(text[i])) {
        return BROKEN;
      }
      unit = unit << 4 | HexFormat.fromHexDigit(text[i]);
    }
    return unit;
  }

  private static boolean isBlank(byte each) {
    return each == ' ' || each == '\n' || each == '\r' || each == '\t';
  }
}
