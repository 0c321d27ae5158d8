package heartwood.lua.library;

import heartwood.lua.runtime.Arguments;
import heartwood.lua.runtime.LuaString;
import heartwood.lua.runtime.Meter;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Matches Lua patterns by backtracking. A pattern with many {@code .-} items can run almost
 * indefinitely, so every step is charged to the meter. Confined to one call.
 */
final class Matcher {
  private static final int MAX_CAPTURES = 32;

  /** The maximum recursion depth of a match. It protects the Java stack. */
  private static final int MAX_DEPTH = 200;

  private static final int NO_MATCH = -1;
  private static final int UNFINISHED = -1;
  private static final int POSITION = -2;

  private final Arguments call;
  private final Meter meter;
  private final byte[] text;
  private final byte[] pattern;
  private final int[] starts = new int[MAX_CAPTURES];
  private final int[] lengths = new int[MAX_CAPTURES];
  private int count;
  private int depth;

  Matcher(Arguments call, LuaString text, LuaString pattern) {
    this.call = call;
    this.meter = call.meter();
    this.text = text.unsafeArray();
    this.pattern = pattern.unsafeArray();
  }

  /** Where the match that starts at {@code from} ends; -1 if there is none. */
  int match(int from, int patternStart) {
    meter.compute(3);
    count = 0;
    return matchHere(from, patternStart);
  }

  // ---- Captures ----

  /**
   * Returns a capture by its zero-based number, or the whole match if the pattern has no captures.
   */
  Object capture(int number, int matchStart, int matchEnd) {
    if (number >= count) {
      if (number == 0) {
        return cut(matchStart, matchEnd);
      }
      throw call.error("invalid capture index");
    }
    if (lengths[number] == POSITION) {
      return (double) (starts[number] + 1);
    }
    if (lengths[number] == UNFINISHED) {
      throw call.error("unfinished capture");
    }
    return cut(starts[number], starts[number] + lengths[number]);
  }

  /**
   * Returns all captures. If there are none and {@code wantsMatch} is set, returns the whole match.
   */
  @Nullable Object[] captures(boolean wantsMatch, int matchStart, int matchEnd) {
    @Nullable Object[] captures = new @Nullable Object[count == 0 && wantsMatch ? 1 : count];
    for (int i = 0; i < captures.length; i++) {
      captures[i] = capture(i, matchStart, matchEnd);
    }
    return captures;
  }

  LuaString cut(int start, int end) {
    meter.string(end - start);
    return LuaString.wrap(Arrays.copyOfRange(text, start, end));
  }

  // ---- Matching ----

  private int matchHere(int from, int patternFrom) {
    if (++depth > MAX_DEPTH) {
      throw call.error("pattern too complex");
    }
    int s = from;
    int p = patternFrom;
    int result;
    while (true) {
      meter.steps(1);
      if (p == pattern.length) {
        result = s;
        break;
      }
      int c = pattern[p];
      int next = p + 1 < pattern.length ? pattern[p + 1] : 0;
      if (c == '(') {
        result = next == ')' ? open(s, p + 2, POSITION) : open(s, p + 1, UNFINISHED);
        break;
      } else if (c == ')') {
        result = close(s, p + 1);
        break;
      } else if (c == '$' && p + 1 == pattern.length) {
        result = s == text.length ? s : NO_MATCH;
        break;
      } else if (c == '%' && (next == 'b' || next == 'f' || (next >= '0' && next <= '9'))) {
        s = special(s, p, next);
        p = next == 'f' ? classEnd(p + 2) : p + (next == 'b' ? 4 : 2);
        if (s == NO_MATCH) {
          result = s;
          break;
        }
        continue;
      }
      int end = classEnd(p);
      int suffix = end < pattern.length ? pattern[end] : 0;
      if (suffix == '*' || suffix == '+' || suffix == '-' || suffix == '?') {
        result = repeated(s, p, end, suffix);
        break;
      }
      if (s >= text.length || !isMatch(text[s], p, end)) {
        result = NO_MATCH;
        break;
      }
      s++;
      p = end;
    }
    depth--;
    return result;
  }

  private int repeated(int s, int p, int end, int suffix) {
    return switch (suffix) {
      case '*' -> longest(s, p, end);
      case '+' -> s < text.length && isMatch(text[s], p, end) ? longest(s + 1, p, end) : NO_MATCH;
      case '-' -> shortest(s, p, end);
      default -> {
        if (s < text.length && isMatch(text[s], p, end)) {
          int with = matchHere(s + 1, end + 1);
          if (with != NO_MATCH) {
            yield with;
          }
        }
        yield matchHere(s, end + 1);
      }
    };
  }

  private int longest(int s, int p, int end) {
    int i = 0;
    while (s + i < text.length && isMatch(text[s + i], p, end)) {
      i++;
    }
    meter.steps(i / 4);
    meter.compute(i);
    for (; i >= 0; i--) {
      int result = matchHere(s + i, end + 1);
      if (result != NO_MATCH) {
        return result;
      }
    }
    return NO_MATCH;
  }

  private int shortest(int from, int p, int end) {
    int s = from;
    while (true) {
      int result = matchHere(s, end + 1);
      if (result != NO_MATCH) {
        return result;
      }
      if (s >= text.length || !isMatch(text[s], p, end)) {
        return NO_MATCH;
      }
      s++;
    }
  }

