package heartwood.engine.command.data.history.merge;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.testsupport.commands.Incident;
import heartwood.testsupport.commands.SessionOracle;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One oracle judges the plans, and beside them the undos of cluster version 12. */
@NullMarked
class PlanOracleTest {
  /** The outcomes of a key that differs from the replay. */
  private static final List<String> WRONG = List.of("named", "overwritten and different");

  @ParameterizedTest
  @ValueSource(strings = {"string", "list", "hash", "set", "zset", "stream", "json"})
  void eachKeyEqualsTheReplayOrIsNamedAndNoFewerAreRightThanInVersion12(String type) {
    Map<String, Integer> plans = outcomes(type, true);
    Map<String, Integer> rewinds = outcomes(type, false);

    System.out.println(type + " keys in plans: " + plans + "\n  in version 12:  " + rewinds);
    assertThat(plans.keySet()).contains("restored").anyMatch(each -> each.startsWith("named"));
    assertThat(wrongCount(plans)).isLessThanOrEqualTo(wrongCount(rewinds));
  }

  @ParameterizedTest
  @ValueSource(strings = {"string", "list", "hash", "set", "zset", "stream", "json"})
  @Tag("long")
  void addressesConnectionsAndCommandsSelectExactlyTheBadWrites(String type) {
    Map<String, Integer> outcomes =
        OracleSeeds.run(
            seed -> BadWriter.of(seed).label(new Incident(type, seed).writes(), seed),
            (writes, seed) ->
                new ReplayOracle(BadWriter.of(seed), BadWriter.upgradeMillis(seed))
                    .withoutPrelude(true)
                    .check(writes, seed));

    System.out.println(type + " keys in plans by selector: " + outcomes);
    assertThat(outcomes).containsKey("restored");
  }

  @ParameterizedTest
  @ValueSource(strings = {"keep", "delete", "renew"})
  void expiredSessionsAreRenewedDeletedOrNamed(String choice) {
    Map<String, Integer> outcomes =
        OracleSeeds.run(
            seed -> List.of(choice),
            (unused, seed) -> {
              IncidentServer server = new IncidentServer();
              SessionOracle oracle = new SessionOracle(server.ofSessions(seed % 3 > 0), seed, 30);
              List<String> keys = IntStream.range(0, 30).mapToObj(i -> "session:" + i).toList();
              String options = oracle.options() + " ONEXPIRED " + choice;
              return oracle.judge(
                  choice, () -> new PlanRunner(server).undo(keys, options).keySet());
            });

    System.out.println("sessions in plans with " + choice + ": " + outcomes);
    assertThat(outcomes)
        .containsKey(Map.of("delete", "deleted", "renew", "renewed").getOrDefault(choice, "named"));
  }

  /** Some incidents repeat one key a thousand times, so only three keys of each count. */
  private static Map<String, Integer> outcomes(String type, boolean isPlan) {
    return OracleSeeds.run(
        seed -> new Incident(type, seed).writes(),
        (writes, seed) ->
            new ReplayOracle()
                .withoutPrelude(isPlan).check(writes, seed).stream().limit(3).toList());
  }

  private static int wrongCount(Map<String, Integer> outcomes) {
    return WRONG.stream().mapToInt(each -> outcomes.getOrDefault(each, 0)).sum();
  }
}
