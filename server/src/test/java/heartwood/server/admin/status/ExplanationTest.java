package heartwood.server.admin.status;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.core.Role;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.Member;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.NodeStatus;
import heartwood.server.cluster.health.Problem;
import heartwood.server.cluster.leadership.Leadership;
import heartwood.server.report.ReplicationProgress;
import heartwood.server.report.ReplicationProgress.Position;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What RAFT EXPLAIN says on n1, which has no leader and reaches n2 but not n3. */
class ExplanationTest {
  private static final Duration ELECTION_TIMEOUT = Duration.ofHours(1);
  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);
  private static final NodeId N3 = new NodeId(3);
  private static final Configuration THREE =
      Configuration.of(
          Stream.of(N1, N2, N3).map(id -> new Member(id, "127.0.0.1", 0, 0, 0, 0)).toList());

  @Test
  void anOrdinaryElectionNeedsNoAdvice() {
    assertThat(sentence(1, false)).endsWith("n1 reaches n1, n2 and an election is under way.");
  }

  /** For example, n2 has lost its state and has the newest log. */
  @Test
  void electionWithoutAWinnerComesWithRecoveryAdvice() {
    assertThat(sentence(11, false, Map.of(N2, Problem.LOST_STATE)))
        .contains("but no voter has won", "start or reach n3", "heartwood recover")
        .doesNotContain("under way");
  }

  @Test
  void slowElectionAmongIntactVotersDoesNotAdviseRecovery() {
    assertThat(sentence(11, false, Map.of(N2, Problem.JOURNAL)))
        .contains("disks", "network")
        .doesNotContain("recover");
  }

  @Test
  void nodeWithoutStateComesWithRecoveryAdvice() {
    assertThat(sentence(1, true))
        .isEqualTo("n1 has its log but no state, and waits for a leader for a snapshot.");
    assertThat(sentence(11, true))
        .startsWith("n1 has its log but no state")
        .contains("start or reach n3", "heartwood recover");
  }

  @Test
  void followerNamesTheMemberThatItsLeaderDoesNotHear() {
    Position current = new Position(9, 0);
    Map<NodeId, Position> members =
        Map.of(N1, current, N2, current, N3, new Position(5, 4_000_000));

    assertThat(following(new ReplicationProgress(4, 1, 9, members), Set.of()))
        .isEqualTo(
            "n1 follows n2 in term 4, with 9 entries, 9 of them committed; n2 reports that 2 of 3"
                + " voters answer, 2 must answer; silent: n3 for 4000 s; n1 has no connection to n3.");
  }

  @Test
  void followerSaysWhatItsLeaderHasNotReported() {
    assertThat(following(null, Set.of(N3)))
        .contains("n2 has not reported how far the others are", "failed: n3")
        .doesNotContain("voters answer");
  }

  private static String following(@Nullable ReplicationProgress progress, Set<NodeId> failed) {
    NodeStatus status =
        new NodeStatus(Role.FOLLOWER, 4, N2, 0, 9, 9, THREE, Map.of(), 0, 0, false, false);
    Leadership led = new Leadership(false, 4, THREE.member(N2), null, System.nanoTime());
    return new Explanation(
            Diagnosis.of(status, N1, led, N2::equals, 0, Map.of()),
            connectedToN2(),
            Map.of(),
            progress,
            failed)
        .sentence(ELECTION_TIMEOUT.toNanos());
  }

  private static PeerContacts connectedToN2() {
    PeerContacts contacts = new PeerContacts(N1, THREE);
    contacts.refresh(N2::equals);
    return contacts;
  }

  private static String sentence(int leaderlessTimeouts, boolean isStateLost) {
    return sentence(leaderlessTimeouts, isStateLost, Map.of());
  }

  private static String sentence(
      int leaderlessTimeouts, boolean isStateLost, Map<NodeId, Problem> problems) {
    long sinceNanos = System.nanoTime() - leaderlessTimeouts * ELECTION_TIMEOUT.toNanos();
    NodeStatus status =
        new NodeStatus(Role.FOLLOWER, 4, null, 0, 9, 9, THREE, Map.of(), 0, 0, isStateLost, false);
    Leadership none = new Leadership(false, 4, null, null, sinceNanos);
    return new Explanation(
            Diagnosis.of(status, N1, none, N2::equals, 0, problems),
            connectedToN2(),
            Map.of(),
            null,
            Set.of())
        .sentence(ELECTION_TIMEOUT.toNanos());
  }
}
