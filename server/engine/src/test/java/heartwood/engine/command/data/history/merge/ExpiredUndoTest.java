package heartwood.engine.command.data.history.merge;

import static heartwood.engine.command.data.history.merge.KeyValue.number;
import static heartwood.engine.command.data.history.merge.KeyValue.unquoted;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Replies;
import heartwood.engine.keyspace.author.Author;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** ONEXPIRED. Each write takes one millisecond. */
@NullMarked
class ExpiredUndoTest {
  private static final String FIELDS =
      IntStream.range(0, 300).mapToObj(i -> " n" + i + " v").collect(joining());

  private IncidentServer server = new IncidentServer();
  private String interval = "";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # later good write   | options                                     | result, conflicts, loss, cause | value | TTL
                               | CLIENT bad                                  | expired 1 1 none         | BAD  | -1
                               | ONCONFLICT KEEP                             | expired 0 1 none         | BAD  | -1
                               | CLIENT bad ONEXPIRED DELETE                 | deleted 0 0 none         | nil  | -2
                               | ONEXPIRED DELETE                            | deleted 0 0 none         | nil  | -2
                               | CLIENT bad ONEXPIRED RENEW                  | restored 0 0 none        | good | 99
                               | ONEXPIRED RENEW                             | restored 0 0 none        | good | 100
                               | ONEXPIRED RENEW DRYRUN                      | restored 0 0 none        | BAD  | -1
                               | ONEXPIRED DELETE DRYRUN                     | deleted 0 0 none         | BAD  | -1
          PEXPIRE k 5000       | CLIENT bad ONEXPIRED RENEW                  | restored 0 0 none        | good | 4000
          PEXPIRE k 5000 NX    | ONEXPIRED RENEW                             | restored 0 0 none        | good | 4000
          GETEX k PX 5000      | ONEXPIRED RENEW                             | restored 0 0 none        | good | 4000
          PEXPIRE k 5000       | CLIENT bad ONEXPIRED DELETE                 | skipped 1 1 amended      | BAD  | 4000
          PEXPIRE k 5000       | ONEXPIRED DELETE ONCONFLICT RESTORE         | deleted 1 0 amended      | nil  | -2
          PEXPIRE k 500        | CLIENT bad ONEXPIRED RENEW                  | expired 1 0 amended      | nil  | -2
          DEL k                | CLIENT bad ONEXPIRED RENEW                  | expired 1 0 overwritten  | nil  | -2
          DEL k                | ONEXPIRED RENEW ONCONFLICT RESTORE          | expired 0 0 none         | nil  | -2
          DEL k                | CLIENT bad ONEXPIRED DELETE                 | unchanged 0 0 none       | nil  | -2
          SET k new            | CLIENT bad                                  | expired 1 0 overwritten  | new  | -1
          SET k new            | CLIENT bad ONEXPIRED RENEW                  | skipped 1 1 overwritten  | new  | -1
          APPEND k 2; PEXPIRE k 5000 | ONEXPIRED RENEW                       | skipped 1 1 amended      | BAD2 | 4000
          SET k new            | ONEXPIRED RENEW ONCONFLICT RESTORE          | restored 1 0 overwritten | good | 100
          """)
  void stringWhoseOldValueHasExpiredInVersion12(
      @Nullable String later, String options, String result, String value, long ttl) {
    server = new IncidentServer(12);
    stringWhoseOldValueHasExpired(later, options, result, value, ttl);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # later good write   | options                                     | result, conflicts, loss, cause | value | TTL
                               | CLIENT bad                                  | expired 1 1 none         | BAD  | -1
                               | ONCONFLICT KEEP                             | expired 0 1 none         | BAD  | -1
                               | CLIENT bad ONEXPIRED DELETE                 | deleted 0 0 none         | nil  | -2
                               | ONEXPIRED DELETE                            | deleted 0 0 none         | nil  | -2
                               | CLIENT bad ONEXPIRED RENEW                  | restored 0 0 none        | good | 99
                               | ONEXPIRED RENEW                             | restored 0 0 none        | good | 99
                               | ONEXPIRED RENEW DRYRUN                      | restored 0 0 none        | BAD  | -1
                               | ONEXPIRED DELETE DRYRUN                     | deleted 0 0 none         | BAD  | -1
          PEXPIRE k 5000       | CLIENT bad ONEXPIRED RENEW                  | restored 0 0 none        | good | 4000
          PEXPIRE k 5000 NX    | ONEXPIRED RENEW                             | restored 0 0 none        | good | 4000
          GETEX k PX 5000      | ONEXPIRED RENEW                             | restored 0 0 none        | good | 4000
          PEXPIRE k 5000       | CLIENT bad ONEXPIRED DELETE                 | merged 1 1 overwritten   | good | 4000
          PEXPIRE k 5000       | ONEXPIRED DELETE ONCONFLICT RESTORE         | deleted 1 0 overwritten  | nil  | -2
          PEXPIRE k 500        | CLIENT bad ONEXPIRED RENEW                  | expired 0 0 none         | nil  | -2
          DEL k                | CLIENT bad ONEXPIRED RENEW                  | skipped 1 1 overwritten  | nil  | -2
          DEL k                | ONEXPIRED RENEW ONCONFLICT RESTORE          | expired 0 0 none         | nil  | -2
          DEL k                | CLIENT bad ONEXPIRED DELETE                 | skipped 1 1 overwritten  | nil  | -2
          SET k new            | CLIENT bad                                  | skipped 1 1 overwritten  | new  | -1
          SET k new            | CLIENT bad ONEXPIRED RENEW                  | skipped 1 1 overwritten  | new  | -1
          APPEND k 2; PEXPIRE k 5000 | ONEXPIRED RENEW                       | skipped 1 1 doubt        | BAD2 | 4000
          SET k new            | ONEXPIRED RENEW ONCONFLICT RESTORE          | restored 1 0 overwritten | good | 99
          """)
  void stringWhoseOldValueHasExpired(
      @Nullable String later, String options, String result, String value, long ttl) {
    damage("SET k good PX 100", "SET k BAD");
    if (later != null) {
      server.write("good", later);
    }
    pass(1000);
    int listed = conflicts(options.replace(" DRYRUN", "")).size();

    assertThat(undo(options)).isEqualTo(result);

    assertThat(text("GET k")).isEqualTo(value);
    assertThat(number(server.call("PTTL k"))).isEqualTo(ttl);
    assertThat(listed).isEqualTo(Integer.parseInt(result.split(" ", -1)[1]));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SET k good PX 100             | SET k BAD    | PEXPIRE k 500
          SET k good PX 100             | SET k BAD    | PEXPIRE k 500 NX
          SET k good PX 100             | SET k BAD    | GETEX k PX 500
          SET k good PX 100             | SET k BAD    | PEXPIRE k 9000, APPEND k 2, PEXPIRE k 500
          SET k good PX 100             | APPEND k BAD | PEXPIRE k 500
          HSET k f good; PEXPIRE k 100  | HSET k f BAD | PEXPIRE k 500
          HSET k f good; PEXPIRE k 100  | HSET k f BAD | HSET k g 1; PEXPIRE k 500
          RPUSH k good; PEXPIRE k 100   | RPUSH k BAD  | PEXPIRE k 500 GT
          """)
  void keyThatAGoodExpiryHasRemovedIsNotDamaged(String good, String bad, String later) {
    for (String options :
        List.of("CLIENT bad", "ONCONFLICT KEEP", "ONCONFLICT MERGE", "ONCONFLICT RESTORE")) {
      server = new IncidentServer();
      damage(good, bad);
      List.of(later.split(", ", -1)).forEach(each -> server.write("good", each));
      pass(1000);

      assertThat(conflicts(options + " ONEXPIRED DELETE")).as(options).isEmpty();
      assertThat(undo(options + " ONEXPIRED DELETE")).as(options).isEqualTo("unchanged 0 0 none");
    }
  }

  /** Without the bad writes, each of these keys would still exist. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "good PEXPIRE k 9000, bad DEL k",
        "good PEXPIRE k 9000, bad PEXPIRE k 500",
        "good PEXPIRE k 9000, bad SET k BAD, good PEXPIRE k 500 NX",
        "good PEXPIRE k 9000, bad PEXPIRE k 500, good APPEND k 2"
      })
  void keyThatTheDamageMayHaveRemovedStaysAConflict(String writes) {
    damage("SET k good PX 100", "APPEND k BAD");
    for (String each : writes.split(", ", -1)) {
      server.write(each.split(" ", 2)[0], each.split(" ", 2)[1]);
    }
    interval = interval.replaceAll("UNTIL @\\d+", "UNTIL @" + server.data.revision);
    pass(1000);

    assertThat(undo("CLIENT bad ONCONFLICT KEEP ONEXPIRED DELETE")).startsWith("skipped 1 1");
  }

  @Test
  void entryOfVersion10StillCallsSuchAKeyDamaged() {
    server = new IncidentServer(10);
    damage("SET k good PX 100", "SET k BAD");
    server.write("good", "PEXPIRE k 500");
    pass(1000);

    assertThat(undo("ONEXPIRED DELETE")).isEqualTo("skipped 1 1 amended");
  }

  @Test
  void keyThatWasAbsentMeanwhileIsNotRenewed() {
    damage("SET k good PX 100", "DEL k", "SET k BAD");
    pass(1000);

    assertThat(undo("CLIENT bad ONEXPIRED RENEW")).isEqualTo("expired 1 1 none");
    assertThat(undo("CLIENT bad ONEXPIRED DELETE")).isEqualTo("deleted 0 0 none");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SET k good PX 100 | SET k BAD | PEXPIRE k 10 | GET k
          HSET k f good o v; HPEXPIRE k 100 FIELDS 1 f | HSET k f BAD | HPEXPIRE k 10 FIELDS 1 f | HGET k f
          SET k good PX 100 | SET k BAD | PEXPIRE k 9000; PEXPIRE k 500 | GET k
          HSET k f good o v; HPEXPIRE k 100 FIELDS 1 f | HSET k f BAD | HPEXPIRE k 9000 FIELDS 1 f; HPEXPIRE k 500 FIELDS 1 f | HGET k f
          """)
  void sessionThatAGoodWriteCutShortIsNotRenewed(String good, String bad, String cut, String read) {
    damage(good, bad);
    for (String each : cut.split("; ", -1)) {
      server.write("good", each);
    }
    server.write("bad", bad);
    interval = interval.replaceAll("UNTIL @\\d+", "UNTIL @" + server.data.revision);
    pass(1000);

    undo("CLIENT bad ONCONFLICT MERGE ONEXPIRED RENEW");

    assertThat(text(read)).isNotEqualTo("good");
  }

  @Test
  void renewalCanBeRepeatedAndTakenBack() {
    damage("SET k good PX 100", "SET k BAD");
    pass(1000);
    undo("CLIENT bad");
    long before = server.data.revision;

    assertThat(undo("CLIENT bad ONEXPIRED RENEW")).isEqualTo("restored 0 0 none");
    pass(10);
    assertThat(undo("CLIENT bad ONEXPIRED RENEW")).isEqualTo("unchanged 0 0 none");
    assertThat(number(server.call("PTTL k"))).isEqualTo(89);

    interval = "TO @" + before + " UNTIL @" + server.data.revision;
    undo("ONLYREWOUND ONCONFLICT MERGE");
    assertThat(text("GET k")).isEqualTo("BAD");
  }

  @ParameterizedTest
  @CsvSource({"KEEP, skipped 1 301 amended, BAD", "MERGE, merged 0 0 none, good"})
  void transactionThatAlsoSetsAFieldIsMoreThanAnExpiry(String policy, String result, String value) {
    damage("HSET k f good" + FIELDS + "; PEXPIRE k 100", "HSET k f BAD; PEXPIRE k 2000");
    server.write("good", "HSET k n7 new; PEXPIRE k 5000");
    pass(1000);

    assertThat(undo("ONEXPIRED RENEW ONCONFLICT " + policy)).isEqualTo(result);

    assertThat(text("HMGET k f n7")).isEqualTo("[" + value + ", new]");
    assertThat(number(server.call("PTTL k"))).isEqualTo(4000);
  }

  @ParameterizedTest
  @CsvSource({
    "PEXPIRE k 5000, restored, good",
    "HSET k n7 new; PEXPIRE k 5000, skipped, BAD",
    "DEL k, expired, nil"
  })
  void writeBetweenTheSlicesCounts(String write, String result, String value) {
    server = new IncidentServer(12);
    damage("HSET k f good" + FIELDS + "; PEXPIRE k 100", "HSET k f BAD; PEXPIRE k 2000");
    server.write("good", "PEXPIRE k 3000");
    pass(1000);
    int[] slices = {0};

    Object reply =
        server.rewind(
            "REWIND k " + interval + " ONEXPIRED RENEW",
            1000,
            () -> {
              if (++slices[0] % 20 == 0 && slices[0] < 100) {
                server.write("good", write);
                server.data.author = new Author("default", "operator");
              }
              return true;
            });

    assertThat(slices[0]).isGreaterThanOrEqualTo(20);
    assertThat(unquoted(Replies.list(Replies.list(reply).get(0)).get(1))).isEqualTo(result);
    assertThat(text("HGET k f")).isEqualTo(value);
  }

  /**
   * The first comparison ends at the list's last element. A second one that went on from there took
   * the new value for the old one. Entries of version 11 keep that result.
   */
  @ParameterizedTest
  @CsvSource({"11, skipped 1; unchanged 0", "12, skipped 1"})
  void valueThatReplacesTheSourceOfAMoveBetweenTheSlicesIsComparedFromItsStart(
      int clusterVersion, String results) {
    Set<String> found = new TreeSet<>();
    for (int slice = 1; ; slice++) {
      String result = renewWhileTheListIsReplaced(clusterVersion, slice);
      if (result == null) {
        break;
      }
      found.add(result);
      assertThat(text("LINDEX k 0")).isEqualTo("new");
    }

    assertThat(String.join("; ", found)).isEqualTo(results);
  }

  /** Returns the result and the conflicts; null if the undo has ended before that slice. */
  private @Nullable String renewWhileTheListIsReplaced(int clusterVersion, int slice) {
    server = new IncidentServer(clusterVersion);
    String elements = (" " + "e".repeat(1000)).repeat(20);
    long expiry = server.data.stampMillis + 100_000;
    server.write("good", "RPUSH similar new" + elements + "; PEXPIREAT similar " + expiry);
    damage(
        "RPUSH k old" + elements + "; PEXPIREAT k " + expiry,
        "LMOVE k other RIGHT LEFT",
        "RPUSH k BAD");
    server.write("good", "PEXPIRE k 200000");
    int[] slices = {0};

    Object reply =
        server.rewind(
            "REWIND k " + interval + " ONEXPIRED RENEW",
            1000,
            () -> {
              if (++slices[0] == slice) {
                server.write("good", "COPY similar k REPLACE");
                server.data.author = new Author("default", "operator");
              }
              return true;
            });

    List<?> key = Replies.list(Replies.list(reply).get(0));
    return slices[0] < slice ? null : unquoted(key.get(1)) + " " + unquoted(key.get(4));
  }

  @ParameterizedTest
  @ValueSource(strings = {"CLIENT bad", "ONCONFLICT MERGE"})
  void onlyDamagedFieldsThatStillExistAreRenewed(String options) {
    damage(
        "HSET k a 1 b 1 c 1 d 1 e 1; HPEXPIRE k 100 FIELDS 5 a b c d e",
        "HSET k a BAD b BAD c BAD; HDEL k e",
        "HSET k e BAD");
    server.write("good", "HPEXPIRE k 5000 FIELDS 1 b");
    server.write("good", "HDEL k c");
    pass(1000);
    assertThat(conflicts(options + " ONEXPIRED RENEW PREVIEW")).hasSize(3);

    undo(options + " ONEXPIRED RENEW");

    assertThat(text("HMGET k a b c d e")).isEqualTo("[1, 1, nil, nil, nil]");
    assertThat(text("HPTTL k FIELDS 2 a b")).matches("\\[(99|100), 3999]");
  }

  @Test
  void fieldIsRenewedIfAGoodWriteRepeatsTheBadExpiry() {
    damage(
        "HSET k other 1 f good; HPEXPIRE k 100 FIELDS 1 f",
        "HSET k f BAD",
        "HPEXPIRE k 2000 FIELDS 1 f");
    pass(1000);
    server.write("good", "HPEXPIRE k 999 FIELDS 1 f");

    assertThat(undo("ONCONFLICT MERGE ONEXPIRED RENEW")).isEqualTo("merged 0 0 none");

    assertThat(text("HGET k f")).isEqualTo("good");
    assertThat(text("HPTTL k FIELDS 1 f")).isEqualTo("[999]");
  }

  @ParameterizedTest
  @CsvSource({"RENEW, good", "DELETE, nil", "KEEP, BAD"})
  void hashWhoseOnlyFieldHasExpired(String choice, String value) {
    damage("HSET k f good; HPEXPIRE k 100 FIELDS 1 f", "HSET k f BAD");
    pass(1000);

    undo("ONEXPIRED " + choice);

    assertThat(text("HGET k f")).isEqualTo(value);
  }

  @Test
  void copyGetsTheTtlsThatTheValueHadLeft() {
    long to =
        server.write(
            "good", "HSET k f good" + FIELDS + "; HPEXPIRE k 50 FIELDS 1 f; PEXPIRE k 100");
    pass(1000);
    String copy = "REWIND k TO @" + to + " AS copy";

    assertThat(server.rewind(copy, 1000).toString()).contains("expired");
    assertThat(server.rewind(copy + " ONEXPIRED RENEW DRYRUN", 1000).toString())
        .contains("restored");
    assertThat(server.rewind(copy + " ONEXPIRED RENEW", 1000).toString()).contains("restored");

    assertThat(text("PTTL copy")).isEqualTo("100");
    assertThat(text("HPTTL copy FIELDS 2 f n7")).isEqualTo("[50, -1]");
    pass(60);
    assertThat(text("HLEN copy")).isEqualTo("300");
  }

  @Test
  void versionBeforeAnExpiryCanBeCopied() {
    server.write("good", "SET k good PX 100");
    pass(1000);

    server.rewind("REWIND k TO ~1 AS copy ONEXPIRED RENEW", 1000);

    assertThat(text("GET copy")).isEqualTo("good");
    assertThat(text("PTTL copy")).isEqualTo("100");
  }

  @ParameterizedTest
  @CsvSource({
    "10, k TO @1 ONEXPIRED RENEW, ONEXPIRED needs UNTIL",
    "10, k TO @1 UNTIL @1 ONEXPIRED soon, ONEXPIRED must be",
    "10, k TO @1 UNTIL @1 ONEXPIRED RENEW ONEXPIRED RENEW, only once",
    "10, k TO @1 AS c ONEXPIRED DELETE, must be RENEW",
    "9, k TO @1 UNTIL @1 ONEXPIRED RENEW, syntax error",
    "9, DB TO @1 UNTIL @1 ONEXPIRED RENEW, syntax error",
    "9, k TO @1 AS c ONEXPIRED RENEW, syntax error"
  })
  void isRefused(int clusterVersion, String arguments, String error) {
    server = new IncidentServer(clusterVersion);
    server.write("good", "SET k v");

    assertThat(server.rewind("REWIND " + arguments, 1000).toString()).contains(error);
  }

  private void damage(String good, String... bad) {
    long to = server.write("good", good);
    List.of(bad).forEach(each -> server.write("bad", each));
    interval = "TO @" + to + " UNTIL @" + server.data.revision;
  }

  private void pass(long millis) {
    server.data.stampMillis += millis;
    server.data.sweepExpired(10_000);
    server.data.endEntry();
  }

  /** Returns the result, conflicts, loss and cause of the only key. */
  private String undo(String options) {
    List<?> key = server.results("*", interval + " " + options, 300).get(0);
    return IntStream.of(1, 4, 5, 7).mapToObj(i -> unquoted(key.get(i))).collect(joining(" "));
  }

  private List<?> conflicts(String options) {
    String moments = interval.replaceAll("TO |UNTIL ", "");
    return Replies.list(
        Replies.list(server.call("TIMELINE CONFLICTS k " + moments + " " + options)).get(1));
  }

  private String text(String command) {
    return server.call(command).toString().replaceAll("\"|\\(integer\\) ", "");
  }
}
