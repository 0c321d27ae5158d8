package heartwood.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.script.ScriptThread;
import heartwood.simulation.Coverage;
import heartwood.simulation.Simulation;
import heartwood.testsupport.QuietNodes;
import heartwood.testsupport.Sizes;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
@Order(1)
public class SimulationTest {
  /** The seeds of the node mode that must find each planted bug. CI runs more than these. */
  public static final int MUTANT_NODE_SEEDS = 12;

  private static final int CORE_SEEDS = Sizes.of("core.seeds", 20, 100);
  private static final int NODE_SEEDS = Sizes.of("node.seeds", 4, 30);
  private static final int MAX_SEEDS_FOR_COVERAGE = 300;
  private static final long STEPS = 20_000;
  private static final long TRACE_STEPS = Sizes.of("trace.steps", 4_000, 20_000);

  private static final QuietNodes QUIET = new QuietNodes();

  @AfterAll
  static void speakAgain() {
    QUIET.close();
  }

  @Test
  void consensusInvariantsHoldUnderFaults() {
    run(SimulationMode.CORE, CORE_SEEDS, Coverage.RARE);
  }

  @Test
  void nodeInvariantsHoldUnderFaults() {
    // A few seeds cannot reach all rare situations.
    List<String> rare = NODE_SEEDS < 30 ? List.of() : Coverage.RARE_OF_NODES;
    ScriptThread.run(() -> run(SimulationMode.NODE, NODE_SEEDS, rare));
  }

  @Test
  void evictionTakesOnlyCacheKeysUnderFaults() {
    Coverage coverage = new Coverage();
    long[] seeds =
        LongStream.iterate(1, seed -> seed + 1)
            .filter(EvictedClient::isIn)
            .limit(Sizes.of("cache.seeds", 1, 8))
            .toArray();

    ScriptThread.run(
        () -> {
          for (long seed : seeds) {
            Simulation simulation = new Simulation(seed, SimulationMode.NODE);
            simulation.run(STEPS);
            coverage.addAll(simulation.coverage());
          }
        });

    assertThat(coverage.count("cache: key evicted")).isPositive();
  }

  /** Runs the given number of seeds, and more until each rare situation has occurred. */
  private static void run(SimulationMode mode, int seeds, List<String> rare) {
    Coverage coverage = new Coverage();
    List<String> missing = rare;
    long seed = 1;
    for (; seed <= seeds || (!missing.isEmpty() && seed <= MAX_SEEDS_FOR_COVERAGE); seed++) {
      Simulation simulation = new Simulation(seed, mode);
      simulation.run(STEPS);
      coverage.addAll(simulation.coverage());
      missing = rare.stream().filter(mark -> coverage.count(mark) == 0).toList();
    }
    System.out.println(mode + ": " + (seed - 1) + " seeds");
    assertThat(missing).as("rare situations that did not occur").isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void sameSeedProducesTheSameTrace(SimulationMode mode) {
    for (long seed = 1; seed <= Sizes.of("trace.seeds", 1, 2); seed++) {
      Simulation.Result once = new Simulation(seed, mode).run(TRACE_STEPS);
      Simulation.Result again = new Simulation(seed, mode).run(TRACE_STEPS);

      assertThat(again).isEqualTo(once);
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void differentSeedsProduceDifferentTraces(SimulationMode mode) {
    assertThat(new Simulation(1, mode).run(STEPS / 10).traceHash())
        .isNotEqualTo(new Simulation(2, mode).run(STEPS / 10).traceHash());
  }
}
