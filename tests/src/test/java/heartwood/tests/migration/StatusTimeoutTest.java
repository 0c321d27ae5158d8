package heartwood.tests.migration;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.config.MemberAddress;
import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.testsupport.Await;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code heartwood status} tells a busy node from a dead one, and waits only once. */
@Tag("slow")
@NullMarked
class StatusTimeoutTest {
  private final List<SilentPort> silent = new ArrayList<>();

  /** No request can time out here, so a request that waits for another one is never sent. */
  @Test
  void allPortsOfAllSilentMembersAreAskedAtTheSameTime() throws IOException {
    try (LocalCluster cluster = LocalCluster.withAdminPorts(3)) {
      String seeds = silenceAllButTheFirst(cluster);

      ToolRun run = new ToolRun("status", "-p", seeds, "--timeout", "1h");
      run.await("a request at each port", () -> silent.stream().allMatch(port -> port.count() > 0));
      closePorts();

      assertThat(run.expect(3)).contains("1 of 3 members reply");
    }
  }

  @Test
  @Tag("long")
  void stoppedMemberThatIsNamedByItsProxyPortCountsOnce() throws IOException {
    for (boolean hasAdminPorts : List.of(false, true)) {
      try (LocalCluster cluster =
          hasAdminPorts ? LocalCluster.withAdminPorts(3) : LocalCluster.of(3)) {
        cluster.awaitVersion();
        cluster.stop(3);
        String seeds = cluster.address(3).proxyPort() + "," + cluster.address(1).proxyPort();

        assertThat(new ToolRun("status", "-p", seeds, "--timeout", "1m").expect(3))
            .contains("2 of 3 members reply")
            .containsOnlyOnce(" unreachable ");
      }
    }
  }

  @Test
  @Tag("long")
  void silentSeedIsAskedOnce() throws IOException {
    MemberAddress node = ClusterLayout.freeAddresses(1).get(0);
    SilentPort seed = silence(node.redirectPort());

    ToolRun run = new ToolRun("status", "-p", node.redirectPort(), "--timeout", "500ms");

    assertThat(run.expect(3)).contains("no answer in time", "down: 0 of 1 members reply");
    assertThat(seed.count()).isOne();
  }

  @Test
  @Tag("long")
  void eachPortOfASilentMemberIsAskedOnce() throws IOException {
    try (LocalCluster cluster = LocalCluster.withAdminPorts(3)) {
      String seeds = silenceAllButTheFirst(cluster);

      assertThat(new ToolRun("status", "-p", seeds).expect(3)).contains("1 of 3 members reply");
      assertThat(silent).extracting(SilentPort::count).containsOnly(1);
    }
  }

  /** Each run begins with a pause, by SIGSTOP. */
  @Test
  @Tag("long")
  void nodeThatKeepsPausingForTwoSecondsIsHealthy() {
    try (LocalCluster cluster = ClusterLayout.of(1).withAdminPorts().asProcesses().start()) {
      cluster.awaitVersion();
      for (int i = 0; i < 8; i++) {
        cluster.pause(1);
        ToolRun run = new ToolRun("status", "-p", cluster.address(1).proxyPort());
        holdFor(Duration.ofSeconds(2));
        cluster.resume(1);
        holdFor(Duration.ofMillis(500));
        while (!run.hasEnded()) {
          cluster.pause(1);
          holdFor(Duration.ofSeconds(2));
          cluster.resume(1);
          holdFor(Duration.ofMillis(500));
        }

        assertThat(run.expect(0)).contains("healthy: 1 of 1 members reply");
      }
    }
  }

  /** The length of a fault, not a wait for a result. */
  private static void holdFor(Duration length) {
    Instant end = Instant.now().plus(length);
    Await.until("the next signal", () -> Instant.now().isAfter(end));
  }

  /** Returns the seeds: a silent member, and then the one that answers and names the third. */
  private String silenceAllButTheFirst(LocalCluster cluster) throws IOException {
    cluster.awaitVersion();
    cluster.allowElections();
    for (int node = 2; node <= 3; node++) {
      cluster.kill(node);
      silence(cluster.address(node).redirectPort());
      silence(cluster.address(node).adminPort());
    }
    return cluster.address(2).redirectPort() + "," + cluster.address(1).proxyPort();
  }

  private SilentPort silence(int port) throws IOException {
    SilentPort listener = new SilentPort(port);
    silent.add(listener);
    return listener;
  }

  @AfterEach
  void closePorts() throws IOException {
    for (SilentPort port : silent) {
      port.close();
    }
  }

  /** Accepts connections and never answers, like the port of a stopped process. */
  private static final class SilentPort {
    private final ServerSocketChannel listener = ServerSocketChannel.open();
    private final List<SocketChannel> connections = new ArrayList<>();

    SilentPort(int port) throws IOException {
      listener.setOption(StandardSocketOptions.SO_REUSEADDR, true);
      // A killed node's port can stay in use for a moment.
      Await.until("port " + port + " is free", () -> tryBind(port));
      listener.configureBlocking(false);
    }

    private boolean tryBind(int port) {
      try {
        listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        return true;
      } catch (BindException e) {
        return false;
      } catch (IOException e) {
        throw new AssertionError(e);
      }
    }

    /** The number of connections so far. */
    int count() {
      try {
        for (SocketChannel next = listener.accept(); next != null; next = listener.accept()) {
          connections.add(next);
        }
        return connections.size();
      } catch (IOException e) {
        throw new AssertionError(e);
      }
    }

    void close() throws IOException {
      listener.close();
      for (SocketChannel connection : connections) {
        connection.close();
      }
    }
  }
}
