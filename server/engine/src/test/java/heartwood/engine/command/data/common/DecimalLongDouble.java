package heartwood.engine.command.data.common;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.Errors;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The arithmetic of release 0.5.0, in big decimals. Old entries must keep its results, so it is the
 * oracle for {@link LongDouble}.
 */
final class DecimalLongDouble {
  static final DecimalLongDouble ZERO = new DecimalLongDouble(BigDecimal.ZERO);

  private static final DecimalLongDouble INFINITE = new DecimalLongDouble(null);
  private static final DecimalLongDouble NEGATIVE_INFINITE = new DecimalLongDouble(null);

  private static final int MANTISSA_BITS = 64;
  private static final int MAX_EXPONENT = 16_384; // every finite value is below 2^16384
  private static final int MIN_EXPONENT = -16_445; // of the last bit of the smallest value
  private static final int MAX_TEXT_BYTES = 5 * 1024 - 1;
  private static final int MAX_DECIMAL_EXPONENT = 5_200;
  private static final int FRACTION_DIGITS = 17;

  /** The greatest finite value. */
  static final DecimalLongDouble MAX =
      new DecimalLongDouble(
          new BigDecimal(
              BigInteger.ONE
                  .shiftLeft(MANTISSA_BITS)
                  .subtract(BigInteger.ONE)
                  .shiftLeft(MAX_EXPONENT - MANTISSA_BITS)));

  private static final Pattern DECIMAL =
      Pattern.compile("[+-]?(\\d+\\.?\\d*|\\.\\d+)(?:[eE]([+-]?\\d+))?");
  private static final Pattern HEXADECIMAL =
      Pattern.compile(
          "[+-]?0[xX](?=\\.?\\p{XDigit})(\\p{XDigit}*)\\.?(\\p{XDigit}*)(?:[pP]([+-]?\\d+))?");
  private static final Pattern INFINITY =
      Pattern.compile("[+-]?inf(inity)?", Pattern.CASE_INSENSITIVE);

  /** Null for an infinity of either sign. */
  private final @Nullable BigDecimal value;

  private DecimalLongDouble(@Nullable BigDecimal value) {
    this.value = value;
  }

  static DecimalLongDouble of(double finite) {
    return new DecimalLongDouble(new BigDecimal(finite));
  }

  /**
   * @param mayBeHexadecimal whether to take numbers such as {@code 0x1.8p3}
   */
  static DecimalLongDouble parse(byte[] bytes, boolean mayBeHexadecimal, String error) {
    String text = new String(bytes, StandardCharsets.ISO_8859_1);
    if (bytes.length == 0 || bytes.length > MAX_TEXT_BYTES) {
      throw new CommandException(error);
    }
    Matcher decimal = DECIMAL.matcher(text);
    if (!decimal.matches()) {
      Matcher hexadecimal = HEXADECIMAL.matcher(text);
      if (mayBeHexadecimal && hexadecimal.matches()) {
        return parse(hexadecimal, text.charAt(0) == '-', error);
      }
      if (INFINITY.matcher(text).matches()) {
        return text.charAt(0) == '-' ? NEGATIVE_INFINITE : INFINITE;
      }
      throw new CommandException(error);
    }
    BigDecimal mantissa = new BigDecimal(decimal.group(1));
    if (mantissa.signum() == 0) {
      return ZERO;
    }
    String exponentDigits = decimal.group(2);
    BigInteger exponent = exponentDigits == null ? BigInteger.ZERO : new BigInteger(exponentDigits);
    BigInteger magnitude =
        exponent.add(BigInteger.valueOf((long) mantissa.precision() - mantissa.scale()));
    if (magnitude.abs().compareTo(BigInteger.valueOf(MAX_DECIMAL_EXPONENT)) > 0) {
      throw new CommandException(error); // before computing with such a large number
    }
    if (text.charAt(0) == '-') {
      mantissa = mantissa.negate();
    }
    return inRange(mantissa.scaleByPowerOfTen(exponent.intValueExact()), error);
  }

  private static DecimalLongDouble parse(Matcher hexadecimal, boolean isNegative, String error) {
    String fraction = hexadecimal.group(2);
    BigInteger mantissa = new BigInteger(hexadecimal.group(1) + fraction, 16);
    if (mantissa.signum() == 0) {
      return ZERO;
    }
    String digits = hexadecimal.group(3);
    BigInteger exponent =
        (digits == null ? BigInteger.ZERO : new BigInteger(digits))
            .subtract(BigInteger.valueOf(4L * fraction.length()));
    BigInteger magnitude = exponent.add(BigInteger.valueOf(mantissa.bitLength()));
    if (magnitude.abs().compareTo(BigInteger.valueOf(-MIN_EXPONENT + 1)) > 0) {
      throw new CommandException(error); // before computing with such a large number
    }
    BigDecimal power = BigDecimal.valueOf(2).pow(exponent.abs().intValueExact());
    BigDecimal signed = new BigDecimal(isNegative ? mantissa.negate() : mantissa);
    return inRange(exponent.signum() < 0 ? signed.divide(power) : signed.multiply(power), error);
  }

