package heartwood.tests.process.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import heartwood.resp.Reply;
import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.testsupport.TestLog;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Faults that damage no byte, with processes. */
@Tag("slow")
@Tag("long")
class PassingFaultTest {
  private static final Duration BOUND = Duration.ofMinutes(2);
  private static final Reply OK = new Reply.SimpleString("OK");

  @Test
  void nodeIsUnfitOnlyWhileADirectoryIsAway() throws IOException {
    try (LocalCluster cluster =
        ClusterLayout.of(1, "--scrub-interval", "1").asProcesses().withOwnElections().start()) {
      cluster.awaitLeader();
      Path away = cluster.directory(1).resolve("away");
      for (String name : List.of("log", "state")) {
        Files.move(away.resolveSibling(name), away);
        awaitProblem(cluster, "unreadable");
        Files.move(away, away.resolveSibling(name));
        awaitProblem(cluster, "none");

        assertThat(call(cluster, "SET", "key", name)).isEqualTo(OK);
      }
    }
  }

  @Test
  void clusterTakesBackTheSoundStatesThatAllNodesPutAside() throws IOException {
    TestLog.current()
        .allowErrors(
            "damaged state moved aside", "node failed, stopping", "node stopped after a failure");
    try (LocalCluster cluster = ClusterLayout.of(3).asProcesses().withOwnElections().start()) {
      assertThat(call(cluster, "SET", "key", "kept")).isEqualTo(OK);
      cluster.killAll();
      for (int node : cluster.members()) {
        Files.writeString(cluster.directory(node).resolve("state/DAMAGED"), "state-0\na misread\n");
        cluster.launch(node);
      }

      for (int node : cluster.members()) {
        cluster.awaitExit(node);
      }
      cluster.members().forEach(cluster::launch);

      assertThat(call(cluster, "GET", "key")).isEqualTo(Reply.BulkString.utf8("kept"));
    }
  }

  @Test
  void connectionsOnAllPortsLeaveDescriptorsForTheLog() throws Exception {
    assumeTrue(Files.exists(Path.of("/usr/bin/prlimit")), "needs prlimit");
    List<Socket> crowd = new ArrayList<>();
    try (LocalCluster cluster = ClusterLayout.of(1).asProcesses().withOwnElections().start();
        RawConnection client = cluster.connect(cluster.awaitLeader())) {
      cluster.awaitServing(client);
      String pid = cluster.tryInfo(1, "server").get("process_id");
      assertThat(new ProcessBuilder("prlimit", "--nofile=400", "--pid", pid).start().waitFor())
          .isZero();

      for (int port : List.of(cluster.address(1).proxyPort(), cluster.layout().peerPort(1))) {
        for (int i = 0; i < 300; i++) {
          crowd.add(new Socket(InetAddress.getLoopbackAddress(), port));
        }
      }

      Socket last = crowd.get(crowd.size() - 1);
      last.setSoTimeout((int) BOUND.toMillis());
      assertThat(last.getInputStream().read()).as("it is closed").isNegative();
      for (int i = 0; i < 20; i++) { // The journal opens another file every 4 MB.
        assertThat(client.call("SET", "key", "x".repeat(1 << 20))).isEqualTo(OK);
      }
    } finally {
      for (Socket socket : crowd) {
        socket.close();
      }
    }
  }

  private static void awaitProblem(LocalCluster cluster, String word) {
    cluster.awaitInfo(1, "raft", "raft_problem", word);
  }

  private static Reply call(LocalCluster cluster, String... words) throws IOException {
    try (RawConnection client = cluster.connect(cluster.awaitLeader())) {
      cluster.awaitServing(client);
      return client.call(words);
    }
  }
}
