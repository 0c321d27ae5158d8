package heartwood.tests.process.disk;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.LocalCluster;
import heartwood.testsupport.NewThread;
import heartwood.testsupport.Printed;
import heartwood.tools.Main;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Stdio;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("long")
@Tag("disk")
class ClusterDefragTest {
  @Test
  void eachMemberMovesToANewFileWhileAClientWrites() {
    try (LocalCluster cluster = LocalCluster.of(3, "--overlay-max-bytes", "1mb")) {
      cluster.awaitVersion();
      String port = String.valueOf(cluster.address(1).redirectPort());
      Printed output = new Printed();

      CompletableFuture<Integer> exitCode =
          NewThread.supply(
              () -> Stdio.redirect(output, () -> Main.execute("defrag", "-p", port, "--cluster")));
      int keys = 0;
      while (!exitCode.isDone()) {
        cluster.call(1, "SET", "key" + keys++, "x".repeat(2000));
      }

      assertThat(exitCode.join()).as(output.toString()).isEqualTo(ExitCode.OK);
      assertThat(output.toString().lines()).hasSize(3).allMatch(line -> line.contains(": freed "));
      for (int node = 1; node <= 3; node++) {
        cluster.stop(node);
      }
      for (int node = 1; node <= 3; node++) {
        cluster.start(node);
      }
      assertThat(cluster.integer(cluster.awaitLeader(), "DBSIZE")).isEqualTo(keys);
    }
  }
}
