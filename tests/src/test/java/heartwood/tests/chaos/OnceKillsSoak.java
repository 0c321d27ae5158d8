package heartwood.tests.chaos;

import static heartwood.tests.chaos.FaultForm.KILL_FOLLOWER;
import static heartwood.tests.chaos.FaultForm.KILL_LEADER;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.rig.Ledger;
import heartwood.testsupport.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The writers, while processes with the server's defaults are killed. */
@Tag("slow")
class OnceKillsSoak {
  @Test
  void clientsOfEveryPortCountExactly() throws IOException {
    try (LocalCluster cluster = ClusterLayout.of(3).asProcesses().withServerDefaults().start()) {
      cluster.awaitVersion();
      FaultLoop.run(
          IntStream.range(0, 10).mapToObj(i -> i % 3 == 2 ? KILL_FOLLOWER : KILL_LEADER).toList(),
          new OnceCounters(cluster, "(MOVED|CLUSTERDOWN|LOADING|EXECABORT|UNCERTAIN) .*"));
    }
  }

  @Test
  void writersKeepTheirPromisesInAChaosRun(@TempDir Path directory) throws IOException {
    long seed = Seeds.of("seed");
    Duration length = Duration.ofSeconds(Integer.getInteger("chaos.seconds", 60));
    Set<FaultKind> kinds = Set.of(FaultKind.KILL, FaultKind.PAUSE, FaultKind.PARTITION);
    ChaosOptions options =
        ChaosOptions.ofThreeNodes(directory, length, kinds, ReadSetup.ROUNDS, seed);
    ChaosRun run =
        new ChaosRun(options, System.out)
            .withLoads(
                cluster -> {
                  cluster.awaitVersion();
                  return List.of(new Ledger(cluster, 6, seed), new RevisionCounter(cluster));
                });

    assertThat(run.run()).isTrue();
  }
}
