package heartwood.server.dispatch.client;

/**
 * Decides whether the leader does a dry run of a client's lone write while the log is busy. There,
 * a no-op shares its entry and costs little, so dry runs pay only if most of them find one.
 * Confined to the raft loop.
 */
public final class NoOpOdds {
  /** A real write raises the penalty by this much, and a no-op lowers it by one. */
  private static final int MISS_WEIGHT = 4;

  private static final int MAX_PENALTY = 2 * MISS_WEIGHT;
  private static final int WRITES_A_SAMPLE = 32;

  /**
   * Invariant: from 0 to {@link #MAX_PENALTY}, at which only one write in {@link #WRITES_A_SAMPLE}
   * gets a dry run.
   */
  private int penalty;

  private int sampledWriteCount;

  /** Whether the client's next lone write gets a dry run. To be called once for each. */
  public boolean isWorthADryRun() {
    return penalty < MAX_PENALTY || ++sampledWriteCount % WRITES_A_SAMPLE == 0;
  }

  public void onDryRunEnded(boolean isNoOp) {
    penalty = isNoOp ? Math.max(0, penalty - 1) : Math.min(MAX_PENALTY, penalty + MISS_WEIGHT);
  }
}
