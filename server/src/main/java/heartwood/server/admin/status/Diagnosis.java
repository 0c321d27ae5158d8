package heartwood.server.admin.status;

import heartwood.raft.core.Quorum;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.NodeStatus;
import heartwood.server.cluster.health.Problem;
import heartwood.server.cluster.health.VoterLinks;
import heartwood.server.cluster.leadership.Leadership;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * What one node concludes about its cluster. {@link HealthSummary} prints it for the status, and
 * {@link Explanation} for RAFT EXPLAIN. Immutable.
 *
 * @param voters in a joint configuration, the old and the new ones
 * @param silent the voters that do not answer this node
 * @param diskStalledMillis how long this node's disk has been stalled, or 0
 * @param problems the members that are not fit
 * @param brokenLinks between live voters
 */
record Diagnosis(
    NodeStatus status,
    NodeId self,
    Leadership leadership,
    Set<NodeId> voters,
    Set<NodeId> silent,
    long diskStalledMillis,
    Map<NodeId, Problem> problems,
    List<VoterLinks.Link> brokenLinks) {

  /** This node's own place in the cluster. */
  enum Standing {
    SUSPECT,
    STATE_LOST,
    NOT_ADDED,
    REMOVED,
    MEMBER
  }

  static Diagnosis of(
      NodeStatus status,
      NodeId self,
      Leadership leadership,
      Predicate<NodeId> answers,
      long diskStalledMillis,
      Map<NodeId, Problem> problems) {
    Set<NodeId> voters = new TreeSet<>(status.configuration().voters());
    voters.addAll(status.configuration().outgoing());
    Set<NodeId> silent = new TreeSet<>(voters);
    silent.removeIf(voter -> voter.equals(self) || answers.test(voter));
    return new Diagnosis(
        status, self, leadership, voters, silent, diskStalledMillis, problems, List.of());
  }

  Diagnosis with(List<VoterLinks.Link> broken) {
    return new Diagnosis(
        status, self, leadership, voters, silent, diskStalledMillis, problems, broken);
  }

  /** Damage comes first, because a damaged node may have lost its list of members. */
  Standing standing() {
    if (status.isSuspect()) {
      return Standing.SUSPECT;
    } else if (status.isStateLost()) {
      return Standing.STATE_LOST;
    } else if (status.configuration().isMember(self)) {
      return Standing.MEMBER;
    }
    return status.lastIndex() == 0 ? Standing.NOT_ADDED : Standing.REMOVED;
  }

  boolean reachesMajority() {
    return Quorum.agrees(status.configuration(), voter -> !silent.contains(voter));
  }

  /** Whether the voters can elect a leader without an operator, however long that takes. */
  boolean reachesIntactMajority() {
    return Quorum.agrees(
        status.configuration(), voter -> !silent.contains(voter) && !isDamaged(voter));
  }

  private boolean isDamaged(NodeId voter) {
    if (voter.equals(self)) {
      return status.isSuspect() || status.isStateLost() || status.damagedEntries() > 0;
    }
    Problem problem = problems.get(voter);
    return problem == Problem.LOST_STATE || problem == Problem.DAMAGED_LOG;
  }

  boolean isFit(NodeId voter) {
    return !silent.contains(voter) && !problems.containsKey(voter);
  }

  /**
   * How many more voters may fail. Negative if the fit ones are no majority. Two voters without a
   * link may not be able to elect a leader.
   */
  int spareCount() {
    int spare = Quorum.spareCount(status.configuration(), this::isFit);
    boolean isAnyBroken =
        brokenLinks.stream().anyMatch(link -> isFit(link.from()) && isFit(link.to()));
    return isAnyBroken && spare > 0 ? spare - 1 : spare;
  }
}
