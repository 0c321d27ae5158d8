package heartwood.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.raft.node.NodeOptions;
import org.junit.jupiter.api.Test;

/** How long the end of a run waits for nodes that pull a snapshot. */
class SlowSnapshotTest {
  private static final int SNAPSHOT_BYTES = 200_000;

  @Test
  void runWaitsForSnapshotsAtTheLowestRateThatASeedDraws() { // Node seed 1798578173.
    Simulation simulation = withRate(100);

    simulation.run(() -> loseTwoStates(simulation));

    assertThat(simulation.coverage().count("snapshot installed")).isEqualTo(2);
    assertThat(simulation.events().nowMicros()).isGreaterThan(40_000_000);
  }

  @Test
  void snapshotThatIsMuchSlowerFailsTheRun() {
    Simulation simulation = withRate(10);

    assertThatThrownBy(() -> simulation.run(() -> loseTwoStates(simulation)))
        .hasMessageStartingWith("every member catches up");
  }

  private static Simulation withRate(long bytesPerTick) {
    NodeOptions options =
        NodeOptions.DEFAULT.toBuilder()
            .snapshotChunkBytes(179)
            .snapshotBytesPerTick(bytesPerTick)
            .build();
    return new Simulation(0, RegisterWorkload.MODE, FaultPlan.none(5, 0), options, null);
  }

  private static void loseTwoStates(Simulation simulation) {
    RegisterWorkload workload = (RegisterWorkload) simulation.workload();
    simulation.nodes().forEach(node -> workload.server(node).padSnapshots(SNAPSHOT_BYTES));
    simulation.breakNoMinority();
    simulation.runFor(2_000_000);
    for (SimNode node :
        simulation.nodes().stream().filter(each -> !each.isLeader()).limit(2).toList()) {
      node.crash();
      node.loseState();
    }
  }
}
