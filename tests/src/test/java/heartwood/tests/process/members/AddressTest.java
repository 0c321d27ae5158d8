package heartwood.tests.process.members;

import static heartwood.tests.cluster.Replied.elements;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.server.ServerNode;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.MemberAddress;
import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients are told the address on which a node listens. */
class AddressTest {

  private final Path directory;

  AddressTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @Test
  void singleNodeAnnouncesItsCurrentPort() throws IOException {
    for (int start = 1; start <= 2; start++) {
      try (ServerNode node = start("--port", "0", "--cluster-enabled", "yes")) {
        assertThat(announced(node)).isEqualTo("127.0.0.1:" + node.port());
      }
    }
  }

  @Test
  void singleNodeAnnouncesTheConfiguredAddress() throws IOException {
    String[] flags = {"--cluster-announce-ip", "db.example", "--cluster-announce-port", "7777"};
    try (ServerNode node = start("--port", "0", flags)) {
      assertThat(announced(node)).isEqualTo("db.example:7777");
    }
  }

  @Test
  void nodeListensOnItsAnnouncedAddress() throws IOException {
    MemberAddress announced = ClusterLayout.freeAddresses(1).get(0);
    String[] flags = {"--cluster-id", "x", "--cluster-bootstrap", "yes"};
    try (ServerNode node = start("--cluster-members", announced.toString(), flags)) {
      assertThat(node.port()).isEqualTo(announced.redirectPort());
      assertThat(node.proxyPort()).isEqualTo(announced.proxyPort());
      assertThat(announced(node)).isEqualTo("127.0.0.1:" + node.port());
    }
    try (ServerNode node = start("--cluster-id", "x")) { // The data know it.
      assertThat(node.port()).isEqualTo(announced.redirectPort());
      assertThat(node.proxyPort()).isEqualTo(announced.proxyPort());
    }
  }

  private ServerNode start(String directive, String value, String... more) {
    List<String> flags = new ArrayList<>(List.of("--dir", directory.toString(), directive, value));
    flags.addAll(List.of(more));
    try {
      return ServerNode.start(ConfigReader.read(flags), null);
    } catch (ConfigException e) {
      throw new IllegalArgumentException(e);
    }
  }

  /** Where CLUSTER SLOTS sends clients. */
  private static String announced(ServerNode node) throws IOException {
    try (RawConnection client = RawConnection.open(node.port())) {
      List<Reply> range = elements(elements(client.call("CLUSTER", "SLOTS")).get(0));
      List<Reply> told = elements(range.get(2));
      String host = ((Reply.BulkString) told.get(0)).value().utf8();
      return host + ":" + Replied.number(told.get(1));
    }
  }
}
