package heartwood.engine.search.vector;

import heartwood.engine.search.schema.VectorOptions;
import heartwood.engine.search.schema.VectorOptions.ElementType;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Random;
import java.util.stream.IntStream;

/** Draws the vectors of one field. Confined to one thread. */
public final class RandomVectors {
  /** How the vectors lie. */
  public enum Shape {
    NORMAL,
    /** Few distinct numbers, so that distances tie and rounding loses nothing. */
    TIES,
    CLOSE,
    /** They differ only in their last bits. */
    ALMOST_EQUAL,
    FEW_LARGE,
    /** All have one scale, from the smallest numbers of the type to the largest. */
    SCALED,
    /** Each has a scale of its own. */
    MIXED
  }

  private final Random random;
  private final VectorOptions options;
  private final Shape shape;
  private final boolean isFloat;
  private final double commonScale;

  public RandomVectors(Random random, VectorOptions options, Shape shape) {
    this.random = random;
    this.options = options;
    this.shape = shape;
    isFloat = options.elementType() == ElementType.FLOAT32;
    commonScale = anyScale();
  }

  private double anyScale() {
    int reach = isFloat ? 150 : random.nextBoolean() ? 180 : 1075;
    return Math.scalb(1.0, Math.min(1023, random.nextInt(-reach, reach)));
  }

  public double[] next() {
    return next(shape == Shape.MIXED ? anyScale() : shape == Shape.SCALED ? commonScale : 1);
  }

  /** Sometimes a zero, tiny or huge vector. */
  public double[] nextOrOdd(int oneIn) {
    return random.nextInt(oneIn) > 0 ? next() : next(random.nextBoolean() ? 0 : anyScale());
  }

  private double[] next(double scale) {
    double max = isFloat ? Float.MAX_VALUE : Double.MAX_VALUE;
    return IntStream.range(0, options.dimensions())
        .mapToDouble(i -> Math.max(-max, Math.min(max, scale * number(i))))
        .toArray();
  }

  private double number(int coordinate) {
    double noise = random.nextDouble(-1, 1);
    return switch (shape) {
      case TIES -> random.nextInt(3) - 1;
      case CLOSE -> 1 + coordinate % 3 + noise / 100;
      case ALMOST_EQUAL -> 1.1 + coordinate % 3 + noise * (isFloat ? 1e-6 : 1e-14);
      case FEW_LARGE -> coordinate % 50 == 1 ? 40 * noise : noise;
      default -> noise;
    };
  }

  public byte[] bytes(double[] vector) {
    ByteBuffer bytes = ByteBuffer.allocate(options.vectorBytes()).order(ByteOrder.LITTLE_ENDIAN);
    for (double number : vector) {
      if (isFloat) {
        bytes.putFloat((float) number);
      } else {
        bytes.putDouble(number);
      }
    }
    return bytes.array();
  }
}
