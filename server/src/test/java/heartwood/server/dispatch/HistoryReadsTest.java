package heartwood.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.dispatch.client.ErrorReplies;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** AT: reads as of a moment. */
class HistoryReadsTest {
  private static final int SECOND = 1000;

  private final DispatchRig rig = new DispatchRig();
  private ScriptedClient client = rig.client();

  @BeforeEach
  void lead() {
    rig.lead();
  }

  /** What a command is answered; a second passes after it. */
  private String call(String command) {
    client.run(command);
    rig.advance(SECOND);
    assertThat(client.heard).as(command).isNotEmpty();
    return client.heard.remove(client.heard.size() - 1);
  }

  /** The present revision. */
  private long revision() {
    return rig.state.applied().present().revision();
  }

  private void apply(String... commands) {
    for (String command : commands) {
      assertThat(call(command)).as(command).doesNotStartWith("-");
    }
  }

  // ---- What is answered ----

  @Test
  void historicalReadReturnsTheReplyOfThatTime() {
    apply("SET k old");
    long before = revision();
    long millis = rig.clockMillis;
    rig.advance(SECOND);
    apply("SET k new");

    assertThat(call("AT " + millis + " GET k")).isEqualTo("$3 old");
    assertThat(call("AT @" + before + " GET k")).isEqualTo("$3 old");
    assertThat(call("AT -4s GET k")).as("by now four seconds ago").isEqualTo("$3 old");
    assertThat(call("AT -4s GET k")).isEqualTo("$3 new");
    assertThat(call("AT now GET k")).isEqualTo("$3 new");
    assertThat(call("AT -0s GET k")).isEqualTo("$3 new");
    assertThat(call("at 2023-11-14T22:13:20.500Z get k")).isEqualTo("$3 old");
  }

  @Test
  void withrevReturnsTheRevisionAndTimestampOfTheReply() {
    apply("SET k old");
    long before = revision();
    long stamp = rig.state.applied().present().stampMillis();
    apply("SET k new");

    assertThat(call("AT " + (stamp + 5) + " WITHREV GET k"))
        .isEqualTo("*3 :" + before + " :" + (stamp + 5) + " $3 old");
    assertThat(call("AT @" + before + " withrev GET k"))
        .isEqualTo("*3 :" + before + " :" + stamp + " $3 old");
    assertThat(call("AT now WITHREV GET k"))
        .isEqualTo("*3 :" + revision() + " :" + (stamp + SECOND) + " $3 new");
  }

  @Test
  void withrevWithoutACommandResolvesTheMoment() {
    apply("SET k old");
    long before = revision();
    long stamp = rig.state.applied().present().stampMillis();
    apply("SET k new");

    assertThat(call("AT " + (stamp + 5) + " WITHREV"))
        .isEqualTo("*2 :" + before + " :" + (stamp + 5));
  }

  @Test
  void keyIsVisibleAtTimesBeforeItsExpiry() {
    long begin = rig.clockMillis;
    apply("SET k 1 PX 5000", "SET other 1", "SET other 2");
    rig.advance(10 * SECOND);
    for (String whatLands : List.of("nothing", "a later entry", "the removal")) {
      if (whatLands.equals("a later entry")) {
        apply("SET other 3");
      } else if (whatLands.equals("the removal")) {
        rig.engine.destinations().writes.proposeSweep();
        rig.settle();
      }
      assertThat(call("AT " + (begin + 4999) + " EXISTS k")).as(whatLands).isEqualTo(":1");
      assertThat(call("AT " + (begin + 5000) + " EXISTS k")).as(whatLands).isEqualTo(":0");
      assertThat(call("AT " + (begin + 4000) + " PTTL k")).as(whatLands).isEqualTo(":1000");
      assertThat(call("AT " + (begin + 5001) + " DBSIZE")).as(whatLands).isEqualTo(":1");
    }
  }

  @Test
  void deletedKeyIsVisibleOnlyBeforeItsDeletion() {
    apply("HSET h f 1 g 2");
    long before = revision();
    apply("DEL h");
    long after = revision();
    apply("SET h text");

    assertThat(call("AT @" + before + " HGET h g")).isEqualTo("$1 2");
    assertThat(call("AT @" + after + " HGET h g")).isEqualTo("$-1");
    assertThat(call("AT @" + after + " HGETALL h")).isEqualTo("*0");
  }

