package heartwood.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.simulation.Coverage;
import heartwood.tests.simulation.founding.FoundingSimulation;
import heartwood.testsupport.QuietNodes;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class FoundingSimulationTest {
  private static final int SEEDS = 60;
  private static final int STEPS = 20_000;
  private static final QuietNodes QUIET = new QuietNodes();

  @AfterAll
  static void restoreLogging() {
    QUIET.close();
  }

  @Test
  @Tag("long")
  void invariantsHoldWithCrashesAndWipedDisksAtEveryStep() {
    Coverage coverage = new Coverage();
    for (long seed = 1; seed <= SEEDS; seed++) {
      FoundingSimulation simulation = new FoundingSimulation(seed, null);
      simulation.run(STEPS);
      coverage.addAll(simulation.coverage());
    }

    assertThat(
            List.of(
                "record superseded",
                "wiped prepared",
                "joined",
                "not admitted",
                "operator: removed",
                "every machine votes"))
        .allSatisfy(mark -> assertThat(coverage.count(mark)).as(mark).isPositive());
  }

  @Test
  void sameSeedProducesTheSameTrace() {
    assertThat(new FoundingSimulation(1, null).run(STEPS))
        .isEqualTo(new FoundingSimulation(1, null).run(STEPS));
  }
}
