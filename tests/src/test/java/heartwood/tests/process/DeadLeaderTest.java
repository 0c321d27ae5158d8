package heartwood.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Followers see on real sockets that their leader's process has died. */
@Tag("slow")
@Tag("long")
class DeadLeaderTest {
  /** On a stalled machine, the election timeout may come first. */
  private static final int MAX_KILLS = 10;

  @Test
  void aRefusedConnectionStartsTheElection() {
    try (LocalCluster cluster = ClusterLayout.of(3).withOwnElections().start()) {
      for (int kill = 0; kill < MAX_KILLS && !hasStoodEarly(cluster); kill++) {
        cluster.awaitVersion();
        int leader = cluster.awaitLeader();
        long term = cluster.term(leader);

        cluster.kill(leader);
        cluster.awaitLeaderAfter(term);
        cluster.start(leader);
      }

      assertThat(hasStoodEarly(cluster)).isTrue();
    }
  }

  private static boolean hasStoodEarly(LocalCluster cluster) {
    return cluster.members().stream()
        .anyMatch(node -> cluster.log(node).contains("the leader refuses connections"));
  }
}
