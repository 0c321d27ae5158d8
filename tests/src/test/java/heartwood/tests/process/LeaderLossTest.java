package heartwood.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.LocalCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class LeaderLossTest {
  @Test
  void writeSurvivesItsLeader() {
    try (LocalCluster cluster = LocalCluster.of(3)) {
      int leader = cluster.awaitLeader();
      cluster.call(leader, "INCR", "visits");

      cluster.kill(leader);

      assertThat(cluster.integer(cluster.awaitLeader(), "INCR", "visits")).isEqualTo(2);
      cluster.restart(leader);
      cluster.awaitEqualStates();
    }
  }
}
