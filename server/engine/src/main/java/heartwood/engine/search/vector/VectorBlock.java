package heartwood.engine.search.vector;

import heartwood.engine.search.schema.VectorOptions;
import heartwood.engine.search.schema.VectorOptions.Metric;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Up to 1,024 rounded vectors, which give lower bounds of their distances to a target. Several
 * threads may read it while none writes.
 */
public final class VectorBlock {
  /*
   * A point is stored as   centre + rounded + error,   rounded[i] = step * spreads[i] * code[i].
   *
   * A code is from -127 to 127. Of the error, only the length is kept. Embeddings often share a
   * large mean, or have a few wide coordinates. Without the block's centre and spreads, those would
   * use up the eight bits.
   *
   * With u = target - share * centre, the product u . rounded is computed in integers. That rounds
   * u too, and Cauchy-Schwarz bounds the effect. Then:
   *
   *   L2      share = 1, and |target - point| >= |u - rounded| - |error|
   *   COSINE  half of L2, because all points have the length 1
   *   IP      the share makes u shortest, and target . point is at most
   *           target . centre + share * centre . (point - centre) + u . rounded + |u| |error|
   *
   * A bound must also hold for the distance as doubles compute it. A sum of 32,768 products is off
   * by less than 4e-12 of the product of the lengths, here and there. SLACK covers that many times,
   * and TINY covers underflow. Points excludes overflow.
   */
  private static final double SLACK = 1e-9;
  private static final double TINY = 1e-90;

  private static final int MAX_CODE = 127;
  private static final int BIAS = 128;
  private static final int BIASES = 0x80808080;

  /** The target's integers add up to about this, so that a product with codes fits into an int. */
  private static final int WEIGHT_SUM = 1 << 24;

  private static final int MAX_VECTORS = 1024;

  /** The collector cannot take a block while a search reads it, so a block must be small. */
  private static final int MAX_CODE_BYTES = 1536 * MAX_VECTORS;

  /** For fewer than one in so many vectors, a scalar loop beats SIMD over all of them. */
  private static final int SPARSE_SHARE = 4;

  // In place of an error's length.
  private static final double UNBOUNDED = -1;
  private static final double DELETED = -2;

  private final VectorOptions options;
  private final double[] centre;
  private final double[] spreads;
  private final double[] inverseSpreads;

  /** Column c has the biased codes 4c to 4c + 3 of each vector, from the lowest byte up. */
  private final int[][] columns;

  /** The document of each vector, ascending. A document may have several. */
  private long[] numbers = {};

  private double[] steps = {};
  private double[] roundedLengths = {};
  private double[] errorLengths = {};
  private double[] centreProducts = {};
  private int count;

  public VectorBlock(VectorOptions options, Sample sample) {
    this.options = options;
    centre = sample.centre();
    spreads = sample.spreads();
    inverseSpreads = Arrays.stream(spreads).map(spread -> 1 / spread).toArray();
    columns = new int[centre.length / 4][0];
    resize(capacity(options));
  }

  /** The most vectors in a block. */
  public static int capacity(VectorOptions options) {
    return Math.min(MAX_VECTORS, MAX_CODE_BYTES / Points.width(options));
  }

  /** About the memory of a block with so many vectors. */
  public static long bytes(VectorOptions options, long vectorCount) {
    long width = Points.width(options);
    return vectorCount * (width + 5 * Long.BYTES) + 30 * width + 1024;
  }

  long bytes() {
    return bytes(options, count);
  }

  /** A block that has refused a document is never small. */
  boolean isSmall() {
    return count <= capacity(options) / 2;
  }

  long[] numbers() {
    return numbers;
  }

  /** Appends a document, unless the block is full. */
  public boolean tryAdd(long number, ByteBuffer row, Points points) {
    boolean isTooMany = points.count(row) > numbers.length / 2;
    int added = isTooMany ? 1 : points.count(row);
    if (count + added > numbers.length) {
      return false;
    }
    for (int i = 0; i < added; i++) {
      numbers[count] = number;
      encode(count++, isTooMany ? null : points.decode(row, i), points.scratch);
    }
    return true;
  }

