package heartwood.tests.process.disk;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.testsupport.TestLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Faults that damage no byte. */
@Tag("slow")
@Tag("long")
class PassingFaultTest {
  private static final Reply OK = new Reply.SimpleString("OK");

  @Test
  void nodeIsUnfitOnlyWhileADirectoryIsAway() throws IOException {
    try (LocalCluster cluster =
        ClusterLayout.of(1, "--scrub-interval", "1").withOwnElections().start()) {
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
    try (LocalCluster cluster = ClusterLayout.of(3).withOwnElections().start()) {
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
