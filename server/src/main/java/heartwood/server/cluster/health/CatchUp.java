package heartwood.server.cluster.health;

/**
 * Whether a node holds its leader's data: it must apply in time what the leader has applied. Its
 * own commit index cannot show that, because it ends where its log does. With that index instead of
 * the leader's, this class finds a backlog of unapplied entries. Confined to the raft loop.
 */
final class CatchUp {
  static final long UNKNOWN = Long.MAX_VALUE;

  private final int maxTicks;

  /** The index that the node must reach next, and for how long it has tried. */
  private long targetIndex = UNKNOWN;

  private long ticks;

  /** A node that has just started is behind until it has shown otherwise. */
  private boolean isBehind = true;

  CatchUp(int maxTicks) {
    this.maxTicks = maxTicks;
  }

  /**
   * @param leaderIndex what the leader has last reported, or {@link #UNKNOWN}
   */
  void tick(long appliedIndex, long leaderIndex) {
    targetIndex = Math.min(targetIndex, leaderIndex);
    if (appliedIndex >= targetIndex) {
      // After a long wait the target is old, so the node must also reach the next one.
      isBehind = ticks > maxTicks;
      targetIndex = leaderIndex;
      ticks = 0;
    } else if (++ticks > maxTicks) {
      isBehind = true;
    }
  }

  boolean needsTicks() {
    return isBehind || ticks > 0;
  }

  boolean isBehind() {
    return isBehind;
  }
}
