package heartwood.engine.types.string.hyperloglog;

/**
 * Estimates the number of elements from the registers of a {@link HyperLogLog}: the improved raw
 * estimator of Otmar Ertl, "New cardinality estimation algorithms for HyperLogLog sketches", 2017.
 * Stateless.
 */
final class CardinalityEstimate {
  private static final int REGISTERS = HyperLogLog.REGISTERS;
  private static final int MAX_RUN = HyperLogLog.HASH_BITS;
  private static final double ALPHA = 0.7213475204444817; // 1 / (2 ln 2)

  private CardinalityEstimate() {}

  static long of(byte[] registers) {
    // Neighbours are often equal. With a table for each of four, no increment waits for the last.
    int values = HyperLogLog.VALUES;
    int[] tables = new int[4 * values];
    for (int i = 0; i < REGISTERS; i += 4) {
      tables[registers[i]]++;
      tables[values + registers[i + 1]]++;
      tables[2 * values + registers[i + 2]]++;
      tables[3 * values + registers[i + 3]]++;
    }
    int[] counts = new int[values];
    for (int i = 0; i < tables.length; i++) {
      counts[i % values] += tables[i];
    }
    return ofCounts(counts);
  }

  /**
   * @param counts how many registers have each value
   */
  static long ofCounts(int[] counts) {
    double m = REGISTERS;
    double z = m * tau((m - counts[MAX_RUN + 1]) / m);
    for (int i = MAX_RUN; i >= 1; i--) {
      z = (z + counts[i]) * 0.5;
    }
    z += m * sigma(counts[0] / m);
    return Math.round(ALPHA * m * m / z);
  }

  /** x + Σ x^(2^k) 2^(k-1) for k ≥ 1. */
  private static double sigma(double fraction) {
    if (fraction == 1) {
      return Double.POSITIVE_INFINITY;
    }
    double x = fraction;
    double y = 1;
    double z = x;
    double former;
    do {
      x *= x;
      former = z;
      z += x * y;
      y += y;
    } while (former != z);
    return z;
  }

  /** (1 - x - Σ (1 - x^(2^-k))² 2^-k) / 3 for k ≥ 1. */
  private static double tau(double fraction) {
    if (fraction == 0 || fraction == 1) {
      return 0;
    }
    double x = fraction;
    double y = 1;
    double z = 1 - x;
    double former;
    do {
      x = Math.sqrt(x);
      former = z;
      y *= 0.5;
      z -= (1 - x) * (1 - x) * y;
    } while (former != z);
    return z / 3;
  }
}
