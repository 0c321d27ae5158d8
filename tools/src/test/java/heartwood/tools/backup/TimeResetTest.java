package heartwood.tools.backup;

import static heartwood.tools.backup.ToolRun.succeeding;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.server.clock.AdjustableClock;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.recovery.Recovery;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The way back for a node that has followed a wrong date, and for its backup. */
@Tag("slow")
@Tag("long")
class TimeResetTest {
  private static final Recovery.Options RESET = new Recovery.Options(false, Set.of(), true);
  private static final String SCRIPT_SECONDS = "return redis.call('TIME')[1]";

  private final Path directory;
  private final Path source;
  private final String sweptToken = System.currentTimeMillis() + "-swept";
  private String oldRevision = "";

  TimeResetTest(@TempDir Path directory) {
    this.directory = directory;
    source = directory.resolve("source");
  }

  @Test
  void nodeAndItsRestoredBackupReturnToThePresent() throws Exception {
    Path backup = directory.resolve("saved");
    Path restored = directory.resolve("restored");
    try (TestNode node = nodeAYearAhead()) {
      succeeding("backup", "--to", backup, "-p", node.port(), "--rate", "0", "--timeout", "2m");
    }
    assertThat(succeeding("restore", backup, "--dir", restored)).contains("--reset-time");

    for (Path data : List.of(source, restored)) {
      List<String> report = Recovery.of(config(data), RESET).carryOut("present");

      assertThat(String.join("\n", report))
          .containsSubsequence(
              "went back", "#kept was dropped", "2 keys", "\"lock\"", "1 streams", "\"events\"");
      assertThat(data.resolve("recoveries.txt")).content().contains("RESET TIME");
      requirePresent(data);
      succeeding("verify", Files.writeString(directory.resolve("node.conf"), "dir " + data + "\n"));
    }
  }

  @Test
  void interruptedResetIsFinishedByTheNextRun() throws Exception {
    nodeAYearAhead().close();
    Recovery.of(config(source)).carryOut("present");
    ServerConfig unchanged = config(source).with(Directives.CLUSTER_ID, "old");

    assertThat(Recovery.of(unchanged, RESET).carryOut("present").get(0)).contains("went back");
    assertThat(Recovery.of(unchanged, RESET).carryOut("present").get(0)).contains("not ahead");

    requirePresent(source);
  }

  @Test
  void nodeThatIsNotAheadKeepsItsHistory() throws Exception {
    try (TestNode node =
        new TestNode(source, Clock.offset(Clock.systemUTC(), Duration.ofHours(-1)))) {
      node.run("SET a 1");
    }

    assertThatThrownBy(() -> Recovery.of(config(source), RESET).plan("present"))
        .hasMessageContaining("is not ahead");
  }

  private TestNode nodeAYearAhead() throws ConfigException {
    AdjustableClock clock = new AdjustableClock();
    TestNode node = new TestNode(source, clock);
    node.run("CLIENT SETNAME ahead", "ONCE " + sweptToken + " INCR counter", "SET hour x EX 3600");
    clock.set(Duration.ofDays(365));
    assertThat(node.call("GET", "hour")).as("while the jump is held").isEqualTo("x");
    node.run("RAFT CONFIRMTIME", "CONFIG SET once-retention 1h", "SET lock x EX 3600");
    node.run("HSET h f v g w", "HEXPIRE h 3600 FIELDS 1 f", "XADD events * a b");
    node.call("EVAL", SCRIPT_SECONDS, "0");
    oldRevision = node.now();
    node.run("TIMELINE PIN kept now");
    return node;
  }

  private void requirePresent(Path data) throws ConfigException {
    AdjustableClock clock = new AdjustableClock();
    try (TestNode node = new TestNode(data, clock)) {
      node.run("SET dated x EXAT " + (clock.instant().getEpochSecond() + 3600));
      assertThat(node.call("MGET", "dated", "lock", "hour")).isEqualTo("x x (nil)");
      assertThat(node.call("AT", oldRevision, "GET", "lock")).startsWith("(error) COMPACTED");
      assertThat(node.call("TIMELINE", "PINS")).isEmpty();
      assertThat(Long.parseLong(node.call("EVAL", SCRIPT_SECONDS, "0")))
          .isLessThanOrEqualTo(clock.instant().getEpochSecond() + 3600);
      assertThat(node.call("ONCE", sweptToken, "INCR", "counter")).startsWith("(error) UNCERTAIN");
      clock.advance(Duration.ofMinutes(20));
      assertThat(node.call("ONCE", clock.millis() + "-fresh", "INCR", "counter")).isEqualTo("2");
    }
    try (TestNode node = new TestNode(data, clock)) { // Now the new history is on disk.
      assertThat(node.call("AT", "-10m", "MGET", "dated", "counter")).isEqualTo("x 1");
    }
  }

  private static ServerConfig config(Path data) throws ConfigException {
    return ConfigReader.read(List.of("--dir", data.toString()));
  }
}
