package heartwood.tests.tls;

import static heartwood.testsupport.Await.BOUND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.server.NodeControl;
import heartwood.server.ServerNode;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.MemberAddress;
import heartwood.server.config.ServerConfig;
import heartwood.tests.cluster.FreePorts;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.rig.Certificates;
import heartwood.tests.rig.SteadyFlags;
import heartwood.testsupport.Await;
import heartwood.testsupport.LogLines;
import heartwood.tools.client.ClientTls;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The certificates that a node accepts from its peers when it requires TLS. */
@Tag("slow")
@Tag("long")
class TlsPeersTest {
  private static final String REFUSED = "connection refused port=peers host=127.0.0.1 reason=.*";

  private final Path directory;
  private final Certificates own;
  private final Certificates foreign;
  @AutoClose private final LogLines log = new LogLines("heartwood.server.net");

  TlsPeersTest(@TempDir Path directory) {
    this.directory = directory;
    own = new Certificates(directory.resolve("own"));
    foreign = new Certificates(directory.resolve("foreign"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"auto", "jdk"})
  void otherCertificatesAreRefusedWithTheirReason(String provider) {
    String[] flags = own.flags("--tls-peers", "require", "--tls-provider", provider);
    try (LocalCluster cluster = LocalCluster.firstOf(3, flags)) {
      int port = cluster.address(1).peerPort();

      assertRefused(port, Certificates.client(own.authority(), own.identity("expired")));
      log.await(REFUSED + "the certificate CN=expired expired at 2");
      assertRefused(port, Certificates.client(own.authority(), foreign.identity("node")));
      log.await(REFUSED + "CN=node is not signed by a trusted CA: its issuer is CN=Heartwood CA");
      assertRefused(port, own.client());
      log.await(REFUSED + "CN=client is not a peer's: .* tls-peer-name heartwood-peer");
      assertRefused(port, Certificates.client(own.authority(), null));
      log.await(REFUSED + "the other side has no certificate");
      assertRefused(port, null);
      log.await(REFUSED + "it uses plaintext, but TLS is required");

      assertThat(cluster.info(1, "tls")).containsEntry("tls_peers_encrypted", "0");
    }
  }

  private static void assertRefused(int port, @Nullable ClientTls tls) {
    assertThatThrownBy(
            () -> {
              try (RawConnection connection = Certificates.connect(port, tls)) {
                connection.call("PING");
              }
            })
        .isInstanceOf(IOException.class);
  }

  @Test
  void entriesAreCompressedBeforeTheyAreEncrypted() {
    String[] flags = own.flags("--tls-peers", "require", "--peer-compression", "lz4");
    try (LocalCluster cluster = LocalCluster.of(2, flags)) {
      cluster.awaitVersion();
      int leader = cluster.awaitLeader();

      cluster.call(leader, "SET", "k", "x".repeat(1_000_000));

      assertThat(cluster.info(leader, "stats"))
          .hasEntrySatisfying(
              "total_net_repl_uncompressed_bytes",
              bytes -> assertThat(Long.parseLong(bytes)).isGreaterThan(1_000_000))
          .hasEntrySatisfying(
              "total_net_repl_output_bytes",
              bytes -> assertThat(Long.parseLong(bytes)).isLessThan(500_000));
    }
  }

  @Test
  void nodeWithAForeignCertificateIsRefusedInBothDirections() {
    try (LocalCluster cluster = LocalCluster.of(3, own.flags("--tls-peers", "require"))) {
      int outsider = cluster.follower();
      MemberAddress address = cluster.address(outsider);
      cluster.stop(outsider);

      cluster.start(outsider, foreign.identityFlags("node"));

      log.await(REFUSED + "is not signed by a trusted CA");
      log.await("peer link failed .* port=" + address.peerPort() + " .*not signed by a trusted CA");
      log.await("peer link failed .*the other side sent the alert");
      assertThat(cluster.info(outsider, "raft")).containsEntry("raft_has_leader", "0");
      assertThat(cluster.integer(cluster.awaitLeader(), "INCR", "a")).isEqualTo(1);
    }
  }

  @Test
  void emptyNodesFoundAClusterOverTls() throws Exception {

    List<Integer> ports = FreePorts.find(2);
    List<String> peers = ports.stream().map(port -> "127.0.0.1:" + port).toList();
    List<ServerNode> nodes = new CopyOnWriteArrayList<>();
    ExecutorService starters = Executors.newCachedThreadPool();
    try {
      ServerConfig first = founder(peers, 0);
      starters.execute(() -> nodes.add(ServerNode.start(first, null)));
      Await.until("a refusal by the empty node", () -> refusesClient(ports.get(0)));

      ServerConfig second = founder(peers, 1);
      starters.execute(() -> nodes.add(ServerNode.start(second, null)));

      Await.until(
          "a leader", () -> nodes.size() == 2 && nodes.stream().anyMatch(ServerNode::isLeader));
      assertThat(new TlsCalls(nodes.get(0).port(), null).info("tls_peers_plaintext"))
          .isEqualTo("0");
    } finally {
      starters.shutdownNow();
      assertThat(starters.awaitTermination(BOUND.toSeconds(), TimeUnit.SECONDS)).isTrue();
      nodes.forEach(node -> new NodeControl(node).halt());
    }
  }

  /** The empty node gives a handshake one second, which a busy machine may exceed. */
  private boolean refusesClient(int port) {
    assertRefused(port, own.client());
    return log.has(REFUSED + "CN=client is not a peer's");
  }

  private ServerConfig founder(List<String> peers, int index) throws ConfigException {
    List<String> flags = new ArrayList<>(List.of(SteadyFlags.with(own.flags())));
    flags.addAll(List.of("--tls-peers", "require", "--cluster-id", "shop"));
    flags.addAll(List.of("--port", String.valueOf(FreePorts.find(1).get(0))));
    flags.addAll(List.of("--cluster-peers", String.join(",", peers)));
    flags.addAll(List.of("--cluster-self", peers.get(index)));
    flags.addAll(List.of("--dir", directory.resolve("peer-" + index).toString()));
    return ConfigReader.read(flags);
  }
}
