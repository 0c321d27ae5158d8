package heartwood.engine.command.data.history.merge;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.data.history.merge.SequenceOracle.NewDamage;
import heartwood.storage.version.VersionedStore;
import heartwood.testsupport.commands.Incident;
import heartwood.testsupport.commands.SessionOracle;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@link OracleSeeds} says how to choose the seeds of each type. */
class UndoOracleTest {
  /** With 8, the incidents in a row only count what the rules of release 0.7.0 restore. */
  private static final int VERSION =
      Integer.getInteger("oracle.clusterVersion", VersionedStore.LAST_RULES);

  @ParameterizedTest
  @ValueSource(strings = {"string", "list", "hash", "set", "zset", "stream", "json"})
  void eachKeyEqualsTheReplayWithoutTheBadWriterOrIsNamed(String type) {
    Map<String, Integer> outcomes =
        OracleSeeds.run(
            seed -> new Incident(type, seed).writes(),
            (writes, seed) -> new ReplayOracle().check(writes, seed));

    System.out.println(type + " keys: " + outcomes);
    assertThat(outcomes.keySet()).contains("restored").anyMatch(each -> each.startsWith("named"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"string", "list", "hash", "set", "zset", "stream", "json"})
  @Tag("long")
  void afterEachUndoOfASequenceEachKeyEqualsTheReplayOrIsNamed(String type) {
    Map<String, Integer> outcomes =
        OracleSeeds.run(
            seed -> UndoSequence.draw(type, seed),
            (steps, seed) -> new SequenceOracle(VERSION).check(steps, seed));

    System.out.println(type + " keys in sequences: " + outcomes);
    assertThat(outcomes).containsKeys("right", "named");
  }

  @ParameterizedTest
  @ValueSource(strings = {"string", "list", "hash", "set", "zset", "stream", "json"})
  @Tag("long")
  void ofThreeIncidentsInARowEachUndoRestoresWhatOnlyItsDamageWrote(String type) {
    Map<String, Integer> outcomes =
        OracleSeeds.run(
            seed -> UndoSequence.drawIncidents(type, seed),
            (steps, seed) -> {
              SequenceOracle oracle = new SequenceOracle(VERSION);
              oracle.check(steps, seed);
              return oracle.newDamage.stream().map(UndoOracleTest::judge).toList();
            });

    System.out.println(type + " keys with new damage after an undo: " + outcomes);
    assertThat(outcomes).containsKey("restored");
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
                    .check(writes, seed));

    System.out.println(type + " keys by selector: " + outcomes);
    assertThat(outcomes).containsKey("restored");
  }

  @ParameterizedTest
  @ValueSource(strings = {"string", "list", "hash", "set", "zset", "stream", "json"})
  @Tag("long")
  void undosWithMixedSelectorsAcrossAnUpgradeLeaveEachKeyRightOrNamed(String type) {
    Map<String, Integer> outcomes =
        OracleSeeds.run(
            seed -> SelectedSequence.draw(type, seed),
            (steps, seed) ->
                new SequenceOracle(10, SelectedSequence.lastOldStep(seed)).check(steps, seed));

    System.out.println(type + " keys in sequences of selectors: " + outcomes);
    assertThat(outcomes).containsKey("right");
  }

  @ParameterizedTest
  @ValueSource(strings = {"string", "list", "hash", "set", "zset", "stream", "json"})
  @Tag("long")
  void ofThreeIncidentsInARowEachUndoByConnectionRestoresItsDamage(String type) {
    Map<String, Integer> outcomes =
        OracleSeeds.run(
            seed -> SelectedSequence.drawIncidents(type, seed),
            (steps, seed) -> {
              SequenceOracle oracle = new SequenceOracle(VersionedStore.LAST_RULES);
              oracle.check(steps, seed);
              return oracle.newDamage.stream().map(UndoOracleTest::judge).toList();
            });

    System.out.println(type + " keys with new damage by connection: " + outcomes);
    assertThat(outcomes).containsKey("restored");
  }

  @ParameterizedTest
  @ValueSource(strings = {"hash", "zset", "json"})
  @Tag("long")
  void undosOfPartsChangeOnlyThosePartsAndLeaveEachRightOrNamed(String type) {
    Map<String, Integer> outcomes =
        OracleSeeds.run(
            PartOracle::draw, (steps, seed) -> new PartOracle(type, seed, VERSION).check(steps));

    System.out.println(type + " keys by part: " + outcomes);
    assertThat(outcomes).containsKeys("right", "named");
  }

  @Test
  void requeuedJobsAreNeitherLostNorDoubled() {
    Map<String, Integer> outcomes =
        OracleSeeds.run(
            QueueOracle::draw, (steps, seed) -> new QueueOracle(seed, VERSION).check(steps));

    System.out.println("queues: " + outcomes);
    assertThat(outcomes).containsKeys("returned", "taken back");
  }

  @Test
  @Tag("long")
  void expiredSessionsAreRenewedDeletedOrNamed() {
    Map<String, Integer> outcomes =
        OracleSeeds.run(
            seed ->
                seed % 2 == 0
                    ? List.of("keep", "renew", "renew", "delete")
                    : List.of(seed % 4 == 1 ? "renew" : "delete"),
            UndoOracleTest::undoSessions);

    System.out.println("sessions: " + outcomes);
    assertThat(outcomes).containsKeys("renewed", "deleted", "named", "ended");
  }

  private static List<String> undoSessions(List<String> choices, long seed) {
    IncidentServer server = new IncidentServer();
    SessionOracle oracle = new SessionOracle(server.ofSessions(seed % 3 > 0), seed, 30);
    List<String> outcomes = new ArrayList<>();
    for (String choice : choices) {
      String options = oracle.options() + " ONEXPIRED " + choice;
      outcomes.addAll(
          oracle.judge(
              choice,
              () ->
                  server.results("*", options, seed % 5 < 2 ? 300 : 256 << 10).stream()
                      .filter(key -> KeyValue.number(key.get(5)) > 0)
                      .map(key -> KeyValue.unquoted(key.get(0)))
                      .collect(Collectors.toSet())));
    }
    return outcomes;
  }

  private static String judge(NewDamage key) {
    if (VERSION != 8) {
      // A plan repairs older damage too, and names the key if it has a doubt about that.
      boolean hasOlderDoubt = VERSION > 12 && key.isNamed() && !key.wasRight();
      assertThat(key.isRestored() || hasOlderDoubt).as("is restored: %s", key).isTrue();
      assertThat(key.wasRight() && key.isNamed()).as("is named needlessly: %s", key).isFalse();
    }
    return !key.isRestored() ? "not restored" : key.isNamed() ? "restored and named" : "restored";
  }
}
