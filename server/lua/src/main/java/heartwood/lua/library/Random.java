package heartwood.lua.library;

/**
 * Generates the same random numbers that Redis gives to scripts, using POSIX lrand48. The seed is 0
 * unless the host or the script sets it. Confined to its run.
 */
public final class Random {
  private static final long MULTIPLIER = 0x5DEECE66DL;
  private static final long MASK = (1L << 48) - 1;

  private long state;

  public Random() {
    seed(0);
  }

  /** The low 32 bits act as in srand48. The next 16 vary the bits that srand48 leaves constant. */
  public void seed(long seed) {
    state = (seed << 16 | (0x330E ^ (seed >>> 32 & 0xffff))) & MASK;
  }

  /** Returns a number from 0 (inclusive) to 1 (exclusive). */
  double next() {
    state = state * MULTIPLIER + 0xB & MASK;
    return (double) ((state >>> 17) % Integer.MAX_VALUE) / Integer.MAX_VALUE;
  }
}
