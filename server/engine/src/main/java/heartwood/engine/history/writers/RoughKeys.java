package heartwood.engine.history.writers;

/**
 * Tells many writes of a few keys from writes of many keys, in 128 bits. Each key sets one bit.
 * Confined to one thread.
 */
final class RoughKeys {
  /** About 150 distinct keys set this many bits. From here on, the keys count as many. */
  private static final int MANY_BITS = 88;

  private long low;
  private long high;

  void add(long hash) {
    if (hash < 0) {
      low |= 1L << hash;
    } else {
      high |= 1L << hash;
    }
  }

  void addAll(RoughKeys other) {
    low |= other.low;
    high |= other.high;
  }

  /** A guess of the number of keys: the number of writes, if the keys are many. */
  long guess(long writeCount) {
    int bits = Long.bitCount(low) + Long.bitCount(high);
    return bits >= MANY_BITS ? writeCount : Math.min(writeCount, 2L * bits);
  }
}
