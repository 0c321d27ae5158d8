package heartwood.tests.migration;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.Replied;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What {@code heartwood rewind} refuses, and what it says that it has left out. */
@Tag("slow")
@Tag("long")
class RewindReportTest extends MigrationRig {
  @AutoClose private final LocalCluster cluster = LocalCluster.of(1);

  @Override
  LocalCluster cluster() {
    return cluster;
  }

  @Test
  void mistypedMomentDeletesNothing() {
    heartwood.run("SET k v");

    assertThat(rewind("--all --yes --to 30s").expect(1)).contains("write -30s");
    assertThat(rewind("--all --yes --to 202612261645").expect(1)).contains("2026-12-26T16:45:00Z");
    assertThat(rewind("--all --yes --to @0 --until 30s").expect(1)).contains("write -30s");
    assertThat(rewind("--all --yes --to -2h").expect(1)).contains("held no key at -2h");
    assertThat(heartwood.call("DBSIZE")).isEqualTo(new Reply.IntegerReply(1));

    assertThat(rewind("--all --yes --to @0").expect(0))
        .contains("WARNING: the cluster held no key");
    assertThat(heartwood.call("DBSIZE")).isEqualTo(new Reply.IntegerReply(0));
  }

  @Test
  void lastLinesNameEveryKeyThatKeepsItsDamage() throws IOException {
    heartwood.run(
        "CONFIG SET history-max-versions-per-key 10",
        "CONFIG SET history-exclude-pattern session:*",
        "MSET counter 0 secret old ledger old price old",
        "SELECT 3",
        "SET session:1 old");
    String before = now();
    heartwood.run("FLUSHDB", "SELECT 0", "MSET secret bad ledger bad price bad");
    IntStream.range(0, 30).forEach(i -> heartwood.run("INCR counter"));
    String options = "--all --to " + before + " --until " + now();
    heartwood.run("TIMELINE PURGE secret", "SET ledger later");

    for (String mode : List.of(" --dry-run", " --yes", " --yes --list")) {
      assertThat(rewind(options + mode).expect(4))
          .containsSubsequence(
              "overwritten selected values in 1 key: \"ledger\"",
              "to check           3 keys",
              "trimmed, 1 key: \"counter\"",
              "purged, 1 key: \"secret\"",
              "excluded, 1 key: \"session:1\" (db 3)");
    }
    assertThat(rewind(options + " --yes --list --conflicts " + conflictFile()).expect(4).lines())
        .contains(
            "0 trimmed \"counter\" possibly wrong: trimmed",
            "0 purged \"secret\" possibly wrong: purged",
            "3 excluded \"session:1\" possibly wrong: excluded",
            "0 skipped \"ledger\"");
    assertThat(conflicts())
        .filteredOn(each -> each.path("possibly_wrong").asBoolean())
        .extracting(each -> each.path("key").asText())
        .containsExactlyInAnyOrder("counter", "secret", "session:1");
    assertThat(Replied.texts(heartwood.call("MGET", "price", "counter")))
        .containsExactly("old", "30");
  }

