package heartwood.tests.process.members;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.chaos.RigMembers;
import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.tests.rig.Ledger;
import heartwood.testsupport.Await;
import heartwood.testsupport.Seeds;
import java.io.IOException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Members come and go while clients write: 3 → 5 → 3, and every one is replaced. {@code -Dseed=…}
 * for the same writers again.
 */
@Tag("slow")
@Tag("long")
@Order(1)
@Execution(ExecutionMode.CONCURRENT)
class MembershipTest {
  private static final int WRITERS = 4;
  private static final long SEED = Seeds.of("seed");

  /** The log is cut meanwhile: who joins needs a snapshot first. */
  @AutoClose
  private final LocalCluster cluster =
      ClusterLayout.of(3, "--log-max-bytes", "1mb").withOwnElections().start();

  @Test
  void threeBecomeFiveAndThreeAgainWhileClientsWrite() throws IOException {
    Ledger ledger = new Ledger(cluster, WRITERS, SEED);
    try (ledger) {
      ledger.awaitMore(1000);
      join(ledger);
      join(ledger);
      assertThat(members().voters()).containsExactly("n1", "n2", "n3", "n4", "n5");
      int leader = cluster.awaitLeader();
      cluster.kill(leader);
      ledger.awaitMore(100);
      cluster.start(leader);
      leave(leader, ledger);
      leave(cluster.awaitLeader(), ledger);
    }
    ledger.check();
    assertThat(members().voters()).hasSize(3);
  }

  @Test
  void everyMemberIsReplacedWhileClientsWrite() throws IOException {
    Ledger ledger = new Ledger(cluster, WRITERS, SEED);
    try (ledger) {
      for (int leaving = 1; leaving <= 3; leaving++) {
        ledger.awaitMore(300);
        if (leaving == 2) {
          cluster.kill(leaving); // It is dead and comes no more.
        }
        join(ledger);
        leave(leaving, ledger);
      }
    }
    ledger.check();
    assertThat(members().voters()).containsExactly("n4", "n5", "n6");
  }

  /** One of three is dead: the other two are all that there is. */
  @Test
  void removalThatWouldLoseTheQuorumIsRefused() throws IOException {
    int leader = cluster.awaitLeader();
    int lost = leader % 3 + 1;

    assertThat(members().change("RAFT", "ADD", cluster.address(lost).toString()))
        .isEqualTo("ERR n" + lost + " is already a member");
    cluster.kill(lost);
    int other = 6 - leader - lost;
    Await.until("n" + lost + " is missed", () -> explanation().contains("silent: n" + lost));
    assertThat(members().change("RAFT", "REMOVE", "" + other))
        .isEqualTo(
            "TRYAGAIN without n"
                + other
                + " too few of the voters that answer would be left for a majority");
    assertThat(members().change("RAFT", "REMOVE", "" + lost)).isEqualTo("OK");
    assertThat(members().change("RAFT", "REMOVE", "" + lost))
        .isEqualTo("ERR n" + lost + " is not a member");
    cluster.retire(lost);
    assertThat(members().voters()).hasSize(2);
  }

  private void join(Ledger ledger) {
    members().join(cluster.startJoining());
    ledger.awaitMore(100);
  }

  private void leave(int node, Ledger ledger) {
    members().leave(node);
    ledger.awaitMore(100);
  }

  private RigMembers members() {
    return new RigMembers(cluster);
  }

  private String explanation() {
    try (RawConnection connection = cluster.connectRedirect(cluster.awaitLeader())) {
      return Replied.text(connection.call("RAFT", "EXPLAIN"));
    } catch (IOException e) {
      return "";
    }
  }
}
