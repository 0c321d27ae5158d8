package heartwood.lua.runtime;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Converts between Lua's types, by the rules that operators and library functions share. */
public final class Conversions {
  /** The steps charged for formatting a non-integer number. */
  public static final int FRACTION_STEPS = 16;

  private static final int DIGITS_STEPS = 64;
  private static final int HEX_STEPS = 100;

  /** The bytes of a numeric string that are parsed per step charged. */
  private static final int PARSED_PER_STEP = 4;

  /** Java's parser copies the digits into a string and into an array of characters. */
  public static final int PARSER_BYTES_PER_BYTE = 3;

  private Conversions() {}

  public static boolean isTrue(@Nullable Object value) {
    return value instanceof Boolean truth ? truth : value != null;
  }

  public static String typeName(@Nullable Object value) {
    if (value == null) {
      return "nil";
    } else if (value instanceof LuaString) {
      return "string";
    } else if (value instanceof Double) {
      return "number";
    } else if (value instanceof LuaTable) {
      return "table";
    } else if (value instanceof Boolean) {
      return "boolean";
    } else if (value instanceof LuaFunction) {
      return "function";
    } else if (value instanceof Coroutine) {
      return "thread";
    }
    return "userdata";
  }

  /** Converts a number or a numeric string to a number. Returns null for any other value. */
  public static @Nullable Double toNumber(@Nullable Object value, Meter meter) {
    if (value instanceof Double number) {
      return number;
    } else if (value instanceof LuaString string) {
      meter.steps(1 + string.length() / PARSED_PER_STEP);
      if (string.isLong()) {
        meter.requireFree((long) PARSER_BYTES_PER_BYTE * string.length());
      }
      return parse(string.unsafeArray(), meter);
    }
    return null;
  }

  /** Parses a number, and charges for the arithmetic that its digits and its exponent need. */
  public static @Nullable Double parse(byte[] text, Meter meter) {
    Double number = NumberParser.parse(text);
    boolean isShortInteger = text.length <= NumberParser.SHORT_DIGITS;
    boolean isHex = false;
    for (byte c : text) {
      isShortInteger &= c == '-' || (c >= '0' && c <= '9');
      isHex |= (c | 0x20) == 'x';
    }
    if (!isShortInteger) {
      int exponent = number == null ? 0 : exponentSize(number);
      long units = (isHex ? HEX_STEPS : 0) + 2L * text.length + exponent / 3;
      boolean isFinite = number != null && Double.isFinite(number);
      meter.compute(units, isFinite ? units + (isHex ? 2 * HEX_STEPS : 0) : 2L * text.length);
    }
    return number;
  }

  /** Charges for finding the decimal digits of a number, which is slow for a large exponent. */
  public static void chargeDigits(double number, Meter meter) {
    if (number != (long) number || Math.abs(number) >= 1e14) {
      long size = exponentSize(number);
      meter.compute(
          DIGITS_STEPS + 2 * size, Double.isFinite(number) ? DIGITS_STEPS + 5 * size / 4 : 0);
    }
  }

  private static int exponentSize(double number) {
    return number == 0 ? 0 : Math.abs(Math.getExponent(number));
  }

  /** Converts a string or a number to a string. Returns null for any other value. */
  public static @Nullable LuaString toLuaString(@Nullable Object value, Meter meter) {
    if (value instanceof LuaString string) {
      return string;
    }
    return value instanceof Double number ? text(number, meter) : null;
  }

  public static LuaString text(double number, Meter meter) {
    meter.steps(number == (int) number ? 1 : FRACTION_STEPS);
    chargeDigits(number, meter);
    LuaString text =
        LuaString.wrap(meter.numberText().of(number).getBytes(StandardCharsets.US_ASCII));
    meter.string(text.length());
    return text;
  }

  /**
   * Truncates towards zero, as C does on x86-64. A value out of range becomes {@code
   * Long.MIN_VALUE}.
   */
  public static long toLong(double number) {
    return number >= -0x1p63 && number < 0x1p63 ? (long) number : Long.MIN_VALUE;
  }

  /** Compares two values for equality without calling metamethods. */
  public static boolean rawEquals(@Nullable Object a, @Nullable Object b) {
    if (a == b) {
      return !(a instanceof Double number) || !number.isNaN();
    }
    if (a instanceof Double x) {
      return b instanceof Double y && x.doubleValue() == y.doubleValue();
    }
    return a != null && !(a instanceof Numbered) && a.equals(b);
  }
}
