package heartwood.engine.command.feed;

import static heartwood.server.dispatch.FeedRig.entries;
import static heartwood.server.dispatch.FeedRig.summaries;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.engine.tracking.TrackingOptions;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.FeedRig;
import heartwood.server.dispatch.FeedRig.Entry;
import heartwood.server.dispatch.ScriptedClient;
import heartwood.server.replication.CommandBatch;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Readers that wait for the change feed. */
class BlockedFeedTest {
  private static final String NEXT = "XREAD BLOCK 0 STREAMS __changes__:a* $";

  private final FeedRig rig = new FeedRig();
  private final DispatchRig node = rig.node;

  @Test
  void changeWakesTheReadersThatItMatchesAndLogsNothing() {
    rig.call("SET user:0:name old");
    long lastIndex = node.log.lastIndex();
    List<ScriptedClient> matching = blockedOn("*", "user:*", "user:*", "*:name", "*r:1:*", "us?r*");
    List<ScriptedClient> others = blockedOn("user:2:*", "*:names", "user", "", "[^u]*");
    assertThat(node.log.lastIndex()).isEqualTo(lastIndex);

    rig.call("SELECT 1", "SET user:1:name elsewhere", "SELECT 0", "SET user:1:name new");

    assertThat(matching)
        .allSatisfy(
            each -> assertThat(summaries(entries(each))).containsExactly("set user:1:name new"));
    assertThat(others).allMatch(each -> each.heard.isEmpty());
    rig.call("FLUSHALL");
    assertThat(others)
        .allSatisfy(each -> assertThat(summaries(entries(each))).containsExactly("reset"));
    assertThat(node.state.feeds().isEmpty()).isTrue();
  }

  private List<ScriptedClient> blockedOn(String... patterns) {
    return List.of(patterns).stream()
        .map(pattern -> rig.blockedIn("XREAD BLOCK 0 STREAMS __changes__:" + pattern + " $"))
        .toList();
  }

  @Test
  void idleReadersCostAWriteNoLookups() {
    rig.call("SET other 0");
    long alone = lookupsOfWrites();
    blockedOn(IntStream.range(0, 1000).mapToObj(i -> "idle:" + i + ":*").toArray(String[]::new));

    assertThat(lookupsOfWrites()).isEqualTo(alone);
    assertThat(node.state.feeds().blockedCount()).isEqualTo(1000);
  }

  private long lookupsOfWrites() {
    long before = node.rowReadCount;
    IntStream.range(0, 10).forEach(i -> rig.call("SET other " + i));
    return node.rowReadCount - before;
  }

  @Test
  void manyWokenReadersAreAllAnswered() {
    List<ScriptedClient> readers = blockedOn(Collections.nCopies(500, "a").toArray(String[]::new));

    rig.call("SET a 1");

    assertThat(readers).allMatch(each -> summaries(entries(each)).equals(List.of("set a 1")));
  }

  @Test
  void readSeesEarlierWritesOfItsPipelineAndHoldsLaterCommands() {
    ScriptedClient client = node.client();

    client.send("SET a 1", "XREAD STREAMS __changes__:* 0", "SET a 2", NEXT, "PING");
    node.settle();
    assertThat(client.heard).hasSize(3);
    rig.call("SET a 3");

    assertThat(summaries(entries(client.heard.get(1)))).containsExactly("set a 1");
    assertThat(summaries(entries(client.heard.get(3)))).containsExactly("set a 3");
    assertThat(client.heard.get(4)).isEqualTo("+PONG");
  }

  @Test
  void waitEndsByTimeoutUnblockingOrDisconnection() {
    ScriptedClient timed = rig.blockedIn("XREAD BLOCK 50 STREAMS __changes__:* $");
    List<ScriptedClient> readers = blockedOn("a", "b", "c");

    rig.pass(49);
    assertThat(timed.heard).isEmpty();
    rig.pass(1);
    assertThat(timed.heard).containsExactly("*-1");
    node.dispatcher.tryUnblock(readers.get(0).atNode(), false);
    node.dispatcher.tryUnblock(readers.get(1).atNode(), true);
    readers.get(2).disconnect();
    rig.pass(100);

    assertThat(readers.get(0).heard).containsExactly("*-1");
    assertThat(readers.get(1).heard).singleElement().asString().startsWith("-UNBLOCKED");
    assertThat(node.state.feeds().isEmpty()).isTrue();
  }

