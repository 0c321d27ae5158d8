package heartwood.raft.node;

import heartwood.raft.core.Quorum;
import heartwood.raft.core.RaftCore;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.Member;
import heartwood.raft.message.Message.StateDigest;
import heartwood.raft.message.NodeId;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects a node whose state differs from what the log should have produced. Causes are a command
 * that was not deterministic, a disk that lost or changed data, or bad memory. The majority can
 * also be wrong: a node that starts from an old copy of its disk can elect a leader that lacks a
 * write.
 *
 * <p>From time to time the leader sends the digest of its state to all members. A node with a
 * different digest at that index sends its own to all members and asks for theirs. So every
 * differing node hears from all others, even if it is the leader itself. A digest covers everything
 * before it, so if one check misses a difference, a later check finds it. If a majority agrees on a
 * different digest at the same index, this node fails. If no majority agrees, there is no way to
 * tell which state is correct, and all nodes continue.
 *
 * <p>A node checks its own stored state before it answers or counts a digest that differs. So a
 * damaged node is repaired instead of condemned. And damaged nodes cannot outvote an intact one:
 * only the leader's regular digest is sent unchecked, and one node is no majority.
 *
 * <p>Confined to the raft loop.
 *
 * <p>A leader that has diverged answers clients for up to a second before it stops.
 */
final class DivergenceCheck {
  private static final Logger logger = LoggerFactory.getLogger(DivergenceCheck.class);

  /** The minimum time between two log messages about differing states without a majority. */
  private static final int QUIET_TICKS = 60_000;

  /** After this many intervals without a mismatch, the next one needs a new check. */
  private static final int CHECKED_INTERVALS = 5;

  private final RaftNode node;
  private final NodeListener listener;
  private final DigestRing digests;
  private final Transport transport;
  private final int intervalTicks;
  private int ticks;
  private int ticksSinceWarning = QUIET_TICKS;

  /** A digest of an index that is not applied here yet, and its sender. */
  private @Nullable StateDigest early;

  private @Nullable NodeId earlyFrom;

  /** The index at which states differ, and the digests of the others there. */
  private long disputedIndex;

  private final Map<NodeId, Long> others = new HashMap<>();

  /** The digests that wait for the check of the own state. Not empty while that runs. */
  private final Map<NodeId, StateDigest> deferred = new TreeMap<>();

  /** For how many more intervals the last check counts. */
  private int checkedIntervals;

  DivergenceCheck(
      RaftNode node,
      NodeListener listener,
      DigestRing digests,
      Transport transport,
      int intervalTicks) {
    this.node = node;
    this.listener = listener;
    this.digests = digests;
    this.transport = transport;
    this.intervalTicks = intervalTicks;
  }

  void tick(int count) {
    ticksSinceWarning = Math.min(QUIET_TICKS, ticksSinceWarning + count);
    StateDigest waiting = early;
    NodeId from = earlyFrom;
    if (waiting != null && from != null && waiting.index() <= digests.lastIndex()) {
      early = null;
      compare(from, waiting);
    }
    ticks += count;
    if (ticks < intervalTicks) {
      return;
    }
    ticks = 0;
    checkedIntervals = Math.max(0, checkedIntervals - 1);
    if (node.isLeader()) {
      long index = digests.lastIndex();
      digests.at(index).ifPresent(digest -> sendToAll(index, digest, false));
    }
    if (!others.isEmpty()) {
      askSilentMembers();
    }
  }

  boolean needsTicks() {
    return early != null;
  }

  void onDigest(NodeId from, StateDigest received) {
    if (received.index() > digests.lastIndex()) {
      early = received;
      earlyFrom = from;
    } else {
      compare(from, received);
    }
  }

  private void compare(NodeId from, StateDigest received) {
    OptionalLong known = digests.at(received.index());
    if (known.isEmpty()) {
      return; // Too old, or before a snapshot. The leader will send a later one.
    }
    long own = known.getAsLong();
    if (own != received.digest()) {
      maybeWarn(from, received, own);
      if (checkedIntervals == 0) {
        defer(from, received);
        return;
      }
      checkedIntervals = CHECKED_INTERVALS;
    }
    if (received.isQuestion()) {
      send(from, received.index(), own, false);
    }
    if (disputedIndex != received.index()) {
      if (own == received.digest()) {
        return;
      }
      disputedIndex = received.index();
      others.clear();
      sendToAll(received.index(), own, true);
    }
    others.put(from, received.digest());
    if (own != received.digest()
        && Quorum.agrees(
            core().configuration(), each -> received.digest() == others.getOrDefault(each, own))) {
      node.fail(
          new DivergenceException(
              "the state of "
                  + core().self()
                  + " differs from that of a majority at index "
                  + received.index()
                  + ": digest "
                  + Long.toHexString(own)
                  + " (expected: "
                  + Long.toHexString(received.digest())
                  + "). This node may hold an acknowledged write that the others lack, if another"
                  + " node has started from an old copy of its disk. So keep its directory"));
    }
  }

  private void defer(NodeId from, StateDigest received) {
    boolean isChecking = !deferred.isEmpty();
    deferred.put(from, received);
    if (!isChecking) {
      listener.checkState(this::onSound);
    }
  }

  private void onSound() {
    checkedIntervals = CHECKED_INTERVALS;
    deferred.forEach(this::compare);
    deferred.clear();
  }

  /** A question or its reply may be lost, above all while a restarted node connects. */
  private void askSilentMembers() {
    OptionalLong own = digests.at(disputedIndex);
    for (Member member : core().configuration().members()) {
      NodeId id = member.id();
      if (own.isPresent() && !id.equals(core().self()) && !others.containsKey(id)) {
        send(id, disputedIndex, own.getAsLong(), true);
      }
    }
  }

  /**
   * Logs the mismatch at a limited rate. In a cluster of two voters a mismatch is never resolved,
   * so every check finds it again.
   */
  private void maybeWarn(NodeId from, StateDigest received, long own) {
    if (ticksSinceWarning >= QUIET_TICKS) {
      ticksSinceWarning = 0;
      logger.error(
          "state differs from another node's, asking all members index={} digest={} peer={}"
              + " peerDigest={}",
          received.index(),
          Long.toHexString(own),
          from,
          Long.toHexString(received.digest()));
    }
  }

  private void sendToAll(long index, long digest, boolean isQuestion) {
    Configuration configuration = core().configuration();
    for (Member member : configuration.members()) {
      if (!member.id().equals(core().self())) {
        send(member.id(), index, digest, isQuestion);
      }
    }
  }

  /** No message may name a term that is not durable. A question without an answer is repeated. */
  private void send(NodeId to, long index, long digest, boolean isQuestion) {
    if (!core().isWritingVote()) {
      transport.send(to, new StateDigest(core().currentTerm(), index, digest, isQuestion));
    }
  }

  private RaftCore core() {
    return node.core();
  }
}
