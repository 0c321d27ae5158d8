package heartwood.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.version.ClusterVersion;
import heartwood.raft.message.NodeId;
import heartwood.simulation.SimNode;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a long stop and a wrong date do to history, pins and deadlines. */
@Tag("long")
class StopsAndJumpsTest {
  private static final Duration YEAR = Duration.ofDays(365);
  private static final Duration WEEKEND = Duration.ofDays(3);

  @SuppressWarnings("NullAway.Init") // Each test begins with run.
  private Zones zones;

  /** The revision at which the key {@code price} was 10. */
  private String before = "";

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void minuteAYearAheadCostsNoHistoryAndNoWrite(int voterCount) {
    run(
        voterCount,
        () -> {
          writeHistory();
          restartAfter(YEAR);
          call("SET price 12");
          runFor(Duration.ofMinutes(1));
          restartAfter(YEAR.negated());

          requireDeadlinesWork();
          runFor(Duration.ofSeconds(10));
          requireHistoryAndPin();
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void stopOfThreeDaysCostsNoHistory(int voterCount) {
    run(
        voterCount,
        () -> {
          writeHistory();
          call("SET session x EX 7200");
          restartAfter(WEEKEND);

          assertThat(call("EXISTS session")).isEqualTo(":0");
          requireDeadlinesWork();
          runFor(Duration.ofSeconds(10));
          requireHistoryAndPin();
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void clocksThatJumpAndReturnWithoutARestartCostNothing(int voterCount) {
    run(
        voterCount,
        () -> {
          call("TIMELINE SET history-retention 1h");
          writeHistory();
          zones.workload.wrongDate().shift(Duration.ofHours(12));
          runFor(Duration.ofSeconds(10));
          zones.workload.wrongDate().shift(Duration.ofHours(-12));
          runFor(Duration.ofSeconds(1));

          requireDeadlinesWork();
          requireHistoryAndPin();
        });
  }

  @Test
  void momentsByTheClockAreFoundWhileLogTimeIsAYearAhead() {
    run(
        1,
        () -> {
          writeHistory();
          long atEleven = clockMillis();
          runFor(Duration.ofSeconds(1));
          restartAfter(YEAR);
          restartAfter(YEAR.negated());
          call("SET price 12");
          runFor(Duration.ofSeconds(1));
          long atTwelve = clockMillis();
          runFor(Duration.ofSeconds(1));
          call("SET price 13");
          restartAfter(Duration.ofHours(1)); // Log time stands still, so the offset shrinks.
          call("SET price 14");
          runFor(Duration.ofSeconds(1));

          assertThat(call("AT " + atEleven + " GET price")).isEqualTo("$2 11");
          assertThat(call("AT " + atTwelve + " GET price")).isEqualTo("$2 12");
          assertThat(call("AT " + (clockMillis() - 100) + " GET price")).isEqualTo("$2 14");
          assertThat(call("AT " + (clockMillis() + 60_000) + " GET price")).startsWith("-FUTURE");
          for (long then : new long[] {atEleven, atTwelve}) {
            assertThat(call("AT -" + (clockMillis() - then) + "ms GET price"))
                .isEqualTo(call("AT " + then + " GET price"));
          }
          call("REWIND price TO " + atTwelve);
          assertThat(call("GET price")).isEqualTo("$2 12");
        });
  }

  @Test
  void idleNodeAgesItsHistoryAndPinsThroughManyStops() {
    run(
        1,
        () -> {
          call("TIMELINE SET history-retention 100s");
          writeHistory("100");
          for (int i = 0; i < 5; i++) {
            runFor(Duration.ofSeconds(10));
            restartAfter(WEEKEND);
          }
          requireHistoryAndPin();

          for (int i = 0; i < 5; i++) {
            runFor(Duration.ofSeconds(10));
            restartAfter(WEEKEND);
          }
          runFor(Duration.ofSeconds(1));

          assertThat(call("AT #kept GET price")).startsWith("-ERR no such pin");
          assertThat(call("AT " + before + " GET price")).startsWith("-COMPACTED");
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void dataOfTheLastReleaseKeepsItsHistoryAtTheFirstStartAfterAStop(int voterCount) {
    run(
        voterCount,
        plan -> {
          for (int number = 1; number <= voterCount; number++) {
            plan.hold(new NodeId(number), ClusterVersion.FLOOR); // A restart releases the node.
          }
        },
        () -> {
          writeHistory();
          call("SET session x EX 7200"); // So a sweep is due at the start.
          restartAfter(WEEKEND);
          runFor(Duration.ofSeconds(20));

          requireHistoryAndPin();
        });
  }

  private void run(int voterCount, Runnable script) {
    run(voterCount, plan -> {}, script);
  }

  private void run(int voterCount, Consumer<VersionPlan> versions, Runnable script) {
    Zones.run(
        voterCount,
        0,
        versions,
        started -> {
          zones = started;
          script.run();
        });
  }

  private void writeHistory() {
    writeHistory("3600");
  }

  private void writeHistory(String pinSeconds) {
    call("SET price 10");
    before = "@" + call("TIMELINE NOW").split(" ", 0)[1].substring(1);
    call("SET price 11");
    assertThat(call("TIMELINE PIN kept now EX " + pinSeconds)).startsWith("*5");
    call("SET other 1");
  }

  private void requireHistoryAndPin() {
    assertThat(call("AT " + before + " GET price")).isEqualTo("$2 10");
    assertThat(call("AT #kept GET price")).isEqualTo("$2 11");
  }

  private void requireDeadlinesWork() {
    long deadline = clockMillis() / 1000 + 3;
    assertThat(call("SET dated x EXAT " + deadline)).isEqualTo("+OK");
    assertThat(call("EXPIRETIME dated")).isEqualTo(":" + deadline);
    assertThat(call("ONCE " + clockMillis() + "-a INCR counter")).isEqualTo(":1");
    runFor(Duration.ofSeconds(1));
    assertThat(call("EXISTS dated")).isEqualTo(":1");
    runFor(Duration.ofSeconds(3));
    assertThat(call("EXISTS dated")).isEqualTo(":0");
  }

  /** Kills all nodes, moves their clocks, and waits until one of them leads again. */
  private void restartAfter(Duration step) {
    zones.simulation.nodes().forEach(SimNode::crash);
    zones.workload.wrongDate().shift(step);
    while (zones.simulation.nodes().stream().noneMatch(SimNode::isLeader)) {
      runFor(Duration.ofMillis(1));
    }
  }

  private String call(String command) {
    SimNode leader =
        zones.simulation.nodes().stream().filter(SimNode::isLeader).findFirst().orElseThrow();
    return zones.connect(zones.node(leader.id().number())).call(command);
  }

  private long clockMillis() {
    return zones.workload.wrongDate().clockMillis(zones.simulation.nodes().get(0));
  }

  private void runFor(Duration time) {
    zones.simulation.runFor(time.toMillis() * 1000);
  }
}
