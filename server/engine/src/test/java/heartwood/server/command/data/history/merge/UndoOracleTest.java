package heartwood.server.command.data.history.merge;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.testsupport.commands.Incident;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@link OracleSeeds} says how to choose the seeds of each type. */
class UndoOracleTest {
  @ParameterizedTest
  @ValueSource(strings = {"string", "list", "hash", "set", "zset", "stream", "json"})
  void eachKeyEqualsTheReplayWithoutTheBadWriterOrIsNamed(String type) {
    Map<String, Integer> outcomes =
        OracleSeeds.run(
            seed -> new Incident(type, seed).writes(),
            (writes, seed) -> new ReplayOracle().check(writes, seed));

    System.out.println(type + " keys: " + outcomes);
    assertThat(outcomes).containsKeys("restored", "named");
  }

  @ParameterizedTest
  @ValueSource(strings = {"string", "list", "hash", "set", "zset", "stream", "json"})
  void afterEachUndoOfASequenceEachKeyEqualsTheReplayOrIsNamed(String type) {
    Map<String, Integer> outcomes =
        OracleSeeds.run(
            seed -> UndoSequence.draw(type, seed),
            (steps, seed) -> new SequenceOracle().check(steps, seed));

    System.out.println(type + " keys in sequences: " + outcomes);
    assertThat(outcomes).containsKeys("right", "named");
  }
}
