package heartwood.engine.command.data.common;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.Errors;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.version.Feature;
import java.math.BigInteger;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A floating point number of INCRBYFLOAT and HINCRBYFLOAT. Redis computes with C's long double,
 * which on x86-64 has 64 bits of mantissa, and prints {@code %.17Lf} without trailing zeros. This
 * class does the same with big integers. So every machine gets the same digits as Redis on x86-64.
 * Immutable and thread-safe.
 *
 * <p>A finite value is always exactly a binary fraction of at most 64 significant bits (fewer near
 * zero). Parsing and adding round once, half to even. Printing rounds the exact value once.
 */
public final class LongDouble {
  private static final int MANTISSA_BITS = 64;
  private static final int MAX_EXPONENT = 16_384; // every finite value is below 2^16384
  private static final int MIN_EXPONENT = -16_445; // of the last bit of the smallest value
  private static final int MAX_TEXT_BYTES = 5 * 1024 - 1;
  private static final int MAX_DECIMAL_EXPONENT = 5_200;
  private static final int FRACTION_DIGITS = 17;
  private static final BigInteger FRACTION_SCALE = BigInteger.TEN.pow(FRACTION_DIGITS);
  private static final BigInteger FIVE = BigInteger.valueOf(5);

  /** No number in range has a larger exponent in its text. */
  private static final int MAX_TEXT_EXPONENT = 1_000_000;

  // The costs, in steps of about a nanosecond. A change needs a cluster version.
  private static final int STEPS_A_NUMBER = 400;
  private static final int STEPS_A_DIGIT = 60;
  private static final int STEPS_A_POWER_OF_TEN = 8;

  public static final LongDouble ZERO = new LongDouble(BigInteger.ZERO, 0);

  /** The greatest finite value. */
  public static final LongDouble MAX =
      new LongDouble(
          BigInteger.ONE.shiftLeft(MANTISSA_BITS).subtract(BigInteger.ONE),
          MAX_EXPONENT - MANTISSA_BITS);

  private static final LongDouble INFINITE = new LongDouble(BigInteger.ONE, MAX_EXPONENT);
  private static final LongDouble NEGATIVE_INFINITE = INFINITE.negated();

  // These patterns never backtrack. Their groups are the whole part, the fraction and the exponent.
  private static final Pattern DECIMAL =
      Pattern.compile("[+-]?+(?=\\.?\\d)(\\d*+)\\.?+(\\d*+)(?:[eE]([+-]?+\\d++))?+");
  private static final Pattern HEXADECIMAL =
      Pattern.compile(
          "[+-]?+0[xX](?=\\.?\\p{XDigit})(\\p{XDigit}*+)\\.?+(\\p{XDigit}*+)(?:[pP]([+-]?+\\d++))?+");

  private static final Pattern INFINITY =
      Pattern.compile("[+-]?inf(inity)?", Pattern.CASE_INSENSITIVE);

  /** The value is mantissa × 2^exponent. An infinity is ±2^16384. */
  private final BigInteger mantissa;

  private final int exponent;

  private LongDouble(BigInteger mantissa, int exponent) {
    this.mantissa = mantissa;
    this.exponent = exponent;
  }

  public static LongDouble of(double finite) {
    int exponent = Math.getExponent(finite) - 52;
    return rounded(BigInteger.valueOf((long) Math.scalb(finite, -exponent)), exponent);
  }

  /** Parses a number by the rules of the cluster's version, and charges the command for it. */
  public static LongDouble parse(byte[] bytes, Keyspace keyspace, String error) {
    return parse(bytes, keyspace.has(Feature.HEXADECIMAL_FLOATS), meterOf(keyspace), error);
  }

  private static LongConsumer meterOf(Keyspace keyspace) {
    return keyspace.has(Feature.CHARGED_DECIMALS) ? keyspace.budget()::onComputing : steps -> {};
  }

  /**
   * @param mayBeHexadecimal whether to take numbers such as {@code 0x1.8p3}
   */
  static LongDouble parse(
      byte[] bytes, boolean mayBeHexadecimal, LongConsumer meter, String error) {
    if (bytes.length > MAX_TEXT_BYTES) {
      meter.accept(bytes.length); // The caller has copied it.
      throw new CommandException(error);
    }
    meter.accept(STEPS_A_NUMBER + (long) STEPS_A_DIGIT * bytes.length);
    String text = new String(bytes, ISO_8859_1);
    Matcher parts = DECIMAL.matcher(text);
    boolean isDecimal = parts.matches();
    if (!isDecimal && INFINITY.matcher(text).matches()) {
      return bytes[0] == '-' ? NEGATIVE_INFINITE : INFINITE;
    }
    Errors.require(
        isDecimal || (mayBeHexadecimal && parts.usePattern(HEXADECIMAL).matches()), error);
    String fraction = parts.group(2);
    BigInteger digits = new BigInteger(parts.group(1) + fraction, isDecimal ? 10 : 16);
    if (digits.signum() == 0) {
      return ZERO;
    }
    int power = exponentOf(parts.group(3)) - (isDecimal ? 1 : 4) * fraction.length();
    LongDouble number = isDecimal ? timesPowerOfTen(digits, power, meter) : rounded(digits, power);
    Errors.require(number.isFinite() && number.mantissa.signum() != 0, error);
    return bytes[0] == '-' ? number.negated() : number;
  }

