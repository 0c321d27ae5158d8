package heartwood.engine.search.vector;

import heartwood.engine.search.schema.VectorOptions;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The mean and the spread of a block's first vectors, by Welford's method. A poor sample makes the
 * bounds loose, but never wrong. Confined to one thread.
 */
public final class Sample {
  private static final int ROWS = 32;

  private final Points points;
  private final double[] mean;
  private final double[] squares;
  private int rowCount;
  private int pointCount;

  public Sample(VectorOptions options) {
    points = new Points(options);
    mean = new double[Points.width(options)];
    squares = new double[mean.length];
  }

  /** Returns whether it wants more rows. */
  public boolean add(ByteBuffer row) {
    double[] point = points.decode(row, 0);
    if (point != null) {
      double weight = 1.0 / ++pointCount;
      for (int i = 0; i < point.length; i++) {
        double deviation = point[i] - mean[i];
        mean[i] += deviation * weight;
        squares[i] += deviation * deviation * (1 - weight);
      }
    }
    return ++rowCount < ROWS;
  }

  double[] centre() {
    return mean.clone();
  }

  /** How many times wider than the average each coordinate varies, and at least 1. */
  double[] spreads() {
    double average = Arrays.stream(squares).sum() / squares.length + Points.MIN_SQUARE;
    return Arrays.stream(squares).map(each -> Math.max(1, Math.sqrt(each / average))).toArray();
  }
}
