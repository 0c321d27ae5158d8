package heartwood.engine.keyspace;

import java.util.stream.LongStream;

/**
 * The random numbers of a command (SplitMix64). Every node gets the same ones, because the entry
 * contains the seed. Confined to the thread of its keyspace.
 */
public final class CommandRandom {
  private static final long GOLDEN_GAMMA = 0x9e3779b97f4a7c15L;

  /** Below this bound, a reciprocal does not fit a signed number. */
  private static final int FIRST_RECIPROCAL = 3;

  /**
   * 2^64 - 1 divided by each small bound, rounded down. Sampling takes a number for each element,
   * and on many CPUs a division costs ten times as much as the rest of that.
   */
  private static final long[] RECIPROCALS =
      LongStream.rangeClosed(0, 1024).map(n -> Long.divideUnsigned(-1, Math.max(1, n))).toArray();

  private long state;

  /**
   * @param isIndependent false in old entries, where a command draws the numbers of the command
   *     before it, shifted by one
   */
  void begin(CommandContext context, boolean isIndependent) {
    state = context.seed() + context.revision() * GOLDEN_GAMMA;
    if (isIndependent) {
      state = next();
    }
  }

  public long next() {
    state += GOLDEN_GAMMA;
    long z = state;
    z = (z ^ z >>> 30) * 0xbf58476d1ce4e5b9L;
    z = (z ^ z >>> 27) * 0x94d049bb133111ebL;
    return z ^ z >>> 31;
  }

  /** A number from 0 to {@code bound - 1}. */
  public long next(long bound) {
    long number = next() >>> 1;
    if (bound < FIRST_RECIPROCAL || bound >= RECIPROCALS.length) {
      return Math.floorMod(number, bound);
    }
    // The quotient is right, or too low by one.
    long rest = number - bound * Math.multiplyHigh(number, RECIPROCALS[(int) bound]) - bound;
    return rest + (bound & (rest >> 63));
  }
}
