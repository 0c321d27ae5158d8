package heartwood.tools.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.server.config.ConfigReader;
import heartwood.tools.Main;
import heartwood.tools.backup.ToolRun;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** No test here opens a connection. */
class TargetOptionsTest {
  /** These work on files, or start their own nodes. */
  private static final Set<String> WITHOUT_ADDRESS =
      Set.of(
          "demo",
          "init",
          "cluster",
          "restore",
          "sandbox",
          "certs",
          "recover",
          "server",
          "redis-server",
          "verify",
          "help",
          "version",
          "completion");

  private static Path folder = Path.of("");

  @BeforeAll
  static void init(@TempDir Path parent) throws IOException {
    folder = parent.resolve("my cluster");
    ToolRun.succeeding(
        "init", "--out", folder, "--port", 6380, "127.0.0.1", "127.0.0.2", "127.0.0.3");
    Files.writeString(folder.resolve("admin-password"), "secret\n");
  }

  @Test
  void everySubcommandTakesAllConnectionOptionsOrRefusesAHost() {
    Set<String> options =
        new CommandLine(new TargetOptions()).getCommandSpec().optionsMap().keySet();
    CommandLine main = Main.commandLine(List.of());

    main.getSubcommands()
        .forEach(
            (name, command) -> {
              if (WITHOUT_ADDRESS.contains(name)) {
                assertThat(ToolRun.of(name, "-h", "127.0.0.1").requireExit(ExitCode.USAGE))
                    .as(name)
                    .contains("-h takes no host");
              } else {
                assertThat(command.getCommandSpec().optionsMap().keySet())
                    .as(name)
                    .containsAll(options)
                    .contains("--dir");
                assertThat(command.getCommandSpec().findOption('h').usageHelp()).as(name).isFalse();
                assertThat(main.parseArgs(name, "-h").subcommand().isUsageHelpRequested()).isTrue();
              }
            });
    ToolRun.of("cluster", "stop", "-h", "127.0.0.1").requireExit(ExitCode.USAGE);
    ToolRun.of("backup", "--to", "-", "-h").requireExit(ExitCode.USAGE);
  }

  @Test
  void folderGivesAddressesLoginAndTls() {
    assertThat(withVariable().all())
        .allMatch(node -> node.user().equals("admin") && node.password().equals("secret"))
        .allMatch(node -> node.tls() != null)
        .extracting(ClientOptions::address)
        .containsExactly("127.0.0.1:6380", "127.0.0.2:6380", "127.0.0.3:6380");
    assertThat(withVariable("-h", "127.0.0.2").first().address()).isEqualTo("127.0.0.2:6380");
    assertThat(withVariable("-p", "127.0.0.2:6381").first().password()).isEqualTo("secret");
    assertThat(withVariable("--cluster-dir", "" + folder, "-h", "proxy").first().password())
        .isEqualTo("secret");
  }

  @Test
  void variableGivesNothingToOtherServers() {
    for (String address : List.of("-p6379", "-p127.0.0.9:6380", "-p6380,6379", "-h127.0.0.9")) {
      TargetOptions options = withVariable(address);

      assertThat(options.all())
          .allMatch(
              node ->
                  node.user().isEmpty() && !node.password().equals("secret") && node.tls() == null);
      assertThat(options.folderToken()).isEmpty();
    }
  }

  @Test
  void anotherUserGetsNoSecretOfTheAdmin() {
    assertThat(withVariable("--user", "app").all().get(0).password()).isNotEqualTo("secret");
    assertThat(withVariable("--user", "app").folderToken()).isEmpty();
    assertThat(folder.resolve("archive-password"))
        .hasContent(withVariable("--user", "archive").all().get(0).password());
  }

  @Test
  void localDirectoryCountsBeforeAPort(@TempDir Path local) throws IOException {
    Files.writeString(
        Files.createDirectory(local.resolve("node-1")).resolve("node.conf"), "port wrong");

    for (String tool : List.of("status", "watch", "defrag")) {
      assertThat(ToolRun.of(tool, "--dir", local, "-p", "no-port").text()).contains("node.conf");
    }
  }

  @Test
  void nodesIgnoreTheVariable() throws Exception {
    List<String> remarks = new ArrayList<>();

    ConfigReader.read(List.of(), Map.of("HEARTWOOD_CLUSTER_DIR", "" + folder), remarks::add);

    assertThat(remarks).isEmpty();
  }

  @Test
  void printedOptionsAreQuotedAndHaveNoPassword() {
    assertThat(withVariable().arguments()).isEqualTo("--cluster-dir '" + folder + "'");
    assertThat(
            withVariable("-p", "[::1]:1", "--user", "o'b", "-a", "secret", "--cacert", "a b")
                .arguments())
        .isEqualTo("-p '[::1]:1' --user 'o'\\''b' --askpass --cacert 'a b'");
  }

  @Test
  void hostAppliesToBarePortsAndWrongAddressesAreRefused() {
    assertThat(withVariable("-h", "db", "-p", "1,[::1]:2", "-p", "3").all())
        .extracting(ClientOptions::address)
        .containsExactly("db:1", "[::1]:2", "db:3");
    for (String wrong : List.of("-pdb", "-p0", "-p,", "-hdb:6379", "-pa b:1", "--cluster-dir=")) {
      assertThatThrownBy(withVariable(wrong)::all).as(wrong).isInstanceOf(Failure.class);
    }
  }

  private static TargetOptions withVariable(String... words) {
    return CommandLine.populateCommand(new TargetOptions(new ClusterDirOption("" + folder)), words);
  }
}
