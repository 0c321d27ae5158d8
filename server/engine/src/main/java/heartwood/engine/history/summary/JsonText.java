package heartwood.engine.history.summary;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The text of a JSON value within an array of bytes. It only splits objects into their members, and
 * does not check what is between the commas. Immutable.
 */
final class JsonText {
  /** An object with more members counts as one value. */
  private static final int MAX_MEMBERS = 200_000;

  private static final int BROKEN = -1;

  private final byte[] text;
  private final int from;
  private final int to;

  JsonText(byte[] text) {
    this(text, 0, text.length);
  }

  private JsonText(byte[] text, int start, int end) {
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

  byte[] bytes() {
    return Arrays.copyOfRange(text, from, to);
  }

  boolean isSame(JsonText other) {
    return Arrays.equals(text, from, to, other.text, other.from, other.to);
  }

  /**
   * The members by name, with each byte of a name as one character. Null unless this is an object.
   */
  @Nullable Map<String, JsonText> members() {
    if (to - from < 2 || text[from] != '{' || text[to - 1] != '}') {
      return null;
    }
    Map<String, JsonText> members = new LinkedHashMap<>();
    JsonText inside = new JsonText(text, from + 1, to - 1);
    for (int at = inside.from; at < inside.to; ) {
      int colon = inside.find(':', at);
      int comma = colon == BROKEN || colon == inside.to ? BROKEN : inside.find(',', colon + 1);
      String name = comma == BROKEN ? null : new JsonText(text, at, colon).asName();
      if (name == null || members.size() == MAX_MEMBERS) {
        return null;
      }
      members.put(name, new JsonText(text, colon + 1, comma));
      at = comma + 1;
    }
    return members;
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

  private @Nullable String asName() {
    if (to - from < 2 || text[from] != '"' || text[to - 1] != '"') {
      return null;
    }
    byte[] quoted = Arrays.copyOfRange(text, from + 1, to - 1);
    String name = Part.text(quoted);
    return name.indexOf('\\') < 0 ? name : unescaped(new String(quoted, UTF_8));
  }

  private static @Nullable String unescaped(String quoted) {
    StringBuilder name = new StringBuilder();
    for (int at = 0; at < quoted.length(); at++) {
      char each = quoted.charAt(at);
      if (each != '\\') {
        name.append(each);
      } else if (quoted
          .substring(at, Math.min(quoted.length(), at + 6))
          .matches(".u\\p{XDigit}{4}")) {
        name.append((char) HexFormat.fromHexDigits(quoted, at + 2, at + 6));
        at += 5;
      } else {
        int escape = ++at < quoted.length() ? "\"\\/bfnrt".indexOf(quoted.charAt(at)) : BROKEN;
        if (escape == BROKEN) {
          return null;
        }
        name.append("\"\\/\b\f\n\r\t".charAt(escape));
      }
    }
    return Part.text(name.toString().getBytes(UTF_8));
  }

  private static boolean isBlank(byte each) {
    return each == ' ' || each == '\n' || each == '\r' || each == '\t';
  }
}