  @Test
  void quietReaderGetsProgressOnceItsCursorIsAMinuteOld() {
    ScriptedClient reader = rig.blockedIn(NEXT);
    rig.pass(3_600_000);
    rig.call("SET b 1");
    rig.pass(59_000);
    assertThat(reader.heard).isEmpty();

    rig.pass(1000);

    assertThat(entries(reader))
        .extracting(each -> each.id() + " " + each.fields())
        .containsExactly(rig.end() + " {event=progress}");
  }

  @Test
  void progressKeepsACursorAheadOfAShortRetention() {
    rig.call("TIMELINE SET history-retention 2s");
    String first = rig.end();
    ScriptedClient reader = rig.blockedIn("XREAD BLOCK 0 STREAMS __changes__:a* " + first);

    for (int i = 0; i < 20; i++) {
      rig.call("SET b " + i);
      rig.passAndSweep(300);
      if (!reader.heard.isEmpty()) {
        reader.send("XREAD BLOCK 0 STREAMS __changes__:a* " + entries(reader).get(0).id());
      }
    }
    rig.call("SET a 1");

    assertThat(summaries(entries(reader))).containsExactly("set a 1");
    assertThat(rig.call("XREAD STREAMS __changes__:a* " + first)).startsWith("-COMPACTED");
  }

  @Test
  void timeoutReportsProgressSoThatManyChangesAreNotPassedAgain() {
    ScriptedClient reader = rig.blockedIn("XREAD BLOCK 50 STREAMS __changes__:a* $");
    rig.call(Collections.nCopies(300, "INCR b").toArray(String[]::new));

    rig.pass(50);

    assertThat(entries(reader)).extracting(Entry::id).containsExactly(rig.end());
  }

  @Test
  void followerAnswersWithoutRedirectAndKeepsReadersThroughAChangeOfLeader() {
    ScriptedClient earlier = rig.blockedIn(NEXT);
    node.follow();
    node.followNext();
    ScriptedClient later = rig.blockedIn(NEXT);
    long last = node.node.core().lastIndex();
    node.answerReadIndex(last, last);

    CommandBatch batch = new CommandBatch();
    Arguments set = Arguments.of("SET", "a", "1");
    batch.addWrite(
        node.client().atNode(), Objects.requireNonNull(node.engine.table().lookup(set)), set);
    node.followNext(List.of(batch));

    assertThat(later.heard).isEqualTo(earlier.heard);
    assertThat(summaries(entries(later))).containsExactly("set a 1");
    assertThat(node.forwarded()).isEmpty();
  }

  @Test
  void nodeThatIsCutOffFailsItsReaders() {
    node.leaderWaitMillis = 500;
    ScriptedClient blocked = rig.blockedIn(NEXT);

    node.isPeerUp = false;
    ScriptedClient later = rig.blockedIn("XRANGE __changes__:* - +");
    for (int i = 0; i < 100; i++) {
      rig.pass(50);
    }

    assertThat(blocked.heard).singleElement().asString().startsWith("-CLUSTERDOWN");
    assertThat(later.heard).isEqualTo(blocked.heard);
  }

  @Test
  void blockedReaderIsToldWhenHistoryIsTurnedOff() {
    ScriptedClient reader = rig.blockedIn(NEXT);

    rig.call("TIMELINE SET history-retention 0");

    assertThat(reader.heard).singleElement().asString().contains("needs history");
  }

  @Test
  void blockedReaderGetsOnlyWhatItsUserMayReadNow() {
    rig.call("ACL SETUSER alice on nopass ~a:* ~b:* +@all");
    ScriptedClient alice = node.proxiedClient();
    rig.call(alice, "AUTH alice x");
    alice.send("XREAD BLOCK 0 STREAMS __changes__:* $");
    node.settle();

    rig.call("SET c:1 secret", "ACL SETUSER alice resetkeys ~a:*");
    rig.call("SET b:1 secret");
    assertThat(alice.heard).isEmpty();
    rig.call("SET a:1 open");

    assertThat(summaries(entries(alice))).containsExactly("set a:1 open");
  }

  @Test
  void readerWaitsWhileItsEarlierRepliesAreUnread() {
    rig.call("SET a 1");
    ScriptedClient reader = node.client();
    node.fillReplyMemory(reader, true);

    reader.send("XRANGE __changes__:* - +");
    rig.pass(100);
    assertThat(reader.heard).isEmpty();
    node.fillReplyMemory(reader, false);
    rig.pass(100);

    assertThat(entries(reader)).hasSize(1);
  }

  @Test
  void cachingClientIsToldToDropTheReply() {
    ScriptedClient client = node.proxiedClient().track(TrackingOptions.Mode.READ, false);

    client.send("XRANGE __changes__:* - +");
    node.settle();

    assertThat(client.heard).containsExactly("*0", "! __changes__:*");
  }
}
