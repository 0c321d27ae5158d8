package heartwood.lua.library;

import heartwood.lua.runtime.Arguments;
import heartwood.lua.runtime.Conversions;
import heartwood.lua.runtime.LuaString;
import heartwood.lua.runtime.NumberText;
import java.util.Locale;

/** Implements {@code string.format}, which follows C's printf. */
final class Format {
  private static final String FLAGS = "-+ #0";

  private static final int STEPS_PER_ITEM = 32;

  private final Arguments call;
  private final LuaString format;
  private final ByteBuilder result;
  private int position;
  private int argument = 1;

  // The current item: %[flags][width][.precision]conversion
  private String flags = "";
  private int width;
  private int precision = -1;

  private Format(Arguments call) {
    this.call = call;
    this.format = call.string(1);
    this.result = new ByteBuilder(call.meter());
  }

  static Object format(Arguments call) {
    return new Format(call).run();
  }

  private LuaString run() {
    while (position < format.length()) {
      int c = format.byteAt(position++);
      if (c != '%') {
        result.append(c);
      } else if (peek() == '%') {
        position++;
        result.append('%');
      } else {
        argument++;
        if (argument > call.count()) {
          throw call.error(argument, "no value");
        }
        call.meter().compute(STEPS_PER_ITEM);
        readItem();
        convert(peek());
        position++;
      }
    }
    return result.toLuaString();
  }

  /** The next byte of the format; 0 at its end. */
  private int peek() {
    return position < format.length() ? format.byteAt(position) : 0;
  }

  private void readItem() {
    int start = position;
    while (peek() != 0 && FLAGS.indexOf(peek()) >= 0) {
      position++;
    }
    if (position - start > FLAGS.length()) {
      throw call.error("invalid format (repeated flags)");
    }
    flags = format.substring(start, position).toString();
    width = Math.max(0, readNumber());
    precision = -1;
    if (peek() == '.') {
      position++;
      precision = Math.max(0, readNumber());
    }
    if (Characters.isDigit(peek())) {
      throw call.error("invalid format (width or precision too long)");
    }
  }

  /** Reads a number of at most two digits. Returns -1 if there is none. */
  private int readNumber() {
    int number = -1;
    for (int i = 0; i < 2 && Characters.isDigit(peek()); i++) {
      number = Math.max(0, number) * 10 + peek() - '0';
      position++;
    }
    return number;
  }

  private boolean has(char flag) {
    return flags.indexOf(flag) >= 0;
  }

  private void convert(int conversion) {
    switch (conversion) {
      case 'c' -> {
        int value = (int) call.integer(argument);
        pad(value == 0 ? "" : String.valueOf((char) (value & 0xff)), 0, false);
      }
      case 'd', 'i' -> signed(call.integer(argument));
      case 'o' -> unsigned(Long.toOctalString(unsignedArgument()), "0");
      case 'u' -> unsigned(Long.toUnsignedString(unsignedArgument()), "");
      case 'x' -> unsigned(Long.toHexString(unsignedArgument()), "0x");
      case 'X' -> unsigned(Long.toHexString(unsignedArgument()).toUpperCase(Locale.ROOT), "0X");
      case 'e', 'E', 'f', 'g', 'G' -> decimal(conversion, call.number(argument));
      case 'q' -> quote(call.string(argument));
      case 's' -> string(call.string(argument));
      default ->
          throw call.error(
              "invalid option '%" + (conversion == 0 ? "" : (char) conversion) + "' to 'format'");
    }
  }

  // ---- Numbers ----

  private void signed(long value) {
    String digits =
        withPrecision(value < 0 ? Long.toString(value).substring(1) : "" + value, value);
    String sign = value < 0 ? "-" : has('+') ? "+" : has(' ') ? " " : "";
    pad(sign + digits, sign.length(), precision < 0);
  }

  /**
   * Converts the argument to an unsigned integer as C does on x86-64. Numbers from 2^63 up to 2^64
   * keep their value, and negative ones wrap.
   */
  private long unsignedArgument() {
    double number = call.number(argument);
    if (number >= 0x1p63 && number < 0x1p64) {
      return (long) (number - 0x1p63) ^ Long.MIN_VALUE;
    }
    return number > -0x1p63 && number < 0x1p63
        ? (long) number
        : number >= 0x1p64 ? 0 : Long.MIN_VALUE;
  }

  private void unsigned(String text, String prefix) {
    boolean isZero = text.equals("0");
    String digits = withPrecision(text, isZero ? 0 : 1);
    String shown = has('#') && !isZero ? prefix : "";
    if (shown.equals("0") && digits.startsWith("0")) {
      shown = "";
    }
    pad(shown + digits, shown.length(), precision < 0);
  }

  private String withPrecision(String digits, long value) {
    if (precision == 0 && value == 0) {
      return "";
    }
    return "0".repeat(Math.max(0, precision - digits.length())) + digits;
  }

  private void decimal(int conversion, double number) {
    int digits = precision < 0 ? 6 : precision;
    // All digits of a double are computed: up to a thousand when its exponent is large.
    call.meter().steps(digits + Math.abs(Math.getExponent(number)));
    call.meter().compute(digits);
    Conversions.chargeDigits(number, call.meter());
    String text =
        switch (conversion | 0x20) {
          case 'e' -> call.meter().numberText().scientific(number, digits, has('#'));
          case 'f' -> NumberText.fixed(number, digits, has('#'));
          default -> call.meter().numberText().general(number, digits, has('#'));
        };
    if (!text.startsWith("-")) {
      text = (has('+') ? "+" : has(' ') ? " " : "") + text;
    }
    boolean isFinite = !Double.isNaN(number) && !Double.isInfinite(number);
    int sign = text.startsWith("-") || text.startsWith("+") || text.startsWith(" ") ? 1 : 0;
    pad(Characters.isUpper(conversion) ? text.toUpperCase(Locale.ROOT) : text, sign, isFinite);
  }

  /**
   * Appends text padded to the width. Zero padding, where allowed, goes after the sign or prefix.
   */
  private void pad(String text, int prefix, boolean allowsZeros) {
    int missing = Math.max(0, width - text.length());
    if (has('-')) {
      result.append(text).fill(' ', missing);
    } else if (has('0') && allowsZeros) {
      result.append(text.substring(0, prefix)).fill('0', missing).append(text.substring(prefix));
    } else {
      result.fill(' ', missing).append(text);
    }
  }

  // ---- Strings ----

  /**
   * Appends a string up to its first zero byte, as C does. As in Lua, a long string is appended
   * whole if no precision is given.
   */
  private void string(LuaString text) {
    if (precision < 0 && text.length() >= 100) {
      result.append(text);
      return;
    }
    int length = 0;
    int most = precision < 0 ? text.length() : Math.min(precision, text.length());
    while (length < most && text.byteAt(length) != 0) {
      length++;
    }
    int missing = Math.max(0, width - length);
    if (!has('-')) {
      result.fill(' ', missing);
    }
    result.append(text.unsafeArray(), 0, length);
    if (has('-')) {
      result.fill(' ', missing);
    }
  }

  private void quote(LuaString text) {
    result.append('"');
    for (int i = 0; i < text.length(); i++) {
      int c = text.byteAt(i);
      switch (c) {
        case '"', '\\', '\n' -> result.append('\\').append(c);
        case '\r' -> result.append("\\r");
        case 0 -> result.append("\\000");
        default -> result.append(c);
      }
    }
    result.append('"');
  }
}
