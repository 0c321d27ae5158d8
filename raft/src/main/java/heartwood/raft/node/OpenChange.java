package heartwood.raft.node;

import heartwood.raft.core.Effect;
import heartwood.raft.core.RaftCore;
import org.jspecify.annotations.Nullable;

/**
 * A membership change that this node began and that is not complete yet. The core allows one at a
 * time. Confined to the raft loop.
 */
final class OpenChange {
  private final RaftCore core;
  private @Nullable Pending pending;

  private record Pending(long index, long term, ChangeRequest request) {}

  OpenChange(RaftCore core) {
    this.core = core;
  }

  void begin(Effect.Proposed first, ChangeRequest request) {
    pending = new Pending(first.index(), first.term(), request);
  }

  /**
   * Reports the outcome of the change once it is known, or once it can no longer be known.
   *
   * @param hasFailed whether this node has failed
   */
  void maybeEnd(boolean hasFailed) {
    Pending open = pending;
    if (open == null) {
      return;
    }
    // A compacted entry is committed. A leader's own entry stays in its log as long as it leads.
    boolean isOurs = !core.holds(open.index()) || core.termAt(open.index()) == open.term();
    boolean isCommitted = core.commitIndex() >= open.index() && isOurs;
    if (isCommitted && core.isConfigurationSettled() && core.currentTerm() == open.term()) {
      pending = null;
      open.request().done();
    } else if (!core.isLeader() || core.currentTerm() != open.term() || hasFailed) {
      pending = null;
      open.request().unknown();
    }
  }
}
