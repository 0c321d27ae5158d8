package heartwood.tests.simulation;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.script.ScriptThread;
import heartwood.simulation.Coverage;
import heartwood.simulation.Simulation;
import heartwood.testsupport.QuietNodes;
import heartwood.testsupport.Sizes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.PrimitiveIterator;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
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

  /** They shorten the search for rare situations. If they no longer do, it prints better ones. */
  private static final long[] RARE_NODE_SEEDS = {128};

  private static final QuietNodes QUIET = new QuietNodes();

  private record Input(SimulationMode mode, long seed, long steps) {}

  private record Output(Simulation.Result result, Coverage coverage) {}

  /** Several tests look at the same seeds, and each of those runs only once. */
  private static final Map<Input, Output> RUNS = new ConcurrentHashMap<>();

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
    run(SimulationMode.NODE, NODE_SEEDS, rare, RARE_NODE_SEEDS);
  }

  @Test
  void seedsThatMustFindTheMutantsHaveNoClientLoopOneAndSeveral() {
    assertThat(LongStream.rangeClosed(1, MUTANT_NODE_SEEDS))
        .map(seed -> SimLoops.clientLoopCount(new Simulation(seed, SimulationMode.NODE)))
        .contains(0, 1)
        .anyMatch(count -> count > 1);
  }

  @Test
  void evictionTakesOnlyCacheKeysUnderFaults() {
    Coverage coverage = new Coverage();
    long[] seeds =
        LongStream.iterate(1, seed -> seed + 1)
            .filter(EvictedClient::isIn)
            .limit(Sizes.of("cache.seeds", 1, 8))
            .toArray();

    for (long seed : seeds) {
      coverage.addAll(outputOf(SimulationMode.NODE, seed, STEPS).coverage());
    }

    assertThat(coverage.count("cache: key evicted")).isPositive();
  }

  /**
   * Runs the given number of seeds, and more until each rare situation has occurred.
   *
   * @param likely the further seeds that it tries first
   */
  private static void run(SimulationMode mode, int seeds, List<String> rare, long... likely) {
    Coverage coverage = new Coverage();
    for (long seed = 1; seed <= seeds; seed++) {
      coverage.addAll(outputOf(mode, seed, STEPS).coverage());
    }
    List<String> missing = new ArrayList<>(rare);
    missing.removeIf(mark -> coverage.count(mark) > 0);
    PrimitiveIterator.OfLong further =
        LongStream.concat(
                LongStream.of(likely), LongStream.rangeClosed(seeds + 1, MAX_SEEDS_FOR_COVERAGE))
            .iterator();
    while (!missing.isEmpty() && further.hasNext()) {
      long seed = further.nextLong();
      Coverage found = outputOf(mode, seed, STEPS).coverage();
      if (missing.removeIf(mark -> found.count(mark) > 0)) {
        System.out.println(mode + ": seed " + seed + " has a further rare situation");
      }
    }
    assertThat(missing).as("rare situations that did not occur").isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void sameSeedProducesTheSameTrace(SimulationMode mode) {
    for (long seed = 1; seed <= Sizes.of("trace.seeds", 1, 2); seed++) {
      Simulation.Result once = outputOf(mode, seed, TRACE_STEPS).result();
      Simulation.Result again = simulate(new Input(mode, seed, TRACE_STEPS)).result();

      assertThat(again).isEqualTo(once);
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void differentSeedsProduceDifferentTraces(SimulationMode mode) {
    assertThat(outputOf(mode, 1, STEPS).result().traceHash())
        .isNotEqualTo(outputOf(mode, 2, STEPS).result().traceHash());
  }

  private static Output outputOf(SimulationMode mode, long seed, long steps) {
    return RUNS.computeIfAbsent(new Input(mode, seed, steps), SimulationTest::simulate);
  }

  private static Output simulate(Input input) {
    Simulation simulation = new Simulation(input.seed(), input.mode());
    AtomicReference<Simulation.Result> result = new AtomicReference<>();
    ScriptThread.run(() -> result.set(simulation.run(input.steps())));
    return new Output(requireNonNull(result.get()), simulation.coverage());
  }
}
