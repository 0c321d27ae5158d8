package heartwood.tests.process.members;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.chaos.RigMembers;
import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.rig.Ledger;
import heartwood.tests.rig.WriterCrew;
import heartwood.testsupport.Await;
import heartwood.testsupport.Seeds;
import java.io.IOException;
import java.time.Duration;
import java.util.Random;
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
  private static final Duration BOUND = Duration.ofMinutes(2);
  private static final long SEED = Seeds.of("seed");

  /** The log is cut meanwhile: who joins needs a snapshot first. */
  @AutoClose
  private final LocalCluster cluster =
      ClusterLayout.of(3, "--log-max-bytes", "1mb").withOwnElections().start();

  private final Ledger ledger = new Ledger(WRITERS);
  private final Random random = new Random(SEED);

  @Test
  void threeBecomeFiveAndThreeAgainWhileClientsWrite() throws IOException {
    try (WriterCrew crew = WriterCrew.start(cluster, ledger, WRITERS, random.nextLong())) {
      crew.awaitAcknowledged(1000);
      join(crew);
      join(crew);
      assertThat(members().voters()).containsExactly("n1", "n2", "n3", "n4", "n5");
      int leader = cluster.awaitLeader();
      cluster.kill(leader);
      crew.awaitAcknowledged(100);
      cluster.start(leader);
      leave(leader, crew);
      leave(cluster.awaitLeader(), crew);
    }
    requireNothingLost();
    assertThat(members().voters()).hasSize(3);
  }

  @Test
  void everyMemberIsReplacedWhileClientsWrite() throws IOException {
    try (WriterCrew crew = WriterCrew.start(cluster, ledger, WRITERS, random.nextLong())) {
      for (int leaving = 1; leaving <= 3; leaving++) {
        crew.awaitAcknowledged(300);
        if (leaving == 2) {
          cluster.kill(leaving); // It is dead and comes no more.
        }
        join(crew);
        leave(leaving, crew);
      }
    }
    requireNothingLost();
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
    Await.until("n" + lost + " is missed", BOUND, () -> explanation().contains("silent: n" + lost));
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

  private void join(WriterCrew crew) {
    members().join(cluster.startJoining());
    crew.awaitAcknowledged(100);
  }

  private void leave(int node, WriterCrew crew) {
    members().leave(node);
    crew.awaitAcknowledged(100);
  }

  private RigMembers members() {
    return new RigMembers(cluster);
  }

  private String explanation() {
    try (RawConnection connection = cluster.connectRedirect(cluster.awaitLeader())) {
      return text(connection.call("RAFT", "EXPLAIN"));
    } catch (IOException e) {
      return "";
    }
  }

  private static String text(Reply reply) {
    return ((Reply.BulkString) reply).value().utf8();
  }

  private void requireNothingLost() throws IOException {
    try (RawConnection connection = cluster.connect(cluster.awaitLeader())) {
      cluster.awaitServing(connection);
      ledger.checkAll(connection);
    }
    cluster.awaitEqualStates();
    System.out.println(ledger + ", seed " + SEED);
  }
}
