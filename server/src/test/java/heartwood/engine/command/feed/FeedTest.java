package heartwood.engine.command.feed;

import static heartwood.server.dispatch.FeedRig.entries;
import static heartwood.server.dispatch.FeedRig.summaries;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.dispatch.FeedRig;
import heartwood.server.dispatch.FeedRig.Entry;
import heartwood.server.dispatch.OldCluster;
import heartwood.server.dispatch.ScriptedClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The entries of the change feed, their ids and their pages. {@code -Dfeed.keys=100000} sets the
 * size of the huge revision.
 */
class FeedTest {
  private static final String ALL = "XRANGE __changes__:* - +";
  private static final String LONG = "k".repeat(500);
  private static final int HUGE = Integer.getInteger("feed.keys", 12_000);

  private final FeedRig rig = new FeedRig();

  @Test
  void entryDescribesTheKeyAsItsRevisionLeftIt() {
    long now = rig.node.clockMillis;
    rig.call("SET a 1 PX 5000");
    long revision = rig.node.state.revision() - 1;
    rig.call("HSET h f v");
    rig.call("DEL a");

    List<Entry> found = rig.read("XREAD STREAMS __changes__:* 0");

    assertThat(found.get(0).id()).isEqualTo(revision + "-1");
    assertThat(found)
        .extracting(each -> each.fields().toString().replace(" user=default, client=,", ""))
        .containsExactly(
            "{event=set, key=a, type=string, command=set, time=%d, expires=%d, value=1, last=1}"
                .formatted(now, now + 5000),
            "{event=set, key=h, type=hash, command=hset, time=%d, last=1}".formatted(now),
            "{event=del, key=a, command=del, time=%d, last=1}".formatted(now));
    assertThat(rig.call("XREAD STREAMS __changes__:* " + found.get(2).id())).isEqualTo("*-1");
  }

  @Test
  void stringsHaveTheirValueUpTo64Kilobytes() {
    String largest = "x".repeat(64 << 10);
    rig.call("SET a " + largest, "APPEND a y");

    assertThat(summaries(rig.read(ALL))).containsExactly("set a " + largest, "set a");
  }

  @Test
  void idsDoNotDependOnThePatternAndLastDoes() {
    rig.call("MSET a:1 1 b:1 1 a:2 1 b:2 1 a:3 1");
    List<Entry> all = rig.read(ALL);

    List<Entry> some = rig.read("XRANGE __changes__:a:* - +");

    assertThat(some)
        .extracting(Entry::id)
        .isEqualTo(
            all.stream().filter(e -> e.field("key").startsWith("a")).map(Entry::id).toList());
    assertThat(some).extracting(each -> each.field("last")).containsExactly("", "", "1");
    for (int i = 0; i < some.size(); i++) {
      String id = some.get(i).id();
      assertThat(rig.read("XRANGE __changes__:a:* " + id + " " + id)).containsExactly(some.get(i));
      assertThat(rig.read("XRANGE __changes__:a:* " + id + " + COUNT 1"))
          .containsExactly(some.get(i));
    }
    assertThat(
            rig.read("XRANGE __changes__:a:* (" + some.get(0).id() + " " + all.get(0).revision()))
        .isEqualTo(some.subList(1, 3));
  }

  @Test
  void transactionGivesOneEntryForEachKey() {
    rig.call("MULTI", "SET a 1", "INCR a", "SET gone 1", "DEL gone", "EXEC");

    assertThat(summaries(rig.read(ALL))).containsExactly("set a 2");
  }

  @Test
  void expiryAppearsWhenTheKeyIsRemoved() {
    rig.call("SET a 1 PX 100");
    rig.passAndSweep(200);

    assertThat(summaries(rig.read(ALL))).containsExactly("set a 1", "expired a");
  }

  @Test
  void feedFollowsItsDatabaseThroughFlushesAndSwaps() {
    rig.call("SET a 0", "SELECT 1", "SET b 1", "SWAPDB 0 1", "SET c 1", "SELECT 0", "SET d 0");
    rig.call("MULTI", "SET lost 0", "FLUSHDB", "SET e 0", "EXEC");

    List<Entry> first = rig.read(ALL);
    assertThat(summaries(first)).containsExactly("set a 0", "reset", "set d 0", "reset", "set e 0");
    assertThat(first.get(1).field("command")).isEqualTo("swapdb");
    assertThat(first.get(3).field("command")).isEqualTo("flushdb");
    assertThat(rig.read("XREAD STREAMS __changes__:* " + first.get(3).id()))
        .containsExactly(first.get(4));
    assertThat(summaries(rig.read("XRANGE __changes__:none - +")))
        .containsExactly("reset", "reset");
    rig.call("SELECT 1");
    assertThat(summaries(rig.read(ALL))).containsExactly("set b 1", "reset", "set c 1");
  }

