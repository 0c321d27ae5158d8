package heartwood.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.resp.Reply;
import heartwood.testsupport.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The fixture hides no fault of its nodes. */
@Tag("slow")
class LocalClusterTest {
  private static final Duration BOUND = Duration.ofMinutes(2);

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
      Await.until("the command blocks", BOUND, () -> hasInfo(cluster, "blocked_clients:1"));

      cluster.call(1, "CLIENT", "KILL", "TYPE", "normal");
      cluster.call(1, "LPUSH", "jobs", "only");

      assertThatThrownBy(blocked::join).hasMessageContaining("no reply");
    }
  }

  @Test
  void commandIsRepeatedWhileItIsNotExecuted() {
    try (LocalCluster cluster = LocalCluster.of(2, "--leader-wait-ms", "10")) {
      cluster.stop(2);
      cluster.stop(1);
      cluster.start(1, "--election-timeout-ms", "200"); // After a start, commands wait for three.
      cluster.allowElections();
      CompletableFuture<Reply> write = callInBackground(cluster, "INCR", "n");
      Await.until("the write is refused", BOUND, () -> hasInfo(cluster, "errorstat_CLUSTERDOWN"));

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
      String follower = "" + cluster.follower();
      try (RawConnection operator = cluster.connect(cluster.awaitLeader())) {
        assertThat(RawConnection.errorOf(operator.call("RAFT", "TRANSFER", follower))).isNull();
      }

      assertThatThrownBy(cluster::awaitLeader).hasMessageContaining("did not cause");
    }
  }
}
