package heartwood.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.server.config.MemberAddress;
import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.rig.BlockingGuard;
import heartwood.tests.rig.HostsFile;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * No event loop waits for a file or a resolver. {@link BlockingGuard} makes a blocking call on one
 * an error.
 */
@Tag("slow")
@Tag("long")
class EventLoopsTest {
  private static final List<String> COMMANDS =
      List.of(
          "SET key value EX 100",
          "GET key",
          "AT -0s GET key",
          "SET large " + "x".repeat(2 << 20),
          "RPUSH jobs a",
          "BLPOP jobs 0",
          "PUBLISH news a",
          "EVAL return(redis.call('GET','key')) 0",
          "MULTI",
          "INCR counter",
          "EXEC",
          "WAIT 1 0",
          "INFO everything",
          "CLIENT LIST",
          "RAFT EXPLAIN",
          "RAFT REPORT METRICS",
          "CONFIG SET timeout 600",
          "CONFIG REWRITE");

  @Test
  void noEventLoopBlocks(@TempDir Path directory) throws Exception {
    HostsFile hosts = new HostsFile(directory.resolve("hosts"));
    hosts.write("127.0.0.1 n1.test n2.test n3.test");
    List<String> flags = new ArrayList<>(BlockingGuard.jvmFlags());
    flags.addAll(List.of("--io-threads", "2", "--parallel-reads", "always"));
    ClusterLayout layout =
        ClusterLayout.of(3, flags.toArray(String[]::new)).withHostNames(hosts.path());
    for (MemberAddress member : layout.members()) {
      Files.createFile(layout.configFile(member.id()));
    }

    try (LocalCluster cluster = layout.start()) {
      cluster.awaitVersion();
      for (int node : cluster.members()) {
        use(cluster, node);
      }
      int leader = cluster.awaitLeader();
      cluster.stop(leader);
      use(cluster, leader % 3 + 1);

      for (MemberAddress member : layout.members()) {
        String log = cluster.log(member.id());
        assertThat(log).as("the guard is at work").contains(BlockingGuard.ALLOWED_CALL);
        assertThat(cluster.errors(member.id())).as("%s", log).isEmpty();
        assertThat(layout.configFile(member.id())).content().contains("timeout 600");
      }
    }
  }

  private static void use(LocalCluster cluster, int node) throws IOException {
    try (RawConnection connection = cluster.connect(node)) {
      cluster.awaitServing(connection);
      for (String command : COMMANDS) {
        String[] words = command.split(" ", -1);
        assertThat(RawConnection.errorOf(connection.call(words))).as(words[0]).isNull();
      }
    }
    for (String path : List.of("/", "/v1/status", "/metrics", "/livez")) {
      URI page = URI.create("http://127.0.0.1:" + cluster.address(node).adminPort() + path);
      try (InputStream body = page.toURL().openStream()) {
        assertThat(body.readAllBytes()).isNotEmpty();
      }
    }
  }

  /** The resolver changes, fails and hangs. */
  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs a second loopback address")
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
