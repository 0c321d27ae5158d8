package heartwood.server.dispatch.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.message.Message.ReadIndexReply;
import heartwood.raft.message.Message.ReadIndexRequest;
import heartwood.raft.message.Message.TimeRequest;
import heartwood.raft.message.NodeId;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.ScriptedClient;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Reads of a follower's proxy port, by a leader's lease, and of a state that must not be old. */
class ReadModesTest {
  private static final int TICKS_UNTIL_ASKED_AGAIN = 5;

  // ---- follower-reads read-index ----

  @Test
  void followerProxyRepliesOnceItHasAppliedTheReadIndex() {
    DispatchRig rig = followerWith("SET foo 1");
    ScriptedClient client = rig.proxiedClient().run("GET foo");
    long next = rig.node.core().lastIndex() + 1;
    rig.answerReadIndex(next, 0);
    assertThat(client.heard).as("the leader is ahead").isEmpty();

    rig.isApplyStuck = true;
    rig.followNext();
    assertThat(client.heard).as("committed, and not applied").isEmpty();
    rig.isApplyStuck = false;
    rig.settle();

    assertThat(client.heard).containsExactly("$1 1");
    assertThat(rig.forwarded()).isEmpty();
    assertThat(rig.node.readCounters().followerReads()).isEqualTo(1);
  }

  @Test
  void byDefaultAFollowersProxyForwards() {
    DispatchRig rig = followerWith("SET foo 1");
    rig.readsAtFollower = false;

    rig.proxiedClient().run("GET foo");

    assertThat(rig.forwarded()).hasSize(1);
    assertThat(rig.sentCount(ReadIndexRequest.class)).isZero();
  }

  @Test
  void readAfterAForwardedWriteIsForwardedToo() {
    DispatchRig rig = followerWith("SET foo 1");

    rig.proxiedClient().run("SET foo 2", "GET foo");

    assertThat(rig.forwardedRequests()).containsExactly("SET foo 2", "GET foo");
    assertThat(rig.sentCount(ReadIndexRequest.class)).isZero();
  }

  @Test
  void aWriteWaitsForTheReadsBeforeIt() {
    DispatchRig rig = followerWith("SET foo 1");
    ScriptedClient client = rig.proxiedClient().run("GET foo", "GET foo", "SET foo 2");
    assertThat(client.isHeld()).isTrue();

    rig.answerReadIndex(0, 0);

    assertThat(client.heard).containsExactly("$1 1", "$1 1");
    assertThat(rig.forwardedRequests()).containsExactly("SET foo 2");
  }

  @Test
  void redirectPortStillRedirects() {
    DispatchRig rig = followerWith("SET foo 1");
    ScriptedClient client = rig.client().run("GET foo");

    assertThat(client.heard).containsExactly("-MOVED 12182 host3:7003");
  }

  @Test
  void readIsRetriedOnTheNextLeader() {
    DispatchRig rig = followerWith("SET foo 1");
    ScriptedClient client = rig.proxiedClient().run("GET foo");

    rig.follow(); // Another term.
    ScriptedClient later = rig.proxiedClient().send("GET foo");
    rig.tick();
    rig.answerReadIndex(0, 0);
    rig.answerReadIndex(0, 0);

    assertThat(client.heard).containsExactly("$1 1");
    assertThat(later.heard).containsExactly("$1 1");
  }

  @Test
  void aParkedReadKeepsItsPlaceWhenItsNodeLeads() {
    DispatchRig rig = followerWith("SET foo 1");
    ScriptedClient client = rig.proxiedClient().run("GET foo");
    rig.answerReadIndex(ReadIndexReply.NONE, 0);
    rig.lead();
    client.send("DBSIZE");

    rig.tick();

    assertThat(client.heard).containsExactly("$1 1", ":1");
  }

  @Test
  void aReadThatFindsNoLeaderInTimeWasNotExecuted() {
    DispatchRig rig = followerWith(new DispatchRig(0), "SET foo 1");
    ScriptedClient client = rig.proxiedClient().run("GET foo");

    rig.follow();

    assertThat(client.heard)
        .containsExactly("-CLUSTERDOWN The leader changed, the command was not executed");
  }

