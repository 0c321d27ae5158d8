package heartwood.raft.node;

import heartwood.raft.core.RaftCore;
import heartwood.raft.message.NodeId;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays a leadership transfer until the successor can serve at once. Meanwhile the leader accepts
 * proposals, which it does not during the transfer itself. Confined to the raft loop.
 *
 * <p>A successor is ready if it answers, keeps up with the log, and is neither limping nor behind.
 * The transfer also waits for work that it would interrupt, such as a change of the members.
 */
final class PlannedTransfer {
  private static final Logger logger = LoggerFactory.getLogger(PlannedTransfer.class);

  private record Request(@Nullable NodeId target, long term, boolean isForced) {}

  private final RaftNode node;
  private final RaftCore core;
  private final int maxLagTicks;

  private BooleanSupplier isLeaderBusy = () -> false;
  private @Nullable Request request;
  private int ticksLeft;

  /** A recent commit index. Under load, no follower may ever have the current one. */
  private long recentCommitIndex;

  private int recentCommitTicks;

  /**
   * @param maxLagTicks a successor must have the entries that were committed this long ago
   */
  PlannedTransfer(RaftNode node, int maxLagTicks) {
    this.node = node;
    this.core = node.core();
    this.maxLagTicks = maxLagTicks;
  }

  /** See {@link RaftNode#planTransfer}. */
  void begin(@Nullable NodeId target, int patienceTicks, boolean isForced) {
    NodeId successor = successorFor(target);
    if (!core.isLeader() || core.isTransferring() || successor == null) {
      return;
    }
    boolean wasWaiting = isWaiting();
    request = new Request(target, core.currentTerm(), isForced);
    ticksLeft = patienceTicks;
    recentCommitIndex = core.commitIndex();
    recentCommitTicks = 0;
    if (isReady(successor)) {
      transferTo(successor);
    } else if (!wasWaiting) {
      logger.info("leadership transfer waits node={} successor={}", core.self(), successor);
    }
  }

  void delayWhile(BooleanSupplier isBusy) {
    isLeaderBusy = isBusy;
  }

  boolean isWaiting() {
    return request != null && core.isLeader() && request.term() == core.currentTerm();
  }

  void cancel() {
    request = null;
  }

  void tick() {
    Request waiting = request;
    if (waiting == null || !isWaiting() || core.isTransferring()) {
      return;
    }
    if (++recentCommitTicks > maxLagTicks) {
      recentCommitIndex = core.commitIndex();
      recentCommitTicks = 0;
    }
    NodeId successor = successorFor(waiting.target());
    boolean isOverdue = --ticksLeft <= 0;
    if (successor != null && (isReady(successor) || (isOverdue && waiting.isForced()))) {
      transferTo(successor);
    } else if (isOverdue) {
      cancel();
      logger.warn(
          "leadership transfer abandoned after waiting node={} successor={}",
          core.self(),
          successor);
    }
  }

  private @Nullable NodeId successorFor(@Nullable NodeId target) {
    if (target == null) {
      return core.bestSuccessor();
    }
    return core.configuration().isVoter(target) && !target.equals(core.self()) ? target : null;
  }

  private boolean isReady(NodeId successor) {
    return core.isAnswering(successor)
        && core.matchIndex(successor) >= recentCommitIndex
        && !core.isLimping(successor)
        && !core.isBehind(successor)
        && core.isConfigurationSettled()
        && !isLeaderBusy.getAsBoolean();
  }

  private void transferTo(NodeId successor) {
    cancel();
    node.transferLeadership(successor);
  }
}
