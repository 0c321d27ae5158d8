package heartwood.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.LocalCluster;
import heartwood.testsupport.Await;
import heartwood.testsupport.NewThread;
import java.time.Duration;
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
      long dropped = cluster.raft(leader, "applied_index");
      // Heartbeats do not commit what a follower has not acknowledged, but a later entry does.
      cluster.call(leader, "INCR", "counter");
      Await.until("the state is ahead", () -> cluster.raft(follower, "applied_index") >= dropped);

      assertThat(NewThread.run(() -> cluster.stop(follower))).succeedsWithin(BOUND);

      cluster.start(follower);
      cluster.awaitEqualStates();
    }
  }
}
