package heartwood.tests.process.limits;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.process.ClusterRig;
import heartwood.tests.process.RawConnection;
import heartwood.tests.rig.Replied;
import heartwood.tests.rig.SteadyFlags;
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

  /** One node stops with an error, which a {@code RunningCluster} would not accept. */
  @AutoClose
  private final ClusterRig rig =
      ClusterRig.start(3, SteadyFlags.with("-Xmx256m", "-XX:+ExitOnOutOfMemoryError"));

  @Test
  void smallestHeapSetsTheBudgetAndTooSmallAHeapIsReported() throws IOException {
    TestLog.current()
        .allowErrors(
            "node failed, stopping", "node stopped after a failure", "node stopped at an entry");
    rig.awaitVersion();
    int leader = rig.awaitLeader();
    int small = rig.follower();
    try (RawConnection client = rig.connectProxy(leader)) {
      client.call("SET", "t", "x".repeat(1_000));
      rig.kill(small);
      assertThat(Replied.elements(copy(client, 30_000))).hasSize(30_000);
      rig.restartWith(small, "-Xmx96m");
      Await.until("the node stops", BOUND, () -> rig.unexpectedExit(small) != null);
      assertThat(rig.log(small)).contains("Start the node with a heap of at least");

      rig.kill(small);
      rig.restartWith(small, "-Xmx200m");
      Await.until(
          "a budget for 200 MB", BOUND, () -> budgetMb(leader) >= 40 && budgetMb(leader) <= 50);
      assertThat(Replied.text(copy(client, 75_000))).contains("command-budget");
      rig.requireEqualDigests();

      client.call("CONFIG", "SET", "command-budget", "2mb");
      Await.until("a budget of 2 MB", BOUND, () -> budgetMb(small) == 2);
      assertThat(Replied.text(copy(client, 3_000))).contains("more than 2 MB");
      rig.requireEqualDigests();
    }
  }

  private long budgetMb(int node) {
    return Long.parseLong(rig.info(node, "raft").getOrDefault("raft_command_budget", "0")) >> 20;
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