  private static DecimalLongDouble inRange(BigDecimal exact, String error) {
    DecimalLongDouble rounded = rounded(exact);
    if (!rounded.isFinite() || rounded.value().signum() == 0) {
      throw new CommandException(error);
    }
    return rounded;
  }

  boolean isFinite() {
    return value != null;
  }

  /** The sum of two finite numbers; throws if it is not finite. */
  DecimalLongDouble plus(DecimalLongDouble increment) {
    if (!isFinite() || !increment.isFinite()) {
      throw new CommandException(Errors.WOULD_BE_NAN_OR_INFINITY);
    }
    DecimalLongDouble sum = plusOrInfinite(increment);
    if (!sum.isFinite()) {
      throw new CommandException(Errors.WOULD_BE_NAN_OR_INFINITY);
    }
    return sum;
  }

  /** The sum of two finite numbers. */
  DecimalLongDouble plusOrInfinite(DecimalLongDouble increment) {
    return rounded(value().add(increment.value()));
  }

  /** This finite number with the other sign. */
  DecimalLongDouble negated() {
    return new DecimalLongDouble(value().negate());
  }

  boolean isAbove(DecimalLongDouble other) {
    return (isFinite() && other.isFinite())
        ? value().compareTo(other.value()) > 0
        : infinitySign() > other.infinitySign();
  }

  private int infinitySign() {
    return isFinite() ? 0 : this == INFINITE ? 1 : -1;
  }

  /** The number as Redis prints it for humans. */
  byte[] digits() {
    BigDecimal shown = value().setScale(FRACTION_DIGITS, RoundingMode.HALF_EVEN);
    String text = shown.signum() == 0 ? "0" : shown.stripTrailingZeros().toPlainString();
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  private BigDecimal value() {
    BigDecimal finite = value;
    if (finite == null) {
      throw new IllegalStateException("the number is infinite");
    }
    return finite;
  }

  /** The nearest number of 64 bits; ties go to the even one. */
  private static DecimalLongDouble rounded(BigDecimal exact) {
    if (exact.signum() == 0) {
      return ZERO;
    }
    BigDecimal magnitude = exact.abs();
    int exponent = Math.max(binaryExponent(magnitude) - MANTISSA_BITS, MIN_EXPONENT);
    BigInteger mantissa = scaledDown(magnitude, exponent);
    if (mantissa.bitLength() + exponent > MAX_EXPONENT) {
      return exact.signum() < 0 ? NEGATIVE_INFINITE : INFINITE;
    }
    BigDecimal rounded =
        exponent >= 0
            ? new BigDecimal(mantissa.shiftLeft(exponent))
            : new BigDecimal(mantissa).divide(new BigDecimal(BigInteger.ONE.shiftLeft(-exponent)));
    return new DecimalLongDouble(exact.signum() < 0 ? rounded.negate() : rounded);
  }

  /** The e with 2^(e-1) <= x < 2^e. */
  private static int binaryExponent(BigDecimal x) {
    BigInteger whole = x.toBigInteger();
    if (whole.signum() > 0) {
      return whole.bitLength();
    }
    // For x below one, the estimate from the decimal logarithm is a few off, and is then corrected.
    BigDecimal power = BigDecimal.ONE.divide(x, MathContext.DECIMAL64);
    int exponent = 1 - power.toBigInteger().bitLength();
    while (scaledDownFloor(x, exponent).signum() > 0) {
      exponent++;
    }
    while (scaledDownFloor(x, exponent - 1).signum() == 0) {
      exponent--;
    }
    return exponent;
  }

  private static BigInteger scaledDownFloor(BigDecimal x, int exponent) {
    return times(x, exponent).toBigInteger();
  }

  private static BigInteger scaledDown(BigDecimal x, int exponent) {
    if (exponent <= 0) {
      return times(x, exponent).setScale(0, RoundingMode.HALF_EVEN).toBigIntegerExact();
    }
    return x.divide(new BigDecimal(BigInteger.ONE.shiftLeft(exponent)), 0, RoundingMode.HALF_EVEN)
        .toBigIntegerExact();
  }

  /** x / 2^exponent for exponent <= 1. */
  private static BigDecimal times(BigDecimal x, int exponent) {
    return exponent > 0
        ? x.divide(BigDecimal.valueOf(2))
        : x.multiply(new BigDecimal(BigInteger.ONE.shiftLeft(-exponent)));
  }
}
