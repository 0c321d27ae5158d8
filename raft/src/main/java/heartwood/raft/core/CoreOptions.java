package heartwood.raft.core;

/**
 * The settings of the core. Immutable. Begin with {@link #DEFAULT}, and change what differs.
 *
 * @param electionTimeoutTicks a follower that hears from no leader for this long, plus a random
 *     part of up to the same length, starts an election (Raft §5.2)
 * @param heartbeatTicks how often a leader sends heartbeats; well below the election timeout
 * @param maxAppendBytes payload bytes in one AppendEntries: half a frame, so that the message fits
 *     into one frame even with the headers of many small entries
 * @param maxWindowBytes bytes that may be in flight to one follower
 * @param maxUncommittedBytes bytes that may wait for a majority; beyond that, proposals are
 *     rejected
 * @param maxHeldBytes how many bytes of entries the leader may hold back until the next tick from a
 *     follower that it does not need for a majority. If 0, every follower gets every entry at once
 */
public record CoreOptions(
    int electionTimeoutTicks,
    int heartbeatTicks,
    int maxAppendBytes,
    int maxWindowBytes,
    long maxUncommittedBytes,
    int maxHeldBytes) {
  public static final CoreOptions DEFAULT =
      new CoreOptions(30, 5, 1 << 19, 16 << 20, 256L << 20, 0);

  public CoreOptions {
    if (heartbeatTicks < 1 || electionTimeoutTicks < 2 * heartbeatTicks) {
      throw new IllegalArgumentException(
          "election timeout ticks: "
              + electionTimeoutTicks
              + " (expected: at least twice the heartbeat ticks, "
              + heartbeatTicks
              + ")");
    }
  }

  /**
   * A copy with a different election timeout and heartbeat interval. One method sets both, because
   * they are checked together.
   */
  public CoreOptions withTimes(int electionTimeoutTicks, int heartbeatTicks) {
    return new CoreOptions(
        electionTimeoutTicks,
        heartbeatTicks,
        maxAppendBytes,
        maxWindowBytes,
        maxUncommittedBytes,
        maxHeldBytes);
  }

  /** A copy with a different limit for AppendEntries. */
  public CoreOptions withMaxAppendBytes(int maxAppendBytes) {
    return new CoreOptions(
        electionTimeoutTicks,
        heartbeatTicks,
        maxAppendBytes,
        maxWindowBytes,
        maxUncommittedBytes,
        maxHeldBytes);
  }

  /** A copy with a different limit for bytes in flight to one follower. */
  public CoreOptions withMaxWindowBytes(int maxWindowBytes) {
    return new CoreOptions(
        electionTimeoutTicks,
        heartbeatTicks,
        maxAppendBytes,
        maxWindowBytes,
        maxUncommittedBytes,
        maxHeldBytes);
  }

  /** A copy with a different limit for uncommitted bytes. */
  public CoreOptions withMaxUncommittedBytes(long maxUncommittedBytes) {
    return new CoreOptions(
        electionTimeoutTicks,
        heartbeatTicks,
        maxAppendBytes,
        maxWindowBytes,
        maxUncommittedBytes,
        maxHeldBytes);
  }

  /** A copy with a different limit for entries that are held back until the next tick. */
  public CoreOptions withMaxHeldBytes(int maxHeldBytes) {
    return new CoreOptions(
        electionTimeoutTicks,
        heartbeatTicks,
        maxAppendBytes,
        maxWindowBytes,
        maxUncommittedBytes,
        maxHeldBytes);
  }
}
