package heartwood.tools.client;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.ServerNode;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.testsupport.ProcessRun;
import heartwood.testsupport.SingleNode;
import heartwood.tools.ShortRun;
import heartwood.tools.cluster.FreeBasePort;
import heartwood.tools.console.ExitCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How tools without an address find the local cluster. Reserved ports stand in for the usual. */
class LocalClusterTest {
  private final int base = FreeBasePort.find(DefaultPorts.MAX_NODES);
  private final int serverPort = base + 9;
  private final DefaultPorts defaults = new DefaultPorts(List.of(serverPort), base);

  /** That of the second node, as if the first one had been killed. */
  private final int proxyPort = base + DefaultPorts.PROXY_OFFSET + 2;

  private final Path directory;

  LocalClusterTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @Test
  void isFoundOnlyWhileTheServersPortRefuses() throws Exception {
    assertThat(defaults.findLocalCluster(null)).isEmpty();

    try (ServerNode node = start(proxyPort)) {
      assertThat(defaults.findLocalCluster(null)).containsExactly(node.proxyPort());

      try (ServerSocket silent =
          new ServerSocket(serverPort, 1, InetAddress.getLoopbackAddress())) {
        assertThat(silent.isBound()).isTrue();
        assertThat(defaults.findLocalCluster(null)).isEmpty();
      }
    }
  }

  @Test
  void isFoundWithoutItsPassword() throws Exception {
    try (ServerNode node = start(proxyPort, "--requirepass", "secret")) {
      assertThat(defaults.findLocalCluster(null)).containsExactly(node.proxyPort());
    }
  }

  @Test
  @Tag("long")
  @Tag("slow")
  void toolsThatReadOrAskUseItAndSaySo() throws Exception {
    try (ServerNode node = start(proxyPort)) {
      String notice = "so this uses the local cluster: -p " + node.proxyPort() + "\n";
      call("SET", "a", "1");

      assertThat(run("", "usage").requireSuccess()).contains(notice, "erase -p " + proxyPort);
      assertThat(run("", "changes").requireSuccess()).contains(notice, "\"key\":\"a\"");
      assertThat(run("", "writers").requireSuccess()).contains(notice, "SET");
      assertThat(run("in,out", "cli").requireSuccess()).contains(notice, proxyPort + "> ");
      assertThat(run("in", "rewind --all --to @0").output()).containsSubsequence(notice, "[y/N]");
      assertThat(run("in", "erase a").output()).containsSubsequence(notice, "[y/N]");
    }
  }

  @Test
  @Tag("long")
  @Tag("slow")
  void otherToolsFailAndPrintTheCommandForIt() throws Exception {
    try (ServerNode node = start(proxyPort)) {
      call("SET", "a", "1");

      requireHint(node, "in,out", "cli DEL a", ExitCode.FAILED);
      requireHint(node, "", "rewind --all --to @0", ExitCode.FAILED);
      requireHint(node, "in", "rewind --all --to @0 --yes", ExitCode.FAILED);
      requireHint(node, "", "erase --delete a", ExitCode.FAILED);
      requireHint(node, "in", "erase --delete --yes a", ExitCode.FAILED);
      requireHint(node, "", "backup --to -", ExitCode.UNHEALTHY);
      requireHint(node, "", "export --to -", ExitCode.USAGE);
      assertThat(call("GET", "a")).isEqualTo("1");
    }
  }

  @Test
  @Tag("long")
  @Tag("slow")
  void anAddressOrAServerThatHasRepliedGetsNoHint() throws Exception {
    try (ServerNode local = start(proxyPort)) {
      String port = String.valueOf(local.proxyPort());
      assertThat(run("", "usage -p " + serverPort).output())
          .contains("refused")
          .doesNotContain(port);
      assertThat(run("", "cli -u redis://127.0.0.1:" + serverPort + " PING").output())
          .contains("refused")
          .doesNotContain(port);

      try (ServerNode server = start(serverPort)) {
        assertThat(run("", "cli SHUTDOWN").output()).doesNotContain(port);
        server.awaitEnd();
      }
    }
  }

  private void requireHint(ServerNode node, String terminals, String line, int exitCode) {
    ProcessRun run = run(terminals, line);

    assertThat(run.output())
        .endsWith("  heartwood " + line.replaceFirst(" ", " -p " + node.proxyPort() + " ") + "\n");
    assertThat(run.exitCode()).as(line).isEqualTo(exitCode);
  }

  /**
   * @param terminals which streams the tool takes for terminals. Its input is empty
   */
  private ProcessRun run(String terminals, String line) {
    List<String> flags = new ArrayList<>(defaults.jvmFlags());
    flags.add("-Dheartwood.terminals=" + terminals);
    ProcessBuilder tool = ShortRun.heartwood(flags, line.split(" ", -1));
    tool.environment().put("HOME", directory.toString());
    tool.environment().keySet().removeAll(List.of("HEARTWOOD_CLUSTER_DIR", "REDISCLI_AUTH"));
    return ProcessRun.of(tool);
  }

  private ServerNode start(int port, String... more) throws ConfigException {
    List<String> flags = SingleNode.flags(directory.resolve("node-" + port), more);
    flags.addAll(List.of("--proxy-port", String.valueOf(port)));
    return ServerNode.start(ConfigReader.read(flags), null);
  }

  private String call(String... words) throws IOException {
    try (RedisClient client = new RedisClient(ClientOptions.of(DefaultPorts.HOST, proxyPort))) {
      return Words.text(client.call(words));
    }
  }
}