  @Test
  void historicalReadSeesTheOldType() {
    apply("SET k text");
    long before = revision();
    apply("DEL k", "HSET k f 1");

    assertThat(call("AT @" + before + " HGETALL k"))
        .isEqualTo("-WRONGTYPE Operation against a key holding the wrong kind of value");
    assertThat(call("AT @" + before + " TYPE k")).isEqualTo("+string");
    assertThat(call("TYPE k")).isEqualTo("+hash");
  }

  @Test
  void historicalReadSeesTheOldDatabaseMapping() {
    apply("SET k zero");
    long before = revision();
    apply("SWAPDB 0 1");
    long swapped = revision();
    apply("SET k one");
    long both = revision();
    apply("FLUSHALL");

    assertThat(call("AT @" + before + " GET k")).isEqualTo("$4 zero");
    assertThat(call("AT @" + swapped + " GET k")).isEqualTo("$-1");
    assertThat(call("AT @" + both + " GET k")).isEqualTo("$3 one");
    assertThat(call("AT @" + both + " DBSIZE")).isEqualTo(":1");
    assertThat(call("AT now DBSIZE")).isEqualTo(":0");
    assertThat(call("AT @" + before + " KEYS *")).isEqualTo("*1 $1 k");
  }

  @Test
  void dbsizeIsCorrectAtRevisionsInsideAnEntry() {
    apply("SET a 1", "SET b 1");
    long before = revision();
    client.run("SET c 1", "DEL a", "SET c 2", "SET d 1", "FLUSHDB", "SET e 1");
    client.heard.clear();

    for (String where : List.of("in memory", "in tables")) {
      int[] expected = {2, 3, 2, 2, 3, 0, 1, 1};
      for (int i = 0; i < expected.length; i++) {
        assertThat(call("AT @" + (before + i) + " DBSIZE")).as(where).isEqualTo(":" + expected[i]);
      }
      rig.state.store().checkpoint();
    }
  }

  @Test
  void keyspaceIsEmptyBeforeTheFirstWrite() {
    apply("SET k 1");

    assertThat(call("AT @0 GET k")).isEqualTo("$-1");
    assertThat(call("AT @0 DBSIZE")).isEqualTo(":0");
    assertThat(call("AT 1s GET k")).isEqualTo("$-1");
    assertThat(call("AT 1969-12-31T00:00:00Z GET k")).isEqualTo("$-1");
    assertThat(call("AT -3000w GET k")).isEqualTo("$-1");
  }

  @Test
  void compactedMomentsAreRefusedAndTheHorizonIsReadable() {
    apply("SET k old");
    long horizon = revision();
    apply("SET k new");
    rig.state.store().raiseHorizon(horizon);

    assertThat(call("AT @" + horizon + " GET k")).isEqualTo("$3 old");
    assertThat(call("AT @" + (horizon - 1) + " GET k"))
        .startsWith(
            "-COMPACTED @"
                + (horizon - 1)
                + " is no longer kept: the oldest moment is @"
                + horizon);
    assertThat(call("AT 1s GET k"))
        .startsWith("-COMPACTED 1970-01-01T00:00:01.000Z is no longer kept");
  }

  @Test
  void historicalReadNeverSeesAPartialCommand() {
    for (int i = 0; i < 3; i++) {
      client.send("MSET {a}1 " + i + " {a}2 " + i);
    }
    rig.settle();
    client.heard.clear();
    long last = revision();

    for (long revision = 0; revision <= last; revision++) {
      String[] values = call("AT @" + revision + " MGET {a}1 {a}2").split(" ", -1);
      assertThat(values[values.length - 1]).isEqualTo(values[values.length == 3 ? 1 : 2]);
    }
  }

  @Test
  void aPinIsAMoment() {
    apply("SET k old", "TIMELINE PIN here now", "SET k new");

    assertThat(call("AT #here GET k")).isEqualTo("$3 old");
    assertThat(call("AT #here SCAN 0")).isEqualTo("*2 $1 0 *1 $1 k");
  }

