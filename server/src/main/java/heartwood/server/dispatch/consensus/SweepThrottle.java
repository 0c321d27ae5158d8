package heartwood.server.dispatch.consensus;

import heartwood.server.replication.apply.ReplicatedKeyspace;

/**
 * Decides when the next sweep may start. Removing rows needs disk space before it frees any: until
 * a checkpoint is complete it keeps the rows that it overwrites, so that a crash can undo it. Many
 * sweeps in one checkpoint could fill a disk that is nearly full, just when a user deletes data to
 * make room. On such a disk each sweep waits until a checkpoint has written the last one. Confined
 * to the apply thread.
 */
public final class SweepThrottle {
  private final ReplicatedKeyspace state;
  private boolean hasSwept;

  /** The last sweep is the entry at this index or an earlier one. */
  private long sweptIndex;

  public SweepThrottle(ReplicatedKeyspace state) {
    this.state = state;
  }

  /**
   * Returns true if the caller must start a sweep now. Must be called only after the previous sweep
   * was applied.
   */
  public boolean tryBegin(boolean isDiskTight, boolean isWanted) {
    if (hasSwept) {
      hasSwept = false;
      sweptIndex = state.appliedIndex();
    }
    if (isDiskTight && state.durableIndex() < sweptIndex) {
      state.requestDurable();
      return false;
    }
    hasSwept = isWanted || state.sweeper().wantsSweep();
    return hasSwept;
  }
}
