package heartwood.tests.migration;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Printed;
import heartwood.tools.Main;
import heartwood.tools.console.Stdio;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code heartwood rewind} for a user who knows what is wrong: a field, a deletion, a queue. */
@Tag("slow")
@NullMarked
class RewindPartsTest extends UndoRig {
  @AutoClose private static final LocalCluster cluster = LocalCluster.of(1);

  @Override
  LocalCluster cluster() {
    return cluster;
  }

  @Test
  void fieldIsUndoneBesideSalesAndTakenBack() {
    heartwood.run("HSET product:1 price 450 stock 100");
    String before = now();
    heartwood.run("HSET product:1 price 45000");
    sell();
    String undo = "--match product:* --field price --yes --to " + before + " --until " + now();

    String output = rewind(undo).expect(0);
    sell();

    assertThat(commandAfter("resume it with", output)).endsWith(" --field 'price'");
    assertThat(texts("HMGET product:1 price stock")).containsExactly("450", "98");
    assertThat(rewind(undo).expect(0)).contains("Nothing to undo");
    run(commandAfter("To undo this rewind", output) + " --yes").expect(0);
    assertThat(texts("HMGET product:1 price stock")).containsExactly("45000", "98");
  }

  @Test
  void previewWithoutASelectorLeadsToAFieldAndRecommendsNoSubtraction() {
    heartwood.run("HSET product:1 price 450 stock 100", "HSET product:2 price 1");
    String before = now();
    heartwood.run("HSET product:1 price 45000", "HSET product:2 price 100");
    sell();
    String undo = "--match product:* --dry-run --to " + before + " --until " + now();
    sell();

    String output = rewind(undo).expect(4);

    assertThat(output)
        .contains("unselected, 1 key", "add --field")
        .doesNotContain("bad write", "subtract", "added 17");
    assertThat(run(commandAfter("unselected", output)).expect(0)).contains("--field price");
  }

  @Test
  void pathIsUndoneInADocument() {
    heartwood.run("JSON.SET doc $ {\"offer\":{\"price\":5},\"stock\":9}");
    String interval = damage("JSON.SET doc $.offer.price 500", "JSON.SET doc $.stock 8");

    assertThat(rewind("--path $.offer[0] --yes" + interval).expect(2)).contains("--path takes");
    rewind("--path $.offer.price --yes" + interval).expect(0);

    assertThat(Replied.text(heartwood.call("JSON.GET", "doc")))
        .isEqualTo("{\"offer\":{\"price\":5},\"stock\":8}");
  }

  @Test
  void selectionWithoutAWriteFails() throws IOException {
    heartwood.run("HSET product:1 price 450");
    String interval = " --yes" + damage("HSET product:1 price 0");
    Path file = Files.writeString(directory.resolve("typos"), "prodcut:1\n");

    for (String typo :
        List.of("--keys '" + file + "'", "--field 'prize'", "--match 'prodcut:*'", "--deleted")) {
      assertThat(rewind(typo + interval).expect(1))
          .contains("No write in the interval matches " + typo);
    }
  }

  @Test
  void takingAnUndoBackKeepsLaterIncrements() {
    heartwood.run("SET hits 100");
    String output = rewind("--db 0 --yes" + damage("SET hits 0")).expect(0);
    heartwood.run("INCR hits");

    run(commandAfter("To undo this rewind", output) + " --yes").expect(0);

    assertThat(texts("MGET hits")).containsExactly("1");
  }

  @Test
  void deletionsOfARangeOfConnectionsAreUndone() throws IOException {
    heartwood.run("MSET a 1 b 1 c 1 d 1");
    String before = now();
    for (String key : List.of("a", "b", "c")) {
      try (Client script = new Client(heartwood.port)) {
        script.run("DEL " + key, "SET d 2");
      }
    }
    String range = connectionOf("a") + ".." + connectionOf("b").replaceFirst(".*-", "");

    rewind("--deleted --yes --connection " + range + " --to " + before).expect(0);

    assertThat(texts("KEYS *")).containsOnly("a", "b", "d");
    assertThat(texts("MGET d")).containsExactly("2");
  }

  @Test
  @Tag("long")
  void listedKeysAreUndoneInBatches() throws IOException {
    String setAll = "for i = 1, 1200 do redis.call('SET', 'k' .. i, ARGV[1]) end";
    heartwood.call("EVAL", setAll, "0", "good");
    String before = now();
    heartwood.call("EVAL", setAll, "0", "bad");
    String names = IntStream.rangeClosed(2, 1200).mapToObj(i -> "k" + i).collect(joining("\r\n"));
    Path file = Files.writeString(directory.resolve("my keys"), "\uFEFF" + names);

    String output = rewind("--keys '" + file + "' --yes --to " + before).expect(0);

    assertThat(output).contains("Changed 1,199 keys");
    assertThat(texts("MGET k1 k2 k999")).containsExactly("bad", "good", "good");
    assertThat(Replied.elements(heartwood.call("TIMELINE", "PINS"))).isEmpty();
    assertThat(run(commandAfter("To undo this rewind", output) + " --yes").expect(0))
        .contains("Changed 1,199 keys");
  }

