package heartwood.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.testsupport.Await;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** CLIENT KILL, UNBLOCK and PAUSE have taken effect when they reply, also on other event loops. */
@Tag("slow")
@Tag("long")
class ControlAcrossLoopsTest {
  private static final int ROUNDS = 6;
  private static final int WRITES = 100;

  @Test
  void atALeaderAndAtAFollower() throws IOException {
    try (LocalCluster cluster = LocalCluster.of(2, "--io-threads", "4")) {
      for (int node : cluster.members()) {
        for (int round = 0; round < ROUNDS; round++) {
          laterJobStays(cluster, node, "KILL", "ID");
          laterJobStays(cluster, node, "UNBLOCK");
          dataStandsStill(cluster, node);
        }
      }
    }
  }

  @Test
  void unblockEndsAForwardedWaitThatBeganInAPause() throws IOException {
    try (LocalCluster cluster = LocalCluster.of(2);
        RawConnection atLeader = cluster.connect(cluster.leader());
        RawConnection worker = cluster.connect(cluster.follower());
        RawConnection operator = cluster.connect(cluster.follower())) {
      String id = Long.toString(integer(worker.call("CLIENT", "ID")));
      for (boolean isPauseOver : new boolean[] {true, false}) {
        atLeader.call("CLIENT", "PAUSE", "600000", "WRITE");
        worker.send("BRPOP", "jobs", "0");
        worker.flush();
        Await.until("the follower's wait", () -> !isIdle(operator));
        operator.call("GET", "k"); // It follows the BRPOP to the leader and back.
        if (isPauseOver) {
          atLeader.call("CLIENT", "UNPAUSE");
        }

        assertThat(integer(operator.call("CLIENT", "UNBLOCK", id, "ERROR"))).isOne();

        atLeader.call("CLIENT", "UNPAUSE");
        assertThat(worker.receive().toString()).contains("UNBLOCKED");
      }
    }
  }

  private static void laterJobStays(LocalCluster cluster, int node, String... subcommand)
      throws IOException {
    try (RawConnection worker = cluster.connect(node);
        RawConnection operator = cluster.connect(node);
        RawConnection atLeader = cluster.connect(cluster.leader())) {
      long id = integer(worker.call("CLIENT", "ID"));
      worker.send("BRPOP", "jobs", "0");
      worker.flush();
      Await.until("the wait", () -> !isIdle(atLeader));

      operator.send(("CLIENT " + String.join(" ", subcommand) + " " + id).split(" ", -1));
      operator.send("LPUSH", "jobs", "job");
      operator.flush();

      assertThat(integer(operator.receive())).isOne();
      assertThat(integer(operator.receive())).isOne();
      assertThat(integer(operator.call("DEL", "jobs"))).as("the job is left").isOne();
      Await.until("the end of the wait", () -> isIdle(atLeader));
    }
  }

  private static boolean isIdle(RawConnection node) {
    return ((Reply.BulkString) node.ask("INFO", "clients"))
        .value()
        .utf8()
        .contains("\nblocked_clients:0");
  }

  private static void dataStandsStill(LocalCluster cluster, int node) throws IOException {
    try (RawConnection writer = cluster.connect(node);
        RawConnection operator = cluster.connect(node)) {
      for (int i = 0; i < WRITES; i++) {
        writer.send("INCR", "count");
      }
      writer.flush();

      operator.call("CLIENT", "PAUSE", "600000", "WRITE");
      Reply atPause = operator.call("GET", "count");
      cluster.call(cluster.leader(), "SCRIPT", "LOAD", "return 1"); // An entry after all others.

      assertThat(operator.call("GET", "count")).isEqualTo(atPause);
      operator.call("CLIENT", "UNPAUSE");
      for (int i = 0; i < WRITES; i++) {
        writer.receive();
      }
    }
  }

  private static long integer(Reply reply) {
    return ((Reply.IntegerReply) reply).value();
  }
}
