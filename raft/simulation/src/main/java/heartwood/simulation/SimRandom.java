package heartwood.simulation;

import heartwood.raft.core.SplitMix64;

/** Random values from the seed, in the forms that faults need. Confined to the simulation. */
public final class SimRandom {
  private final SplitMix64 random;

  public SimRandom(long seed) {
    random = new SplitMix64(seed);
  }

  public long nextLong() {
    return random.nextLong();
  }

  public int below(int bound) {
    return random.nextInt(bound);
  }

  /** A number from {@code low} to {@code high}, both included. */
  public long between(long low, long high) {
    return low + Long.remainderUnsigned(random.nextLong(), high - low + 1);
  }

  public boolean chance(double probability) {
    return probability > 0 && (random.nextLong() >>> 11) * 0x1.0p-53 < probability;
  }

  /** A random number that is usually small but can reach the limit, like a real delay. */
  public long skewedUpTo(long limit) {
    long high = limit >>> random.nextInt(6);
    return high == 0 ? 0 : between(0, high);
  }
}
