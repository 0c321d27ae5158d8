package heartwood.raft.node;

import heartwood.raft.message.NodeId;
import heartwood.raft.message.SnapshotId;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The peers that are catching up by a snapshot, and the entries that they need. A peer first pulls
 * and installs the snapshot, and then gets the entries that were written meanwhile. It is forgotten
 * when it has caught up, or no longer advances. Confined to the raft loop.
 */
final class LaggingPeers {
  /** For how long the log is kept for a peer that does not advance. */
  static final int HOLD_TICKS = 1000;

  private static final class Peer {
    /** The peer needs the entries after this index. */
    long index;

    /** The leader's match index for the peer at the last look. */
    long matchIndex;

    /** The peer has caught up if it reaches this index with its next advance. */
    long goalIndex = Long.MAX_VALUE;

    int idleTicks;

    Peer(SnapshotId snapshot) {
      this.index = snapshot.lastIncludedIndex();
    }
  }

  private final Map<NodeId, Peer> peers = new LinkedHashMap<>();
  private final RaftNode node;
  private final SnapshotWork work;

  LaggingPeers(RaftNode node, SnapshotWork work) {
    this.node = node;
    this.work = work;
  }

  /**
   * A peer requests a piece, or announces a pull. It does so only while pieces arrive, or while it
   * installs.
   */
  void onPull(NodeId from, SnapshotId snapshot) {
    if (snapshot.lastIncludedIndex() >= node.core().baseIndex()) {
      Peer peer = new Peer(snapshot);
      peer.matchIndex = matchIndex(from);
      peers.put(from, peer);
    }
  }

  void tick() {
    if (needsTicks()) {
      peers.entrySet().removeIf(peer -> isOver(peer.getKey(), peer.getValue()));
    }
  }

  boolean needsTicks() {
    return !peers.isEmpty();
  }

  private boolean isOver(NodeId id, Peer peer) {
    long matchIndex = matchIndex(id);
    if (matchIndex > Math.max(peer.matchIndex, peer.index - 1)) {
      if (matchIndex >= Math.min(peer.goalIndex, node.core().commitIndex())) {
        work.onCaughtUp();
        return true;
      }
      peer.matchIndex = matchIndex;
      peer.index = matchIndex;
      peer.goalIndex = node.core().commitIndex();
      peer.idleTicks = 0;
    }
    boolean isCompacted = peer.index < node.core().baseIndex();
    if (isCompacted && node.isLeader()) {
      work.report(
          SnapshotObstacle.Kind.SENDING,
          "it has no space to keep the log until " + id + " has caught up");
    }
    return isCompacted || ++peer.idleTicks >= HOLD_TICKS;
  }

  private long matchIndex(NodeId id) {
    return node.isLeader() && node.core().configuration().isMember(id)
        ? node.core().matchIndex(id)
        : 0;
  }

  /** The index after which the log must be kept, or {@code Long.MAX_VALUE}. */
  long keepAfterIndex() {
    return peers.values().stream().mapToLong(peer -> peer.index).min().orElse(Long.MAX_VALUE);
  }
}
