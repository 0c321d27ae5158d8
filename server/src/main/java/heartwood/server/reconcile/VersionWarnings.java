package heartwood.server.reconcile;

import static heartwood.server.report.NodeReport.Warning.BELOW_FLOOR;
import static heartwood.server.report.NodeReport.Warning.PEER_REFUSED;
import static heartwood.server.report.NodeReport.Warning.Severity.CRITICAL;
import static java.util.stream.Collectors.joining;

import heartwood.engine.version.ClusterVersion;
import heartwood.server.dispatch.consensus.PeerAdmission;
import heartwood.server.dispatch.consensus.PeerAdmission.Refusal;
import heartwood.server.replication.apply.AppliedView;
import heartwood.server.report.StandingWarnings;
import java.util.Collection;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Warns while a node's data is too old to be served, and while the node refuses a peer. Confined to
 * the raft loop.
 */
public final class VersionWarnings {
  /** Nodes that start together need this long to elect a leader, which then raises the data. */
  private static final long RAISE_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final Refusal NO_MAJORITY =
      new Refusal(
          "Only a majority that runs this release can raise it.",
          "Start most of the nodes with this release. If a member is gone for good, remove it with RAFT REMOVE.");

  private final AppliedView applied;
  private final PeerAdmission peers;
  private final StandingWarnings warnings;
  private long lastFineNanos = System.nanoTime();

  public VersionWarnings(AppliedView applied, PeerAdmission peers, StandingWarnings warnings) {
    this.applied = applied;
    this.peers = peers;
    this.warnings = warnings;
  }

  public void tick() {
    Refusal obstacle = obstacle();
    if (obstacle == null) {
      warnings.remove(BELOW_FLOOR);
    } else {
      warnings.put(
          BELOW_FLOOR,
          CRITICAL,
          "This node serves no data until the cluster has reached version %d. %s"
              .formatted(ClusterVersion.FLOOR, obstacle.reason()),
          obstacle.remedy());
    }
    Collection<Refusal> refusals = peers.refusals().values();
    if (refusals.isEmpty() || !applied.isAtFloor()) {
      warnings.remove(PEER_REFUSED);
    } else {
      warnings.put(
          PEER_REFUSED,
          CRITICAL,
          refusals.stream().map(Refusal::reason).collect(joining(" ")),
          refusals.stream().map(Refusal::remedy).collect(joining(" ")));
    }
  }

  /** What keeps the data below the floor; null if nothing does, or if it is too early to tell. */
  private @Nullable Refusal obstacle() {
    long now = System.nanoTime();
    if (!applied.isBelowFloor()) {
      lastFineNanos = now;
    }
    Refusal ofMember = applied.isAtFloor() ? null : peers.obstacleToRaise();
    return ofMember == null && now - lastFineNanos > RAISE_NANOS ? NO_MAJORITY : ofMember;
  }
}
