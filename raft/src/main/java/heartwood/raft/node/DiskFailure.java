package heartwood.raft.node;

import heartwood.raft.core.Input;
import heartwood.raft.core.RaftCore;
import heartwood.raft.log.LogException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shuts a node down in an orderly way when its log cannot be written. Confined to the raft loop.
 *
 * <p>Nothing is written any more. But a leader can still ask another voter to take over. In the
 * meantime the other nodes may commit what was proposed here, and this node can still report that.
 * Messages that depend on the failed write are never sent, because the disk remains marked as busy.
 */
final class DiskFailure {
  private static final Logger logger = LoggerFactory.getLogger(DiskFailure.class);

  private final RaftNode node;
  private final OpenProposals proposals;
  private final int patienceTicks;

  /**
   * The exception that the log threw, or null. Once it is set, a leader keeps running only to
   * transfer leadership.
   */
  private @Nullable LogException failure;

  private int ticksSinceFailure;

  /**
   * @param patienceTicks how long to wait for the outcome of this node's proposals
   */
  DiskFailure(RaftNode node, OpenProposals proposals, int patienceTicks) {
    this.node = node;
    this.proposals = proposals;
    this.patienceTicks = patienceTicks;
  }

  void onFailure(LogException thrown) {
    failure = thrown;
    RaftCore core = node.core();
    if (core.isLeader() && !node.hasFailed()) {
      logger.error(
          "log write failed, transferring leadership and stopping node={}", core.self(), thrown);
      node.step(new Input.TransferLeadership(null));
    }
    maybeStop();
  }

  /** Called each tick. Stops the node once there is nothing left to hand over or to report. */
  void maybeStop() {
    LogException thrown = failure;
    if (thrown != null && !node.hasFailed()) {
      RaftCore core = node.core();
      boolean isDone = !core.isLeader() && proposals.isEmpty();
      boolean isAlone = !core.isTransferring() && core.isLeader();
      if (isDone || isAlone || ticksSinceFailure++ > patienceTicks) {
        node.fail(thrown);
      }
    }
  }
}
