package heartwood.rdb;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;

/**
 * The formats in which RedisJSON stores arrays of numbers. It prints such a number with the fewest
 * digits that identify it in its format, so clients know it as 0.3, not 0.300048828125. Heartwood
 * stores the double that has those digits.
 *
 * <p>The JDK's own digits differ between its versions, so they are not used.
 */
public enum FloatType {
  FP16(10, -14, 65504),
  BF16(7, Float.MIN_EXPONENT, 0x1.fep127),
  FP32(23, Float.MIN_EXPONENT, Float.MAX_VALUE),
  FP64(52, Double.MIN_EXPONENT, Double.MAX_VALUE);

  /** About the cost of {@link #narrow}. */
  public static final int STEPS = 1000;

  private static final MathContext DOUBLE_DIGITS = new MathContext(17, RoundingMode.HALF_EVEN);

  private final int fractionBits;
  private final int minExponent;
  private final double max;

  FloatType(int fractionBits, int minExponent, double max) {
    this.fractionBits = fractionBits;
    this.minExponent = minExponent;
    this.max = max;
  }

  /** The number that this format shows for a finite value. Infinite if the value is too large. */
  public double narrow(double value) {
    if (this == FP64) {
      return value;
    }
    double rounded = round(Math.abs(value));
    return Math.copySign(
        rounded > max ? Double.POSITIVE_INFINITY : Double.parseDouble(text(rounded)), value);
  }

  private double round(double value) {
    int lastBit = Math.max(Math.getExponent(value), minExponent) - fractionBits;
    return Math.scalb(Math.rint(Math.scalb(value, -lastBit)), lastBit);
  }

  /** A finite value of this format without its sign, such as {@code 15e-1}. */
  String text(double magnitude) {
    // RedisJSON prints all digits of a whole number that has 16 bits.
    boolean isExact = this == FP64 || (this != FP32 && magnitude == Math.rint(magnitude));
    if (isExact || magnitude == 0) {
      BigDecimal digits = new BigDecimal(magnitude).round(DOUBLE_DIGITS).stripTrailingZeros();
      return digits.unscaledValue() + "e" + -digits.scale();
    }
    int exponent = (int) Math.floor(StrictMath.log10(magnitude));
    if (this == FP32 && magnitude >= Float.MIN_NORMAL) {
      exponent -= 5; // Six digits always survive, so a shorter form is among those of six.
    }
    for (; ; exponent--) { // Nine digits identify any float.
      String text = Math.round(magnitude / StrictMath.pow(10, exponent)) + "e" + exponent;
      if (round(Double.parseDouble(text)) == magnitude) {
        return text;
      }
    }
  }
}