  /** Frees the unused space, after the last document. */
  void trim() {
    if (count < numbers.length) {
      resize(count);
    }
  }

  private void resize(int length) {
    Arrays.setAll(columns, column -> Arrays.copyOf(columns[column], length));
    numbers = Arrays.copyOf(numbers, length);
    steps = Arrays.copyOf(steps, length);
    roundedLengths = Arrays.copyOf(roundedLengths, length);
    errorLengths = Arrays.copyOf(errorLengths, length);
    centreProducts = Arrays.copyOf(centreProducts, length);
  }

  /** How many vectors {@link #replace} can store for a document. */
  int placesOf(long number) {
    return firstFrom(numbers, number + 1) - firstFrom(numbers, number);
  }

  void replace(long number, @Nullable ByteBuffer row, Points points) {
    int first = firstFrom(numbers, number);
    Arrays.fill(errorLengths, first, first + placesOf(number), DELETED);
    for (int i = 0; row != null && i < points.count(row); i++) {
      encode(first + i, points.decode(row, i), points.scratch);
    }
  }

  /** The first position in ascending numbers that has this number or a higher one. */
  public static int firstFrom(long[] numbers, long number) {
    int found = Arrays.binarySearch(numbers, number);
    while (found > 0 && numbers[found - 1] == number) {
      found--;
    }
    return found < 0 ? -found - 1 : found;
  }

  /** Overwrites the point, but keeps its padding. Short loops let the compiler use SIMD. */
  private void encode(int position, double @Nullable [] point, double[] scratch) {
    if (point == null) {
      errorLengths[position] = UNBOUNDED;
      return;
    }
    subtract(point, centre);
    centreProducts[position] = options.metric() == Metric.IP ? Points.product(centre, point) : 0;
    multiply(point, inverseSpreads, 1, scratch);
    steps[position] = widest(scratch) / MAX_CODE;
    round(scratch, 1 / steps[position]);
    for (int i = 0; i < columns.length; i++) {
      columns[i][position] = wordOf(scratch, 4 * i);
    }
    multiply(scratch, spreads, steps[position], scratch);
    subtract(point, scratch);
    roundedLengths[position] = Math.sqrt(Points.product(scratch, scratch));
    errorLengths[position] = Math.sqrt(Points.product(point, point)) * (1 + SLACK);
  }

  private static void subtract(double[] from, double[] other) {
    for (int i = 0; i < from.length; i++) {
      from[i] -= other[i];
    }
  }

  private static void multiply(double[] left, double[] right, double factor, double[] result) {
    for (int i = 0; i < result.length; i++) {
      result[i] = left[i] * right[i] * factor;
    }
  }

  private static double widest(double[] point) {
    double widest = TINY;
    for (double number : point) {
      if (Math.abs(number) > widest) {
        widest = Math.abs(number);
      }
    }
    return widest;
  }

  private static void round(double[] point, double factor) {
    for (int i = 0; i < point.length; i++) {
      point[i] = nearestInteger(point[i] * factor);
    }
  }

  private static int wordOf(double[] codes, int first) {
    double sum =
        codes[first]
            + 0x1p8 * codes[first + 1]
            + 0x1p16 * codes[first + 2]
            + 0x1p24 * codes[first + 3];
    return (int) sum + BIASES;
  }

  /** Like Math.rint for small numbers, which only the optimizing compiler makes fast. */
  private static double nearestInteger(double number) {
    return (number + 0x1.8p52) - 0x1.8p52;
  }

  /** A lower bound of the distance at each position. It is NaN for a deleted vector. */
  double[] bounds(double[] target, int[] positions) {
    Target seen = new Target(target);
    int[] sums = products(seen.weights, positions);
    double[] bounds = new double[positions.length];
    for (int i = 0; i < bounds.length; i++) {
      bounds[i] = seen.bound(positions[i], sums[positions[i]]);
    }
    return bounds;
  }

