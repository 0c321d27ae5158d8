package heartwood.raft.node;

import java.util.concurrent.atomic.LongAdder;

/**
 * Counts how reads were made linearizable since the start. Thread-safe; the raft loop updates the
 * counters.
 */
public final class ReadCounters {
  private final LongAdder rounds = new LongAdder();
  private final LongAdder leaseReads = new LongAdder();
  private final LongAdder followerReads = new LongAdder();

  /** Completed rounds in which a majority confirmed this leader for its reads. */
  public long rounds() {
    return rounds.sum();
  }

  /** Reads that this leader answered under its lease, without a round. */
  public long leaseReads() {
    return leaseReads.sum();
  }

  /** Reads that this node answered as a follower, at an index from its leader. */
  public long followerReads() {
    return followerReads.sum();
  }

  void onRound() {
    rounds.increment();
  }

  void onLeaseReads(int count) {
    leaseReads.add(count);
  }

  void onFollowerReads(int count) {
    followerReads.add(count);
  }
}
