package heartwood.tests.migration;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.Replied;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code heartwood diff}, and the commands that it prints. */
@Tag("slow")
@NullMarked
class DiffToolTest extends MigrationRig {
  private static final String SET_ALL =
      "for i = 1, 30 do redis.call('HSET', ARGV[1] .. i, ARGV[2], i * ARGV[3]) end";

  @AutoClose private static final LocalCluster cluster = LocalCluster.of(1);

  @Override
  LocalCluster cluster() {
    return cluster;
  }

  @Test
  void tableNamesTheWrongFieldAndItsCommand() throws IOException {
    String from = damage("product:");
    heartwood.run("HINCRBY product:7 stock -1");

    List<String> lines = diff("--from " + from).expect(0).lines().toList();

    assertThat(lines.get(0)).matches("PATTERN +FIELD +KEYS +CHANGE +EXAMPLE +WRITTEN FROM");
    assertThat(lines.get(1))
        .matches("product:\\* +price +30 +[x×] 100 +product:(\\d+)  \\1 -> \\100 +127.0.0.1");
    assertThat(lines.get(2))
        .contains("heartwood rewind", "--match 'product:*' --field price", "--to " + from);
    assertThat(lines.get(3)).matches("product:\\* +stock +1 +changed +product:7  70 -> 69 .*");
  }

  @Test
  void undoOfTheFactorsTimeKeepsTheGoodPricesAroundIt() throws IOException {
    heartwood.call("EVAL", SET_ALL, "0", "item:", "price", "10");
    String from = "@" + now();
    heartwood.run(
        "HSET item:1 price 11",
        "HSET item:2 price 22",
        "HSET item:2 price 2200",
        "HSET item:2 price 220000");
    for (int i = 3; i < 30; i++) {
      heartwood.run("HSET item:" + i + " price " + 1000 * i);
    }
    heartwood.run("HSET item:30 price 303");

    List<String> undo = new ArrayList<>();
    rows("--from " + from).get(0).get("undo_interval").forEach(word -> undo.add(word.asText()));
    assertThat(diff("--from " + from).expect(0))
        .containsSubsequence(
            String.join(" ", undo.subList(undo.size() - 4, undo.size())),
            "To undo those values too");
    undo.add("--yes");
    new ToolRun(undo.toArray()).expect(0);

    assertThat(
            Stream.of(1, 2, 3, 29, 30)
                .map(i -> Replied.text(heartwood.call("HGET", "item:" + i, "price"))))
        .containsExactly("11", "22", "30", "290", "303");
  }

  @Test
  void undoOfALineOfJsonWorksForBinaryNames() throws IOException {
    String write = "redis.call('HSET', '\\255[\\39:1', '-\\254*', ARGV[1], '-\\254x', ARGV[2])";
    heartwood.run("SELECT 2");
    heartwood.call("EVAL", write, "0", "right", "1");
    String from = "@" + now();
    heartwood.call("EVAL", write, "0", "wrong", "2");

    List<String> undo = new ArrayList<>();
    for (JsonNode row : rows("--from " + from)) {
      if (row.get("example").get("new").asText().equals("wrong")) {
        row.get("undo").forEach(word -> undo.add(word.asText()));
      }
    }
    undo.add("--yes");
    new ToolRun(undo.toArray()).expect(0);

    String read = "return redis.call('HVALS', '\\255[\\39:1')";
    assertThat(Replied.texts(heartwood.call("EVAL", read, "0"))).containsExactly("right", "2");
  }

  @Test
  void nameOfAMemberCannotControlTheTerminal() throws IOException {
    heartwood.call("JSON.SET", "doc:1", "$", "{\"a\\u001b[2Jb\":1}");
    String from = "@" + now();
    heartwood.call("JSON.SET", "doc:1", "$", "{\"a\\u001b[2Jb\":2}");

    assertThat(diff("--from " + from).expect(0)).contains("[2Jb").doesNotContain("\033");
  }

  @Test
  void commandsOfARowReplaceThoseOfTheRequest() throws IOException {
    heartwood.run("HSET user:1 a 1");
    String from = "@" + now();
    heartwood.run("HSET user:1 a 2", "EXPIRE user:1 9999");

    assertThat(diff("--from " + from + " --command hset --command expire").expect(0))
        .contains("--match 'user:*' --command expire --to");
  }

