package heartwood.engine.search.vector;

import heartwood.engine.search.schema.VectorOptions;
import heartwood.engine.search.schema.VectorOptions.ElementType;
import heartwood.engine.search.schema.VectorOptions.Metric;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * Decodes vectors into points: doubles, padded with zeros to a multiple of eight, and of length 1
 * for COSINE. Confined to one thread.
 */
public final class Points {
  /** Below this square of a length, no product of two squares overflows. */
  private static final double MAX_SQUARE = 1e100;

  /** Above this one, none underflows. */
  static final double MIN_SQUARE = 1e-100;

  private final VectorOptions options;
  private final float[] floats;
  private final double[] point;

  /** Space for the block that encodes a point. */
  final double[] scratch;

  public Points(VectorOptions options) {
    this.options = options;
    floats = new float[options.dimensions()];
    point = new double[width(options)];
    scratch = new double[point.length];
  }

  static int width(VectorOptions options) {
    return (options.dimensions() + 7) / 8 * 8;
  }

  /** The number of vectors in a row. */
  int count(@Nullable ByteBuffer row) {
    return row == null ? 0 : row.remaining() / options.vectorBytes();
  }

  /**
   * One vector of a row, valid until the next call. Null if it is so long or short that the
   * rounding errors of its distances have no bound.
   */
  public double @Nullable [] decode(ByteBuffer row, int position) {
    ByteBuffer bytes = row.slice().order(ByteOrder.LITTLE_ENDIAN);
    if (options.elementType() == ElementType.FLOAT32) {
      bytes.asFloatBuffer().get(position * floats.length, floats);
      for (int i = 0; i < floats.length; i++) {
        point[i] = floats[i];
      }
    } else {
      bytes.asDoubleBuffer().get(position * floats.length, point, 0, floats.length);
    }
    double square = product(point, point);
    boolean isCosine = options.metric() == Metric.COSINE;
    if (square > MAX_SQUARE || (isCosine && square < MIN_SQUARE)) {
      return null;
    }
    if (isCosine) {
      double factor = 1 / Math.sqrt(square);
      for (int i = 0; i < point.length; i++) {
        point[i] *= factor;
      }
    }
    return point;
  }

  /**
   * The inner product of two padded vectors. Four running sums let the CPU overlap the additions.
   * Their order must never change, because every node must compute the same bits of a distance.
   */
  public static double product(double[] left, double[] right) {
    double a = 0;
    double b = 0;
    double c = 0;
    double d = 0;
    for (int i = 0; i < left.length - 3; i += 4) {
      a += left[i] * right[i];
      b += left[i + 1] * right[i + 1];
      c += left[i + 2] * right[i + 2];
      d += left[i + 3] * right[i + 3];
    }
    return (a + b) + (c + d);
  }
}
