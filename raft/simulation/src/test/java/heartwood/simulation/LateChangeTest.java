package heartwood.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.core.MembershipChange;
import heartwood.raft.message.Configuration;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** A change of the members that a paused leader only reads after the faults have ended. */
class LateChangeTest {
  private static final long PAUSE_MICROS = 20_000;

  private final Simulation simulation = calmSimulation();

  /** The first seed with three voters whose disks never fail. */
  private static Simulation calmSimulation() {
    for (long seed = 0; ; seed++) {
      Simulation simulation = new Simulation(seed, RegisterWorkload.MODE);
      FaultPlan plan = simulation.plan();
      if (plan.voterCount() == 3
          && plan.crashAtWriteChance() == 0
          && plan.writeFailureChance() == 0) {
        return simulation;
      }
    }
  }

  @Test
  void membershipDoesNotChangeAfterFaultsEnd() {
    simulation.nodes().forEach(SimNode::start);
    runFor(1_000_000);
    SimNode leader = simulation.someLeader();
    Configuration before = configuration(leader);

    leader.pause(PAUSE_MICROS);
    leader.changeMembership(new MembershipChange.Remove(leader.id()));
    simulation.endFaults();
    runFor(2 * PAUSE_MICROS);

    assertThat(simulation.nodes())
        .allSatisfy(node -> assertThat(configuration(node)).isEqualTo(before));
  }

  private void runFor(long micros) {
    long end = simulation.events().nowMicros() + micros;
    while (simulation.events().nowMicros() < end) {
      simulation.step();
    }
  }

  private static Configuration configuration(SimNode node) {
    return Objects.requireNonNull(node.core()).configuration();
  }
}