  @Test
  void largestLossesAreNamedAndTheFileHasAll() throws IOException {
    heartwood.run("SADD few a b", "RPUSH many a b c d e", "HSET ledger cents 900 currency EUR");
    IntStream.range(0, 10).forEach(i -> heartwood.run("SET id:" + i + " 7"));
    String options = "--db 0 --yes " + damage("FLUSHALL") + " --conflicts " + conflictFile();
    heartwood.run("SADD few c", "RPUSH many f", "HINCRBY ledger cents 5");
    IntStream.range(0, 10).forEach(i -> heartwood.run("INCR id:" + i));

    assertThat(lastLines(rewind(options).expect(4)))
        .containsSubsequence(
            "to check           13 keys",
            "kept, 1 key: \"few\"",
            "incremented, 11 keys: \"ledger\" \"id:0\" \"id:1\" and more",
            "--requeue --on-conflict subtract",
            "field \"cents\" was \"900\", became absent, and is now \"5\"",
            "queue, 1 key: \"many\"",
            "was list of 5 (\"a\" \"b\" \"c\" \"d\" ...), became absent, and is now list of 1 (\"f\")")
        // Members come in the order of their hashes, which differs between clusters.
        .containsPattern("member \"[ab]\" was present, became absent, and is now absent");
    assertThat(conflicts()).hasSize(13);

    assertThat(lastLines(rewind(options + " --on-conflict merge").expect(4)))
        .contains("to check           12 keys")
        .doesNotContain("\"few\"");
    assertThat(Replied.texts(heartwood.call("HMGET", "ledger", "cents", "currency")))
        .containsExactly("5", "EUR");
    assertThat(conflicts()).hasSize(12);

    assertThat(rewind(options + " --on-conflict restore").expect(0))
        .contains("restore drops the later writes of");
    assertThat(Replied.texts(heartwood.call("HMGET", "ledger", "cents"))).containsExactly("900");
    assertThat(conflicts()).isNotEmpty();
  }

  @Test
  void mergeIntoAKeyThatWasCreatedAgainWarnsOfAnotherRecord() throws IOException {
    heartwood.run("HSET user:7 name ann city rome");
    String options = "--db 0 --dry-run --on-conflict merge " + damage("DEL user:7");
    heartwood.run("HSET user:7 name bob");

    assertThat(rewind(options).expect(0))
        .contains("created 1 key again: \"user:7\"", "is another record");
  }

  @Test
  void fileHasEveryConflictOfAKeyAndAnyBytes() throws IOException {
    String write =
        "local t = {} for i = 1, 500, 2 do t[i], t[i + 1] = i .. '\\254', ARGV[1] end"
            + " redis.call('HSET', 'h\\255', unpack(t))";
    heartwood.call("EVAL", write.replace("ARGV[1]", "'\\253'"), "0");
    String options = "--db 0 --dry-run --on-conflict merge " + damage("FLUSHALL");
    heartwood.call("EVAL", write, "0", "x".repeat(5000));

    assertThat(rewind(options + " --conflicts " + conflictFile()).expect(0))
        .contains("overwritten selected values in 1 key: \"h\\xff\"");

    assertThat(conflicts())
        .allSatisfy(
            conflict -> {
              assertThat(conflict.path("key_base64").binaryValue()).containsExactly('h', 255);
              assertThat(conflict.at("/before/content_base64/0").asText()).isEqualTo("/Q==");
              assertThat(conflict.at("/before/truncated").asBoolean()).isFalse();
              assertThat(conflict.path("after").isNull()).isTrue();
              assertThat(conflict.at("/now/truncated").asBoolean()).isTrue();
            })
        .extracting(conflict -> conflict.path("name_base64").asText())
        .hasSize(250)
        .doesNotHaveDuplicates();
  }

  @Test
  void printedCommandUndoesAMergeAndLeavesWhatClientsWrote() {
    heartwood.run("HSET h a old b old");
    String interval = damage("DEL h");
    heartwood.run("HSET h c between");
    String output = rewind("--db 0 --yes --on-conflict merge " + interval).expect(0);
    heartwood.run("HSET h d after");
    assertThat(Replied.texts(heartwood.call("HKEYS", "h"))).containsOnly("a", "b", "c", "d");

    rewind("--yes " + lastCommand(output)).expect(0);

    assertThat(Replied.texts(heartwood.call("HKEYS", "h"))).containsOnly("c", "d");
  }

