package heartwood.tests.process.members;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.process.ClusterLayout;
import heartwood.tests.process.ClusterRig;
import heartwood.tests.process.RawConnection;
import heartwood.tests.rig.HostsFile;
import heartwood.tests.rig.SteadyFlags;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Members have host names, and their resolver changes, fails and hangs. */
@Tag("slow")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs a second loopback address")
@Tag("long")
class HostNamesTest {
  @Test
  void clusterFollowsAnAddressChangeAndSurvivesAResolverFailure(@TempDir Path directory)
      throws Exception {
    HostsFile hosts = new HostsFile(directory.resolve("hosts"));
    hosts.write("127.0.0.1 n1.test n2.test n3.test");
    try (ClusterRig rig =
        ClusterRig.start(ClusterLayout.withHostNames(hosts.path(), 3, SteadyFlags.with()))) {
      moveThirdNode(rig, hosts);

      // The others must reconnect in vain, elect a leader and forward to it, all without DNS.
      int leader = rig.awaitLeader();
      hosts.hang();
      rig.kill(leader);

      for (int node : rig.members()) {
        if (node != leader) {
          requireWrites(rig, node);
        }
      }
      rig.requireHealthy();
    }
  }

  private static void moveThirdNode(ClusterRig rig, HostsFile hosts) throws IOException {
    rig.kill(3);
    hosts.write("127.0.0.1 n1.test n2.test");
    rig.restart(3);
    rig.awaitLog(3, "waiting for this node's own name host=n3.test reason=\"it does not resolve\"");
    rig.awaitLog(1, "peer name does not resolve host=n3.test");

    hosts.write("127.0.0.1 n1.test n2.test", "127.0.0.2 n3.test");

    rig.awaitAllAnswering();
    rig.awaitLog(1, "peer name resolved host=n3.test address=127.0.0.2");
    rig.awaitLog(2, "peer name resolved host=n3.test address=127.0.0.2");
    rig.requireHealthy();
    requireWrites(rig, 3);
    rig.requireEqualDigests();
  }

  private static void requireWrites(ClusterRig rig, int node) throws IOException {
    try (RawConnection connection = rig.connectProxy(node)) {
      rig.awaitServing(connection);
      assertThat(connection.call("SET", "key", "value")).isEqualTo(new Reply.SimpleString("OK"));
    }
  }
}