  @Test
  void inFlightReadKeepsItsOrderWhenFollowerReadsAreDisabled() {
    DispatchRig rig = followerWith("SET foo 1");
    ScriptedClient client = rig.proxiedClient().run("GET foo");
    client.send("DBSIZE");
    rig.readsAtFollower = false;
    rig.settle();
    assertThat(client.heard).isEmpty();

    rig.answerReadIndex(0, 0);
    rig.answerReadIndex(0, 0);

    assertThat(client.heard).containsExactly("$1 1", ":1");
  }

  // ---- Time at a follower ----

  @Test
  void followerWaitsForLogTimeBeforeReportingAnExpiry() {
    DispatchRig rig = followerWith("SET foo 1 PX 100");
    rig.clockMillis += 1000;
    ScriptedClient client = rig.proxiedClient().run("GET foo");

    rig.answerReadIndex(0, 0);
    assertThat(client.heard).isEmpty();
    assertThat(rig.sentCount(TimeRequest.class)).isEqualTo(1);
    rig.followNext();

    assertThat(client.heard).containsExactly("$-1");
  }

  @Test
  void entryThatIsOlderThanAFollowersReadDoesNotKeepAKeyAlive() {
    DispatchRig rig = followerWith("SET foo 1 PX 100");
    rig.clockMillis += 200;
    ScriptedClient client = rig.proxiedClient().run("GET foo");
    rig.answerReadIndex(0, 0);

    rig.followNext(List.of(), rig.clockMillis - 150);
    rig.followNext();

    assertThat(client.heard).containsExactly("$-1");
  }

  @Test
  void jumpOfTheClocksDoesNotEndAFollowersWaitForLogTime() {
    DispatchRig rig = followerWith("SET foo 1 PX 100");
    long writtenMillis = rig.clockMillis;
    rig.advance(200);
    ScriptedClient client = rig.proxiedClient().run("PTTL foo");
    rig.answerReadIndex(0, 0);

    jumpAllClocks(rig, 600_000);
    rig.followNext(List.of(), writtenMillis + 50);
    rig.followNext();

    assertThat(client.heard).containsExactly(":-2");
  }

  @Test
  void pauseOfAFollowerDoesNotEndItsWaitForLogTime() {
    DispatchRig rig = followerWith("SET foo 1 PX 100");
    long writtenMillis = rig.clockMillis;
    rig.advance(200);
    ScriptedClient client = rig.proxiedClient().run("GET foo");
    rig.answerReadIndex(0, 0);

    rig.followNext(List.of(), writtenMillis + 40);
    rig.advance(2000);
    rig.followNext(List.of(), writtenMillis + 50);
    rig.followNext();

    assertThat(client.heard).containsExactly("$-1");
  }

  @Test
  void jumpBetweenTwoEntriesInFlightDoesNotEndAFollowersWaitForLogTime() {
    DispatchRig rig = followerWith("SET foo 1 PX 600100");
    long writtenMillis = rig.clockMillis;
    jumpAllClocks(rig, 600_200);
    ScriptedClient client = rig.proxiedClient().run("GET foo");
    rig.answerReadIndex(0, 0);

    rig.followNext(List.of(), writtenMillis + 40);
    rig.followNext(List.of(), writtenMillis + 600_050);
    rig.followNext();

    assertThat(client.heard).containsExactly("$-1");
  }

  @Test
  void expiryFollowsTheLeadersClockNotTheFollowers() {
    DispatchRig rig = followerWith("SET foo 1 PX 2000");
    long leaderMillis = rig.clockMillis + 50;
    jumpAllClocks(rig, 5000);
    ScriptedClient client = rig.proxiedClient().run("GET foo");
    rig.answerReadIndex(0, 0);

    rig.followNext(List.of(), leaderMillis);
    assertThat(client.heard).isEmpty();
    rig.advance(1500);
    rig.followNext(List.of(), leaderMillis + 1500);

    assertThat(client.heard).containsExactly("$1 1");
  }

  @Test
  void leaderAdvancesLogTimeOnAFollowersRequest() {
    DispatchRig rig = new DispatchRig().lead();
    rig.clockMillis += 1000;
    long before = rig.state.stampMillis();

    rig.node.receive(new NodeId(2), new TimeRequest(1));
    rig.settle();

    assertThat(rig.state.stampMillis()).isEqualTo(before + 1000);
  }

