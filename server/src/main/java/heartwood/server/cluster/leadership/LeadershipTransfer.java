package heartwood.server.cluster.leadership;

import heartwood.raft.message.NodeId;
import heartwood.raft.node.RaftNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/**
 * Hands leadership to another node when this one should not lead, because its disk is full, because
 * it is stopping, or for a Sentinel failover.
 */
public final class LeadershipTransfer {
  /** Leaves most of a supervisor's 90 seconds for the last checkpoint. */
  private static final int MAX_SECONDS = 30;

  /** How long a stopping leader serves while no successor is ready. Then it takes the best one. */
  private static final int STOP_PATIENCE_SECONDS = 20;

  private final NodeId self;
  private final RaftNode node;
  private final LeadershipView leadership;
  private final Executor raftLoop;
  private final int ticksPerSecond;

  /** Confined to the raft loop. */
  private final SuccessorSearch successors = new SuccessorSearch();

  public LeadershipTransfer(
      NodeId self,
      RaftNode node,
      LeadershipView leadership,
      Executor raftLoop,
      int ticksPerSecond) {
    this.ticksPerSecond = ticksPerSecond;
    this.self = self;
    this.node = node;
    this.leadership = leadership;
    this.raftLoop = raftLoop;
  }

  /**
   * Makes another node take over while this one has no disk space. Called on the raft loop, once a
   * tick.
   */
  public void giveWay(boolean isDiskLow) {
    if (!isDiskLow || !node.isLeader()) {
      successors.reset();
      return;
    }
    List<NodeId> others = new ArrayList<>(node.core().configuration().voters());
    others.remove(self);
    NodeId successor = successors.tick(others, this::rank);
    if (successor != null) {
      node.transferLeadership(successor);
    }
  }

  /**
   * Makes the best voter that is up take over, if it becomes ready in time. Called on the raft
   * loop.
   */
  public void handOver(Predicate<NodeId> isUp, int patienceTicks) {
    node.core().configuration().voters().stream()
        .filter(voter -> maySucceed(voter, isUp))
        .max(Comparator.comparingLong(this::rank))
        .ifPresent(voter -> node.planTransfer(voter, patienceTicks, false));
  }

  /** A voter that lacks a link is asked late, and one that is behind last. */
  private long rank(NodeId voter) {
    if (node.core().isBehind(voter)) {
      return -2;
    }
    return node.core().isPoorlyLinked(voter) ? -1 : node.core().matchIndex(voter);
  }

  /**
   * Makes another node take over because this one is stopping. Blocks until this node no longer
   * leads, or until Raft abandons the transfer, which it does later on slow disks. This node serves
   * while it waits for a successor to become ready. Must not be called on the raft loop.
   *
   * @param isConnected whether a peer can be reached; called on the raft loop
   * @return false if this node still leads although there are others
   */
  public boolean beforeTheEnd(Predicate<NodeId> isConnected) {
    if (!leadership.present().isSelf() || node.status().configuration().voters().size() == 1) {
      return true;
    }
    CountDownLatch lost = new CountDownLatch(1);
    Runnable look =
        () -> {
          if (!leadership.present().isSelf()) {
            lost.countDown();
          }
        };
    leadership.onChange(look);
    look.run(); // Leadership may have changed before the listener was added.
    raftLoop.execute(() -> node.planTransfer(null, STOP_PATIENCE_SECONDS * ticksPerSecond, true));
    try {
      for (int seconds = 1; !lost.await(1, TimeUnit.SECONDS); seconds++) {
        if (seconds >= MAX_SECONDS
            || !CompletableFuture.supplyAsync(() -> maySucceed(isConnected), raftLoop)
                .get(1, TimeUnit.SECONDS)) {
          break;
        }
      }
      return lost.getCount() == 0;
    } catch (ExecutionException | TimeoutException loopIsStuck) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private boolean maySucceed(Predicate<NodeId> isConnected) {
    return (node.core().isTransferring() || node.isTransferPlanned())
        && node.core().configuration().voters().stream()
            .anyMatch(voter -> maySucceed(voter, isConnected));
  }

  private boolean maySucceed(NodeId voter, Predicate<NodeId> isUp) {
    return !voter.equals(self) && isUp.test(voter) && !node.core().isLimping(voter);
  }
}
