package heartwood.engine.types.json;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandLine;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.data.SteppedServer;
import heartwood.engine.command.transaction.CommandQueue;
import heartwood.engine.command.transaction.TransactionCommands;
import heartwood.engine.command.transaction.TransactionRequest;
import heartwood.engine.keyspace.author.Author;
import heartwood.engine.keyspace.job.JobLimits;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Documents in history. In this class, a backtick stands for a quote of JSON. */
class JsonHistoryTest extends SteppedServer {
  private int sliceCount;

  @Test
  void historyOfAKeyShowsItsDocuments() {
    write("JSON.SET k $ {`a`:1}", "JSON.SET k $.b [2]");

    assertThat(history("k")).containsExactly("json.set {`a`:1,`b`:[2]}", "json.set {`a`:1}");
  }

  @Test
  void historyOfAPathListsOnlyItsChanges() {
    write(
        "JSON.SET k $ {`n`:0}",
        "JSON.SET k $.plan `free`",
        "JSON.NUMINCRBY k $.n 1",
        "JSON.SET k $ {`plan`:`free`}",
        "JSON.MERGE k $ {`plan`:`pro`}",
        "EXPIRE k 100",
        "JSON.SET k $.n 5",
        "JSON.DEL k $.plan");

    assertThat(history("k PATH $.plan"))
        .containsExactly("json.del nil", "json.merge [`pro`]", "json.set [`free`]");
    assertThat(history("k PATH .plan REV COUNT 1")).containsExactly("json.set `free`");
    assertThat(history("k PATH $.plan COUNT 2")).hasSize(2);
    assertThat(history("k PATH $.plan FROM @" + (server.revision - 2))).hasSize(1);
    assertThat(call("HISTORY k PATH $.plan NOVALUES")).doesNotContain("pro");
  }

  @Test
  void historyOfAFilterTestsEveryMatch() {
    write("JSON.SET k $ [{`n`:1,`r`:[7]}]", "JSON.ARRAPPEND k $[0].r 8");

    assertThat(history("k PATH $[?(@.r[*]==7)].n")).containsExactly("json.set [1]");
  }

  @Test
  void historyOfAPathFollowsTheNameThroughOtherTypesAndExpiry() {
    write("JSON.SET k $ {`a`:1}", "SET k text", "DEL k", "JSON.SET k $ {`a`:1}", "PEXPIRE k 5");
    server.stampMillis += 10;
    write("JSON.SET k $ {`a`:1}", "JSON.SET j $ {`a`:2}", "RENAME j k");

    assertThat(history("k PATH a"))
        .containsExactly("rename 2", "json.set 1", "json.set 1", "set nil", "json.set 1");
  }

  @Test
  void valueOfAPathAtTheHorizonIsEarlier() {
    write("JSON.SET k $ {`a`:1}", "JSON.SET k $.b 1");
    server.endEntry();
    store.raiseHorizon(server.revision);
    write("JSON.SET k $.b 2");

    assertThat(history("k PATH a")).containsExactly("earlier 1");
  }

  @Test
  void historyRefusesABadPathEvenWithoutADocument() {
    assertThat(call("HISTORY k PATH $.[")).startsWith("-");
    assertThat(call("HISTORY k PATH $.a FIELD a")).startsWith("-ERR syntax");
  }

  @Test
  void scanFindsTheTypeInAnyCase() {
    write("JSON.SET k $ 1", "SET other 1");

    assertThat(call("SCAN 0 TYPE ReJSON-RL")).isEqualTo("[\"0\", [\"k\"]]");
    assertThat(call("SCAN 0 TYPE rejson-rl")).isEqualTo("[\"0\", [\"k\"]]");
  }

  @Test
  void mergeRestoresNestedMembersAndReportsConflictsByPath() {
    write("JSON.SET k $ {`user`:{`plan`:`pro`,`a.b`:1,`tags`:[1]},`n`:5}");
    long to = server.revision;
    write("JSON.SET k $ {`user`:{`a.b`:2,`tags`:[],`bad`:{`x`:1}},`n`:0}");
    String interval = " @" + to + " @" + server.revision + " ONCONFLICT MERGE";
    write("JSON.NUMINCRBY k $.n 1", "JSON.SET k $.user[`a.b`] 3", "JSON.SET k $.user.new 1");

    assertThat(rewind("k" + interval.replaceFirst(" (.*?) ", " TO $1 UNTIL "))).contains("merged");

    assertThat(plain(call("JSON.GET k")))
        .isEqualTo("{`user`:{`a.b`:3,`tags`:[1],`plan`:`pro`,`new`:1},`n`:1}");
    assertThat(plain(call("TIMELINE CONFLICTS k" + interval)))
        .containsSubsequence("member, $.n,", "[5]", "[0]", "[1]", "member, $.user[`a.b`],");
  }

  @Test
  void goodWriteBetweenTwoBadOnesSurvivesWithTheDamageThatItCarries() {
    write("JSON.SET k $ {`plan`:0,`count`:0,`list`:[0,0]}");
    long to = server.revision;
    as("bad", "JSON.SET k $ {`plan`:1,`count`:1,`list`:[1,0]}");
    as("good", "JSON.SET k $.plan 2", "JSON.NUMINCRBY k $.count 1", "JSON.SET k $.list[1] 2");
    as("bad", "JSON.SET k $ {`plan`:3,`count`:3,`list`:[3,2]}");

    rewind("k TO @" + to + " UNTIL @" + server.revision + " BY bad");

    assertThat(plain(call("JSON.GET k"))).isEqualTo("{`plan`:2,`count`:2,`list`:[1,2]}");
  }