  @Test
  void historicalReadsAreTheSameAfterACheckpoint() {
    apply("HSET h f 1 g 2", "SET k old");
    long before = revision();
    apply("DEL h", "SET k new", "FLUSHALL");
    rig.state.store().checkpoint();

    assertThat(call("AT @" + before + " HMGET h f g")).isEqualTo("*2 $1 1 $1 2");
    assertThat(call("AT @" + before + " GET k")).isEqualTo("$3 old");
  }

  // ---- What may be asked ----

  @Test
  void atAcceptsOnlyKeyspaceReads() {
    assertThat(call("AT -5m PING")).isEqualTo("-ERR 'PING' cannot read the past");
    assertThat(call("AT -5m SET k 1")).isEqualTo("-ERR 'SET' cannot read the past");
    assertThat(call("AT -5m OBJECT FREQ k")).isEqualTo("-ERR 'OBJECT FREQ' cannot read the past");
    assertThat(call("AT -5m HISTORY k")).isEqualTo("-ERR 'HISTORY' cannot read the past");
    assertThat(call("AT -5m TIMELINE NOW")).isEqualTo("-ERR 'TIMELINE NOW' cannot read the past");
    assertThat(call("AT -5m AT -5m GET k")).isEqualTo("-ERR 'AT' cannot read the past");
  }

  @Test
  void errorsOfTheInnerCommandArePassedThrough() {
    apply("SET k 1");
    rig.advance(SECOND);

    assertThat(call("AT -1s GET")).isEqualTo("-ERR wrong number of arguments for 'get' command");
    assertThat(call("AT -1s NOSUCH x"))
        .isEqualTo("-ERR unknown command 'NOSUCH', with args beginning with: 'x'");
    assertThat(call("AT -1s GETRANGE k x 1"))
        .isEqualTo("-ERR value is not an integer or out of range");
    assertThat(call("AT -1s")).isEqualTo("-ERR wrong number of arguments for 'at' command");
    assertThat(call("AT soon GET k")).startsWith("-ERR invalid time 'soon'");
    assertThat(call("AT 10m GET k"))
        .isEqualTo("-ERR invalid time '10m': for a time ago write -10m");
    assertThat(call("AT 13:05 GET k")).startsWith("-ERR invalid time '13:05': add the date");
    assertThat(call("AT #nowhere GET k")).isEqualTo("-ERR no such pin 'nowhere'");
    assertThat(call("AT -1s MGET foo bar")).isEqualTo(DispatchRig.CROSS_SLOT);
  }

  @Test
  void scanCursorRequiresARevision() {
    for (int i = 0; i < 30; i++) {
      apply("SET k" + i + " 1");
    }
    long revision = revision();
    String cursor = call("AT -0s SCAN 0").split(" ", -1)[2];

    for (String time : List.of("now", "-0s", String.valueOf(rig.clockMillis - 1))) {
      assertThat(call("AT " + time + " SCAN " + cursor))
          .matches("-ASOF use @\\d+ to continue this scan");
    }
    assertThat(call("AT @" + revision + " SCAN " + cursor)).startsWith("*2 ");
    assertThat(call("AT now HSCAN h 7")).matches("-ASOF use @\\d+ to continue this scan");
    assertThat(call("AT now HSCAN h 0")).startsWith("*2 ");
  }

  // ---- Who answers ----

  @Test
  void everyNodeServesElapsedTimesLocally() {
    apply("SET foo old");
    long before = revision();
    long millis = rig.clockMillis;
    rig.advance(SECOND);
    apply("SET foo new");
    long rounds = rig.readRounds();

    assertThat(call("AT @" + before + " GET foo")).isEqualTo("$3 old");
    assertThat(call("AT " + millis + " GET foo")).isEqualTo("$3 old");
    assertThat(rig.readRounds()).as("nobody else is asked").isEqualTo(rounds);

    rig.isPeerUp = false;
    rig.follow();
    for (ScriptedClient each : List.of(rig.client(), rig.proxiedClient())) {
      client = each;
      assertThat(call("AT @" + before + " GET foo")).isEqualTo("$3 old");
      assertThat(call("AT " + millis + " GET foo")).isEqualTo("$3 old");
    }
    assertThat(rig.forwarded()).isEmpty();
  }