  @Test
  void logTimeRequestIsRetriedAndFinallyFails() {
    DispatchRig rig = followerWith("SET foo 1 PX 100");
    rig.clockMillis += 1000;
    ScriptedClient client = rig.proxiedClient().run("GET foo");
    rig.answerReadIndex(0, 0);

    rig.tick(TICKS_UNTIL_ASKED_AGAIN);
    assertThat(rig.sentCount(TimeRequest.class)).isEqualTo(2);
    rig.leaderWaitMillis = 0;
    rig.tick();

    assertThat(client.heard)
        .containsExactly("-CLUSTERDOWN The leader changed, the command was not executed");
  }

  // ---- read-mode lease ----

  @Test
  void leaseAvoidsHeartbeatRoundsWhileItLasts() {
    DispatchRig rig = new DispatchRig().lead();
    rig.isLeaseWanted = true;
    ScriptedClient client = rig.client();
    rig.settle();
    client.run("GET foo");
    long rounds = rig.readRounds();

    client.run("GET foo", "SET foo 1");
    client.run("GET foo");
    assertThat(rig.readRounds()).isEqualTo(rounds);
    assertThat(client.heard).containsExactly("$-1", "$-1", "+OK", "$1 1");
    rig.monotonicNanos += DispatchRig.LEASE_NANOS;
    client.run("GET foo");

    assertThat(rig.readRounds()).isEqualTo(rounds + 1);
    assertThat(rig.node.readCounters().leaseReads()).isEqualTo(2);
  }

  @Test
  void partitionedLeaderServesNoReadsAfterItsLeaseExpires() {
    DispatchRig rig = new DispatchRig().lead();
    rig.isLeaseWanted = true;
    ScriptedClient client = rig.client().run("GET foo");
    rig.isPeerUp = false;

    rig.monotonicNanos += DispatchRig.LEASE_NANOS - 1;
    client.run("GET foo");
    assertThat(client.heard).hasSize(2);
    rig.monotonicNanos++;
    client.run("GET foo");

    assertThat(client.heard).hasSize(2);
  }

  // ---- read-staleness-max ----

  @Test
  void stateOfUnknownStalenessServesNoReadsUntilTheLeaderReplies() {
    DispatchRig rig = followerWith("SET foo 1");
    rig.maxStalenessMillis = 100;
    ScriptedClient client = readonly(rig).run("GET foo", "PING", "GET foo");
    assertThat(client.heard).isEmpty();

    rig.answerReadIndex(0, 0);
    rig.answerReadIndex(0, 0);

    assertThat(client.heard).containsExactly("$1 1", "+PONG", "$1 1");
  }

  @Test
  void machineSuspendMakesTheStateStaleEvenIfTheMonotonicClockStopped() {
    DispatchRig rig = followerWith("SET foo 1");
    rig.maxStalenessMillis = 100;
    ScriptedClient client = readonly(rig).run("GET foo");
    rig.answerReadIndex(0, 0);
    rig.answerReadIndex(0, 0);
    assertThat(client.heard).hasSize(1);

    rig.clockMillis += 101;
    client.run("GET foo");

    assertThat(client.heard).hasSize(1);
  }

  @Test
  void freshStateServesReadsAtOnceAndRefreshesEarly() {
    DispatchRig rig = followerWith("SET foo 1");
    rig.maxStalenessMillis = 100;
    ScriptedClient client = readonly(rig).run("GET foo");
    rig.answerReadIndex(0, 0);
    rig.answerReadIndex(0, 0);
    long asked = rig.sentCount(ReadIndexRequest.class);
    client.heard.clear();

    rig.monotonicNanos += 49_000_000;
    client.run("GET foo");
    assertThat(client.heard).hasSize(1);
    assertThat(rig.sentCount(ReadIndexRequest.class)).isEqualTo(asked);
    rig.monotonicNanos += 2_000_000;
    client.run("GET foo");
    assertThat(client.heard).hasSize(2);
    assertThat(rig.sentCount(ReadIndexRequest.class)).isEqualTo(asked + 1);
    rig.monotonicNanos += 50_000_000;
    client.run("GET foo");

    assertThat(client.heard).as("older than it may be").hasSize(2);
  }

