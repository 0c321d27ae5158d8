package heartwood.server.command;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.PortKind;
import heartwood.server.config.ConfigException;
import heartwood.server.report.CommandObserver;
import heartwood.server.report.LatencyEvents.Event;
import heartwood.server.report.LatencyEvents.Sample;
import heartwood.server.report.LatencyEvents.Series;
import heartwood.server.report.NodeStatistics;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** SHUTDOWN, CLIENT PAUSE, LATENCY, MEMORY and HOTKEYS. Errors are those that Redis 8.8 gave. */
class OperatorCommandsTest {
  private static final long MILLI_NANOS = 1_000_000;

  private final FakeNode node;
  private final FakeConnection client;
  private final CommandObserver observer;

  OperatorCommandsTest() throws ConfigException {
    node = new FakeNode();
    client = node.connect(PortKind.REDIRECT);
    observer = node.controls.observer();
  }

  /** The reply on one line, without the lengths of strings. */
  private String send(String line) {
    return node.send(client, line).replaceAll("\\$\\d+\r\n", "").replace("\r\n", " ").strip();
  }

  private void ran(String line, long nanos, int replyBytes) {
    Arguments args = Arguments.of(line.split(" ", -1));
    observer.ran(requireNonNull(node.table.lookup(args)), args, client, 0, nanos, null, replyBytes);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '"',
      textBlock =
          """
          SHUTDOWN x; syntax error
          SHUTDOWN ABORT; No shutdown in progress.
          SHUTDOWN ABORT NOW; syntax error
          SHUTDOWN SAVE NOSAVE; syntax error
          CLIENT PAUSE x; timeout is not an integer or out of range
          CLIENT PAUSE -1; timeout is negative
          CLIENT PAUSE 9223372036854775807; timeout is out of range
          CLIENT PAUSE 1 x; CLIENT PAUSE mode must be WRITE or ALL
          LATENCY GRAPH x; No samples available for event 'x'
          HOTKEYS START; METRICS parameter is required
          HOTKEYS START METRICS 1; METRICS count does not match number of metric types provided
          HOTKEYS START METRICS 0 CPU; METRICS count must be > 0 and <= 2
          HOTKEYS START METRICS 1 x; METRICS no valid metrics passed. Supported: CPU|NET
          HOTKEYS START METRICS 2 cpu cpu; METRICS CPU defined more than once!
          HOTKEYS START METRICS 1 CPU COUNT; syntax error
          HOTKEYS START METRICS 1 CPU COUNT 65; COUNT must be between 1 and 64
          HOTKEYS START METRICS 1 CPU DURATION 0; DURATION must be between 1 and 1000000
          HOTKEYS START METRICS 1 CPU SAMPLE 0; SAMPLE ratio must be positive
          HOTKEYS START METRICS 1 CPU SLOTS 2 1; not enough slot numbers provided
          HOTKEYS START METRICS 1 CPU SLOTS 1 x; Invalid or out of range slot
          HOTKEYS START METRICS 1 CPU SLOTS 2 1 1; duplicate slot number
          HOTKEYS START METRICS 1 CPU SLOTS 1 1 SLOTS 1 2; SLOTS parameter already specified
          """)
  void wrongRequestGetsTheErrorOfRedis(String line, String error) {
    assertThat(send(line)).isEqualTo("-ERR " + error);
    assertThat(node.shutdowns).isEmpty();
  }

  @Test
  void infoShowsThePause() {
    assertThat(send("CLIENT PAUSE 500 WRITE")).isEqualTo("+OK");
    assertThat(send("INFO clients"))
        .contains("paused_actions:write paused_timeout_milliseconds:500");

    assertThat(send("CLIENT UNPAUSE")).isEqualTo("+OK");
    assertThat(send("INFO clients")).contains("paused_actions:none paused_timeout_milliseconds:0");
  }

