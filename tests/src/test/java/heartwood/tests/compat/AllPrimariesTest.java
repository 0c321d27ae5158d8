package heartwood.tests.compat;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.testsupport.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("long")
class AllPrimariesTest {
  @Test
  void redisBenchmarkRunsInClusterModeAndNoNodeRedirects() throws IOException {
    RedisTool cli = RedisTool.require("redis-cli");
    try (LocalCluster cluster = LocalCluster.of(3, "--cluster-primaries", "all")) {
      cluster.awaitLeader();
      int port = cluster.address(cluster.follower()).redirectPort();
      Await.until(
          "three primaries",
          Duration.ofSeconds(60),
          () -> cli.run("-p", port, "CLUSTER", "INFO").contains("cluster_size:3"));

      String output =
          RedisTool.require("redis-benchmark")
              .run("-p", port, "--cluster", "-t", "set,get,incr,hset", "-n", 1000, "-q");

      assertThat(output)
          .contains("3 master nodes", "SET: ", "GET: ", "INCR: ", "HSET: ")
          .doesNotContain("MOVED", "Error");
      assertThat(cli.run("-p", port, "SET", "k", "v")).contains("OK");
      assertThat(cli.run("-p", port, "GET", "k").strip()).isEqualTo("v");
      requireOneCountAtEachSlotsPrimary(cluster, cli);
    }
  }

  private static void requireOneCountAtEachSlotsPrimary(LocalCluster cluster, RedisTool cli)
      throws IOException {
    List<String> channels = List.of("b", "c", "a"); // One for each third of the slots.
    try (RawConnection subscriber = cluster.connect(1)) {
      channels.forEach(channel -> subscriber.ask("SUBSCRIBE", channel));
      for (int node : cluster.members()) {
        int port = cluster.address(node).redirectPort();
        for (String channel : channels) {
          String expected = channel + (channels.indexOf(channel) == node - 1 ? "\n1" : "\n0");
          Await.until(
              "the count of " + channel + " at node " + node,
              () -> cli.run("-p", port, "PUBSUB", "NUMSUB", channel).strip().equals(expected));
        }
      }
    }
  }
}
