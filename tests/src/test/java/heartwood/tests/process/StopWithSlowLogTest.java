package heartwood.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.LocalCluster;
import heartwood.testsupport.Await;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node may apply committed entries before they are in its own log. */
@Tag("slow")
class StopWithSlowLogTest {
  private static final Duration BOUND = Duration.ofMinutes(1);

  @Test
  void nodeWhoseStateIsAheadOfItsLogStopsAndCatchesUpLater() {
    try (LocalCluster cluster = LocalCluster.of(3)) {
      int leader = cluster.awaitLeader();
      int follower = cluster.follower();
      ExecutorService logThread = cluster.control(follower).logThread();
      logThread.execute(() -> Await.until("the node stops", BOUND, logThread::isShutdown));
      cluster.call(leader, "INCR", "counter"); // The follower's log thread has this write queued.
      cluster.call(leader, "INCR", "counter"); // The stop drops this one.
      awaitSameState(cluster, follower, leader);

      assertThat(CompletableFuture.runAsync(() -> cluster.stop(follower))).succeedsWithin(BOUND);

      cluster.start(follower);
      awaitSameState(cluster, follower, leader);
    }
  }

  private static void awaitSameState(LocalCluster cluster, int one, int other) {
    Await.until("equal states", BOUND, () -> digest(cluster, one).equals(digest(cluster, other)));
  }

  private static String digest(LocalCluster cluster, int node) {
    Map<String, String> raft = cluster.info(node, "raft");
    return raft.get("raft_applied_index") + " " + raft.get("raft_state_digest");
  }
}