  @Test
  void latencyKeepsTheLongestDurationOfASecondOnceItIsEnabled() {
    ran("KEYS *", 900 * MILLI_NANOS, 0);
    assertThat(send("LATENCY DOCTOR")).contains("disabled");
    assertThat(send("CONFIG SET latency-monitor-threshold -1")).contains("must be between 0 and");
    assertThat(send("CONFIG SET latency-monitor-threshold 10")).isEqualTo("+OK");

    ran("GET k", 9 * MILLI_NANOS, 0);
    ran("KEYS *", 30 * MILLI_NANOS, 0);
    ran("KEYS *", 20 * MILLI_NANOS, 0);

    assertThat(send("LATENCY LATEST")).isEqualTo("*1 *4 command :1700000000 :30 :30");
    assertThat(send("LATENCY HISTORY command")).isEqualTo("*1 *2 :1700000000 :30");
    assertThat(send("LATENCY DOCTOR")).contains("1. command: 1 latency spikes (average 30ms,");
    assertThat(send("LATENCY RESET apply command")).isEqualTo(":1");
    assertThat(send("LATENCY LATEST")).isEqualTo("*0");
  }

  @Test
  void latencyGraphIsTheOneThatRedisDraws() {
    List<Sample> samples = List.of(new Sample(0, 20), new Sample(1, 1100), new Sample(3, 1300));

    assertThat(LatencyReports.graph(new Series(Event.COMMAND, samples, 1300), 3))
        .isEqualTo(
            "command - high 1300 ms, low 20 ms (all time high 1300 ms)\n"
                + "-".repeat(80)
                + "\n o#\n ||\n ||\n_||\n   \n320\nsss\n");
  }

  @Test
  void memoryStatsCountTheKeysOfAllDatabases() {
    node.databases.add(new NodeStatistics.DatabaseStatistics(0, 3, 0, 0, 0));
    node.databases.add(new NodeStatistics.DatabaseStatistics(5, 4, 0, 0, 0));

    assertThat(send("MEMORY STATS"))
        .contains("keys.count :7 ", "total.allocated :" + node.memory().used() + " ");
  }

  @Test
  void hotKeysShareACommandsCostUntilTheyAreStopped() {
    assertThat(send("HOTKEYS GET")).isEqualTo("$-1");
    assertThat(send("HOTKEYS START METRICS 2 CPU NET COUNT 2")).isEqualTo("+OK");
    assertThat(send("HOTKEYS START METRICS 1 CPU")).contains("already in progress");
    assertThat(send("HOTKEYS RESET")).contains("stop tracking first");

    ran("GET a", 5_000, 100);
    ran("MGET b c", 20_000, 12);
    assertThat(send("HOTKEYS STOP")).isEqualTo("+OK");
    ran("GET a", 99_000, 100);

    assertThat(send("HOTKEYS GET"))
        .startsWith("*1 *24 tracking-active :0 sample-ratio :1 selected-slots *1 *2 :0 :16383 ")
        .contains("all-commands-all-slots-us :25 net-bytes-all-commands-all-slots :160 ")
        .endsWith("by-cpu-time-us *4 b :10 c :10 by-net-bytes *4 a :120 b :20");
    assertThat(send("HOTKEYS STOP")).isEqualTo("$-1");
    assertThat(send("HOTKEYS RESET")).isEqualTo("+OK");
    assertThat(send("HOTKEYS GET")).isEqualTo("$-1");
  }

  @Test
  void hotKeysCountACallForEachOfItsKeys() {
    send("HOTKEYS START METRICS 1 CALLS");

    ran("GET a", 900_000, 0);
    ran("MGET b c", 1_000, 0);
    ran("GET b", 1_000, 0);

    assertThat(send("HOTKEYS GET"))
        .startsWith("*1 *18 ")
        .endsWith("by-calls *6 b :2 a :1 c :1 by-forwarded-calls *0");
  }

  @Test
  void hotKeysCountOnlyTheChosenSlots() {
    send("HOTKEYS START METRICS 1 CPU SLOTS 4 1 15495 2 9");

    ran("GET a", 5_000, 0); // Slot 15495.
    ran("GET b", 7_000, 0);

    assertThat(send("HOTKEYS GET"))
        .contains("selected-slots *3 *2 :1 :2 *1 :9 *1 :15495 all-commands-selected-slots-us :5 ")
        .endsWith("by-cpu-time-us *2 a :5");
  }

  @Test
  void keyThatBecomesHotLateIsFoundAmongManyOthers() {
    send("HOTKEYS START METRICS 1 CPU COUNT 1");

    for (int i = 0; i < 20_000; i++) {
      ran("GET cold" + i % 5_000, 3_000, 0);
      ran(i >= 15_000 && i % 50 == 0 ? "GET hot" : "DBSIZE", 1_000, 0);
    }

    assertThat(send("HOTKEYS GET")).endsWith("by-cpu-time-us *2 hot :100");
  }
}
