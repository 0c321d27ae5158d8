package heartwood.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EnvironmentTest {
  private final List<String> remarks = new ArrayList<>();

  @Test
  void aSecretThatEndsWithALineBreakGetsAWarning() throws Exception {
    read(Map.of("HEARTWOOD_REQUIREPASS", "sesame\n", "HEARTWOOD_ADMIN_TOKEN", "sesame\r\n"));

    assertThat(remarks)
        .hasSize(2)
        .allMatch(each -> each.contains("line break") && !each.contains("sesame"));
  }

  @Test
  void aVariableOverridesTheFileAndAFlagOverridesBoth(@TempDir Path directory) throws Exception {
    Path file = Files.writeString(directory.resolve("node.conf"), "port 1\nproxy-port 2\n");

    ServerConfig config =
        read(
            Map.of("HEARTWOOD_PORT", "3", "HEARTWOOD_PROXY_PORT", "4"),
            file.toString(),
            "--port",
            "5");

    assertThat(config.get(Directives.PROXY_PORT)).isEqualTo(4);
    assertThat(config.get(Directives.PORT)).isEqualTo(5);
  }

  @Test
  void onlyADirectiveWithSeveralWordsIsSplit() throws Exception {
    ServerConfig config =
        read(Map.of("HEARTWOOD_BIND", "* -::*", "HEARTWOOD_REQUIREPASS", "a \"b # c"));

    assertThat(config.get(Directives.BIND)).containsExactly("*", "-::*");
    assertThat(config.get(Directives.REQUIREPASS)).isEqualTo("a \"b # c");
  }

  @Test
  void anEmptyVariableDoesNotRemoveThePassword(@TempDir Path directory) throws Exception {
    Path file = Files.writeString(directory.resolve("node.conf"), "requirepass secret\n");

    ServerConfig config = read(Map.of("HEARTWOOD_REQUIREPASS", ""), file.toString());

    assertThat(config.get(Directives.REQUIREPASS)).isEqualTo("secret");
  }

  @Test
  void variablesOfKubernetesServicesAndOfTheLauncherAreIgnored() throws Exception {
    ServerConfig config =
        read(
            Map.of(
                "HEARTWOOD_PORT", "tcp://10.0.0.1:6379",
                "HEARTWOOD_PROXY_PORT", "tcp://10.0.0.2:6380",
                "HEARTWOOD_PORT_6379_TCP", "tcp://10.0.0.1:6379",
                "HEARTWOOD_PORT_6379_TCP_PORT", "6379",
                "HEARTWOOD_SERVICE_HOST", "10.0.0.1",
                "HEARTWOOD_SERVICE_PORT_REDIS", "6379",
                "HEARTWOOD_OPTS", "-Xmx2g"));

    assertThat(Directives.all()).noneMatch(config::isGiven);
    assertThat(remarks).isEmpty();
  }

  @Test
  void anUnknownVariableGetsARemarkWithoutItsValue() throws Exception {
    read(Map.of("HEARTWOOD_REQUIRE_PASS", "secret"));

    assertThat(remarks)
        .containsExactly(
            "HEARTWOOD_REQUIRE_PASS is ignored: unknown directive (did you mean requirepass?)");
  }

  @Test
  void mistakesNameTheirVariables() {
    Map<String, String> environment =
        Map.of(
            "HEARTWOOD_PORT",
            "x",
            "HEARTWOOD_CLUSTER_PEERS",
            "a",
            "HEARTWOOD_CLUSTER_ANNOUNCE_TLS_PORT",
            "1");

    assertThatThrownBy(() -> read(environment))
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll(
            "HEARTWOOD_PORT: argument couldn't be parsed",
            "HEARTWOOD_CLUSTER_PEERS: 'a' is not a peer",
            "HEARTWOOD_CLUSTER_ANNOUNCE_TLS_PORT: ");
  }

  @Test
  void aChildProcessKeepsAllVariablesButTheDirectives() {
    Map<String, String> environment =
        new HashMap<>(Map.of("HEARTWOOD_PORT", "1", "HEARTWOOD_OPTS", "-Xmx2g", "PATH", "/bin"));

    Environment.removeSettings(environment);

    assertThat(environment).containsOnlyKeys("HEARTWOOD_OPTS", "PATH");
  }

  private ServerConfig read(Map<String, String> environment, String... arguments)
      throws ConfigException {
    return ConfigReader.read(List.of(arguments), environment, remarks::add);
  }
}