  @Test
  void followerForwardsARecentTimeAsAnAbsoluteTimestamp() {
    apply("SET foo 1");
    rig.follow();
    long now = rig.clockMillis;
    rig.clockMillis += 5;

    for (ScriptedClient each : List.of(rig.client(), rig.proxiedClient())) {
      each.send("AT -5ms GET foo", "AT now WITHREV GET foo");
      assertThat(each.heard).isEmpty();
    }

    assertThat(rig.forwardedRequests())
        .containsExactly(
            "at " + now + " GET foo",
            "at now withrev GET foo",
            "at " + now + " GET foo",
            "at now withrev GET foo");
  }

  /** The follower's clock may be behind the timestamp of a write that the leader has answered. */
  @Test
  void followerLeavesZeroSecondsAgoToTheLeadersClock() {
    apply("SET foo 1");
    rig.follow();

    client.send("AT -0s GET foo");

    assertThat(rig.forwardedRequests()).containsExactly("at -0ms GET foo");
  }

  @Test
  void aForwardedReadThatFindsNoLeaderIsNotForwardedAgain() {
    rig.follow();
    client.viaFollower();

    assertThat(call("AT now GET foo")).isEqualTo("-" + ErrorReplies.NOT_EXECUTED);
  }

  @Test
  void aFollowerDoesNotRepeatAHeavyReadDuringWhichTheLeaderWasLost() {
    rig.follow();
    client.send("TIMELINE SUMMARY -1s now", "TIMELINE NOW");
    assertThat(rig.forwardedRequests()).hasSize(2);

    rig.leader.breakLink();
    rig.leader.welcome();

    assertThat(rig.forwardedRequests())
        .containsExactly("TIMELINE SUMMARY -1s now", "TIMELINE NOW", "TIMELINE NOW");
    assertThat(client.heard).containsExactly("-" + ErrorReplies.HEAVY_READ_LOST);
  }

  @Test
  void leaderAdvancesLogTimePastTheRequestedTimeBeforeReading() {
    apply("SET k old");
    rig.advance(SECOND);
    long asked = rig.clockMillis;

    assertThat(call("AT -0s GET k")).isEqualTo("$3 old");
    rig.clockMillis = asked; // The leader's clock stands still.
    apply("SET k new");

    assertThat(rig.state.stampMillis()).isGreaterThan(asked);
    assertThat(call("AT " + asked + " GET k")).as("final").isEqualTo("$3 old");
  }

  @Test
  void historicalReadsLogNothingOnAnIdleCluster() {
    apply("SET k 1", "SET k 2");
    long lastIndex = rig.node.core().lastIndex();

    call("AT -5s GET k");
    call("AT @3 GET k");

    assertThat(rig.node.core().lastIndex()).isEqualTo(lastIndex);
  }

  @Test
  void readThatNeedsTheLeaderIsRetriedAfterALeaderChange() {
    apply("SET foo 1");
    rig.isPeerUp = false;

    client.run("AT now GET foo", "GET foo");
    rig.follow();
    assertThat(client.heard).isEmpty();
    rig.tick();
    rig.answerReadIndex(0, 0);

    assertThat(client.heard).containsExactly("$1 1", "$1 1");
  }

  // ---- What is still to come ----

  @Test
  void farFutureIsRefusedWithoutAdvancingLogTime() {
    apply("SET k 1");
    long stamp = rig.state.stampMillis();

    assertThat(call("AT " + (rig.clockMillis + SECOND) + " GET k"))
        .startsWith("-FUTURE 2023-11-14T22:13:22.000Z has not come yet: it is 2023-11-14T22:13:21");
    assertThat(call("AT @" + (revision() + 1) + " GET k"))
        .isEqualTo(
            "-FUTURE @" + (revision() + 1) + " does not exist yet: this node is at @" + revision());

    assertThat(rig.state.stampMillis()).isEqualTo(stamp);
  }

  @Test
  void nearFutureIsAwaited() {
    apply("SET k 1");
    rig.momentWaitMillis = 10 * SECOND;
    client.run("AT " + (rig.clockMillis + 5 * SECOND) + " GET k", "AT now GET k");
    rig.context.tick();
    rig.settle();
    assertThat(client.heard).isEmpty();

    rig.advance(5 * SECOND);
    rig.context.tick();
    rig.settle();

    assertThat(client.heard).containsExactly("$1 1", "$1 1");
    assertThat(call("AT " + (rig.clockMillis + 11 * SECOND) + " GET k"))
        .as("too far away")
        .startsWith("-FUTURE ");
  }