  @Test
  void deletionExactlyAtTheHorizonIsNotSkippedSilently() {
    rig.call("TIMELINE SET history-retention 1s", "SET a 1");
    rig.pass(10);
    rig.call("DEL a");
    List<Entry> before = rig.read(ALL);
    long deletion = before.get(1).revision();
    rig.pass(10);
    rig.call("SET b 1");

    rig.node.state.store().raiseHorizon(deletion - 1);
    assertThat(summaries(rig.read("XREAD STREAMS __changes__:* " + deletion + "-0")))
        .containsExactly("del a", "set b 1");
    rig.node.state.store().raiseHorizon(deletion);

    assertThat(rig.call("XREAD STREAMS __changes__:* " + deletion + "-0")).startsWith("-COMPACTED");
    assertThat(rig.call("XRANGE __changes__:* " + deletion + " +")).startsWith("-COMPACTED");
    assertThat(rig.call("XREAD BLOCK 0 STREAMS __changes__:* " + before.get(0).id()))
        .startsWith("-COMPACTED");
    assertThat(summaries(rig.read("XREAD STREAMS __changes__:* 0"))).containsExactly("set b 1");
  }

  @Test
  void longNamesAreWholeAlsoInADeletion() {
    rig.call("SET " + LONG + "z 1", "DEL " + LONG + "z");

    assertThat(summaries(rig.read("XRANGE __changes__:*z - +")))
        .containsExactly("set " + LONG + "z 1", "del " + LONG + "z");
    assertThat(rig.read("XRANGE __changes__:*y - +")).isEmpty();
  }

  @Test
  void excludedAndPurgedKeysAreOnlyReportedAsChanged() {
    rig.call("TIMELINE SET history-exclude-pattern session:*");
    rig.call("SET session:1 secret", "DEL session:1", "SET p secret", "SET " + LONG + "z secret");
    rig.call("TIMELINE PURGE p", "TIMELINE PURGE " + LONG + "z", "SET p later");

    List<Entry> found = rig.read(ALL);
    rig.node.state.store().checkpoint();

    assertThat(summaries(found))
        .containsExactly(
            "changed session:1",
            "changed session:1",
            "changed p",
            "changed " + LONG.substring(0, 400),
            "set p later");
    assertThat(found)
        .extracting(each -> each.field("truncated"))
        .containsExactly("", "", "", "1", "");
    assertThat(rig.read(ALL)).isEqualTo(found);
    assertThat(rig.read("XRANGE __changes__:k*z - +")).containsExactly(found.get(3));
  }

  @Test
  void truncatedNameIsShownOnlyIfItsBeginningIsEnoughForTheUser() {
    rig.call("SET " + LONG + "z secret", "TIMELINE PURGE " + LONG + "z");

    assertThat(entries(rig.call(user("~k* +xrange +@history"), ALL))).hasSize(1);
    assertThat(entries(rig.call(user("~*k +xrange +@history"), ALL))).isEmpty();
  }

  @Test
  void userNeedsHistoryAndTheCommandInOneSelector() {
    rig.call("MSET a:1 1 b:1 1");

    assertThat(rig.call(user("~* +@read"), ALL)).startsWith("-NOPERM");
    assertThat(rig.call(user("~* +@history"), ALL)).startsWith("-NOPERM");
    ScriptedClient alice = user("~* +@read (~a:* +xrange +@history)");
    assertThat(summaries(entries(rig.call(alice, ALL)))).containsExactly("set a:1 1");
  }

  private ScriptedClient user(String rules) {
    rig.call("ACL SETUSER alice reset on nopass " + rules);
    ScriptedClient alice = rig.node.proxiedClient();
    rig.call(alice, "AUTH alice x");
    return alice;
  }

  @Test
  void realKeyWithTheNameIsAnOrdinaryStream() {
    String entry = "*1 *2 $3 1-0 *2 $1 f $1 v";
    rig.call("XADD __changes__:x 1 f v");

    assertThat(rig.call("XRANGE __changes__:x - +")).isEqualTo(entry);
    assertThat(rig.call("XREAD STREAMS __changes__:x +")).endsWith(entry);
    assertThat(rig.call(user("~a:* %W~_* +@all"), "XRANGE __changes__:x - +"))
        .startsWith("-NOPERM");
    assertThat(rig.call(user("~a:* +@all"), "XREAD BLOCK 0 STREAMS __changes__:x $"))
        .startsWith("-NOPERM");
    ScriptedClient blocked = rig.blockedIn("XREAD BLOCK 0 STREAMS __changes__:x $");
    rig.call("XADD __changes__:x 2 f w");
    assertThat(blocked.heard).singleElement().asString().endsWith("2-0 *2 $1 f $1 w");
  }

