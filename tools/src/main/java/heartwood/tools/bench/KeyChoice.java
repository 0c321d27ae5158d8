package heartwood.tools.bench;

import java.util.SplittableRandom;

/** The distribution of requested keys. Not thread-safe. */
interface KeyChoice {
  /** The number of the next key, counted from 0. */
  long next(SplittableRandom random);

  /** The number of a key to insert. If the key count is fixed, this is an existing key. */
  default long added(SplittableRandom random) {
    return next(random);
  }

  /** Like {@link #next}, except that {@link #ycsb} favours recently inserted keys. */
  default long recent(SplittableRandom random) {
    return next(random);
  }

  /** Chooses all keys with equal probability. */
  static KeyChoice uniform(long keys) {
    return random -> random.nextLong(keys);
  }

  /**
   * Chooses a few keys much more often than the others: the key of rank n with a probability in
   * proportion to {@code 1 / n^0.99}, as in YCSB. The ranks are scattered over all keys.
   *
   * <p>Drawn by the method of Gray et al., "Quickly Generating Billion-Record Synthetic Databases",
   * SIGMOD 1994.
   */
  static KeyChoice zipf(long keys) {
    KeyChoice ranks = ranks(keys);
    return random -> Long.remainderUnsigned(scattered(ranks.next(random)), keys);
  }

  /** Chooses records as YCSB does: by {@link #zipf}, with inserts adding new records. */
  static KeyChoice ycsb(long keys) {
    KeyChoice popular = zipf(keys);
    KeyChoice ages = ranks(keys);
    return new KeyChoice() {
      private long count = keys;

      @Override
      public long next(SplittableRandom random) {
        return popular.next(random);
      }

      @Override
      public long added(SplittableRandom random) {
        return count++;
      }

      @Override
      public long recent(SplittableRandom random) {
        return count - 1 - ages.next(random);
      }
    };
  }

  private static KeyChoice ranks(long keys) {
    double skew = 0.99;
    double sum = 0;
    for (long rank = 1; rank <= keys; rank++) {
      sum += 1 / Math.pow((double) rank, skew);
    }
    double whole = sum;
    double ofTwo = 1 + Math.pow(0.5, skew);
    double power = 1 / (1 - skew);
    double eta = (1 - Math.pow(2.0 / keys, 1 - skew)) / (1 - ofTwo / whole);
    return random -> {
      double drawn = random.nextDouble();
      double share = drawn * whole;
      long rank =
          share < 1
              ? 0
              : share < ofTwo ? 1 : (long) (keys * Math.pow(eta * drawn - eta + 1, power));
      return Math.min(rank, keys - 1);
    };
  }

  /** Spreads neighbouring numbers: the last step of MurmurHash3. */
  private static long scattered(long number) {
    long mixed = (number ^ (number >>> 33)) * 0xff51afd7ed558ccdL;
    mixed = (mixed ^ (mixed >>> 33)) * 0xc4ceb9fe1a85ec53L;
    return mixed ^ (mixed >>> 33);
  }
}
