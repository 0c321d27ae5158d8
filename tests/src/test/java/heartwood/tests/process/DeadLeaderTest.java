package heartwood.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.rig.SteadyFlags;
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
    try (ClusterRig rig = ClusterRig.start(3, SteadyFlags.with())) {
      for (int kill = 0; kill < MAX_KILLS && !hasStoodEarly(rig); kill++) {
        rig.awaitVersion();
        int leader = rig.awaitLeader();
        long term = rig.term(leader);

        rig.kill(leader);
        rig.awaitLeaderAfter(term);
        rig.restart(leader);
        rig.awaitAllAnswering();
      }

      assertThat(hasStoodEarly(rig)).isTrue();
    }
  }

  private static boolean hasStoodEarly(ClusterRig rig) {
    return rig.members().stream()
        .anyMatch(node -> rig.log(node).contains("the leader refuses connections"));
  }
}