  @Test
  void aRevisionThatTheNodeHasNotReachedIsAwaited() {
    apply("SET k old");
    rig.momentWaitMillis = 10 * SECOND;
    long next = revision() + 1;
    client.run("AT @" + next + " GET k");
    assertThat(client.heard).isEmpty();

    ScriptedClient writer = rig.client().run("SET k new");

    assertThat(writer.heard).containsExactly("+OK");
    assertThat(client.heard).containsExactly("$3 new");
  }

  @Test
  void revisionOfAnotherIncarnationIsRefusedWithoutWaiting() {
    apply("SET k 1");
    rig.momentWaitMillis = 3600 * SECOND;
    String own = "i" + Long.toHexString(rig.state.applied().incarnation());
    String foreign = "i" + Long.toHexString(rig.state.applied().incarnation() ^ 1);

    assertThat(call("AT @" + revision() + "." + own + " GET k")).isEqualTo("$1 1");
    assertThat(call("AT @" + revision() + "." + foreign + " GET k")).startsWith("-ASOF ");
    assertThat(call("AT @999999." + foreign + " GET k")).startsWith("-ASOF @999999.i");
    assertThat(call("TIMELINE WAIT @999999." + foreign)).startsWith("-ASOF @999999.i");
    assertThat(call("CLIENT ASOF @1." + foreign)).startsWith("-ASOF ");
  }

  @Test
  void timelineWaitEndsAtTheRevisionOrOnTimeout() {
    apply("SET k old");
    long next = revision() + 1;
    rig.momentWaitMillis = 0;
    ScriptedClient waiting = rig.client().run("TIMELINE WAIT @" + next + " 0");
    assertThat(waiting.heard).isEmpty();
    assertThat(call("TIMELINE WAIT @" + next)).startsWith("-FUTURE @" + next);

    apply("SET k new");

    assertThat(waiting.heard).hasSize(1);
    assertThat(waiting.heard.get(0)).startsWith("*2 :" + next + " :");
    assertThat(call("TIMELINE WAIT 5")).startsWith("-ERR invalid time");
    assertThat(call("TIMELINE WAIT now")).startsWith("-ERR TIMELINE WAIT expects a revision");
    assertThat(call("TIMELINE WAIT @1 x"))
        .isEqualTo("-ERR timeout is not an integer or out of range");
  }

  @Test
  void logTimeKeepsAdvancingWhenTheClockIsSetBack() {
    apply("SET k old");
    long stamp = rig.state.stampMillis() + SECOND;
    rig.clockMillis -= 3600 * SECOND;

    apply("SET k new");

    assertThat(rig.state.stampMillis()).isEqualTo(stamp);
    assertThat(call("AT -0s GET k")).isEqualTo("$3 new");
    assertThat(call("AT " + stamp + " GET k")).isEqualTo("$3 new");
    assertThat(call("AT now GET k")).isEqualTo("$3 new");
  }

  @Test
  void onlyAppliedEntriesAreReadableAsHistory() {
    apply("SET k old");
    rig.isPeerUp = false;
    ScriptedClient writer = rig.client().run("SET k lost");
    long tail = revision() + 1;

    assertThat(call("AT @" + tail + " GET k")).startsWith("-FUTURE @" + tail);
    rig.followCommitOf(rig.node.core().lastIndex());

    assertThat(call("AT @" + revision() + " GET k")).isEqualTo("$3 old");
    assertThat(writer.heard).hasSize(1);
  }

  // ---- Order ----

  @Test
  void historicalReadKeepsItsPlaceInAPipeline() {
    apply("SET n 1");
    long before = revision();
    apply("SET n 5");

    client.run(
        "INCR n",
        "AT @" + before + " GET n",
        "GET n",
        "AT now GET n",
        "INCR n",
        "AT -0s GET n",
        "AT -2s GET n",
        "GET n");

    assertThat(client.heard)
        .containsExactly(":6", "$1 1", "$1 6", "$1 6", ":7", "$1 7", "$1 1", "$1 7");
  }

  @Test
  void readOfARecentTimeWaitsForEarlierWrites() {
    apply("SET n 1");

    client.send("INCR n", "AT -0s GET n");
    assertThat(client.isHeld()).isTrue();
    rig.settle();

    assertThat(client.heard).containsExactly(":2", "$1 2");
  }
}