  @Test
  void keyThatLosesItsHistoryDuringTheRunIsStillNamed() {
    heartwood.run("MSET lost old other old");
    String options = "--db 0 --yes --list " + damage("FLUSHALL") + " --conflicts " + conflictFile();
    heartwood.run("APPEND lost later");
    Consumer<String> purge =
        line -> {
          if (line.startsWith("0 skipped")) {
            heartwood.run("TIMELINE PURGE lost");
          }
        };

    ToolRun run = ToolRun.observed(purge, words("rewind -p " + heartwood.port + " " + options));

    assertThat(lastLines(run.expect(4))).contains("1 key: \"lost\"");
    assertThat(conflictFile()).content().contains("\"kind\":\"unknown\"").doesNotContain("before");
  }

  @Test
  void conflictOfAnExpiryShowsBothTimes() {
    heartwood.run("HSET h a 1 b 2");
    String options = "--db 0 --dry-run --on-conflict merge " + damage("EXPIREAT h 4000000000");
    heartwood.run("EXPIREAT h 4100000000 GT");

    assertThat(rewind(options).expect(4))
        .containsSubsequence("expiry was hash of 2, became hash of 2 until 2096", "until 2099");
  }

  @Test
  void conflictsSayWhatTheBadWritesDidAndCanFailTheRun() throws IOException {
    heartwood.run("RPUSH queue job1 job2", "MSET ann 100 bob 100");
    String before = now();
    heartwood.run("LPOP queue", "MULTI", "DECRBY ann 30", "INCRBY bob 30", "EXEC");
    String options = "--db 0 --fail-on-conflict --to " + before + " --until " + now();
    rewind(options + " --dry-run").expect(0);
    heartwood.run("RPUSH queue job3", "INCR bob");

    rewind(options + " --dry-run").expect(1);
    assertThat(lastLines(rewind(options + " --yes --conflicts " + conflictFile()).expect(1)))
        .contains("amended, 1 key: \"queue\"", "The selected writes added 30");

    assertThat(conflicts())
        .extracting(
            each ->
                each.path("sum").asText()
                    + " "
                    + each.at("/writes/0/changes/0/old").asText()
                    + " "
                    + each.at("/writes/0/other_keys/0/key").asText())
        .containsExactlyInAnyOrder(" job1 ", "30 100 ann");
  }

  @Test
  void printedCommandWidensAnUndo() {
    heartwood.run("SET price 450", "CLIENT SETNAME widened", "SET price 0");
    String interval = damage("SET price 1");
    heartwood.run("SET late 1");

    String output = rewind("--client widened --yes --fail-on-conflict " + interval).expect(0);
    rewind("--yes " + lastCommand(output)).expect(0);

    assertThat(output).contains("also wrote just before --to and after --until");
    assertThat(Replied.text(heartwood.call("GET", "price"))).isEqualTo("450");
    assertThat(Replied.number(heartwood.call("DBSIZE"))).isOne();
  }

  @Test
  void undoOfAWriterTakesATimeBeforeAYoungClusterAndSubtracts() {
    heartwood.run(
        "MSET a 100 b 100 gone 1",
        "CLIENT SETNAME young",
        "INCRBY a 50",
        "INCRBY b 50",
        "DEL gone");
    heartwood.run("CLIENT SETNAME good", "SET a 160", "INCRBY b 10");
    String options = "--client young --to -1h --yes --fail-on-conflict";

    assertThat(rewind(options).expect(1))
        .contains(
            "held no key at -1h",
            "are not replayed",
            "overwritten selected values in 1 key: \"a\"",
            "incremented, 1 key: \"b\"",
            "--on-conflict subtract");
    assertThat(rewind(options + " --on-conflict subtract").expect(1))
        .contains("to check           0 keys");

    assertThat(Replied.texts(heartwood.call("MGET", "a", "b", "gone")))
        .containsExactly("160", "110", "1");
  }

