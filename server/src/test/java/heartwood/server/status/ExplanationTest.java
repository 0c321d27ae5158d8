package heartwood.server.status;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.core.Role;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.Member;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.NodeStatus;
import heartwood.server.leadership.Leadership;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What RAFT EXPLAIN says on n1, which has no leader and reaches n2 but not n3. */
class ExplanationTest {
  private static final Duration ELECTION_TIMEOUT = Duration.ofHours(1);

  @Test
  void anOrdinaryElectionNeedsNoAdvice() {
    assertThat(sentence(1, false)).endsWith("n1 reaches n1, n2 and an election is under way.");
  }

  /** For example, n2 has lost its state and has the newest log. */
  @Test
  void electionWithoutAWinnerComesWithRecoveryAdvice() {
    assertThat(sentence(11, false))
        .contains("but no voter has won", "start or reach n3", "heartwood recover")
        .doesNotContain("under way");
  }

  @Test
  void nodeWithoutStateComesWithRecoveryAdvice() {
    assertThat(sentence(1, true))
        .isEqualTo("n1 has its log but no state, and waits for a leader for a snapshot.");
    assertThat(sentence(11, true))
        .startsWith("n1 has its log but no state")
        .contains("start or reach n3", "heartwood recover");
  }

  private static String sentence(int leaderlessTimeouts, boolean isStateLost) {
    NodeId self = new NodeId(1);
    Configuration three =
        Configuration.of(
            IntStream.rangeClosed(1, 3)
                .mapToObj(number -> new Member(new NodeId(number), "127.0.0.1", 0, 0, 0, 0))
                .toList());
    PeerContacts contacts = new PeerContacts(self, three);
    contacts.look(peer -> peer.number() == 2);
    long sinceNanos = System.nanoTime() - leaderlessTimeouts * ELECTION_TIMEOUT.toNanos();
    NodeStatus status =
        new NodeStatus(Role.FOLLOWER, 4, null, 0, 9, 9, three, Map.of(), 0, 0, isStateLost);
    Leadership none = new Leadership(false, 4, null, null, sinceNanos);
    return new Explanation(status, self, contacts, none, 0, Map.of())
        .sentence(ELECTION_TIMEOUT.toNanos());
  }
}
