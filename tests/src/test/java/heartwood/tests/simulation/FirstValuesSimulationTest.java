package heartwood.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.simulation.SimNode;
import heartwood.simulation.Simulation;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@link FirstValueChecker} looks at each state after each entry. */
class FirstValuesSimulationTest {
  private static final int SEEDS = Integer.getInteger("first.seeds", 12);

  @Test
  void clusterGetsTheValuesOfOneNodeWheneverItsFirstLeaderDies() {
    Set<Boolean> wasFounder = new HashSet<>();
    for (long seed = 1; seed <= SEEDS; seed++) {
      Simulation simulation = Simulation.withoutFaults(seed, SimulationMode.NODE, 3, null);
      FirstValueChecker checker = checkerOf(simulation);
      long lifeMicros = seed * 3600 / SEEDS; // The first entry is committed within that time.

      simulation.run(
          () -> {
            SimNode leader = awaitLeader(simulation);
            simulation.runFor(lifeMicros);
            leader.crash();
            while (checker.founder() == 0) {
              simulation.runFor(1000);
            }
            wasFounder.add(checker.founder() == leader.id().number());
          });
    }

    assertThat(wasFounder).containsExactlyInAnyOrder(true, false);
  }

  @Test
  @Tag("long")
  void valuesOutlastRandomFaults() {
    for (long seed = 1; seed <= SEEDS / 3; seed++) {
      Simulation simulation = new Simulation(seed, SimulationMode.NODE);
      FirstValueChecker checker = checkerOf(simulation);

      simulation.run(3000);

      assertThat(checker.founder()).isPositive();
    }
  }

  private static FirstValueChecker checkerOf(Simulation simulation) {
    return ((KeyspaceWorkload) simulation.workload()).withFirstValues();
  }

  private static SimNode awaitLeader(Simulation simulation) {
    while (simulation.nodes().stream().noneMatch(SimNode::isLeader)) {
      simulation.runFor(100);
    }
    return simulation.nodes().stream().filter(SimNode::isLeader).findAny().orElseThrow();
  }
}
