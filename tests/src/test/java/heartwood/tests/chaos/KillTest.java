package heartwood.tests.chaos;

import static heartwood.tests.chaos.FaultForm.KILL_ALL;
import static heartwood.tests.chaos.FaultForm.KILL_LEADER;
import static heartwood.tests.chaos.FaultForm.PAUSE_LEADER;
import static heartwood.tests.chaos.FaultForm.STOP_LEADER;
import static heartwood.tests.chaos.FaultKind.HISTORY;
import static heartwood.tests.chaos.FaultKind.KILL;
import static heartwood.tests.chaos.FaultKind.MEMBERS;
import static heartwood.tests.chaos.FaultKind.PARTITION;
import static heartwood.tests.chaos.FaultKind.PAUSE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.history.HistoryChecker;
import heartwood.tests.history.HistoryFile;
import heartwood.tests.rig.DeepPipeline;
import heartwood.tests.rig.Ledger;
import heartwood.testsupport.Seeds;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nodes are killed and paused while clients write. {@code -Dseed=…} repeats the commands. */
@Tag("slow")
@Tag("long")
@Tag("disk")
@Order(1)
class KillTest {
  @TempDir private Path directory = Path.of("");

  @Test
  void noAcknowledgedWriteIsLost() throws IOException {
    try (LocalCluster cluster = ClusterLayout.of(3).asProcesses().withServerDefaults().start()) {
      cluster.awaitVersion();
      FaultLoop.run(
          List.of(KILL_LEADER, KILL_LEADER, KILL_ALL),
          new Ledger(cluster, 6, Seeds.of("seed")),
          new OnceCounters(cluster, "(MOVED|CLUSTERDOWN|LOADING|UNCERTAIN) .*"));
    }
  }

  @Test
  void deepPipelinesAreAnsweredInOrderWhileLeadersChange() throws IOException {
    long seed = Seeds.of("seed");
    try (LocalCluster cluster = ClusterLayout.of(3).withOwnElections().start()) {
      FaultLoop.run(
          List.of(PAUSE_LEADER, STOP_LEADER, KILL_LEADER),
          new DeepPipeline(cluster, cluster.awaitLeader(), false, 4000, seed),
          new DeepPipeline(cluster, cluster.follower(), true, 4000, seed + 1));
    }
  }

  /** A short run of {@code heartwood chaos}, with each kind of fault that needs no rights. */
  @ParameterizedTest
  @CsvSource({"ROUNDS, auto", "FOLLOWER, always"})
  void clientHistoryIsLinearizableUnderFaults(ReadSetup reads, String parallelReads)
      throws Exception {
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    ChaosOptions options =
        new ChaosOptions(
            directory.resolve("run"),
            Duration.ofSeconds(12),
            Set.of(KILL, PAUSE, PARTITION, MEMBERS, HISTORY),
            List.of(),
            3,
            6,
            30,
            reads,
            0,
            true,
            true,
            new ClusterSetup(0, Map.of("parallel-reads", parallelReads), Map.of()),
            Long.getLong("seed", 7)); // Its pause is PAUSE_WITH_READERS.

    boolean isOk = new ChaosRun(options, new PrintStream(said, true, UTF_8)).run();

    assertThat(isOk).as(said.toString(UTF_8)).isTrue();
    assertThat(options.reportFile()).content().startsWith("OK: linearizable: ");
    assertThat(said.toString(UTF_8))
        .contains(
            "kill -9",
            "stands still",
            "no more faults",
            "OnceCounters counted",
            "WatchedCounters counted",
            "CachedPages counted");
    assertThat(new HistoryChecker().judge(HistoryFile.read(options.historyFile())).operationCount())
        .isGreaterThan(50);
    assertThat(
            DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(Files.newInputStream(options.timelineFile()))
                .getDocumentElement()
                .getNodeName())
        .isEqualTo("svg");
  }
}
