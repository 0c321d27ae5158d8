package heartwood.tests.migration;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.Replied;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code heartwood writers}, and the commands that it prints. */
@Tag("slow")
@NullMarked
class WritersToolTest extends MigrationRig {
  private static final String SET_ALL =
      "for i = 1, 300 do redis.call('SET', ARGV[1] .. i, ARGV[2]) end";

  @AutoClose private static final LocalCluster cluster = LocalCluster.of(1);

  @Override
  LocalCluster cluster() {
    return cluster;
  }

  @Test
  void printedCommandUndoesAScriptAndKeepsTheOtherWrites() throws IOException {
    String since = damage("product:");
    heartwood.run("SET product:7 later");

    String table = writers("--since " + since).expect(0);
    List<String> lines = table.lines().toList();
    String undo = lines.get(2).strip().replaceFirst("^heartwood ", "");

    assertThat(lines.get(0)).matches("FIRST +LAST +KEYS +COMMANDS +PATTERNS +WHY +WRITER");
    assertThat(lines.get(1))
        .matches(".*\\d   300  SET +product:\\* +extra writes +1 connection at 127.0.0.1");
    assertThat(lines.get(3)).contains("steady");
    assertThat(run("rewind --dry-run --all -p " + heartwood.port + " --to " + since).expect(0))
        .contains(lines.get(2));
    assertThat(run(undo + " --yes").expect(0)).contains("Changed 299 keys");
    assertThat(Replied.texts(heartwood.call("MGET", "product:1", "product:7")))
        .containsExactly("right", "later");
  }

  @Test
  void undoOfALineOfJsonWorksForBinaryNames() throws IOException {
    heartwood.run("SET other 1");
    String since = "@" + now();
    try (Client job = new Client(heartwood.port)) {
      job.run("CLIENT SETNAME -prod*", "SELECT 2");
      job.call("EVAL", "redis.call('MSET', '\\255[\\39:1', 1, 'kept', 1)", "0");
    }

    JsonNode row = rows("--since " + since + " --escaped --match \\xff\\x5b*").get(0);
    List<String> undo = new ArrayList<>();
    row.get("undo").forEach(word -> undo.add(word.asText()));
    undo.add("--yes");

    assertThat(row.get("patterns")).hasToString("[\"*\\\\[':*\"]");
    assertThat(new ToolRun(undo.toArray()).expect(0)).contains("Changed 1 key");
    heartwood.run("SELECT 2");
    assertThat(Replied.texts(heartwood.call("KEYS", "*"))).containsExactly("kept");
  }

  @Test
  void userSeesOnlyItsKeysAndNoAddressesWithoutTheRight() throws IOException {
    String since = damage("open:");
    heartwood.run(
        "SET secret:1 x", "ACL SETUSER viewer reset on >pw +timeline|writers %R~open:* %W~*");
    String options = "--user viewer -a pw --since " + since;

    assertThat(rows(options).toString())
        .contains("open:*", "--connection")
        .doesNotContain("secret", "127.0.0.1", "\"pw\"");
    heartwood.run("ACL SETUSER viewer +client|list");
    assertThat(rows(options).toString()).contains("\"--address\",\"127.0.0.1\"");
    assertThat(rows("--since " + since).toString()).contains("secret:*");
  }

  @Test
  void steadyWritesLeadToTheDiff() {
    heartwood.run("SET steady:1 1", "SET steady:1 2", "SET steady:1 3");
    long since = now();
    heartwood.run("SET steady:1 4");

    assertThat(writers("--match steady:* --since @" + since).expect(0))
        .contains(
            "heartwood diff -p "
                + heartwood.port
                + " --match 'steady:*' --from @"
                + since
                + " --to @");
  }

  @Test
  void wrongOptionsAreExplained() {
    heartwood.run("SET a 1");

    assertThat(writers("--count 0").expect(2)).contains("between 1 and 32");
    assertThat(writers("--since now --until @1").expect(2)).contains("later than --until");
    assertThat(writers("--since yesterday-ish").expect(1)).contains("--since: ");
    assertThat(writers("--since @" + now()).expect(0)).contains("Found no write");
  }

  /** Overwrites 300 keys on a connection of its own. Returns the moment before. */
  private String damage(String prefix) throws IOException {
    heartwood.call("EVAL", SET_ALL, "0", prefix, "right");
    String since = "@" + now();
    try (Client script = new Client(heartwood.port)) {
      script.call("EVAL", SET_ALL, "0", prefix, "wrong");
    }
    return since;
  }

  private long now() {
    return Replied.number(Replied.elements(heartwood.call("TIMELINE", "NOW")).get(0));
  }

  private List<JsonNode> rows(String options) throws IOException {
    List<JsonNode> rows = new ArrayList<>();
    for (String line : writers("--json " + options).expect(0).lines().toList()) {
      if (line.startsWith("{")) {
        rows.add(new JsonMapper().readTree(line));
      }
    }
    return rows;
  }

  private ToolRun writers(String options) {
    return run("writers -p " + heartwood.port + " " + options);
  }

  private static ToolRun run(String line) {
    return new ToolRun((Object[]) line.split(" ", -1));
  }
}
