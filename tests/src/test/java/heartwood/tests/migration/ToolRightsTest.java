package heartwood.tests.migration;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.Replied;
import heartwood.tests.docs.DocPages;
import heartwood.testsupport.Await;
import heartwood.tools.Main;
import heartwood.tools.cluster.ScratchCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/**
 * Each subcommand runs with exactly the rules of docs/reference/access-rules.md, and needs each of
 * them.
 */
@Tag("slow")
@Tag("long")
class ToolRightsTest extends MigrationRig {
  private static final Pattern CODE = Pattern.compile("`([^`]+)`");

  @AutoClose
  private static final LocalCluster CLUSTER = LocalCluster.withAdminPorts(1, "--admin-token", "t");

  @Override
  LocalCluster cluster() {
    return CLUSTER;
  }

  @Test
  void tableHasEverySubcommandThatCanLogIn() throws IOException {
    List<String> names = new ArrayList<>();
    addNames(Main.commandLine(List.of()), "", names);

    assertThat(documentedRules().keySet()).containsAll(names).contains("watch");
  }

  private static void addNames(CommandLine parent, String prefix, List<String> names) {
    parent
        .getSubcommands()
        .forEach(
            (name, command) -> {
              if (command.getCommandSpec().findOption("--user") != null) {
                names.add(prefix + name);
              }
              addNames(command, prefix + name + " ", names);
            });
  }

  @ParameterizedTest
  @CsvSource({
    "rewind, --all --to #before --yes, Changed 2 keys",
    "rewind, --db 6 --to #before --yes, Changed 1 key",
    "rewind, --by default --to #before --yes --conflicts FILE, Changed 2 keys",
    "diff, --from #before --json, damaged",
    "writers, --json, patterns",
    "changes, --db 6 --from #before, damaged",
    "export, --at #before --to FILE, Exported 2 keys",
    "backup, --to FILE, saved @",
    "archive, --once --to FILE, saved",
    "bug-report, --to FILE, Wrote",
    "defrag, --cluster, freed",
    "erase, --all --match k --yes, in no node",
    "usage, --match k, These estimates",
    "status, --json, ''"
  })
  void subcommandNeedsExactlyItsRules(String name, String options, String result)
      throws IOException {
    heartwood.run("SET k good", "SELECT 6", "SET k good", "TIMELINE PIN before now");
    heartwood.run("SET k damaged", "SELECT 0", "SET k damaged", "RAFT ARCHIVED 0");
    String line =
        "-p " + heartwood.port + " " + options.replace("FILE", "" + directory.resolve("out"));

    requireEachRule(heartwood, name, line);
    assertThat(directory).isEmptyDirectory();

    List<String> rules = new ArrayList<>(rulesOf(name));
    if (List.of("diff", "writers", "changes", "usage").contains(name)) {
      rules.add("%R~k"); // The user's keys are a filter for it.
    }
    assertThat(runWith(heartwood, rules, name, line).expect(0))
        .contains(result)
        .doesNotContain("NOPERM");
    assertThat(Replied.elements(heartwood.call("TIMELINE", "PINS"))).hasSize(1);
  }

  @Test
  void importNeedsExactlyItsRules() throws IOException {
    try (Redis redis = new Redis(directory)) {
      redis.client.writeEveryType();
      redis.client.writeLargeKeys();
      String line =
          "-p " + heartwood.port + " --spool " + directory.resolve("spool") + " " + redis.url();

      requireEachRule(heartwood, "import", line);

      runWith(heartwood, rulesOf("import"), "import", line + " --check").expect(0);
      runWith(heartwood, rulesOf("import"), "import", line).expect(0);
      assertSameAs(redis);
      runWith(heartwood, rulesOf("import"), "import", line + " --replace --scan").expect(0);
    }
  }

  @Test
  void copyNeedsExactlyItsRules() throws IOException {
    try (Redis redis = new Redis(directory)) {
      redis.client.writeEveryType();
      redis.client.writeLargeKeys();
      String line = "-p " + heartwood.port + " --match * --yes " + redis.url();

      requireEachRule(heartwood, "copy", line);

      List<String> rules = Stream.concat(rulesOf("copy").stream(), Stream.of("~*")).toList();
      assertThat(runWith(heartwood, rules, "copy", line).expect(0)).contains("Copied");
    }
  }