  @Test
  void listHasEachKeyWithItsOldAndNewValue() throws IOException {
    String from = damage("product:");
    heartwood.run("HINCRBY product:7 stock -1");

    assertThat(diff("--from " + from + " --field price --list").expect(0))
        .contains("product:7  price  changed  7 -> 700", "30 keys changed")
        .doesNotContain("stock");
    assertThat(rows("--from " + from + " --field stock --list").toString())
        .contains("\"key\":\"product:7\"", "\"old\":\"70\",\"new\":\"69\"");
  }

  @Test
  void userSeesOnlyItsKeysAndNoAddressesWithoutTheRight() throws IOException {
    String from = damage("open:");
    heartwood.run(
        "SET secret:1 x",
        "SET open:1:secret x",
        "ACL SETUSER viewer reset on >pw +timeline|summary +select %R~open:? %R~open:?? %W~*");
    String options = "--user viewer -a pw --from " + from;

    for (String form : List.of("", " --list")) {
      assertThat(rows(options + form).toString())
          .contains("open:", "price")
          .doesNotContain("secret", "\"127.0.0.1\"", "\"pw\"");
    }
    assertThat(diff(options + " --address 127.0.0.1").expect(1)).contains("+client|list");
    heartwood.run("ACL SETUSER viewer +client|list");
    assertThat(rows(options).get(0).get("addresses")).hasToString("[\"127.0.0.1\"]");
    assertThat(rows("--from " + from).toString()).contains("secret:*");
  }

  @Test
  void wrongOptionsAreExplained() {
    heartwood.run("SET a 1", "SET a 2");

    assertThat(diff("--from now --to @1").expect(2)).contains("later than --to");
    assertThat(diff("--from yesterday-ish").expect(1)).contains("--from: ");
    assertThat(diff("--from now --path $.a[0]").expect(2)).contains("--path takes");
    assertThat(diff("--from now --blocked-in @1,@2").expect(2)).contains("--blocked-in");
    assertThat(diff("--from @" + now()).expect(0)).contains("Found no change");
  }

  /** Multiplies 30 prices by 100. Returns the moment before. */
  @Test
  void listThatAnUndoHasDeletedOrBroughtBackIsNoChange() throws IOException {
    heartwood.run("RPUSH jobs a b");
    String from = "@" + now();
    heartwood.run("RENAME jobs old-jobs", "REWIND jobs old-jobs TO " + from);

    assertThat(rows("--from " + from)).isEmpty();
  }

  @Test
  void namesAreAKeyFileOfOneDatabase() throws IOException {
    String from = "@" + now();
    heartwood.call("EVAL", "redis.call('HSET', 'a\\255\\nb', 'x', 1, 'y', 2)", "0");
    heartwood.run("SET plain 1", "SELECT 3", "SET plain 3");

    assertThat(diff("--names --from " + from).expect(2)).contains("--db").doesNotContain("plain");
    assertThat(
            diff("--names --db 0 --from " + from)
                .expect(0)
                .lines()
                .filter(line -> line.startsWith("\"")))
        .containsExactlyInAnyOrder("\"a\\xff\\nb\"", "\"plain\"");
  }

  private String damage(String prefix) throws IOException {
    heartwood.call("EVAL", SET_ALL, "0", prefix, "price", "1");
    heartwood.call("EVAL", SET_ALL, "0", prefix, "stock", "10");
    String from = "@" + now();
    heartwood.call("EVAL", SET_ALL, "0", prefix, "price", "100");
    return from;
  }

  private ToolRun diff(String options) {
    return new ToolRun((Object[]) ("diff -p " + heartwood.port + " " + options).split(" ", -1));
  }

  private long now() {
    return Replied.number(Replied.elements(heartwood.call("TIMELINE", "NOW")).get(0));
  }

  private List<JsonNode> rows(String options) throws IOException {
    List<JsonNode> rows = new ArrayList<>();
    for (String line : diff("--json " + options).expect(0).lines().toList()) {
      if (line.startsWith("{")) {
        rows.add(new JsonMapper().readTree(line));
      }
    }
    return rows;
  }
}
