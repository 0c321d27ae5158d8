package heartwood.tests.process.limits;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Await;
import heartwood.testsupport.TestLog;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The command budget in a cluster of processes whose heaps differ. */
@Tag("slow")
@Tag("long")
class CommandBudgetOnNodesTest {
  private static final Duration BOUND = Duration.ofMinutes(2);

  @AutoClose
  private final LocalCluster cluster =
      LocalCluster.of(3, "-Xmx256m", "-XX:+ExitOnOutOfMemoryError");

  @Test
  void smallestHeapSetsTheBudgetAndTooSmallAHeapIsReported() throws IOException {
    TestLog.current()
        .allowErrors(
            "node failed, stopping", "node stopped after a failure", "node stopped at an entry");
    cluster.awaitVersion();
    int leader = cluster.awaitLeader();
    int small = cluster.follower();
    try (RawConnection client = cluster.connect(leader)) {
      client.call("SET", "t", "x".repeat(1_000));
      cluster.kill(small);
      assertThat(Replied.elements(copy(client, 30_000))).hasSize(30_000);
      cluster.launch(small, "-Xmx96m");
      cluster.awaitExit(small);
      assertThat(cluster.log(small)).contains("Start the node with a heap of at least");

      cluster.kill(small);
      cluster.launch(small, "-Xmx200m");
      Await.until(
          "a budget for 200 MB", BOUND, () -> budgetMb(leader) >= 40 && budgetMb(leader) <= 50);
      assertThat(Replied.text(copy(client, 75_000))).contains("command-budget");
      cluster.awaitEqualStates();

      client.call("CONFIG", "SET", "command-budget", "2mb");
      Await.until("a budget of 2 MB", BOUND, () -> budgetMb(small) == 2);
      assertThat(Replied.text(copy(client, 3_000))).contains("more than 2 MB");
      cluster.awaitEqualStates();
    }
  }

  private long budgetMb(int node) {
    return Long.parseLong(cluster.tryInfo(node, "raft").getOrDefault("raft_command_budget", "0"))
        >> 20;
  }

  /** Copies one key many times in one transaction, and returns the reply to EXEC. */
  private static Reply copy(RawConnection client, int times) throws IOException {
    client.call("MULTI");
    for (int done = 0; done < times; done += 1_000) {
      List<String[]> copies = new ArrayList<>();
      for (int i = done; i < done + 1_000; i++) {
        copies.add(new String[] {"COPY", "t", times + ":" + i});
      }
      Replied.pipelined(client, copies);
    }
    return client.call("EXEC");
  }
}
