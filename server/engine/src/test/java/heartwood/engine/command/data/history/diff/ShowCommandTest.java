package heartwood.engine.command.data.history.diff;

import static heartwood.engine.command.Replies.list;
import static heartwood.engine.command.Replies.map;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandExecutor;
import heartwood.engine.command.CommandLine;
import heartwood.engine.command.TreeSink;
import heartwood.engine.history.diff.DiffCursor;
import heartwood.engine.history.diff.DiffPage;
import heartwood.engine.keyspace.KeyspaceLifecycle;
import heartwood.engine.keyspace.author.Author;
import heartwood.storage.version.StoreSnapshot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** TIMELINE SHOW: its replies, its cost, and what it must not show. */
class ShowCommandTest extends DiffRig {
  @Test
  void replyHasTheAuthorAndBothValues() {
    run("HSET h a 1 b 2");
    server.author = new Author("ann", "billing");

    long revision = run("HSET h a 1 b 3");

    assertThat(ask(server, "TIMELINE", "SHOW", "now"))
        .hasToString(
            "[revision, %d, time, %d, user, ann, client, billing, cursor, 0, keys, [[db, 0, key, h,"
                + " event, set, type, hash, command, hset, unknown, nil, changes, [[kind, field, name, b,"
                + " old, 2, new, 3]]]]]",
            revision, server.stampMillis);
  }

  @Test
  void cappedListShowsOnlyItsEnds() {
    run("RPUSH k a b c");

    transaction(List.of(CommandLine.parse("LPUSH k x"), CommandLine.parse("LTRIM k 0 2")));

    assertThat(changes(server.revision))
        .containsExactly("{kind=element, name=0, new=x}", "{kind=element, name=3, old=c}");
  }

  @Test
  void changesDoNotBuildOnAnExpiredValue() {
    run("SADD k a", "PEXPIRE k 1");

    assertThat(changes(run("SADD k a")))
        .endsWith("{kind=type, new=set}", "{kind=member, name=a, new=}");
  }

