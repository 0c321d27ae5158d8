package heartwood.tests.process.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import heartwood.resp.Reply;
import heartwood.tests.process.ClusterRig;
import heartwood.tests.process.RawConnection;
import heartwood.tests.rig.SteadyFlags;
import heartwood.testsupport.Await;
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
    try (ClusterRig rig = ClusterRig.start(1, SteadyFlags.with("--scrub-interval", "1"))) {
      rig.awaitLeader();
      Path away = rig.dataDirectory(1).resolve("away");
      for (String name : List.of("log", "state")) {
        Files.move(away.resolveSibling(name), away);
        awaitProblem(rig, "unreadable");
        Files.move(away, away.resolveSibling(name));
        awaitProblem(rig, "none");

        assertThat(call(rig, "SET", "key", name)).isEqualTo(OK);
      }
    }
  }

  @Test
  void clusterTakesBackTheSoundStatesThatAllNodesPutAside() throws IOException {
    TestLog.current()
        .allowErrors(
            "damaged state moved aside", "node failed, stopping", "node stopped after a failure");
    try (ClusterRig rig = ClusterRig.start(3, SteadyFlags.with())) {
      assertThat(call(rig, "SET", "key", "kept")).isEqualTo(OK);
      rig.killAll();
      for (int node : rig.members()) {
        Files.writeString(rig.dataDirectory(node).resolve("state/DAMAGED"), "state-0\na misread\n");
        rig.restart(node);
      }

      for (int node : rig.members()) {
        Await.until(rig::describe, BOUND, () -> rig.unexpectedExit(node) != null);
      }
      rig.members().forEach(rig::restart);

      assertThat(call(rig, "GET", "key")).isEqualTo(Reply.BulkString.utf8("kept"));
    }
  }

  @Test
  void connectionsOnAllPortsLeaveDescriptorsForTheLog() throws Exception {
    assumeTrue(Files.exists(Path.of("/usr/bin/prlimit")), "needs prlimit");
    List<Socket> crowd = new ArrayList<>();
    try (ClusterRig rig = ClusterRig.start(1, SteadyFlags.with());
        RawConnection client = rig.connectProxy(rig.awaitLeader())) {
      rig.awaitServing(client);
      String pid = rig.info(1, "server").get("process_id");
      assertThat(new ProcessBuilder("prlimit", "--nofile=400", "--pid", pid).start().waitFor())
          .isZero();

      for (int port : List.of(rig.address(1).proxyPort(), rig.peerPort(1))) {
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

  private static void awaitProblem(ClusterRig rig, String word) {
    Await.until(rig::describe, BOUND, () -> word.equals(rig.info(1, "raft").get("raft_problem")));
  }

  private static Reply call(ClusterRig rig, String... words) throws IOException {
    try (RawConnection client = rig.connectProxy(rig.awaitLeader())) {
      rig.awaitServing(client);
      return client.call(words);
    }
  }
}