  private static int exponentOf(@Nullable String text) {
    if (text == null) {
      return 0;
    }
    int value = 0;
    for (int i = Character.isDigit(text.charAt(0)) ? 0 : 1; i < text.length(); i++) {
      value = Math.min(MAX_TEXT_EXPONENT, 10 * value + text.charAt(i) - '0');
    }
    return text.charAt(0) == '-' ? -value : value;
  }

  private static LongDouble timesPowerOfTen(BigInteger digits, int power, LongConsumer meter) {
    if (power > MAX_DECIMAL_EXPONENT || power < -MAX_DECIMAL_EXPONENT - MAX_TEXT_BYTES) {
      return power > 0 ? INFINITE : ZERO;
    }
    meter.accept((long) STEPS_A_POWER_OF_TEN * Math.abs(power));
    BigInteger fives = FIVE.pow(Math.abs(power));
    if (power >= 0) {
      return rounded(digits.multiply(fives), power);
    }
    // The quotient has spare bits, so its last one can stand for any remainder.
    int shift = MANTISSA_BITS + 3 + fives.bitLength() - digits.bitLength();
    BigInteger[] division =
        digits
            .shiftLeft(Math.max(0, shift))
            .divideAndRemainder(fives.shiftLeft(Math.max(0, -shift)));
    return rounded(division[1].signum() == 0 ? division[0] : division[0].setBit(0), power - shift);
  }

  public boolean isFinite() {
    return exponent < MAX_EXPONENT;
  }

  /** The sum of two finite numbers; throws if it is not finite. */
  public LongDouble plus(LongDouble increment) {
    Errors.require(isFinite() && increment.isFinite(), Errors.WOULD_BE_NAN_OR_INFINITY);
    LongDouble sum = plusOrInfinite(increment);
    Errors.require(sum.isFinite(), Errors.WOULD_BE_NAN_OR_INFINITY);
    return sum;
  }

  /** The sum of two finite numbers. */
  public LongDouble plusOrInfinite(LongDouble increment) {
    if (increment.vanishesBeside(this)) {
      return this;
    }
    if (vanishesBeside(increment)) {
      return increment;
    }
    int common = Math.min(exponent, increment.exponent);
    return rounded(
        mantissa
            .shiftLeft(exponent - common)
            .add(increment.mantissa.shiftLeft(increment.exponent - common)),
        common);
  }

  /** Whether this number is certainly too small to change the other, when it is added. */
  private boolean vanishesBeside(LongDouble other) {
    return mantissa.signum() == 0
        || (other.mantissa.signum() != 0 && other.exponent - exponent > 3 * MANTISSA_BITS);
  }

  public LongDouble negated() {
    return new LongDouble(mantissa.negate(), exponent);
  }

  public boolean isAbove(LongDouble other) {
    return plusOrInfinite(other.negated()).mantissa.signum() > 0;
  }

  /** The {@link #digits()}, charged to the command. */
  public byte[] digits(Keyspace keyspace) {
    byte[] digits = digits();
    meterOf(keyspace).accept(STEPS_A_NUMBER + (long) STEPS_A_DIGIT * digits.length);
    return digits;
  }

  /** This finite number as Redis prints it for humans. */
  public byte[] digits() {
    if (!isFinite()) {
      throw new IllegalStateException("the number is infinite");
    }
    BigInteger scaled = shifted(mantissa.abs().multiply(FRACTION_SCALE), exponent);
    StringBuilder text = new StringBuilder(scaled.toString());
    text.insert(0, "0".repeat(Math.max(0, FRACTION_DIGITS + 1 - text.length())));
    int end = text.insert(text.length() - FRACTION_DIGITS, '.').length();
    while (text.charAt(end - 1) == '0') {
      end--;
    }
    text.setLength(text.charAt(end - 1) == '.' ? end - 1 : end);
    if (mantissa.signum() < 0 && scaled.signum() != 0) {
      text.insert(0, '-');
    }
    return text.toString().getBytes(ISO_8859_1);
  }

  /** The number of 64 bits that is nearest to exact × 2^exponent. */
  private static LongDouble rounded(BigInteger exact, int exponent) {
    BigInteger magnitude = exact.abs();
    int lastBit = Math.max(magnitude.bitLength() + exponent - MANTISSA_BITS, MIN_EXPONENT);
    BigInteger kept = shifted(magnitude, exponent - lastBit);
    if (kept.signum() == 0) {
      return ZERO;
    }
    LongDouble number =
        kept.bitLength() + lastBit > MAX_EXPONENT ? INFINITE : new LongDouble(kept, lastBit);
    return exact.signum() < 0 ? number.negated() : number;
  }

  /** The integer that is nearest to magnitude × 2^bits; ties go to the even one. */
  private static BigInteger shifted(BigInteger magnitude, int bits) {
    BigInteger floor = magnitude.shiftLeft(bits);
    int half = -bits - 1;
    boolean roundsUp =
        bits < 0
            && magnitude.testBit(half)
            && (floor.testBit(0) || magnitude.getLowestSetBit() < half);
    return roundsUp ? floor.add(BigInteger.ONE) : floor;
  }
}
