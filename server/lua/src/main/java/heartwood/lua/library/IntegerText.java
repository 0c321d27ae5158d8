package heartwood.lua.library;

import java.math.BigInteger;
import org.jspecify.annotations.Nullable;

/** Parses integers in any base, as C's strtoul does. */
final class IntegerText {
  private static final BigInteger RANGE = BigInteger.ONE.shiftLeft(64);

  private IntegerText() {}

  /** Returns null if the text is not a number in that base. */
  static @Nullable Double parse(String text, int base) {
    String digits = text.strip();
    boolean isNegative = digits.startsWith("-");
    if (isNegative || digits.startsWith("+")) {
      digits = digits.substring(1);
    }
    if (base == 16 && digits.length() > 2 && digits.regionMatches(true, 0, "0x", 0, 2)) {
      digits = digits.substring(2);
    }
    if (digits.isEmpty()
        || !digits.chars().allMatch(c -> c < 128 && Character.digit(c, base) >= 0)) {
      return null;
    }
    String significant = digits.replaceFirst("^0+(?=.)", "");
    if (significant.length() > 64) {
      return 0x1p64;
    }
    BigInteger value = new BigInteger(significant, base);
    if (value.compareTo(RANGE) >= 0) {
      return 0x1p64;
    }
    return (isNegative && value.signum() != 0 ? RANGE.subtract(value) : value).doubleValue();
  }
}
