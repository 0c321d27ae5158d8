package heartwood.server.keyspace;

/**
 * The random numbers of a command (SplitMix64). Every node gets the same ones, because the entry
 * contains the seed. Confined to the thread of its keyspace.
 */
public final class CommandRandom {
  private static final long GOLDEN_GAMMA = 0x9e3779b97f4a7c15L;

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
    return Math.floorMod(next() >>> 1, bound);
  }
}
