package heartwood.lua.runtime;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Parses numbers like C's strtod, which Lua 5.1 uses: decimal, hexadecimal, inf and nan. */
public final class NumberParser {
  /** An integer with at most so many digits is exact, and needs no general parser. */
  static final int SHORT_DIGITS = 15;

  private NumberParser() {}

  /** Parses a number, ignoring surrounding whitespace. Returns null if the text is not a number. */
  public static @Nullable Double parse(byte[] text) {
    int start = 0;
    int end = text.length;
    while (start < end && isSpace(text[start])) {
      start++;
    }
    while (end > start && isSpace(text[end - 1])) {
      end--;
    }
    boolean isNegative = start < end && text[start] == '-';
    if (start < end && (isNegative || text[start] == '+')) {
      start++;
    }
    if (start == end) {
      return null;
    }
    Double magnitude = magnitude(text, start, end);
    return magnitude != null && isNegative ? (Double) (-magnitude) : magnitude;
  }

  private static @Nullable Double magnitude(byte[] text, int start, int end) {
    if (text[start] == '0' && end - start > 2 && (text[start + 1] | 0x20) == 'x') {
      return hexadecimal(text, start + 2, end);
    }
    if (end - start <= SHORT_DIGITS) {
      long small = 0;
      int i = start;
      while (i < end && text[i] >= '0' && text[i] <= '9') {
        small = small * 10 + text[i] - '0';
        i++;
      }
      if (i == end) {
        return (double) small;
      }
    }
    if (!isDecimal(text, start, end)) {
      return word(new String(text, start, end - start, StandardCharsets.ISO_8859_1));
    }
    return Double.valueOf(new String(text, start, end - start, StandardCharsets.ISO_8859_1));
  }

  private static boolean isDecimal(byte[] text, int start, int end) {
    int i = start;
    int digits = 0;
    for (; i < end && isDigit(text[i]); i++) {
      digits++;
    }
    if (i < end && text[i] == '.') {
      for (i++; i < end && isDigit(text[i]); i++) {
        digits++;
      }
    }
    if (digits == 0) {
      return false;
    }
    if (i < end && (text[i] | 0x20) == 'e') {
      i++;
      if (i < end && (text[i] == '-' || text[i] == '+')) {
        i++;
      }
      int exponent = i;
      while (i < end && isDigit(text[i])) {
        i++;
      }
      return i == end && i > exponent;
    }
    return i == end;
  }

  private static @Nullable Double word(String text) {
    if (text.equalsIgnoreCase("inf") || text.equalsIgnoreCase("infinity")) {
      return Double.POSITIVE_INFINITY;
    }
    return text.equalsIgnoreCase("nan") ? (Double) Double.NaN : null;
  }

  /**
   * Parses hexadecimal digits with an optional point and binary exponent. Java's parser rounds them
   * as C does.
   */
  private static @Nullable Double hexadecimal(byte[] text, int start, int end) {
    int digits = 0;
    boolean hasPoint = false;
    int i = start;
    for (; i < end; i++) {
      if (Character.digit(text[i], 16) >= 0) {
        digits++;
      } else if (text[i] == '.' && !hasPoint) {
        hasPoint = true;
      } else {
        break;
      }
    }
    if (digits == 0) {
      return null;
    }
    String mantissa = "0x" + new String(text, start, i - start, StandardCharsets.ISO_8859_1);
    if (i == end) {
      return Double.valueOf(mantissa + "p0");
    }
    String exponent = new String(text, i, end - i, StandardCharsets.ISO_8859_1);
    return exponent.matches("[pP][+-]?[0-9]+") ? Double.valueOf(mantissa + exponent) : null;
  }

  private static boolean isDigit(byte b) {
    return b >= '0' && b <= '9';
  }

  private static boolean isSpace(byte b) {
    return b == ' ' || (b >= '\t' && b <= '\r');
  }
}