  private int open(int s, int p, int kind) {
    if (count >= MAX_CAPTURES) {
      throw call.error("too many captures");
    }
    starts[count] = s;
    lengths[count] = kind;
    count++;
    int result = matchHere(s, p);
    if (result == NO_MATCH) {
      count--;
    }
    return result;
  }

  private int close(int s, int p) {
    int open = count - 1;
    while (open >= 0 && lengths[open] != UNFINISHED) {
      open--;
    }
    if (open < 0) {
      throw call.error("invalid pattern capture");
    }
    lengths[open] = s - starts[open];
    int result = matchHere(s, p);
    if (result == NO_MATCH) {
      lengths[open] = UNFINISHED;
    }
    return result;
  }

  // ---- %b, %f and %1 ----

  private int special(int s, int p, int kind) {
    if (kind == 'b') {
      return balanced(s, p + 2);
    } else if (kind == 'f') {
      return frontier(s, p + 2);
    }
    return again(s, kind - '1');
  }

  private int balanced(int s, int p) {
    if (p + 1 >= pattern.length) {
      throw call.error("unbalanced pattern");
    }
    if (s >= text.length || text[s] != pattern[p]) {
      return NO_MATCH;
    }
    int open = 1;
    for (int i = s + 1; i < text.length; i++) {
      meter.steps(1);
      if (text[i] == pattern[p + 1]) {
        open--;
        if (open == 0) {
          return i + 1;
        }
      } else if (text[i] == pattern[p]) {
        open++;
      }
    }
    return NO_MATCH;
  }

  private int frontier(int s, int p) {
    if (p >= pattern.length || pattern[p] != '[') {
      throw call.error("missing '[' after '%f' in pattern");
    }
    int end = classEnd(p);
    int before = s == 0 ? 0 : text[s - 1];
    int after = s < text.length ? text[s] : 0;
    return !isMatch(before, p, end) && isMatch(after, p, end) ? s : NO_MATCH;
  }

  private int again(int s, int number) {
    if (number < 0 || number >= count || lengths[number] == UNFINISHED) {
      throw call.error("invalid capture index");
    }
    int length = Math.max(0, lengths[number]);
    meter.scan(length);
    int start = starts[number];
    boolean isSame =
        text.length - s >= length
            && Arrays.equals(text, start, start + length, text, s, s + length);
    return isSame ? s + length : NO_MATCH;
  }

  // ---- Classes ----

  /** Returns the position after the single character, class or set that starts at {@code start}. */
  private int classEnd(int start) {
    int p = start;
    int c = pattern[p++];
    if (c == '%') {
      if (p == pattern.length) {
        throw call.error("malformed pattern (ends with '%')");
      }
      return p + 1;
    }
    if (c != '[') {
      return p;
    }
    if (p < pattern.length && pattern[p] == '^') {
      p++;
    }
    do {
      if (p >= pattern.length) {
        meter.compute((p - start) / 4);
        throw call.error("malformed pattern (missing ']')");
      }
      if (pattern[p++] == '%') {
        p++;
      }
    } while (p >= pattern.length || pattern[p] != ']');
    meter.compute((p - start) / 4);
    return p + 1;
  }

  private boolean isMatch(int character, int p, int end) {
    int c = character & 0xff;
    return switch (pattern[p]) {
      case '.' -> true;
      case '%' -> isInClass(c, pattern[p + 1] & 0xff);
      case '[' -> isInSet(c, p, end - 1);
      default -> (pattern[p] & 0xff) == c;
    };
  }

  private boolean isInSet(int c, int start, int end) {
    boolean isIncluded = true;
    int p = start + 1;
    if (pattern[p] == '^') {
      isIncluded = false;
      p++;
    }
    meter.steps((end - p) / 4);
    for (; p < end; p++) {
      int first = pattern[p] & 0xff;
      if (first == '%') {
        p++;
        if (isInClass(c, pattern[p] & 0xff)) {
          return isIncluded;
        }
      } else if (p + 2 < end && pattern[p + 1] == '-') {
        if (first <= c && c <= (pattern[p + 2] & 0xff)) {
          return isIncluded;
        }
        p += 2;
      } else if (first == c) {
        return isIncluded;
      }
    }
    return !isIncluded;
  }

  /**
   * Whether a character is in a class such as {@code %a}. An upper-case name negates the class. A
   * name that is not a class matches itself.
   */
  private static boolean isInClass(int c, int name) {
    boolean isIn;
    switch (name | 0x20) {
      case 'a' -> isIn = Characters.isLetter(c);
      case 'c' -> isIn = Characters.isControl(c);
      case 'd' -> isIn = Characters.isDigit(c);
      case 'l' -> isIn = Characters.isLower(c);
      case 'p' -> isIn = Characters.isPunctuation(c);
      case 's' -> isIn = Characters.isSpace(c);
      case 'u' -> isIn = Characters.isUpper(c);
      case 'w' -> isIn = Characters.isLetter(c) || Characters.isDigit(c);
      case 'x' -> isIn = Characters.isHexDigit(c);
      case 'z' -> isIn = c == 0;
      default -> {
        return name == c;
      }
    }
    return Characters.isLetter(name) ? isIn != Characters.isUpper(name) : name == c;
  }
}
