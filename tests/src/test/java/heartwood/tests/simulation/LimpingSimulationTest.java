package heartwood.tests.simulation;

import static org.assertj.core.api.Assertions.assertThatCode;

import heartwood.engine.command.script.ScriptThread;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
@Tag("slow")
class LimpingSimulationTest {
  /** Each case with three voters. With five, one case for each place that can limp. */
  static IntStream seeds() {
    return IntStream.concat(
        IntStream.range(0, LimpingSimulation.CASES.size()), IntStream.of(15, 16, 22));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void limpingNodeIsNamedAndDelaysNoOtherForLong(int seed) {
    LimpingSimulation simulation = new LimpingSimulation(seed, null);

    assertThatCode(() -> ScriptThread.run(() -> simulation.run(0))).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @ValueSource(longs = {100, 500, 800, 2000})
  void equallySlowNodesStayFitAndKeepTheirLeader(long syncMillis) {
    assertThatCode(() -> new LimpingSimulation(0, null).runWithSlowDisks(1000 * syncMillis))
        .doesNotThrowAnyException();
  }
}