  /** The script fills a key with {@code n} elements. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      for i=1,n do c('HSET',k,i,1) end            | HSET % 77 2                | 1
      for i=1,n do c('SADD',k,i) end              | SREM % 77                  | 1
      for i=1,n do c('ZADD',k,i,i) end            | ZPOPMIN %                  | 1
      for i=1,n do c('RPUSH',k,i) end             | LPUSH % x                  | 1
      for i=1,n do c('RPUSH',k,i) end             | LSET % 100 x               | 1
      for i=1,n do c('RPUSH',k,i) end             | EXPIRE % 100               | 1
      for i=1,n do c('XADD',k,i,'f',1) end        | XADD % * f 2               | 2
      c('SET',k,('x'):rep(100*n))                 | SETBIT % 9000 1            | 1
      c('JSON.SET',k,'$','['..('1,'):rep(20*n)..'1]') | JSON.ARRINSERT % $ 9 2 | 1
      """)
  void costFollowsTheChange(String script, String command, int changeCount) {
    long[] visits = new long[2];
    for (int i = 0; i < 2; i++) {
      run(
          "EVAL \"local c,k,n=redis.call,'k%d',%d %s\" 0"
              .formatted(i, i == 0 ? 200 : 1500, script));
      long revision = run(command.replace("%", "k" + i));
      server.endEntry();

      assertThat(changes(revision)).hasSize(changeCount);
      assertThat(show(revision, "0")).as("pages").hasSize(1);
      visits[i] = visitsOfShow(revision);
    }

    assertThat(visits[1]).isBetween(1L, visits[0] + 4);
  }

  @Test
  void newValueOfAFieldNeedsNoScanOfTheOldHash() {
    run("HSET k" + repeat(1000, " % old"));
    long put = run("HSET k 1 new");
    long deletion = run("HDEL k 2");

    assertThat(changes(put)).containsExactly("{kind=field, name=1, old=old, new=new}");
    assertThat(visitsOfShow(put)).isLessThan(visitsOfShow(deletion));
  }

  @Test
  void longFootprintIsKeptUntilTheHorizon() {
    run("SADD k" + repeat(1000, " %"));
    long revision = run("SREM k" + repeat(50, " %"));
    server.endEntry();

    assertThat(changes(revision)).hasSize(50);
    assertThat(visitsOfShow(revision)).isLessThan(500);
    assertThat(rowsOf((byte) 0x41)).isOne();
    store.raiseHorizon(revision);
    server.endEntry();
    assertThat(rowsOf((byte) 0x41)).isZero();
    assertThat(call("TIMELINE SHOW @" + revision)).startsWith("-COMPACTED");
  }

  @Test
  void longValueIsCutAndSaysSo() {
    ask(server, "HSET", "k", "f", "v".repeat(DiffPage.MAX_VALUE_BYTES + 1));

    Map<String, Object> entry = feed(server.revision).get(0);

    assertThat(entry.get("1.cut")).isEqualTo("1");
    assertThat(String.valueOf(entry.get("1.new")).length()).isEqualTo(DiffPage.MAX_VALUE_BYTES);
  }

  @Test
  void keyOptionFindsOneKeyOfAFlush() {
    run("MSET a first b second", "FLUSHALL");

    assertThat(call("TIMELINE SHOW now KEY b")).contains("second").doesNotContain("first", "reset");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SET k secret; SET k new",
        "HSET k secret secret a 1; HDEL k secret",
        "HSET k secret secret a 1; HEXPIRE k 99 FIELDS 1 a; HDEL k secret",
        "RPUSH j secret a; RENAME j k; LPOP k",
        "XGROUP CREATE k secret 0 MKSTREAM; XGROUP CREATECONSUMER k secret secret; XGROUP DESTROY k secret",
        "JSON.SET k $ {\"secret\":1,\"a\":1}; JSON.DEL k $.secret",
        "ZADD k 1 secret; FLUSHALL"
      })
  void purgeRemovesValuesAndNames(String commands) {
    long first = run(commands.split("; ", -1));
    long last = server.revision;
    quiet();
    assertThat(show(last, "0").toString()).contains("secret");
    assertThat(isOnDisk("secret")).isTrue();

    run("TIMELINE PURGE k");

    for (long revision = first; revision <= last; revision++) {
      assertThat(show(revision, "0").toString())
          .contains("unknown=purged")
          .doesNotContain("secret");
      assertThat(feed(revision).toString())
          .containsAnyOf("unknown=purged", "reset")
          .doesNotContain("secret");
    }
    quiet();
    assertThat(isOnDisk("secret")).isFalse();
  }

  @Test
  void purgeDoesNotShowTheExpiredFieldThatItRemoves() {
    run("HSET k secret 1 a 1", "HPEXPIRE k 1 FIELDS 1 secret", "TIMELINE PURGE k");

    assertThat(feed(server.revision).toString()).doesNotContain("secret");
    assertThat(changes(run("HSET k a 2"))).hasSize(1);
  }

  @Test
  void sweepDoesNotShowAFieldThatExpiredBeforeAPurge() {
    run("HSET k secret 1 a 1", "HPEXPIRE k 1 FIELDS 1 secret", "TIMELINE PURGE k BEFORE now");

    server.sweepExpired(10);

    assertThat(feed(server.revision).toString())
        .contains("unknown=purged")
        .doesNotContain("secret");
    assertThat(changes(run("HSET k a 2"))).hasSize(1);
  }

  @Test
  void feedLeavesALongScanToTheCommand() {
    long created = run("SADD k " + "m".repeat(70));
    assertThat(feed(created).get(0)).containsEntry("changes", "2");

    run("SADD k" + repeat(2000, " %"), "SREM k" + repeat(2000, " %"));

    Map<String, Object> entry = feed(created).get(0);
    assertThat(entry).containsEntry("changes", "0");
    assertThat(show(created, String.valueOf(entry.get("cursor"))).toString()).contains("mmm");
  }

  @Test
  void cursorOfAPurgedKeyShowsNoMore() {
    long revision = run("SADD k" + repeat(300, " secret%"));
    String cursor = String.valueOf(feed(revision).get(0).get("cursor"));

    run("DEL k", "TIMELINE PURGE k");

    assertThat(show(revision, cursor).toString())
        .contains("unknown=purged")
        .doesNotContain("secret");
    assertThat(call("TIMELINE SHOW @" + (revision + 1) + " CURSOR " + cursor))
        .contains("invalid cursor");
  }

  @ParameterizedTest
  @CsvSource({
    "history-max-versions-per-key 1, 1, trimmed",
    "history-exclude-pattern k*, 1, excluded",
    "history-exclude-pattern *z, 500, excluded"
  })
  void lostHistoryIsUnknown(String setting, int length, String reason) {
    String key = "k".repeat(length) + "z";
    long revision =
        run("TIMELINE SET " + setting, "SET " + key + " 1", "SET " + key + " 2", "SET other 1") + 2;

    assertThat(show(revision, "0").toString()).contains("unknown=" + reason + ", changes=[]");
    assertThat(feed(revision).get(0)).containsEntry("unknown", reason);
  }

  @Test
  void madeUpPositionsDoNoHarm() {
    long first =
        run(
            "RPUSH l a b",
            "SADD s a",
            "XADD x 1 f v",
            "JSON.SET j $ [[1]]",
            "JSON.SET j $ [[2],3]",
            "SETRANGE t 99999 x",
            "FLUSHDB");
    Random random = new Random(1);
    for (int i = 0; i < 200; i++) {
      long revision = first + i % 7;
      List<byte[]> positions = new ArrayList<>();
      for (int depth = 0; depth < 6; depth++) {
        byte[] position = new byte[new int[] {0, 1, 1, 8, 600}[random.nextInt(5)]];
        Arrays.fill(position, (byte) (random.nextInt(4) - 1));
        positions.add(position);
      }

      assertThat(
              call(
                  "TIMELINE SHOW @"
                      + revision
                      + " CURSOR "
                      + new DiffCursor(1, false, positions).encode(revision)))
          .startsWith("[");
    }
    assertThat(call("TIMELINE SHOW @" + first + " CURSOR 12")).contains("invalid cursor");
    assertThat(call("TIMELINE SHOW now CURSOR 12")).startsWith("-ASOF");
    assertThat(call("TIMELINE SHOW now CURSOR")).contains("syntax");
  }

  private List<String> changes(long revision) {
    return show(revision, "0").stream()
        .flatMap(key -> list(key.get("changes")).stream())
        .map(change -> map(change).toString())
        .toList();
  }

  private long visitsOfShow(long revision) {
    long[] visits = {0};
    try (StoreSnapshot snapshot = store.snapshot(() -> visits[0]++)) {
      KeyspaceLifecycle lifecycle = new KeyspaceLifecycle(server.keyspace.types().all());
      lifecycle.loadSnapshot(server.keyspace, snapshot, snapshot.past());
      Arguments args = Arguments.of("TIMELINE", "SHOW", "@" + revision);
      TreeSink sink = new TreeSink();
      new CommandExecutor(lifecycle)
          .read(
              requireNonNull(server.table.lookup(args)).keyspaceCommand(),
              args,
              0,
              snapshot,
              server.context(),
              sink);
      assertThat(sink.take().toString()).contains("kind");
    }
    return visits[0];
  }
}