  @Test
  void anyUserThatIsLoggedInMayCheckItsOwnRights() throws IOException {
    heartwood.run("ACL SETUSER reader reset on >secret ~app:* +get");
    try (Client stranger = new Client(heartwood.port)) {
      stranger.run("AUTH reader secret", "ACL CHECK GET app:1");

      assertThat(Replied.texts(stranger.call("ACL", "CHECK", "GET", "k")))
          .containsExactly("key", "k");
      assertThat(Replied.texts(stranger.call("ACL", "CHECK", "DEL", "app:1")))
          .containsExactly("command", "del");

      heartwood.run("CONFIG SET requirepass secret");
      stranger.run("RESET");
      assertThat(stranger.tryCall("ACL", "CHECK", "GET", "k").toString()).contains("NOAUTH");
    } finally {
      heartwood.call("CONFIG", "SET", "requirepass", "");
    }
  }

  @Test
  void watchNeedsOnlyTheToken() {
    String port = "" + CLUSTER.address(1).adminPort();

    assertThat(new ToolRun("watch", "--json", "--once", "-p", port).awaitExitCode()).isNotZero();
    new ToolRun("watch", "--json", "--once", "-p", port, "--token", "t").expect(0);
  }

  @Test
  @Tag("long")
  void localClusterNeedsExactlyItsRules() throws IOException {
    Path home = directory.resolve("cluster");
    String line = "--dir " + home;
    ScratchCluster local = new ScratchCluster(home, 1, null);
    try {
      try (Client admin = new Client(local.start())) {
        Await.until(
            "the latest cluster version",
            Client.BOUND,
            () -> admin.tryCall("ACL", "CHECK", "PING") instanceof Reply.SimpleString);
        runWith(admin, rulesOf("cluster status"), "cluster status", line).expect(0);
        for (String name :
            List.of("cluster start", "cluster add", "cluster remove", "cluster restart")) {
          String all =
              line + (name.endsWith("remove") ? " 2" : name.endsWith("restart") ? " 1" : "");
          List<ProcessHandle> before = local.processes();
          requireEachRule(admin, name, all);
          assertThat(local.processes()).isEqualTo(before);

          runWith(admin, rulesOf(name), name, all).expect(0);
        }
      }
    } finally {
      local.processes().forEach(ProcessHandle::destroyForcibly);
      local.processes().forEach(process -> process.onExit().join());
    }
  }

  /** Without any one rule, the subcommand names what it lacks, and changes no data or pin. */
  private static void requireEachRule(Client admin, String name, String line) throws IOException {
    List<Reply> before = state(admin);
    for (String rule : rulesOf(name)) {
      List<String> others = new ArrayList<>(rulesOf(name));
      others.remove(rule);

      assertThat(runWith(admin, others, name, line).expect(1))
          .as("without %s", rule)
          .hasLineCount(1)
          .contains("the user tool lacks rights", rule.startsWith("+@") ? " +" : " " + rule);
      assertThat(state(admin)).isEqualTo(before);
    }
  }

  private static List<Reply> state(Client admin) {
    return List.of(
        admin.call("GET", "k"),
        admin.call("DBSIZE"),
        admin.call("TIMELINE", "PINS"),
        admin.call("IMPORT", "STATUS"));
  }

  private static ToolRun runWith(Client admin, List<String> rules, String name, String line) {
    admin.run("ACL SETUSER tool reset on >secret " + String.join(" ", rules));
    return new ToolRun((Object[]) (name + " --user tool -a secret " + line).split(" ", -1));
  }

  private static List<String> rulesOf(String name) throws IOException {
    List<String> rules = requireNonNull(documentedRules().get(name));
    assertThat(rules).isNotEmpty();
    return rules;
  }

  /** The rules of the second column, by the subcommands of the first. */
  private static Map<String, List<String>> documentedRules() throws IOException {
    Map<String, List<String>> rules = new HashMap<>();
    Files.readAllLines(DocPages.root().resolve("docs/reference/access-rules.md")).stream()
        .dropWhile(line -> !line.equals("## Rights of the subcommands"))
        .dropWhile(line -> !line.startsWith("| `"))
        .takeWhile(line -> line.startsWith("| `"))
        .map(line -> line.split(" \\|( |$)", -1))
        .forEach(
            cells -> {
              List<String> ofRow =
                  code(cells[1]).flatMap(Pattern.compile(" ")::splitAsStream).toList();
              code(cells[0]).forEach(name -> rules.put(name, ofRow));
            });
    return rules;
  }

  private static Stream<String> code(String cell) {
    return CODE.matcher(cell).results().map(found -> found.group(1).replace("\\|", "|"));
  }
}
