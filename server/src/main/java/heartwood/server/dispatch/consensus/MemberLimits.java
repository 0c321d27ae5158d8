package heartwood.server.dispatch.consensus;

import heartwood.engine.keyspace.RevisionMeter;
import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.engine.version.ClusterVersion;
import heartwood.engine.version.NodeLimits;
import heartwood.engine.version.NodeLimits.OldData;
import heartwood.raft.core.Quorum;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.Member;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.RaftNode;
import heartwood.server.replication.apply.AppliedView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The cluster version and the command budget that each member accepts, learners included. Confined
 * to the raft loop, except for {@link #met}.
 */
public final class MemberLimits {
  /** How long a report shows that its member runs. Members report once a second. */
  private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(5);

  private record Report(NodeLimits limits, long atNanos) {}

  private final RaftNode node;
  private final AppliedView applied;
  private final IntSupplier maxVersion;
  private final LongSupplier maxBudgetBytes;
  private final LongSupplier monotonicNanos;
  private final Map<NodeId, Report> reports = new HashMap<>();

  /** The latest version that each peer's release knows. A refused peer sends no report. */
  private final Map<NodeId, Integer> knownVersions = new ConcurrentHashMap<>();

  public MemberLimits(
      RaftNode node,
      AppliedView applied,
      IntSupplier maxVersion,
      LongSupplier maxBudgetBytes,
      LongSupplier monotonicNanos) {
    this.node = node;
    this.applied = applied;
    this.maxVersion = maxVersion;
    this.maxBudgetBytes = maxBudgetBytes;
    this.monotonicNanos = monotonicNanos;
  }

  /** The limits that this node reports. Its maximum version is never below that of its data. */
  public NodeLimits own() {
    return new NodeLimits(
        Math.max(maxVersion.getAsInt(), applied.clusterVersion()),
        maxBudgetBytes.getAsLong(),
        MemoryBounds.AFFORDABLE_BUDGET_BYTES,
        belowFloor().isEmpty() ? OldData.RAISES : OldData.WAITS);
  }

  public void heard(NodeId peer, NodeLimits limits) {
    reports.put(peer, new Report(limits, monotonicNanos.getAsLong()));
  }

  /** Records the latest version that a connecting peer's release knows. Any thread. */
  void met(NodeId peer, int knownVersion) {
    knownVersions.put(peer, knownVersion);
  }

  /** A peer's last report, however old it is; null if it has sent none to this process. */
  @Nullable NodeLimits lastOf(NodeId peer) {
    Report report = reports.get(peer);
    return report == null ? null : report.limits();
  }

  /** The latest version that a peer's release knows, or the latest of all if it was never met. */
  public int knownVersionOf(NodeId peer) {
    return knownVersions.getOrDefault(peer, ClusterVersion.LATEST);
  }

  /** The highest version that a peer has not declined. */
  int maxVersionOf(NodeId peer) {
    NodeLimits last = lastOf(peer);
    return Math.min(knownVersionOf(peer), last == null ? ClusterVersion.LATEST : last.version());
  }

  /** The highest version that no member has declined. */
  public int maxVersion() {
    return peers().stream().mapToInt(this::maxVersionOf).reduce(maxVersion.getAsInt(), Math::min);
  }

  /** The members whose last known maximum is below the floor. They need not be running. */
  public List<NodeId> belowFloor() {
    return peers().stream().filter(peer -> maxVersionOf(peer) < ClusterVersion.FLOOR).toList();
  }

  /**
   * The largest budget that this node and all running members accept. A member that {@link
   * PeerAdmission} refuses applies no entry, so it only keeps the budget from rising.
   */
  long maxBudgetBytes() {
    long bytes = maxBudgetBytes.getAsLong();
    for (NodeId peer : peers()) {
      NodeLimits limits = freshOf(peer);
      if (limits != null) {
        long leastBytes = canCatchUp(peer, limits) ? 0 : applied.budgetBytes();
        bytes = Math.min(bytes, Math.max(leastBytes, limits.budgetBytes()));
      }
    }
    return bytes;
  }

  /** A peer's report arrives before its first refusal, so this cannot wait for one. */
  private boolean canCatchUp(NodeId peer, NodeLimits limits) {
    long neededBytes = applied.largeEntries().bytesAfter(node.core().matchIndex(peer));
    return maxVersionOf(peer) >= applied.clusterVersion()
        && RevisionMeter.fits(neededBytes, limits.affordableBytes());
  }

  boolean isAnySilent() {
    return peers().stream().anyMatch(peer -> freshOf(peer) == null);
  }

  /**
   * Whether a majority is ready to upgrade old data: each of its nodes runs this release, and knows
   * no member whose maximum is below the oldest supported version.
   */
  boolean doesMajorityRaise() {
    return Quorum.agrees(
        node.core().configuration(),
        voter -> voter.equals(node.core().self()) || does(voter, OldData.RAISES));
  }

  /** A running voter that serves data below the floor; null if there is none. */
  @Nullable NodeId serverOfOldData() {
    Configuration configuration = node.core().configuration();
    return peers().stream()
        .filter(peer -> configuration.isVoter(peer) && does(peer, OldData.SERVES))
        .findFirst()
        .orElse(null);
  }

  private boolean does(NodeId peer, OldData oldData) {
    NodeLimits limits = freshOf(peer);
    return limits != null && limits.oldData() == oldData;
  }

  private @Nullable NodeLimits freshOf(NodeId peer) {
    Report report = reports.get(peer);
    boolean isFresh = report != null && monotonicNanos.getAsLong() - report.atNanos() < FRESH_NANOS;
    return isFresh ? lastOf(peer) : null;
  }

  private List<NodeId> peers() {
    NodeId self = node.core().self();
    return node.core().configuration().members().stream()
        .map(Member::id)
        .filter(id -> !id.equals(self))
        .toList();
  }
}