  /**
   * The products of weights and codes, for at least these positions. A byte is (word >>> 8k) less
   * 256 times (word >>> 8k + 8), so adjusted weights save the masks. Overflows cancel out.
   */
  private int[] products(int[] weights, int[] positions) {
    int[] sums = new int[count];
    int[] adjusted = weights.clone();
    int total = 0;
    for (int i = 0; i < weights.length; i++) {
      adjusted[i] -= (i & 3) == 0 ? 0 : weights[i - 1] << 8;
      total += weights[i];
    }
    Arrays.fill(sums, -BIAS * total);
    for (int i = 0; i < columns.length; i += 2) {
      if (positions.length < count / SPARSE_SHARE) {
        addSome(sums, columns[i], columns[i + 1], adjusted, 4 * i, positions);
      } else {
        addAll(sums, columns[i], columns[i + 1], adjusted, 4 * i);
      }
    }
    return sums;
  }

  /**
   * The loop has only ints, one index and no reduction, so that JDK 17 compiles it to SIMD. It
   * waits for memory, and two columns at a time overlap their cache misses. Measure each change:
   * with two calls of {@link #weigh}, JDK 17 takes over twice as long.
   */
  private static void addAll(int[] sums, int[] left, int[] right, int[] weights, int first) {
    int a = weights[first];
    int b = weights[first + 1];
    int c = weights[first + 2];
    int d = weights[first + 3];
    int e = weights[first + 4];
    int f = weights[first + 5];
    int g = weights[first + 6];
    int h = weights[first + 7];
    for (int i = 0; i < sums.length; i++) {
      int x = left[i];
      int y = right[i];
      sums[i] +=
          x * a
              + (x >>> 8) * b
              + (x >>> 16) * c
              + (x >>> 24) * d
              + y * e
              + (y >>> 8) * f
              + (y >>> 16) * g
              + (y >>> 24) * h;
    }
  }

  private static void addSome(
      int[] sums, int[] left, int[] right, int[] weights, int at, int[] positions) {
    for (int i : positions) {
      sums[i] +=
          weigh(left[i], weights[at], weights[at + 1], weights[at + 2], weights[at + 3])
              + weigh(right[i], weights[at + 4], weights[at + 5], weights[at + 6], weights[at + 7]);
    }
  }

  private static int weigh(int word, int a, int b, int c, int d) {
    return word * a + (word >>> 8) * b + (word >>> 16) * c + (word >>> 24) * d;
  }

  /** A target, relative to this block's centre and rounded to integers. */
  private final class Target {
    final int[] weights = new int[centre.length];
    private final double centreProduct;
    private final double centreLength;
    private final double wholeLength;
    private final double share;
    private final double length;
    private final double step;
    private final double errorLength;

    Target(double[] target) {
      double centreSquare = Points.product(centre, centre);
      centreProduct = Points.product(target, centre);
      centreLength = Math.sqrt(centreSquare);
      wholeLength = Math.sqrt(Points.product(target, target));
      share =
          options.metric() == Metric.IP ? centreProduct / (centreSquare + Points.MIN_SQUARE) : 1;
      double square = 0;
      double sum = TINY;
      for (int i = 0; i < target.length; i++) {
        double u = target[i] - share * centre[i];
        square += u * u;
        sum += Math.abs(u * spreads[i]);
      }
      length = Math.sqrt(square);
      step = sum / WEIGHT_SUM;
      double inverseStep = 1 / step;
      for (int i = 0; i < target.length; i++) {
        double u = target[i] - share * centre[i];
        weights[i] = (int) nearestInteger(u * spreads[i] * inverseStep);
      }
      errorLength = step / 2 * Math.sqrt(target.length);
    }

    double bound(int position, int sum) {
      double error = errorLengths[position];
      if (error < 0) {
        return error == DELETED ? Double.NaN : Double.NEGATIVE_INFINITY;
      }
      double rounded = roundedLengths[position];
      double product = step * steps[position] * sum + errorLength * rounded + TINY;
      if (options.metric() == Metric.IP) {
        double slack = length * error + SLACK * wholeLength * (centreLength + rounded + error);
        return 1 - (centreProduct + share * centreProducts[position] + product + slack);
      }
      double square = (length * length + rounded * rounded) * (1 - SLACK) - 2 * product;
      double gap = square > error * error ? Math.sqrt(square) - error : 0;
      double bound = gap * gap * (1 - SLACK) - TINY;
      return options.metric() == Metric.L2 ? bound : bound / 2 - SLACK;
    }
  }
}
