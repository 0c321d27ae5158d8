package heartwood.resp;

import java.math.BigInteger;

/**
 * The decimal {@code digits × 10^exponent} with the fewest digits that reads back as a given
 * double. Of several, it is the closest. The digits do not end with 0. Immutable.
 */
public record ShortestDecimal(long digits, int exponent) {
  /*
   * This is the algorithm of R. Giulietti, "The Schubfach way to render doubles" (2021).
   *
   * The reals that round to a double form an interval. Scale it by a power of ten so that its width
   * is between 1 and 10. Then it contains at least one integer, and at most one multiple of ten.
   * That multiple is the result if it exists. Otherwise the result is a neighbour of the double.
   *
   * The paper proves that 126 bits of each power of ten decide all comparisons correctly, if the
   * products are rounded to odd. All values are multiplied by 4, so that the bounds are integers.
   */
  private static final int MIN_SCALE = -324;
  private static final int MAX_SCALE = 292;
  private static final int MIN_BINARY_EXPONENT = -1074;
  private static final long HIDDEN_BIT = 1L << 52;
  private static final long LOW_63_BITS = Long.MAX_VALUE;

  /** Multiples of 2^-41. */
  private static final long LOG10_OF_2 = 661_971_961_083L;

  private static final long LOG10_OF_THREE_QUARTERS = -274_743_187_321L;

  /** A power of ten, rounded up: {@code (high × 2^63 + low) × 2^(log2 - 125)}. */
  private record Power(long high, long low, int log2) {
    static Power of(int exponent) {
      BigInteger ten = BigInteger.TEN.pow(Math.abs(exponent));
      int log2 = exponent >= 0 ? ten.bitLength() - 1 : -ten.bitLength();
      BigInteger bits =
          (exponent >= 0 ? ten.shiftLeft(125 - log2) : BigInteger.TWO.pow(125 - log2).divide(ten))
              .add(BigInteger.ONE);
      return new Power(bits.shiftRight(63).longValue(), bits.longValue() & LOW_63_BITS, log2);
    }

    /** The product with {@code value × 2^exponent}, as an integer that is odd if it is inexact. */
    long times(long value, int exponent) {
      long shifted = value << (exponent + log2 + 2);
      long fraction = ((high * shifted) >>> 1) + Math.multiplyHigh(low, shifted);
      long whole = Math.multiplyHigh(high, shifted) + (fraction >>> 63);
      return whole | ((fraction & LOW_63_BITS) == 0 ? 0 : 1);
    }
  }

  /** {@code 10^-scale} for each scale. */
  private static final Power[] POWERS = new Power[MAX_SCALE - MIN_SCALE + 1];

  static {
    for (int scale = MIN_SCALE; scale <= MAX_SCALE; scale++) {
      POWERS[scale - MIN_SCALE] = Power.of(-scale);
    }
  }

  /**
   * @param value finite and above 0
   */
  public static ShortestDecimal of(double value) {
    long bits = Double.doubleToRawLongBits(value);
    int biased = (int) (bits >>> 52);
    long mantissa = (bits & (HIDDEN_BIT - 1)) | (biased == 0 ? 0 : HIDDEN_BIT);
    int exponent = Math.max(biased, 1) - 1 + MIN_BINARY_EXPONENT;
    // Below a power of two, doubles are twice as dense.
    boolean isUneven = mantissa == HIDDEN_BIT && exponent > MIN_BINARY_EXPONENT;
    int scale = (int) ((exponent * LOG10_OF_2 + (isUneven ? LOG10_OF_THREE_QUARTERS : 0)) >> 41);
    Power power = POWERS[scale - MIN_SCALE];
    long excluded = mantissa & 1; // A tie rounds to the even neighbour.
    long min = power.times(4 * mantissa - (isUneven ? 1 : 2), exponent) + excluded;
    long max = power.times(4 * mantissa + 2, exponent) - excluded;
    long exact = power.times(4 * mantissa, exponent);

    long floor = exact >> 2;
    long tens = floor - floor % 10;
    if (tens > 0 && min <= 4 * tens) {
      return stripped(tens, scale);
    }
    if (tens > 0 && 4 * (tens + 10) <= max) {
      return stripped(tens + 10, scale);
    }
    long aboveHalf = exact - (4 * floor + 2);
    boolean isFloorCloser = aboveHalf < 0 || (aboveHalf == 0 && floor % 2 == 0);
    boolean isFloor = min <= 4 * floor && (isFloorCloser || 4 * (floor + 1) > max);
    return stripped(isFloor ? floor : floor + 1, scale);
  }

  private static ShortestDecimal stripped(long digits, int exponent) {
    while (digits % 10 == 0) {
      digits /= 10;
      exponent++;
    }
    return new ShortestDecimal(digits, exponent);
  }
}
