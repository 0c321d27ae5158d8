package heartwood.server.cluster.leadership;

import heartwood.raft.node.NodeClock;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** The limit on how long a command may wait for a leader. Thread-safe. */
public final class LeaderWait {
  private final NodeClock clock;
  private final LongSupplier maxMillis;

  public LeaderWait(NodeClock clock, LongSupplier maxMillis) {
    this.clock = clock;
    this.maxMillis = maxMillis;
  }

  public long maxMillis() {
    return maxMillis.getAsLong();
  }

  /** The present time, for {@link #isOver} later. */
  public long nowNanos() {
    return clock.monotonicNanos();
  }

  /** Whether a command that has waited since this time must fail. */
  public boolean isOver(long sinceNanos) {
    long maxNanos = TimeUnit.MILLISECONDS.toNanos(maxMillis.getAsLong());
    return clock.monotonicNanos() - sinceNanos >= maxNanos;
  }
}
