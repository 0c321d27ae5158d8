package heartwood.tests.process.members;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.rig.HostsFile;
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
    try (LocalCluster cluster =
        ClusterLayout.of(3).withHostNames(hosts.path()).withOwnElections().start()) {
      moveThirdNode(cluster, hosts);

      // The others must reconnect in vain, elect a leader and forward to it, all without DNS.
      int leader = cluster.awaitLeader();
      hosts.hang();
      cluster.kill(leader);

      for (int node : cluster.members()) {
        if (node != leader) {
          requireWrites(cluster, node);
        }
      }
    }
  }

  private static void moveThirdNode(LocalCluster cluster, HostsFile hosts) throws IOException {
    cluster.kill(3);
    hosts.write("127.0.0.1 n1.test n2.test");
    cluster.launch(3);
    cluster.awaitLog(
        3, "waiting for this node's own name host=n3.test reason=\"it does not resolve\"");
    cluster.awaitLog(1, "peer name does not resolve host=n3.test");

    hosts.write("127.0.0.1 n1.test n2.test", "127.0.0.2 n3.test");

    cluster.awaitAllAnswering();
    cluster.awaitLog(1, "peer name resolved host=n3.test address=127.0.0.2");
    cluster.awaitLog(2, "peer name resolved host=n3.test address=127.0.0.2");
    requireWrites(cluster, 3);
    cluster.awaitEqualStates();
  }

  private static void requireWrites(LocalCluster cluster, int node) throws IOException {
    try (RawConnection connection = cluster.connect(node)) {
      cluster.awaitServing(connection);
      assertThat(connection.call("SET", "key", "value")).isEqualTo(new Reply.SimpleString("OK"));
    }
  }
}
