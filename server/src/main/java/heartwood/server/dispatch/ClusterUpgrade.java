package heartwood.server.dispatch;

import heartwood.raft.message.Member;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.RaftNode;
import heartwood.server.config.ClusterVersion;
import heartwood.server.replication.AppliedView;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * Raises the cluster's version when all members, learners included, have reported that they accept
 * the new version. A silent member prevents the upgrade. Confined to the raft loop, except {@link
 * #version}.
 */
final class ClusterUpgrade {
  /** How long a reported version stays valid. Members report theirs once a second. */
  private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final NodeId self;
  private final RaftNode node;
  private final WritePath writes;
  private final AppliedView applied;
  private final IntSupplier ownLimit;
  private final LongSupplier monotonicNanos;
  private final Map<NodeId, Told> told = new HashMap<>();

  /** The last version that this node, as the leader, proposed to upgrade to. */
  private volatile int proposed;

  private record Told(int version, long atNanos) {}

  /**
   * @param ownLimit the highest version that this node's operator allows
   */
  ClusterUpgrade(
      NodeId self,
      RaftNode node,
      WritePath writes,
      AppliedView applied,
      IntSupplier ownLimit,
      LongSupplier monotonicNanos) {
    this.self = self;
    this.node = node;
    this.writes = writes;
    this.applied = applied;
    this.ownLimit = ownLimit;
    this.monotonicNanos = monotonicNanos;
  }

  /** Records the highest version that a peer accepts. */
  void heard(NodeId peer, int version) {
    told.put(peer, new Told(version, monotonicNanos.getAsLong()));
  }

  /**
   * The version that peers must support, because entries of that version may already be in flight.
   * Any thread.
   */
  int version() {
    return Math.max(applied.clusterVersion(), proposed);
  }

  /** Raises the version if that is due. To be called once a tick. */
  void tick() {
    if (writes.hasFailedToRaise()) {
      proposed = 0; // Peers of the earlier release may come back.
    }
    int present = applied.clusterVersion();
    if (present == ClusterVersion.LATEST || !node.isLeader() || writes.isRaising()) {
      return;
    }
    int next = lowestLimit();
    if (next > present) {
      proposed = next;
      writes.proposeVersion(next);
    }
  }

  private int lowestLimit() {
    int lowest = Math.min(ownLimit.getAsInt(), ClusterVersion.LATEST);
    long now = monotonicNanos.getAsLong();
    for (Member member : node.core().configuration().members()) {
      if (!member.id().equals(self)) {
        Told last = told.get(member.id());
        lowest =
            last != null && now - last.atNanos() < FRESH_NANOS
                ? Math.min(lowest, last.version())
                : 0;
      }
    }
    return lowest;
  }
}