  @Test
  void runThatFallsShortOfItsPreviewPrintsTheCommandThatFinishes() {
    heartwood.run("HSET table a 1 b 2 heartbeat 0");
    String options = " --db 0 --yes --fail-on-conflict " + damage("HDEL table a b");
    Consumer<String> beat =
        line -> {
          if (line.startsWith("If this is interrupted")) {
            heartwood.run("HSET table heartbeat 1");
          }
        };

    String output =
        ToolRun.observed(beat, words("rewind -p " + heartwood.port + options)).expect(1);
    rewind("--yes --fail-on-conflict " + lastCommand(output)).expect(0);

    assertThat(lastLines(output)).contains("kept, 1 key: \"table\"");
    assertThat(Replied.texts(heartwood.call("HMGET", "table", "a", "b", "heartbeat")))
        .containsExactly("1", "2", "1");
  }

  @Test
  void droppedIndexIsNamedOrRestored() {
    heartwood.run(
        "FT.CREATE ix PREFIX 1 doc: SCHEMA n NUMERIC", "HSET doc:1 n 1", "CLIENT SETNAME dropper");
    String options = "--db 0 --yes --fail-on-conflict " + damage("FT.DROPINDEX ix DD");

    assertThat(rewind(options + " --client dropper").expect(1))
        .contains("index \"ix\" of database 0 was dropped");
    rewind(options).expect(0);

    assertThat(Replied.elements(heartwood.call("FT._LIST"))).hasSize(1);
  }

  @Test
  void mistypedWriterGetsSimilarNamesAndCanFailTheRun() {
    heartwood.run("SET k good", "CLIENT SETNAME billing-v2");

    assertThat(
            rewind("--client biling-v2 --yes --fail-on-conflict " + damage("SET k bad")).expect(1))
        .contains("Similar names: --client 'billing-v2'");
  }

  /** The options of the last command that a run has printed. */
  private static String lastCommand(String output) {
    return output
        .substring(output.lastIndexOf("heartwood rewind"))
        .lines()
        .findFirst()
        .orElseThrow()
        .replaceFirst(".*? (--all|--db)", "$1")
        .replace("'", "");
  }

  @Test
  void badInputChangesNothing() {
    heartwood.run("SET k good");
    String options = "--yes " + damage("SET k bad");

    assertThat(rewind(options + " --all --on-conflict both").expect(2)).contains("merge");
    assertThat(rewind(options + " --db 16").expect(2)).contains("--db must be");
    assertThat(rewind(options + " --by default --only-rewound").expect(2)).contains("--by");
    assertThat(rewind(options + " --all --conflicts " + directory.resolve("no/file")).expect(1))
        .contains("does not exist");
    assertThat(rewind(options + " --db 0 --by defualt").expect(1))
        .containsPattern("default +\\(no name\\) +1 +no")
        .contains("No write in the interval matches --by 'defualt'");

    assertThat(Replied.texts(heartwood.call("MGET", "k"))).containsExactly("bad");
    assertThat(Replied.elements(heartwood.call("TIMELINE", "PINS"))).isEmpty();
  }

  /** Runs a command, and returns the options for its interval. */
  private String damage(String command) {
    String before = now();
    heartwood.run(command);
    return "--to " + before + " --until " + now();
  }

  /** What follows the last table of results. */
  private static String lastLines(String output) {
    return output.substring(output.lastIndexOf("\n\n"));
  }

  private Path conflictFile() {
    return directory.resolve("conflicts.jsonl");
  }

  private List<JsonNode> conflicts() throws IOException {
    return new JsonMapper()
        .readerFor(JsonNode.class)
        .<JsonNode>readValues(Files.readString(conflictFile(), US_ASCII))
        .readAll();
  }

  private String now() {
    return "@" + Replied.number(Replied.elements(heartwood.call("TIMELINE", "NOW")).get(0));
  }

  private ToolRun rewind(String options) {
    return run("rewind -p " + heartwood.port + " " + options);
  }

  private static ToolRun run(String line) {
    return new ToolRun(words(line));
  }

  private static Object[] words(String line) {
    return line.split(" ", -1);
  }
}
