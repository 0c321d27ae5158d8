package heartwood.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.resp.Reply;
import heartwood.server.ServerNode;
import heartwood.server.config.ConfigReader;
import heartwood.server.threads.Stall;
import heartwood.testsupport.Await;
import heartwood.testsupport.TestLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The fixture hides no fault of its nodes. */
@Tag("slow")
public class LocalClusterTest {

  @Test
  void commandIsNotRepeatedAfterAnInternalError() {
    String failsOnce = "return redis.call('incr', KEYS[1]) > 1 or redis.error_reply(ARGV[1])";
    try (LocalCluster cluster = LocalCluster.of(1)) {
      for (String error : new String[] {"ERR internal error", "CLUSTERDOWN says the script"}) {
        assertThatThrownBy(() -> cluster.call(1, "EVAL", failsOnce, "1", error, error))
            .hasMessageEndingWith(error);

        assertThat(cluster.integer(1, "INCRBY", error, "0")).isOne();
      }
      assertThatThrownBy(() -> cluster.call(1, "INCRBY", "n", "x")).hasMessageContaining("ERR");
      assertThat(cluster.info(1, "commandstats").get("cmdstat_incrby")).endsWith("failed_calls=1");
    }
  }

  @Test
  void commandIsNotRepeatedAfterItsConnectionBreaks() {
    try (LocalCluster cluster = LocalCluster.of(1)) {
      CompletableFuture<Reply> blocked = callInBackground(cluster, "BLPOP", "jobs", "0");
      Await.until("the command blocks", () -> hasInfo(cluster, "blocked_clients:1"));

      cluster.call(1, "CLIENT", "KILL", "TYPE", "normal");
      cluster.call(1, "LPUSH", "jobs", "only");

      assertThatThrownBy(blocked::join).hasMessageContaining("no reply");
    }
  }

  @Test
  @Tag("long")
  void commandIsRepeatedWhileItIsNotExecuted() {
    try (LocalCluster cluster = LocalCluster.of(2, "--leader-wait-ms", "10")) {
      cluster.stop(2);
      cluster.stop(1);
      cluster.start(1, "--election-timeout-ms", "200"); // After a start, commands wait for three.
      cluster.allowElections();
      CompletableFuture<Reply> write = callInBackground(cluster, "INCR", "n");
      Await.until("the write is refused", () -> hasInfo(cluster, "errorstat_CLUSTERDOWN"));

      cluster.start(2);

      assertThat(write.join()).isEqualTo(new Reply.IntegerReply(1));
    }
  }

  private static CompletableFuture<Reply> callInBackground(LocalCluster cluster, String... words) {
    return CompletableFuture.supplyAsync(
        () -> cluster.call(1, words), task -> new Thread(task, "client").start());
  }

  private static boolean hasInfo(LocalCluster cluster, String text) {
    return Replied.text(cluster.call(1, "INFO", "everything")).contains(text);
  }

  @Test
  void electionThatTheClusterDidNotStartFailsTheTest() throws IOException {
    try (LocalCluster cluster = LocalCluster.of(2)) {
      cluster.transferTo(1);
      long term = cluster.term(cluster.awaitLeader());
      try (RawConnection operator = cluster.connect(cluster.awaitLeader())) {
        assertThat(RawConnection.errorOf(operator.call("RAFT", "TRANSFER", "2"))).isNull();
      }

      // The reply comes before the election.
      assertThatThrownBy(() -> cluster.awaitLeaderAfter(term))
          .hasMessageContaining("did not cause");
    }
  }

  @Test
  @Tag("long")
  void electionIncludesTheTransferOfAWinnerWithABacklog() {
    try (LocalCluster cluster =
        ClusterLayout.of(3, "--disk-stall-max-ms", "10000").asProcesses().start()) {
      cluster.transferTo(3);
      cluster.stall(2, Stall.APPLY, 300);
      for (int i = 0; i < 20; i++) {
        cluster.call(3, "INCR", "n");
      }

      cluster.pause(3); // Node 2 campaigns first.

      int elected = cluster.awaitLeader();
      assertThat(cluster.integer(1, "INCR", "n")).isEqualTo(21);
      assertThat(cluster.awaitLeader()).isEqualTo(elected);
      cluster.stall(2, Stall.APPLY, 0);
    }
  }

  @Test
  void errorInANodesLogFailsTheTest() {
    plantAnError(ClusterLayout.of(1));
  }

  /** {@code NodeLogsTest} shows that the errors of a report fail its test. */
  public static void plantAnError(ClusterLayout layout) {
    try (LocalCluster cluster = layout.start()) {
      cluster.node(1).ask("error");
      cluster.awaitLog(1, "planted error");
    }

    assertThat(TestLog.current().endTest().errors())
        .singleElement()
        .asString()
        .contains("planted error");
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT) // So it has a log of its own.
  void errorFailsTheTestOfANodeWithoutAFixture(@TempDir Path directory) throws Exception {
    ServerNode.start(ConfigReader.read(List.of("--port", "0", "--dir", "" + directory)), null)
        .crash();

    assertThat(TestLog.current().endTest().errors()).isNotEmpty();
  }

  @Test
  void killHandsNothingOverAndLeavesTheMarkOfACrash() {
    try (LocalCluster cluster = LocalCluster.of(2)) {
      int leader = cluster.awaitLeader();
      int follower = cluster.follower();
      long term = cluster.term(leader);

      cluster.kill(leader);

      cluster.awaitTicks(follower, 10);
      assertThat(cluster.term(follower)).isEqualTo(term);
      assertThat(cluster.directory(leader).resolve("RUNNING")).exists();
    }
  }
}
