package heartwood.server.admin.status;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.core.Role;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.Member;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.NodeStatus;
import heartwood.server.cluster.health.Problem;
import heartwood.server.cluster.health.VoterLinks;
import heartwood.server.cluster.leadership.Leadership;
import heartwood.server.report.NodeReport.Health;
import heartwood.server.report.NodeReport.Health.State;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What node 1 says about its cluster. */
class HealthSummaryTest {
  private static final NodeId SELF = new NodeId(1);

  private final Map<NodeId, Problem> problems = new HashMap<>();

  @Test
  void followerWithoutTheDataIsNotSpare() {
    problems.put(new NodeId(3), Problem.BEHIND);

    Health health = health(3, 1, Role.LEADER, Set.of(), 0);

    assertThat(health.state()).isEqualTo(State.ATTENTION);
    assertThat(health.mayFail()).isZero();
    assertThat(health.title()).isEqualTo("Working, but n3 lacks the leader's data. n1 leads.");
  }

  @Test
  void clusterWithoutAFitMajorityIsNotCalledWorking() {
    problems.put(new NodeId(3), Problem.BEHIND);

    assertThat(health(3, 1, Role.LEADER, Set.of(2), 0).title())
        .isEqualTo("Writes may wait: n2 does not answer and n3 lacks the leader's data. n1 leads.");
    problems.put(new NodeId(2), Problem.JOURNAL);
    assertThat(health(3, 1, Role.LEADER, Set.of(), 0).title())
        .startsWith("Writes may wait: n2 is slow");
  }

  private List<VoterLinks.Link> brokenLinks = List.of();

  @Test
  void brokenLinkBetweenFollowersLeavesNoNodeToSpare() {
    brokenLinks = List.of(new VoterLinks.Link(new NodeId(2), new NodeId(3)));

    Health health = health(3, 1, Role.LEADER, Set.of(), 0);

    assertThat(health.title()).isEqualTo("Working, but n3 does not hear n2. n1 leads.");
    assertThat(health.mayFail()).isZero();
  }

  @Test
  void healthyClusterIsReportedAsHealthy() {
    Health health = health(3, 2, Role.FOLLOWER, Set.of(), 0);

    assertThat(health.state()).isEqualTo(State.HEALTHY);
    assertThat(health.title()).isEqualTo("Healthy. n2 leads, and all three nodes agree.");
    assertThat(health.cause()).isEqualTo("One node may fail without an interruption.");
    assertThat(health.advice()).isEmpty();
    assertThat(health.mayFail()).isEqualTo(1);
  }

  @Test
  void summaryAdvisesStartingAnUnreachableFollower() {
    Health health = health(3, 1, Role.LEADER, Set.of(3), 0);

    assertThat(health.state()).isEqualTo(State.ATTENTION);
    assertThat(health.title()).isEqualTo("Working, but with no node to spare. n1 leads now.");
    assertThat(health.advice())
        .isEqualTo("Start n3 again: until then, one more failure stops all writes.");
    assertThat(health(5, 1, Role.LEADER, Set.of(3), 0).title())
        .isEqualTo("Working, but n3 does not answer. n1 leads.");
  }

  @Test
  void unreachableLeaderIsReportedAsNoLeader() {
    Health health = health(3, 2, Role.FOLLOWER, Set.of(2), 0);

    assertThat(health.state()).isEqualTo(State.WAITING);
    assertThat(health.title()).isEqualTo("No leader. Reads and writes wait.");
    assertThat(health.cause()).startsWith("The leader n2 does not answer.");
  }

  @Test
  void candidateReportsAnElection() {
    assertThat(health(3, 0, Role.CANDIDATE, Set.of(2), 0).title())
        .isEqualTo("No leader. n1 is asking for votes.");
  }

  @Test
  void partitionedLeaderReportsThatNothingCanCommit() {
    Health health = health(3, 1, Role.LEADER, Set.of(2, 3), 0);

    assertThat(health.state()).isEqualTo(State.WAITING);
    assertThat(health.title()).isEqualTo("No majority. Reads and writes fail.");
    assertThat(health.cause())
        .isEqualTo("n1 cannot reach n2 and n3, and most of three nodes must agree.");
  }

  @Test
  void stalledDiskIsReportedFirst() {
    Health health = health(3, 2, Role.FOLLOWER, Set.of(), 1200);

    assertThat(health.state()).isEqualTo(State.ATTENTION);
    assertThat(health.title()).startsWith("Working, but the disk of n1 has stalled.");
  }

  /**
   * @param leader 0: none is known
   * @param silent nodes that do not answer
   */
  private Health health(
      int nodeCount, int leader, Role role, Set<Integer> silent, long stalledMillis) {
    List<Member> members =
        IntStream.rangeClosed(1, nodeCount)
            .mapToObj(number -> new Member(new NodeId(number), "127.0.0.1", 1, 2, 3, 4))
            .toList();
    Member leading = leader == 0 ? null : members.get(leader - 1);
    NodeStatus status =
        new NodeStatus(
            role,
            7,
            leading == null ? null : leading.id(),
            0,
            10,
            10,
            Configuration.of(members),
            Map.of(),
            0,
            0,
            false,
            false);
    return new HealthSummary(
            Diagnosis.of(
                    status,
                    SELF,
                    new Leadership(leader == 1, 7, leading, leading, 0),
                    node -> !silent.contains(node.number()),
                    stalledMillis,
                    problems)
                .with(brokenLinks))
        .health();
  }

  @Test
  void nodeThatLostItsMembersWithItsStateIsNotCalledRemoved() {
    NodeStatus status =
        new NodeStatus(
            Role.FOLLOWER, 7, null, 0, 10, 10, Configuration.NONE, Map.of(), 0, 0, true, false);
    Leadership none = new Leadership(false, 7, null, null, 0);

    Health health =
        new HealthSummary(Diagnosis.of(status, SELF, none, node -> true, 0, Map.of())).health();

    assertThat(health.toString()).contains("n1 is recovering its data").doesNotContain("deleted");
  }
}
