package heartwood.tests.chaos;

import static heartwood.tests.chaos.FaultLoop.Fault.KILL_FOLLOWER;
import static heartwood.tests.chaos.FaultLoop.Fault.KILL_LEADER;

import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import java.io.IOException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients count with ONCE, while processes with the server's defaults are killed ten times. */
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
}
