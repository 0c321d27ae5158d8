package heartwood.tests.compat;

import static heartwood.tests.cluster.RawConnection.askAt;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.resp.Reply;
import heartwood.server.ServerNode;
import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Await;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sentinel clients find replicas, and leave a node that is running but reaches no leader. */
@Tag("slow")
@Tag("long")
class SentinelRolesTest {
  private static final Duration BOUND = Duration.ofMinutes(1);
  private static final String NAME = "mymaster";

  @AutoClose
  private final LocalCluster cluster =
      ClusterLayout.of(3, "--election-timeout-ms", "500")
          .withSentinelPorts()
          .withOwnElections()
          .start();

  private List<ServerNode> nodes = List.of();

  @BeforeEach
  void findTheNodes() {
    nodes = cluster.members().stream().map(node -> cluster.control(node).node()).toList();
  }

  @Test
  void lettuceLeavesAMasterThatWasRemoved() {
    RedisURI.Builder uri = RedisURI.builder().withSentinelMasterId(NAME).withTimeout(BOUND);
    ServerNode master = awaitMaster();
    nodes.stream()
        .sorted(Comparator.comparing(node -> !node.equals(master))) // The worst order.
        .forEach(node -> uri.withSentinel("127.0.0.1", node.sentinelPort()));
    RedisClient client = RedisClient.create(uri.build());
    try (var connection = client.connect()) {
      var commands = connection.sync();
      try (ApplicationLoop application =
          new ApplicationLoop(
              cluster, () -> commands.incr("counter"), () -> commands.get("counter"))) {
        application.awaitMore(10);
        remove(master);
        stopWaitingForLeaders(master);
        cluster.awaitInfo(nodes.indexOf(master) + 1, "raft", "raft_has_leader", 0);

        application.awaitMore(10);
      }
    } finally {
      client.shutdown(Duration.ZERO, BOUND);
    }
  }

  @Test
  void aStoppingMasterIsReplacedBeforeItClosesItsConnections() throws IOException {
    ServerNode master = awaitMaster();
    try (RawConnection listener = RawConnection.open(master.sentinelPort())) {
      listener.call("SUBSCRIBE", "+switch-master");

      cluster.stop(nodes.indexOf(master) + 1);

      assertThat(Replied.texts(listener.receive())).contains("+switch-master");
    }
  }

  @Test
  void aNodeWithoutAMajorityKeepsOnlyTheClientsThatItCanServe() throws IOException {
    ServerNode node = nodes.get(0);
    try (RawConnection idle = open(node.proxyPort(), "PING");
        RawConnection subscriber = open(node.proxyPort(), "SUBSCRIBE", "news");
        RawConnection atSentinel = open(node.sentinelPort(), "SUBSCRIBE", "+switch-master");
        RawConnection staleReader = open(node.port(), "READONLY");
        RawConnection pastReader = open(node.proxyPort(), "SET", "k", "v")) {
      pastReader.call("CLIENT", "ASOF", "@" + Replied.lastRevision(pastReader));
      assertThat(Replied.text(pastReader.call("GET", "k"))).isEqualTo("v");

      List.of(2, 3).forEach(cluster::stop);
      stopWaitingForLeaders(node);

      requireClosed(idle, subscriber, atSentinel);
      try (RawConnection operator = open(node.proxyPort(), "RAFT", "EXPLAIN");
          RawConnection lateWriter = open(node.proxyPort(), "SET", "k", "w");
          RawConnection lateSubscriber = open(node.proxyPort(), "SUBSCRIBE", "news")) {
        requireClosed(lateWriter, lateSubscriber);
        assertThat(Replied.text(operator.call("INFO", "raft"))).contains("raft_has_leader:0");
      }
      assertThat(masterAddress(node)).isNotInstanceOf(Reply.Array.class);
      assertThatThrownBy(() -> askAt(node.sentinelPort(), "HELLO", "3"))
          .hasCauseInstanceOf(EOFException.class);
      assertThat(Replied.text(staleReader.call("GET", "k"))).isEqualTo("v");
      assertThat(Replied.text(pastReader.call("GET", "k"))).isEqualTo("v");
    }
  }

  @Test
  void ioredisReadsFromAReplica() {
    askAt(awaitMaster().proxyPort(), "SET", "k", "v");

    assertThat(NodeScript.run("sentinel.js", "slave", nodes.get(0).sentinelPort(), "k"))
        .contains("k=v");
  }

  private static void requireClosed(RawConnection... connections) {
    for (RawConnection connection : connections) {
      assertThatThrownBy(() -> skipMessages(connection)).isInstanceOf(EOFException.class);
    }
  }

  /** A leader that stops hands over first, which the sentinel port announces to its subscribers. */
  private static void skipMessages(RawConnection connection) throws IOException {
    while (true) {
      assertThat(Replied.texts(connection.receive())).startsWith("message", "+switch-master");
    }
  }

  /** Until now the wait was long, so that a slow machine could not disconnect any client. */
  private static void stopWaitingForLeaders(ServerNode node) {
    Await.until(
        "the setting",
        () -> {
          try {
            return RawConnection.hasSucceeded(
                askAt(node.port(), "CONFIG", "SET", "leader-wait-ms", "0"));
          } catch (UncheckedIOException e) {
            return false; // A removed node closes all its connections once.
          }
        });
  }

  private void remove(ServerNode node) {
    int number = nodes.indexOf(node) + 1;
    int otherPort = nodes.get(number % nodes.size()).proxyPort();
    Await.until(
        "node " + number + " is removed",
        BOUND,
        () -> {
          String error = RawConnection.errorOf(askAt(otherPort, "RAFT", "REMOVE", "" + number));
          return error == null || error.endsWith("is not a member");
        });
  }

  private ServerNode awaitMaster() {
    Await.until(
        "all nodes name a master",
        BOUND,
        () ->
            nodes.stream()
                .map(SentinelRolesTest::masterAddress)
                .allMatch(Reply.Array.class::isInstance));
    int port = Integer.parseInt(Replied.texts(masterAddress(nodes.get(0))).get(1));
    return nodes.stream().filter(node -> node.proxyPort() == port).findFirst().orElseThrow();
  }

  private static Reply masterAddress(ServerNode node) {
    return askAt(node.sentinelPort(), "SENTINEL", "GET-MASTER-ADDR-BY-NAME", NAME);
  }

  /** Opens a connection, and sends its first command. */
  private static RawConnection open(int port, String... words) throws IOException {
    RawConnection connection = RawConnection.open(port, BOUND);
    connection.call(words);
    return connection;
  }
}
