package heartwood.server.types.json.text;

/**
 * The formats in which RedisJSON stores arrays of numbers. It prints such a number with the fewest
 * digits that identify it in its format. Heartwood stores the double that has those digits.
 */
public enum FloatType {
  FP16(10, -14, 65504),
  BF16(7, Float.MIN_EXPONENT, 0x1.fep127),
  FP32(23, Float.MIN_EXPONENT, Float.MAX_VALUE),
  FP64(52, Double.MIN_EXPONENT, Double.MAX_VALUE);

  /** About the cost of {@link #narrow}. */
  public static final int STEPS = 1000;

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
    if (rounded > max) {
      return Math.copySign(Double.POSITIVE_INFINITY, value);
    }
    // RedisJSON prints all digits of a whole number that has 16 bits.
    boolean isKept = rounded == 0 || (this != FP32 && rounded == Math.rint(rounded));
    return Math.copySign(isKept ? rounded : shortest(rounded), value);
  }

  private double round(double value) {
    int lastBit = Math.max(Math.getExponent(value), minExponent) - fractionBits;
    return Math.scalb(Math.rint(Math.scalb(value, -lastBit)), lastBit);
  }

  private double shortest(double rounded) {
    ShortestDecimal all = ShortestDecimal.of(rounded);
    int dropped = 0;
    long unit = 1;
    for (; unit * 10 <= all.digits(); unit *= 10) {
      dropped++;
    }
    for (; unit > 1; unit /= 10, dropped--) {
      long digits = (all.digits() + unit / 2) / unit;
      double candidate = Double.parseDouble(digits + "e" + (all.exponent() + dropped));
      if (round(candidate) == rounded) {
        return candidate;
      }
    }
    return rounded;
  }
}
