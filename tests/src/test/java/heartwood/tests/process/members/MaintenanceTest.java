package heartwood.tests.process.members;

import static heartwood.tests.cluster.RawConnection.errorOf;
import static heartwood.tests.cluster.Replied.elements;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import heartwood.resp.Reply;
import heartwood.server.ServerNode;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.MemberAddress;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.testsupport.Await;
import heartwood.testsupport.SingleNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of operators on real nodes: pause, failover, shutdown and measurements. */
@Tag("slow")
class MaintenanceTest {
  private static final Reply OK = new Reply.SimpleString("OK");

  @Test
  void writeThatWaitsAtAPausedLeaderSucceedsAfterFailover() throws IOException {
    try (LocalCluster cluster = LocalCluster.of(2)) {
      cluster.awaitVersion();
      int old = cluster.awaitLeader();
      int next = 3 - old;
      cluster.allowElections();
      try (RawConnection writer = cluster.connect(next);
          RawConnection operator = cluster.connect(old)) {
        assertThat(errorOf(writer.call("FAILOVER", "ABORT"))).contains("No failover");
        awaitError("requires both", operator, "FAILOVER", "FORCE");
        awaitError("is not a replica", operator, "FAILOVER", "TO", "127.0.0.1", "1");
        assertThat(operator.call("CLIENT", "PAUSE", "600000", "WRITE")).isEqualTo(OK);
        writer.send("INCR", "n");
        writer.flush();
        assertThat(cluster.integer(next, "EXISTS", "n")).isZero();

        MemberAddress target = cluster.address(next);
        Await.until(
            "another leader",
            () -> {
              call(operator, "FAILOVER", "TO", target.host(), "" + target.proxyPort());
              return cluster.awaitLeader() == next;
            });

        assertThat(writer.receive()).isEqualTo(new Reply.IntegerReply(1));
        assertThat(cluster.info(old, "clients")).containsEntry("paused_actions", "write");
        assertThatIOException().isThrownBy(() -> operator.call("SHUTDOWN", "NOSAVE"));
      }
    }
  }

  @Test
  void transferToAStoppedVoterWaitsUntilItIsAborted() throws IOException {
    try (LocalCluster cluster = LocalCluster.of(3)) {
      int leader = cluster.awaitLeader();
      int stopped = leader % 3 + 1;
      cluster.stop(stopped);

      try (RawConnection operator = cluster.connect(leader)) {
        assertThat(operator.call("RAFT", "TRANSFER", "n" + stopped)).isEqualTo(OK);

        assertThat(operator.call("INCR", "n")).isEqualTo(new Reply.IntegerReply(1));
        assertThat(errorOf(operator.call("FAILOVER"))).contains("already in progress");
        assertThat(operator.call("FAILOVER", "ABORT")).isEqualTo(OK);
        assertThat(errorOf(operator.call("FAILOVER", "ABORT"))).contains("No failover");
      }
    }
  }

  @Test
  void shutdownKeepsEarlierWritesAndRunsNoLaterOne(@TempDir Path directory) throws Exception {
    try (ServerNode node = start(directory);
        RawConnection client = RawConnection.open(node.port())) {
      assertThat(errorOf(client.call("FAILOVER"))).contains("requires connected replicas");
      assertThat(client.call("SET", "k", "v")).isEqualTo(OK);
      client.send("SHUTDOWN");
      client.send("SET", "k", "too late");
      client.flush();

      assertThatIOException().isThrownBy(client::receive);
      node.awaitEnd();
      assertThat(node.hasFailed()).isFalse();
    }
    try (ServerNode node = start(directory);
        RawConnection client = RawConnection.open(node.port())) {
      assertThat(client.call("GET", "k")).isEqualTo(Reply.BulkString.utf8("v"));
    }
  }

  @Test
  void nodeMeasuresRepliesAndSlowEntries(@TempDir Path directory) throws Exception {
    try (ServerNode node = start(directory);
        RawConnection client = RawConnection.open(node.port())) {
      client.call("SET", "k", "v");
      client.call("CONFIG", "SET", "latency-monitor-threshold", "1");
      client.call("HOTKEYS", "START", "METRICS", "1", "NET");
      client.call("GET", "k");
      client.call("HOTKEYS", "STOP");

      List<Reply> result = elements(elements(client.call("HOTKEYS", "GET")).get(0));
      assertThat(elements(result.get(result.size() - 1)))
          .containsExactly(Reply.BulkString.utf8("k"), new Reply.IntegerReply(27)); // As in Redis.
      Await.until(
          "a slow entry",
          () -> {
            call(client, "EVAL", "for i = 1, 1000000 do end", "0");
            return !elements(call(client, "LATENCY", "HISTORY", "apply")).isEmpty();
          });
    }
  }

  private static ServerNode start(Path directory) throws ConfigException {
    return ServerNode.start(
        ConfigReader.read(SingleNode.flags(directory, "--bind", "127.0.0.1")), null);
  }

  /** Asks again, because a busy leader may take its follower for unreachable for a moment. */
  private static void awaitError(String part, RawConnection client, String... words) {
    Await.until(part, () -> String.valueOf(errorOf(call(client, words))).contains(part));
  }

  private static Reply call(RawConnection client, String... words) {
    return client.ask(words);
  }
}
