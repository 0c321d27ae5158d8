package heartwood.server.cluster.leadership;

import heartwood.raft.core.RaftCore;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.RaftNode;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership to a voter with a higher {@code leader-priority}, once that voter has been
 * fit for a while, and has had links with every voter that this node has. Elections ignore
 * priorities. Confined to the raft loop.
 *
 * <p>Each turn of a peer doubles the wait before its next one, until it has led for long. So a peer
 * that flaps, or fails whenever it leads, is soon left alone. Followers count the turns too,
 * because any of them may be the next leader.
 */
public final class LeaderPriority {
  private static final Logger logger = LoggerFactory.getLogger(LeaderPriority.class);

  private static final int MIN_WAIT_SECONDS = 30;
  private static final int MAX_WAIT_SECONDS = 32 * 60;

  /** After a peer has led for this long, its wait is the shortest again. */
  private static final int PROVEN_SECONDS = 10 * 60;

  /** After this node has led for this long, it is worth a reconnect of the Sentinel clients. */
  private static final int STABLE_SECONDS = 5;

  /** How long a transfer waits for a peer that has a backlog just then. */
  private static final int PATIENCE_SECONDS = 5;

  private static final class Peer {
    final NodeId id;
    int priority;
    int waitSeconds = MIN_WAIT_SECONDS;

    /** How long it has been a possible successor of this node, without a break. */
    int readySeconds;

    /** The term that the last transfer to it would begin. That turn is counted already. */
    long offeredTerm;

    Peer(NodeId id) {
      this.id = id;
    }

    void countTurn() {
      waitSeconds = Math.min(MAX_WAIT_SECONDS, 2 * waitSeconds);
    }
  }

  private final RaftNode node;
  private final IntSupplier ownPriority;
  private final Predicate<NodeId> isFit;
  private final int ticksPerSecond;
  private final Map<NodeId, Peer> peers = new TreeMap<>();
  private long ticks;

  /** The last term with a known leader, and how long that leader has been seen. */
  private long ledTerm;

  private long ledSeconds;

  /** The commit index of a second ago. Under load, no follower may ever have the current one. */
  private long earlierCommitIndex;

  /**
   * @param isFit whether a peer has just reported that it has no problem
   */
  public LeaderPriority(
      RaftNode node, IntSupplier ownPriority, Predicate<NodeId> isFit, int ticksPerSecond) {
    this.node = node;
    this.ownPriority = ownPriority;
    this.isFit = isFit;
    this.ticksPerSecond = ticksPerSecond;
  }

  public void heard(NodeId peer, int priority) {
    peers.computeIfAbsent(peer, Peer::new).priority = priority;
  }

  /** Whether this node is a stable leader, and has a higher priority than a peer. */
  public boolean outranks(NodeId other) {
    Peer peer = peers.get(other);
    return node.isLeader()
        && ledTerm == node.core().currentTerm()
        && ledSeconds >= STABLE_SECONDS
        && peer != null
        && peer.priority < ownPriority.getAsInt();
  }

  public void tick(int count) {
    ticks += count;
    if (ticks % ticksPerSecond >= count) {
      return;
    }
    observe(node.core().leader(), node.core().currentTerm());
    for (Peer peer : peers.values()) {
      peer.readySeconds = isReady(peer) ? peer.readySeconds + 1 : 0;
    }
    earlierCommitIndex = node.core().commitIndex();
    peers.values().stream()
        .filter(peer -> peer.readySeconds >= peer.waitSeconds)
        .max(Comparator.comparingInt(peer -> peer.priority))
        .ifPresent(this::transferTo);
  }

  private void observe(@Nullable NodeId leader, long term) {
    if (leader == null) {
      return;
    }
    ledSeconds = term == ledTerm ? ledSeconds + 1 : 0;
    ledTerm = term;
    Peer peer = peers.get(leader);
    if (peer == null) {
      return;
    }
    if (ledSeconds >= PROVEN_SECONDS) {
      peer.waitSeconds = MIN_WAIT_SECONDS;
    } else if (ledSeconds == 0 && peer.priority > 0 && term != peer.offeredTerm) {
      peer.countTurn();
    }
  }

  private boolean isReady(Peer peer) {
    RaftCore core = node.core();
    return core.isLeader()
        && peer.priority > ownPriority.getAsInt()
        && !core.isTransferring()
        && !node.isTransferPlanned()
        && core.isConfigurationSettled()
        && core.configuration().isVoter(peer.id)
        && core.matchIndex(peer.id) >= earlierCommitIndex
        && !core.isPoorlyLinked(peer.id)
        && isFit.test(peer.id);
  }

  private void transferTo(Peer peer) {
    logger.info(
        "transferring leadership to a preferred node successor={} priority={} waitedMs={}",
        peer.id,
        peer.priority,
        1000L * peer.readySeconds);
    peer.readySeconds = 0;
    peer.offeredTerm = node.core().currentTerm() + 1;
    peer.countTurn();
    node.planTransfer(peer.id, PATIENCE_SECONDS * ticksPerSecond, false);
  }
}
