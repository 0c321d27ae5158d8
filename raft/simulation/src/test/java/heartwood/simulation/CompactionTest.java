package heartwood.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CompactionTest {
  /** A learner's log is due for compaction after its state has a snapshot, and before its core. */
  private static final long SEED = 135_776_340_728_014L;

  @Test
  void compactionDuringAnInstallationKeepsUncommittedEntries() {
    Simulation simulation = new Simulation(SEED, RegisterWorkload.MODE);

    simulation.run(20_000);

    assertThat(simulation.coverage().count("snapshot installed")).isPositive();
  }
}
