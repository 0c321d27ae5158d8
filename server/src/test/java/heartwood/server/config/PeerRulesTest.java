package heartwood.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PeerRulesTest {
  private static final String PODS =
      "--cluster-id shop --peer-insecure yes --cluster-peers db-1.db:6381,db-10.db:6381 [::1]:6381";

  @ParameterizedTest
  @ValueSource(strings = {"db-1", "db-1.db", "DB-1.db:6381"})
  void aNodeFindsItsEntryByItsName(String self) throws Exception {
    ServerConfig config = read(PODS + " --proxy-port 6380 --cluster-self " + self);

    assertThat(NetworkRules.reasonsNotToStart(config)).isEmpty();
    assertThat(ListenAddress.own(config))
        .isEqualTo(new MemberAddress(Directives.AUTO, "db-1.db", 6379, 6380, 6381, 0));
    assertThat(config.text(Directives.NODE_ID)).isEqualTo("auto");
    assertThat(config.text(Directives.BIND)).isEqualTo("127.0.0.1 -::1 -db-1.db");
  }

  @Test
  void theHostNameIsTheDefaultName() throws Exception {
    ServerConfig config =
        ConfigReader.read(List.of(PODS.split(" ")), Map.of("HOSTNAME", "db-10"), remark -> {});

    assertThat(ListenAddress.ownPeer(config)).isEqualTo(new PeerAddress("db-10.db", 6381));
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1", "127.0.0", "db"})
  void aNameMustMatchExactlyOnePeer(String self) throws Exception {
    assertThat(
            reasons(
                "--cluster-id a --cluster-peers 127.0.0.1:1 127.0.0.1:2 --cluster-self " + self))
        .singleElement()
        .asString()
        .contains("cluster-self: '" + self + "'", "127.0.0.1:1 127.0.0.1:2");
  }

  @Test
  void allConflictsAreReportedTogether() throws Exception {
    assertThat(
            reasons(
                "--cluster-peers a:1 a:1 --node-id 2 --cluster-bootstrap yes --cluster-join yes"
                    + " --cluster-announce-port 1"))
        .map(reason -> reason.split("[: ]", 2)[0])
        .containsExactlyInAnyOrder(
            "cluster-peers",
            "cluster-peers",
            "cluster-id",
            "node-id",
            "cluster-bootstrap",
            "cluster-join",
            "cluster-announce-ip");
  }

  @Test
  void anAutomaticNumberNeedsPeers() throws Exception {
    assertThat(reasons("--node-id auto --cluster-self a --cluster-expect-id 00000000000000ff"))
        .hasSize(2)
        .allMatch(reason -> reason.contains("needs cluster-peers"));
  }

  @Test
  void rewriteKeepsTheFileTheSameForAllNodes(@TempDir Path directory) throws Exception {
    String text = "cluster-id shop\ncluster-peers a:1 b:1\n";
    Path file = Files.writeString(directory.resolve("node.conf"), text);
    ServerConfig config = ConfigReader.read(List.of(file.toString(), "--cluster-self", "b"));

    new LiveConfig(config, file).rewrite();

    assertThat(file).hasContent(text);
  }

  private static List<String> reasons(String flags) throws ConfigException {
    return NetworkRules.reasonsNotToStart(read(flags));
  }

  private static ServerConfig read(String flags) throws ConfigException {
    return ConfigReader.read(List.of(flags.split(" ")));
  }
}