  @Test
  void misreadLinesOfAListAreNamed() throws IOException {
    heartwood.run("MSET u:1 1 u:2 1 u:3 1 u:é 1 u:App\\User 1 u:right 1 u:deleted 1 u:old 1");
    heartwood.run("DEL u:old");
    String before = now();
    heartwood.run("MSET u:1 0 u:2 0 u:3 0 u:é 0 u:App\\User 0 u:created 0", "DEL u:deleted");
    String lines =
        "u:1\nu:2 \n1) \"u:3\"\nu:é\n\"u:App\\User\"\nu:right\nu:deleted\nu:created\nu:old\n";
    Path file = Files.writeString(directory.resolve("keys"), lines, StandardCharsets.ISO_8859_1);
    String list = " -p " + heartwood.port + " --match u:* --keys '" + file + "' ";
    String undo = "rewind --yes --to " + before;

    for (String tool : List.of("diff --from " + before, undo + " --dry-run", undo, undo)) {
      assertThat(run("heartwood " + tool + list).expect(4))
          .contains("5 listed keys")
          .contains("\"1) \\\"u:3\\\"\" \"u:2 \" \"u:AppUser\" \"u:old\" \"u:\\xe9\"");
    }

    assertThat(texts("MGET u:1 u:2 u:deleted")).containsExactly("1", "0", "1");
  }

  @Test
  void listedKeyOfAnyChosenDatabaseIsKnownAlsoAfterAFlush() throws IOException {
    heartwood.run("SET a 1", "SELECT 3", "SET b 1", "SELECT 0");
    Path file = Files.writeString(directory.resolve("keys"), "a\nb\n");
    String options = "--dry-run --keys '" + file + "'" + damage("FLUSHALL");

    rewind(options + " --all").expect(0);
    assertThat(rewind(options).expect(4)).contains("1 listed key", "\"b\"");
  }

  @Test
  void diffSaysIfItsUserMayNotCheckTheList() throws IOException {
    heartwood.run("ACL SETUSER viewer reset on >p +timeline|summary +select %R~*");
    String before = now();
    heartwood.run("SET a 1");
    Path file = Files.writeString(directory.resolve("keys"), "a\n");
    String diff =
        "heartwood diff --user viewer -a p --names --keys '" + file + "' --from " + before;

    assertThat(run(diff + " -p " + heartwood.port).expect(4)).contains("\"a\"", "+history");
    heartwood.run("ACL SETUSER viewer +history");
    run(diff + " -p " + heartwood.port).expect(0);
    heartwood.run("ACL DELUSER viewer");
  }

  @Test
  void keysOnStandardInputNeedNoQuestion() {
    heartwood.run("MSET a 1 b 1");
    String line = "heartwood rewind -p " + heartwood.port + " --keys -" + damage("DEL a b");
    Printed output = new Printed(each -> {});
    String[] words = wordsOf(line + " --yes").toArray(String[]::new);
    ByteArrayInputStream in = new ByteArrayInputStream("b\n".getBytes(StandardCharsets.UTF_8));

    assertThat(run(line).expect(2)).contains("needs --yes or --dry-run");
    assertThat(Stdio.redirect(in, output, output, () -> Main.execute(words))).isZero();

    assertThat(texts("KEYS *")).containsExactly("b");
  }

  @Test
  void valuesMayBeginWithADash() {
    heartwood.run("HSET -k --yes 1", "CLIENT SETNAME -prod");
    String options = "--match -k* --field=--yes --client -prod" + damage("HSET -k --yes 2");

    String output = rewind(options + " --yes").expect(0);

    assertThat(texts("HVALS -k")).containsExactly("1");
    run(commandAfter("resume it with", output) + " --yes").expect(0);
    assertThat(rewind("--to -5m --match --yes").expect(2)).contains("--match");
  }

  @Test
  @Tag("long")
  void previewRecommendsToRequeueAList() {
    heartwood.run("LPUSH jobs a b");
    String undo = "--deleted" + damage("UNLINK jobs");
    heartwood.run("LPUSH jobs c", "RPOP jobs");

    String advice = commandAfter("queue, 1 key", rewind(undo + " --dry-run").expect(4));
    heartwood.run("LPUSH jobs d");
    String output = run(advice + " --yes").expect(0);

    assertThat(texts("LRANGE jobs 0 -1")).containsExactly("d", "b", "a");
    heartwood.run("RPOP jobs", "LPUSH jobs e");
    run(commandAfter("To undo this rewind", output) + " --yes").expect(0);
    assertThat(texts("LRANGE jobs 0 -1")).containsExactly("e", "d");
  }

  @Test
  void listOfJobsInFlightIsCopiedForACheck() {
    heartwood.run("LPUSH jobs a b", "LMOVE jobs running RIGHT LEFT");
    String undo = "--deleted --requeue --yes" + damage("DEL running");
    heartwood.run("LMOVE jobs running RIGHT LEFT");

    run(commandAfter("in-flight, 1 key", rewind(undo).expect(4))).expect(0);

    assertThat(texts("LRANGE {running}:old 0 -1")).containsExactly("a");
  }

  @Test
  void queueWhoseIdsAreInUseAgainGetsTheScript() {
    heartwood.run("SET bull:mail:id 1", "HSET bull:mail:1 data old", "LPUSH bull:mail:wait 1");
    String interval = damage("FLUSHALL");
    heartwood.run("INCR bull:mail:id", "HSET bull:mail:1 data new", "LPUSH bull:mail:wait 1");

    assertThat(commandAfter("ids, 1 key", rewind("--deleted --dry-run" + interval).expect(4)))
        .matches("node docs/examples/requeue.js redis://127.0.0.1:\\d+/0 mail \\d+ bull");
  }

  private void sell() {
    String time = "17990954" + now().substring(1);
    heartwood.run("MULTI", "HINCRBY product:1 stock -1", "HSET product:1 sold " + time, "EXEC");
  }

  private String connectionOf(String key) {
    List<Reply> versions =
        Replied.elements(heartwood.call("HISTORY", key, "COUNT", "1", "WITHCONNECTION"));
    List<Reply> version = Replied.elements(versions.get(0));
    return Replied.text(version.get(version.size() - 1));
  }
}
