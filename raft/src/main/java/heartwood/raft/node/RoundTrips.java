package heartwood.raft.node;

import heartwood.raft.core.Quorum;
import heartwood.raft.core.RaftCore;
import heartwood.raft.message.Message;
import heartwood.raft.message.NodeId;
import java.util.HashMap;
import java.util.Map;

/**
 * Measures the round trips to peers: a leader by its heartbeats, and a follower by its requests for
 * a read index. Confined to the raft loop, except where a method says any thread.
 *
 * <p>A busy node answers late, so the distance to a peer is the shortest round trip of the last two
 * windows.
 */
final class RoundTrips {
  private static final int SLOTS = 256;
  private static final int WINDOW_TICKS = 200;

  private static final class Peer {
    /** The numbers of the last requests, and when each was first sent. */
    final long[] numbers = new long[SLOTS];

    final long[] sentNanos = new long[SLOTS];
    long answeredNumber;
    volatile long lastNanos = -1;

    long windowStartTick;
    long shortestNanos = Long.MAX_VALUE;

    /** 0 during the first window, in which a process is still slow. */
    long shortestBeforeNanos;

    long distanceNanos() {
      return Math.min(shortestNanos, shortestBeforeNanos);
    }
  }

  private final RaftCore core;
  private final NodeClock clock;

  /** Replaced and never changed, so that any thread can read it. */
  private volatile Map<NodeId, Peer> peers = Map.of();

  private volatile long distanceNanos;
  private long ticks;

  RoundTrips(RaftCore core, NodeClock clock) {
    this.core = core;
    this.clock = clock;
  }

  /** Notes a heartbeat or a request for a read index. */
  void onSent(NodeId to, long number) {
    Peer peer = peers.get(to);
    if (peer == null) {
      peer = new Peer();
      peer.windowStartTick = ticks;
      Map<NodeId, Peer> more = new HashMap<>(peers);
      more.put(to, peer);
      peers = more;
    }
    if (peer.numbers[slot(number)] != number) {
      peer.numbers[slot(number)] = number;
      peer.sentNanos[slot(number)] = clock.monotonicNanos();
    }
  }

  void onReceived(NodeId from, Message message) {
    if (message instanceof Message.HeartbeatReply reply) {
      onReply(from, reply.round());
    } else if (message instanceof Message.ReadIndexReply reply) {
      onReply(from, reply.requestId());
    }
  }

  private void onReply(NodeId from, long number) {
    Peer peer = peers.get(from);
    if (peer == null
        || number == 0 // An unused slot has this number too.
        || peer.numbers[slot(number)] != number
        || peer.answeredNumber == number) {
      return;
    }
    long nanos = clock.monotonicNanos() - peer.sentNanos[slot(number)];
    peer.answeredNumber = number;
    peer.lastNanos = nanos;
    peer.shortestNanos = Math.min(peer.shortestNanos, nanos);
    if (ticks - peer.windowStartTick >= WINDOW_TICKS) {
      peer.windowStartTick = ticks;
      peer.shortestBeforeNanos = peer.shortestNanos;
      peer.shortestNanos = nanos;
    }
  }

  private static int slot(long number) {
    return (int) (number & (SLOTS - 1));
  }

  void tick(int count) {
    ticks += count;
    NodeId leader = core.leader();
    Peer toLeader = leader == null ? null : peers.get(leader);
    distanceNanos =
        core.isLeader() ? majorityNanos() : toLeader == null ? 0 : toLeader.distanceNanos();
  }

  private long majorityNanos() {
    long shortest = Long.MAX_VALUE;
    for (Peer peer : peers.values()) {
      if (peer.distanceNanos() < shortest && hasMajorityWithin(peer.distanceNanos())) {
        shortest = peer.distanceNanos();
      }
    }
    return shortest == Long.MAX_VALUE || hasMajorityWithin(0) ? 0 : shortest;
  }

  private boolean hasMajorityWithin(long nanos) {
    return Quorum.agrees(
        core.configuration(),
        node -> {
          Peer peer = peers.get(node);
          return node.equals(core.self())
              || (peer != null
                  && ticks - peer.windowStartTick < 2 * WINDOW_TICKS
                  && peer.distanceNanos() <= nanos);
        });
  }

  /** Forgets all measurements, because this node has another role or leader. */
  void clear() {
    peers = Map.of();
  }

  /** See {@link RaftNode#distanceNanos}. Any thread. */
  long distanceNanos() {
    return distanceNanos;
  }

  /** The last round trip to a peer, or -1. Any thread. */
  long lastNanos(NodeId node) {
    Peer peer = peers.get(node);
    return peer == null ? -1 : peer.lastNanos;
  }
}