  @Test
  void stalenessIsMeasuredFromTheRequestNotTheReply() {
    DispatchRig rig = followerWith("SET foo 1");
    rig.maxStalenessMillis = 100;
    ScriptedClient client = readonly(rig).run("GET foo");
    rig.monotonicNanos += 90_000_000;
    rig.answerReadIndex(0, 0);
    rig.answerReadIndex(0, 0);
    assertThat(client.heard).hasSize(1);
    rig.monotonicNanos += 20_000_000;
    client.heard.clear();

    client.run("GET foo");

    assertThat(client.heard).isEmpty();
  }

  @Test
  void possiblyStaleFollowerRedirectsOrReportsNoLeader() {
    DispatchRig rig = followerWith("SET foo 1");
    rig.maxStalenessMillis = 100;
    ScriptedClient client = readonly(rig).run("GET foo");
    rig.answerReadIndex(ReadIndexReply.NONE, 0);
    assertThat(client.heard).containsExactly("-MOVED 12182 host3:7003");
    client.heard.clear();

    rig.isPeerUp = false;
    while (rig.node.core().leader() != null) {
      rig.node.tick();
      rig.settle();
    }
    client.run("GET foo", "DBSIZE");

    assertThat(client.heard)
        .hasSize(2)
        .allMatch(
            each ->
                each.equals(
                    "-MASTERDOWN Link with MASTER is down and this node's data may be older than"
                        + " read-staleness-max"));
    assertThat(rig.engine.refusedStaleReads()).isEqualTo(3);
  }

  @Test
  void withoutAStalenessBoundAFollowerAlwaysServesReads() {
    DispatchRig rig = followerWith("SET foo 1");
    ScriptedClient client = readonly(rig);
    rig.monotonicNanos += 3_600_000_000_000L;

    client.run("GET foo");

    assertThat(client.heard).containsExactly("$1 1");
    assertThat(rig.sentCount(ReadIndexRequest.class)).isZero();
  }

  // ---- TIMELINE WAIT ----

  @Test
  void clientReadsItsWriteOnAFollowerAfterWaitingForTheRevision() {
    DispatchRig rig = new DispatchRig().lead();
    call(rig, "SET foo 1");
    long next = rig.state.revision() + 1;
    rig.isPeerUp = false;
    rig.client().send("SET foo 2"); // Node 3 has it too, and commits it as leader.
    rig.settle();
    rig.follow();
    ScriptedClient client = readonly(rig);
    client.run("GET foo", "TIMELINE WAIT @" + next + " 60000", "GET foo");
    assertThat(client.heard).as("stale by declaration").containsExactly("$1 1");

    rig.learnCommit(rig.node.core().lastIndex());

    assertThat(client.heard).hasSize(3).last().isEqualTo("$1 2");
  }

  @Test
  void clientReadsItsWriteOnALeaseHolderAfterWaitingForTheRevision() {
    DispatchRig rig = new DispatchRig().lead();
    rig.isLeaseWanted = true;
    call(rig, "SET foo 1");
    call(rig, "GET foo");
    call(rig, "SET foo 2");
    ScriptedClient other = rig.client().run("TIMELINE WAIT @" + rig.state.revision(), "GET foo");

    assertThat(other.heard).last().isEqualTo("$1 2");
    assertThat(rig.node.readCounters().leaseReads()).isPositive();
  }

  private static DispatchRig followerWith(String command) {
    return followerWith(new DispatchRig(), command);
  }

  /** Node 1 has executed a command as leader, and follows node 3 now, which has it too. */
  private static DispatchRig followerWith(DispatchRig rig, String command) {
    rig.lead();
    call(rig, command);
    rig.follow();
    rig.readsAtFollower = true;
    return rig;
  }

  private static void jumpAllClocks(DispatchRig rig, long millis) {
    rig.clockMillis += millis;
    rig.hear(DispatchRig.PEER, rig.budgetBytes);
    rig.hear(DispatchRig.RIVAL, rig.budgetBytes);
  }

  private static void call(DispatchRig rig, String command) {
    rig.client().run(command);
  }

  private static ScriptedClient readonly(DispatchRig rig) {
    ScriptedClient client = rig.client();
    client.state().readonly(true);
    return client;
  }
}