  @Test
  void mergeReadsOnlyTheEditedPartOfEachVersion() {
    write("JSON.SET k $ " + members(20_000));
    long to = server.revision;
    as("bad", "JSON.SET k $.m0 `bad`");
    IntStream.range(1, 101).forEach(i -> as("good", "JSON.NUMINCRBY k $.m" + 99 * i + " 1"));

    rewind("k TO @" + to + " UNTIL @" + server.revision + " BY bad");

    assertThat(plain(call("JSON.GET k m0") + " " + call("JSON.GET k m99"))).isEqualTo("0 100");
    assertThat(sliceCount).as("with one version a slice it would be 100").isLessThan(15);
  }

  @Test
  void documentWithTooManyWrittenMembersIsOneUnit() {
    write("JSON.SET k $ {`old`:1}");
    long to = server.revision;
    write("DEL k");
    String interval = " TO @" + to + " UNTIL @" + server.revision;
    write("JSON.SET k $ " + members(33_000));

    assertThat(rewind("k" + interval + " ONCONFLICT MERGE")).contains("skipped");
  }

  @Test
  void loggedTransactionCannotReadUnlimitedHistoryForConflicts() {
    startAtVersion(12);
    server.setBudget(2 << 20);
    write("JSON.SET k $ {`n`:0}");
    String line =
        "TIMELINE CONFLICTS k @%d @%d ONCONFLICT MERGE"
            .formatted(server.revision, server.revision + 1);
    IntStream.range(0, 25).forEach(i -> write("JSON.SET k $ [`" + i + "x".repeat(60_000) + "`]"));
    Arguments args = Arguments.of(CommandLine.parse(line));
    CommandQueue queued = new CommandQueue();
    queued.add(requireNonNull(server.table.lookup(args)), args);
    CommandSpec exec = TransactionCommands.of(server.table).run();

    assertThat(step(exec, TransactionRequest.of(ByteBuffer.allocate(0), queued)))
        .contains("budget");
    assertThat(call(line)).contains("member");
  }

  @Test
  @Tag("long")
  void mergeOfManyLargeDocumentsInVersion12LeavesTheRestForAnotherRun() {
    startAtVersion(12);
    server.setBudget(4 << 20);
    List<String> keys = IntStream.range(0, 30).mapToObj(i -> "k" + i).toList();
    keys.forEach(key -> write("JSON.SET " + key + " $ {`a`:`" + "x".repeat(200_000) + "`}"));
    long to = server.revision;
    keys.forEach(key -> write("JSON.SET " + key + " $.a 0"));
    String interval = " TO @" + to + " UNTIL @" + server.revision + " ONCONFLICT MERGE";
    keys.forEach(key -> write("JSON.SET " + key + " $.b 1"));

    assertThat(rewind(String.join(" ", keys) + interval)).contains("merged", "skipped");
    IntStream.range(0, 4).forEach(i -> rewind(String.join(" ", keys) + interval));

    keys.forEach(key -> assertThat(call("JSON.STRLEN " + key + " a")).isEqualTo("200000"));
  }

  @Test
  void laterWriteCostsAMergeOnlyItsPages() {
    write("JSON.SET k $ {`plan`:1,`updated`:0,`users`:" + members(15_000) + "}");
    long to = server.revision;
    write("JSON.SET k $.plan 2");
    String interval = " TO @" + to + " UNTIL @" + server.revision;
    for (int i = 1; i <= 10; i++) {
      write(
          "JSON.SET k $.users.new" + i + " 0",
          "JSON.DEL k $.users.m" + i,
          "JSON.MSET k $.users.m" + 1000 * i + " 0 k $.updated " + i);
    }

    assertThat(rewind("k" + interval + " ONCONFLICT MERGE")).contains("merged");

    assertThat(sliceCount).isLessThan(8);
    assertThat(call("JSON.GET k plan")).contains("1");
  }

  @Test
  void rewindSeesThatDocumentsInOtherLayoutsAreEqual() {
    write("JSON.SET k $ [1]");
    long to = server.revision;
    write("JSON.ARRAPPEND k $" + " 1".repeat(2000), "JSON.ARRTRIM k $ 0 0");

    assertThat(rewind("k TO @" + to)).contains("unchanged");
  }

  private static String members(int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> "`m" + i + "`:" + i)
        .collect(Collectors.joining(",", "{", "}"));
  }

  private void as(String user, String... lines) {
    server.author = new Author(user, "");
    write(lines);
  }

  private void write(String... lines) {
    for (String line : lines) {
      run(('"' + line + '"').replace(" ", "\" \"").replace("`", "\\\""));
      server.endEntry();
    }
  }

  /** The command and the value of each event. */
  private List<String> history(String arguments) {
    return ((List<?>) server.ask("HISTORY " + arguments))
        .stream()
            .map(each -> plain(((List<?>) each).get(2) + " " + ((List<?>) each).get(4)))
            .toList();
  }

  private static String plain(String reply) {
    return reply.replace("\\\"", "`").replace("\"", "");
  }

  /** Logs the steps that a leader would log. */
  private String rewind(String arguments) {
    return server
        .rewind("REWIND " + arguments, JobLimits.DEFAULT, slices -> ++sliceCount > 0)
        .toString();
  }

  private String step(CommandSpec spec, Arguments args) {
    Object reply = server.write(spec.id(), args);
    server.endEntry();
    return reply.toString();
  }
}
