package heartwood.server.dispatch.consensus;

import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.server.replication.apply.Sweeper;
import java.util.concurrent.TimeUnit;

/**
 * Decides when the next sweep may start. Ask only after the previous one was applied. Confined to
 * the apply thread.
 */
public final class SweepThrottle {
  /** For this long after a sweep, the next one waits for an entry that can carry it. */
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Sweeps may remove this part of a tight disk's headroom between two checkpoints. */
  private static final int HEADROOM_SHARE = 16;

  private final ReplicatedKeyspace state;
  private final Sweeper sweeper;

  /** The entry that a checkpoint must include, and the bytes that were swept up to it. */
  private long awaitedIndex;

  private long awaitedBytes;

  /** The number of sweeps at the last {@link #mayWait}, and when that method last saw it change. */
  private long sweepCount;

  private long sweptNanos;

  public SweepThrottle(ReplicatedKeyspace state) {
    this.state = state;
    this.sweeper = state.sweeper();
  }

  /**
   * Returns whether a tight disk has space for another sweep, and requests a checkpoint if not.
   * Removing rows needs space before it frees any: until a checkpoint is complete, it keeps the
   * rows that it overwrites. Many sweeps in one checkpoint could fill the disk, just when a user
   * deletes data to free it.
   */
  public boolean tryFit(long headroomBytes) {
    if (sweeper.sweptBytes() - awaitedBytes > headroomBytes / HEADROOM_SHARE) {
      awaitedBytes = sweeper.sweptBytes();
      awaitedIndex = state.appliedIndex();
    }
    if (state.durableIndex() >= awaitedIndex) {
      return true;
    }
    state.requestDurable();
    return false;
  }

  /** Whether a due sweep should wait for another entry, which saves an fsync on every node. */
  public boolean mayWait(long nowNanos) {
    if (sweepCount != sweeper.sweepCount()) {
      sweepCount = sweeper.sweepCount();
      sweptNanos = nowNanos;
    }
    return sweepCount > 0 && nowNanos - sweptNanos < PAUSE_NANOS && !sweeper.hasBacklog();
  }
}
