package heartwood.tests.process.members;

import static heartwood.tests.cluster.Replied.elements;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Await;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What each node says of the members that it cannot reach. */
@Tag("slow")
@Tag("long")
class MemberHealthTest {
  private static final int NODES = 3;

  @AutoClose
  private final LocalCluster cluster = ClusterLayout.of(NODES).withOwnElections().start();

  @Test
  void allRunningMembersAreOnline() {
    for (int asked = 1; asked <= NODES; asked++) {
      for (int member = 1; member <= NODES; member++) {
        awaitOnline(asked, member);
      }
    }
  }

  @Test
  void noNodeAdvertisesADeadFollowerUntilItReturns() {
    int leader = cluster.awaitLeader();
    int dead = cluster.follower();
    int other = 1 + 2 + 3 - leader - dead;

    cluster.kill(dead);

    for (int asked : new int[] {leader, other}) {
      awaitLine(asked, dead, "slave,fail ");
      awaitLine(asked, dead, " disconnected");
      awaitOffered(asked, leader, other);
    }
    awaitOnline(other, leader);
    assertThat(cluster.tryInfo(leader, "raft").get("raft_member" + (dead - 1)))
        .contains("health=failed");
    assertThat(cluster.tryInfo(leader, "replication")).containsEntry("connected_slaves", "1");

    cluster.launch(dead);

    for (int asked : new int[] {leader, other}) {
      awaitLine(asked, dead, "slave " + id(leader, leader));
      awaitLine(asked, dead, " connected");
      awaitOffered(asked, leader, other, dead);
    }
  }

  /** Its connections stand, but the leader hears nothing, and tells the other follower. */
  @Test
  void clientsAreNotSentToAPausedFollowerByAnyNode() {
    int leader = cluster.awaitLeader();
    int paused = cluster.follower();
    int other = 1 + 2 + 3 - leader - paused;

    cluster.pause(paused);

    for (int asked : new int[] {leader, other}) {
      awaitLine(asked, paused, "slave,fail ");
      assertThat(line(asked, paused)).contains(" connected");
      awaitOffered(asked, leader, other);
    }

    cluster.resume(paused);

    for (int asked : new int[] {leader, other}) {
      awaitLine(asked, paused, "slave " + id(leader, leader));
    }
  }

  private void awaitOnline(int asked, int member) {
    Await.until(
        () -> "node " + asked + " on " + member + ": " + line(asked, member),
        () -> {
          String line = line(asked, member);
          return line.contains(" connected") && !line.contains("fail");
        });
  }

  private void awaitLine(int asked, int member, String part) {
    Await.until(
        () -> "node " + asked + " on " + member + ": " + line(asked, member),
        () -> line(asked, member).contains(part));
  }

  /** On a busy machine, a running member may count as failed for a moment too. */
  private void awaitOffered(int asked, int... members) {
    List<Long> ports = IntStream.of(members).mapToObj(node -> port(node)).sorted().toList();
    for (String subcommand : List.of("SLOTS", "SHARDS")) {
      Await.until(
          () -> subcommand + " has " + ports + ", but: " + offered(asked, subcommand),
          () -> offered(asked, subcommand).stream().sorted().toList().equals(ports));
    }
  }

  private String id(int asked, int member) {
    return line(asked, member).split(" ", 2)[0];
  }

  private long port(int node) {
    return cluster.address(node).redirectPort();
  }

  /** The ports to which a node sends clients: what CLUSTER SLOTS lists, or SHARDS calls online. */
  private List<Long> offered(int asked, String subcommand) {
    Reply reply = RawConnection.askAt(cluster.address(asked).redirectPort(), "CLUSTER", subcommand);
    List<Reply> range = elements(elements(reply).get(0));
    return subcommand.equals("SLOTS")
        ? range.subList(2, range.size()).stream()
            .map(node -> Replied.number(elements(node).get(1)))
            .toList()
        : elements(range.get(3)).stream()
            .map(Replied::elements)
            .filter(node -> node.contains(Reply.BulkString.utf8("online")))
            .map(node -> Replied.number(node.get(3)))
            .toList();
  }

  /** A member's line of CLUSTER NODES, as a node tells it. */
  private String line(int asked, int member) {
    try (RawConnection connection = cluster.connectRedirect(asked)) {
      Reply.BulkString nodes = (Reply.BulkString) connection.call("CLUSTER", "NODES");
      return nodes
          .value()
          .utf8()
          .lines()
          .filter(line -> line.contains(":" + cluster.address(member).redirectPort() + "@"))
          .findFirst()
          .orElse("");
    } catch (IOException e) {
      return e.toString();
    }
  }
}