  @Test
  void feedIsRefusedWhereItWouldLookEmpty() {
    String refusal = "ERR the change feed is read with XREAD or XRANGE";

    assertThat(rig.call("XREAD STREAMS s __changes__:{s} 0 0")).contains(refusal);
    assertThat(rig.call("XREAD BLOCK 0 STREAMS __changes__:a __changes__:b $ $")).contains(refusal);
    assertThat(rig.call("XREVRANGE __changes__:* + -")).contains(refusal);
    assertThat(rig.call("AT now " + ALL)).contains(refusal);
    assertThat(rig.call("MULTI", "SET a 1", ALL, "EXEC")).contains(refusal);
    assertThat(rig.call("EVAL return(redis.call(unpack(ARGV))) 0 " + ALL)).contains(refusal);
  }

  @Test
  void loggedReadOfTheNameFindsNoKeyBeforeClusterVersion3() {
    OldCluster old = new OldCluster(2);

    assertThat(old.ask("MULTI", "SET a 1", ALL, "EXEC")).isEqualTo("*2 +OK *0");

    assertThat(summaries(entries(old.upgrade().proxiedClient().ask(ALL))))
        .containsExactly("set a 1");
  }

  @Test
  void wrongRequestsGetAnError() {
    Map<String, String> errors =
        Map.of(
            "XREAD STREAMS __changes__:* 999999-0",
            "-FUTURE",
            "XREAD BLOCK 0 STREAMS __changes__:* 18446744073709551615",
            "-FUTURE",
            "XREAD STREAMS __changes__:* +",
            "-ERR the change feed is read after",
            "XREAD STREAMS __changes__:* x",
            "-ERR Invalid stream ID",
            "XREAD BLOCK -1 STREAMS __changes__:* 0",
            "-ERR timeout is negative",
            "XRANGE __changes__:* - + LIMIT 1",
            "-ERR syntax error",
            "XRANGE __changes__:" + "?".repeat(1025) + " - +",
            "-ERR the pattern");

    errors.forEach((request, error) -> assertThat(rig.call(request)).startsWith(error));
    assertThat(rig.call("XRANGE __changes__:* 18446744073709551615 +")).isEqualTo("*0");
    assertThat(rig.call("TIMELINE SET history-retention 0", ALL)).contains("needs history");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("long")
  void hugeRevisionIsReadInBoundedPages(boolean isCheckpointed) {
    rig.call("SET first 1");
    String id = rig.end();
    rig.call(
        IntStream.range(0, HUGE)
            .mapToObj(i -> "k" + i + " v")
            .collect(Collectors.joining(" ", "MSET ", "")));
    if (isCheckpointed) {
      rig.node.state.store().checkpoint();
    }
    String start = id;

    List<Entry> all = new ArrayList<>();
    while (all.size() < HUGE) {
      String page = rig.call("XREAD STREAMS __changes__:* " + id);
      assertThat(page.length()).isBetween(100, 1 << 20);
      all.addAll(entries(page));
      id = all.get(all.size() - 1).id();
    }

    assertThat(all.stream().map(each -> each.field("key")).distinct()).hasSize(HUGE);
    assertThat(id).isEqualTo(all.get(0).revision() + "-" + HUGE);
    assertThat(all.stream().filter(each -> each.field("last").equals("1")).map(Entry::id))
        .containsExactly(id);
    String lastKey = all.get(HUGE - 1).field("key");
    List<Entry> sparse = rig.read("XREAD STREAMS __changes__:" + lastKey + " " + start);
    assertThat(summaries(sparse)).containsExactly("progress");
    assertThat(rig.read("XRANGE __changes__:" + lastKey + " " + start + " +")).isEqualTo(sparse);
    List<Entry> onlyFirst = rig.read("XRANGE __changes__:" + all.get(0).field("key") + " - +");
    assertThat(onlyFirst).extracting(each -> each.field("last")).containsExactly("1");
    while (sparse.get(0).summary().equals("progress")) {
      sparse = rig.read("XREAD STREAMS __changes__:" + lastKey + " " + sparse.get(0).id());
    }
    assertThat(sparse).containsExactly(all.get(HUGE - 1));
  }
}
