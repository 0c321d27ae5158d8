package heartwood.server.dispatch.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import heartwood.engine.command.ClientPause;
import heartwood.engine.tracking.TrackingOptions;
import heartwood.raft.message.Message;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.Listener;
import heartwood.server.dispatch.ScriptedClient;
import heartwood.server.replication.Ticket;
import heartwood.server.report.NodeStatistics.CommandStatistics;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which writes the leader answers without an entry, and in which order they take effect. */
class LoneWritesTest {
  private static final String NIL = "$-1";

  private final DispatchRig rig = new DispatchRig().lead();
  private final ScriptedClient client = rig.proxiedClient();
  private final ScriptedClient other = rig.proxiedClient();

  // ---- The way of a lone write ----

  @ParameterizedTest
  @CsvSource({"RPOP q, $-1", "SET lock b NX, $-1", "SADD set a, :0", "DEL x y, :0"})
  void noOpNeedsARoundButNoEntry(String command, String reply) {
    other.run("SET lock a", "SADD set a");
    long lastIndex = lastIndex();
    long revision = rig.state.revision();
    long rounds = rig.readRounds();
    rig.isDiskStuck = true;

    assertThat(client.ask(command)).isEqualTo(reply);

    assertThat(lastIndex()).isEqualTo(lastIndex);
    assertThat(rig.state.revision()).isEqualTo(revision);
    assertThat(rig.readRounds()).isEqualTo(rounds + 1);
    assertThat(unloggedCount()).isEqualTo(1);
  }

  @Test
  void realWriteNeedsNoRoundEvenAfterNoOps() {
    client.ask("RPOP q");
    other.run("RPUSH q a");
    long rounds = rig.readRounds();

    assertThat(client.ask("RPOP q")).isEqualTo("$1 a");
    assertThat(client.ask("SET lock a NX")).isEqualTo("+OK");

    assertThat(rig.readRounds()).isEqualTo(rounds);
  }

  @Test
  void leaseDoesNotConfirmANoOp() {
    rig.isLeaseWanted = true;
    other.ask("GET k");
    rig.isPeerUp = false;

    client.run("RPOP q");

    assertThat(other.ask("GET k")).as("a read uses the lease").isEqualTo(NIL);
    assertThat(client.heard).isEmpty();
    rig.reconnectPeer();
    assertThat(client.heard).containsExactly(NIL);
  }

  @ParameterizedTest
  @CsvSource({"RPOP k, $-1, RPUSH k job", "DEL k, :0, SET k mine NX"})
  void noOpIsNotLoggedAfterALaterWrite(String noOp, String reply, String write) {
    awaitRound(client, noOp);
    other.ask(write);

    endRound();

    assertThat(client.heard).containsExactly(reply);
    assertThat(other.ask("EXISTS k")).isEqualTo(":1");
  }

  @Test
  void noOpOfAClientThatHasOnlyHalfClosedIsNotLoggedLate() {
    awaitRound(client, "RPOP q");
    client.socket.abandon();
    other.ask("RPUSH q job");

    endRound();

    assertThat(other.ask("LLEN q")).isEqualTo(":1");
  }

  @Test
  void deposedLeaderSendsANoOpToItsSuccessor() {
    rig.isPeerUp = false;
    client.run("RPOP q");

    rig.follow();

    assertThat(client.heard).isEmpty();
    assertThat(rig.leader.received()).containsExactly("rpop");
  }

  @Test
  void newLeaderLogsUntilItHasAppliedAnEntryOfItsTerm() {
    rig.follow();
    rig.areEntriesLost = true;
    rig.lead();

    client.run("RPOP q");
    rig.areEntriesLost = false;
    rig.reconnectPeer();
    rig.tick(5);

    assertThat(client.heard).containsExactly(NIL);
    assertThat(unloggedCount()).isZero();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ONCE 1700000000000-token RPOP q",
        "MULTI;RPOP q;EXEC",
        "EVAL return(redis.call('RPOP','q')) 0",
        "RPOP q;RPOP q",
        "RPOP q;GET k",
        "SET k v;RPOP q"
      })
  void tokensTransactionsScriptsAndPipelinesAreLogged(String commands) {
    long revision = rig.state.revision();

    client.run(commands.split(";"));

    assertThat(client.heard).hasSameSizeAs(commands.split(";")).noneMatch(r -> r.startsWith("-"));
    assertThat(rig.state.revision()).isGreaterThan(revision);
    assertThat(unloggedCount()).isZero();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "XREADGROUP GROUP g ann COUNT 10 STREAMS s >",
        "XREADGROUP GROUP g ann CLAIM 60000 STREAMS s >",
        "XAUTOCLAIM s g ann 60000 0"
      })
  void idleWorkerNeedsOneEntryASecond(String poll) {
    other.run("XGROUP CREATE s g 0 MKSTREAM", "XADD s 1 f v");
    client.run(poll).run(poll);
    rig.elapse(100);
    client.heard.clear();
    long index = lastIndex();

    for (int i = 0; i < 30; i++) {
      client.run(poll);
      rig.elapse(100);
    }

    assertThat(client.heard).hasSize(30).noneMatch(reply -> reply.startsWith("-"));
    assertThat(lastIndex() - index).isBetween(2L, 3L);
    assertThat(rig.ask(other, "XINFO CONSUMERS s g")).containsPattern("idle :(\\d{1,3}|1000) ");
  }

  @Test
  void trimThatRemovesNothingIsLoggedOnlyForItsNotification() {
    other.ask("RPUSH q a");
    client.ask("LTRIM q 0 9");
    assertThat(unloggedCount()).isEqualTo(1);
    Listener.publishEvents(rig, "El");
    Listener subscriber = new Listener(rig).after("SUBSCRIBE", "__keyevent@0__:ltrim");

    client.ask("LTRIM q 0 9");

    rig.drainLoop();
    assertThat(subscriber.heard.toString())
        .isEqualTo(Listener.encode('*', "message", "__keyevent@0__:ltrim", "q"));
  }

  @Test
  void emptyPollAbortsNoWatchAndInvalidatesNothing() {
    other.run("XGROUP CREATE s g 0 MKSTREAM", "XGROUP CREATECONSUMER s g ann");
    other.run("WATCH s");
    Listener cache = new Listener(rig).after("HELLO", "3").track(0);
    rig.elapse(100);

    client.ask("XREADGROUP GROUP g ann STREAMS s >");
    rig.drainLoop();

    assertThat(cache.heard).isEmpty();
    assertThat(rig.ask(other, "MULTI", "XLEN s", "EXEC")).isEqualTo("*1 :0");
  }

  @ParameterizedTest
  @CsvSource({"4000, 1", "5000, 0"})
  void longReplyNeedsAnEntry(int length, int unloggedCount) {
    String value = "v".repeat(length);
    other.ask("SET k " + value);

    assertThat(client.ask("GETEX k")).isEqualTo("$" + length + " " + value);
    assertThat(unloggedCount()).isEqualTo(unloggedCount);
  }

  @ParameterizedTest
  @CsvSource({"10, 1, 1", "1500, 0, 1", "2500, 0, 0"})
  void longScanLeavesTheRaftLoopAndALongerOneIsLogged(int pending, int onLoop, int unloggedCount) {
    other.ask("XGROUP CREATE s g 0 MKSTREAM");
    for (int i = 1; i <= pending; i++) {
      other.send("XADD s " + i + " f v");
    }
    other.run("XREADGROUP GROUP g ann STREAMS s >");
    rig.mayStandIn = true;
    rig.isApplyStuck = true;

    client.run("XAUTOCLAIM s g ann 60000 0 COUNT 1000");
    assertThat(unloggedCount()).isEqualTo(onLoop);
    rig.isApplyStuck = false;
    rig.settle();

    assertThat(client.heard).singleElement().asString().contains("0-0");
    assertThat(unloggedCount()).isEqualTo(unloggedCount);
  }

  @Test
  void noDryRunRunsOnTheRaftLoopWhileTheDiskIsStalled() {
    rig.isDiskStuck = true;
    other.run("SET k v");
    rig.tick(2);
    rig.mayStandIn = true;
    rig.isApplyStuck = true;

    assertThat(client.run("RPOP q").heard).isEmpty();
    rig.isApplyStuck = false;
    rig.settle();

    assertThat(client.heard).containsExactly(NIL);
    assertThat(unloggedCount()).isEqualTo(1);
  }

  @Test
  void loadOfAKnownScriptFollowsAnEarlierFlush() {
    String sha1 = client.ask("SCRIPT LOAD return(1)");
    assertThat(client.ask("SCRIPT LOAD return(1)")).isEqualTo(sha1);
    assertThat(unloggedCount()).isEqualTo(1);
    rig.areEntriesLost = true;
    other.run("SCRIPT FLUSH");

    client.run("SCRIPT LOAD return(1)");
    deliverEntries();

    assertThat(rig.ask(client, "EVALSHA " + sha1.substring("$40 ".length()) + " 0"))
        .isEqualTo(":1");
  }

  // ---- Order ----

  @ParameterizedTest
  @CsvSource({"RPUSH q b, :2", "LLEN q, :1"})
  void laterCommandOfItsClientDoesNotMakeANoOpRunLate(String command, String reply) {
    awaitRound(client, "RPOP q");
    other.ask("RPUSH q a");

    client.run(command);

    assertThat(client.heard).containsExactly(NIL, reply);
    endRound();
    assertThat(client.heard).hasSize(2);
  }

  @Test
  void secondPollOfAClientKeepsItsPlaceToo() {
    awaitRound(client, "RPOP q");
    client.run("RPOP q");
    other.ask("RPUSH q job");

    endRound();

    assertThat(client.heard).containsExactly(NIL, NIL);
    assertThat(other.ask("LLEN q")).isEqualTo(":1");
  }

  @Test
  void noOpAndItsClientsLaterCommandGoToTheNextLeaderInOrder() {
    rig.isPeerUp = false;
    long index = lastIndex();
    client.run("RPOP q").run("GET k");
    assertThat(client.heard).as("no majority has confirmed it").isEmpty();

    rig.followCommitOf(index + 1);
    client.deliver(NIL);

    assertThat(rig.leader.received()).containsExactly("rpop", "get");
  }

  @Test
  void noOpThatWaitsForALoggedNoOpIsNotOvertaken() {
    logANoOpAfter("SET k w", "DEL k");
    client.run("SET k mine NX");
    ScriptedClient later = rig.proxiedClient().run("SET k theirs GET");

    deliverEntries();

    assertThat(client.heard).containsExactly("+OK");
    assertThat(later.heard).containsExactly("$4 mine");
  }

  @Test
  void noWriteOvertakesALook() {
    rig.isApplyStuck = true;
    client.run("SET k old NX").disconnect();

    other.run("SET k new GET");
    rig.isApplyStuck = false;
    rig.settle();

    assertThat(other.heard).containsExactly("$3 old");
  }

  @ParameterizedTest
  @ValueSource(strings = {"SET lock a", "EVAL redis.call('SET','lock','a') 0"})
  void cleanUpFollowsAnUnappliedWriteOfItsKey(String write) {
    rig.areEntriesLost = true;
    other.run(write).disconnect();

    client.run("DEL lock");

    assertThat(client.heard).isEmpty();
    deliverEntries();
    assertThat(client.heard).containsExactly(":1");
  }

  @Test
  void unappliedWriteOfAnotherKeyDelaysNoNoOp() {
    rig.areEntriesLost = true;
    other.run("SET k v");

    assertThat(client.ask("DEL lock")).isEqualTo(":0");
  }

  @Test
  void noOpFollowsAnEarlierWriteOfItsBatch() {
    other.send("SET lock a NX");
    client.send("DEL lock");
    ScriptedClient third = rig.proxiedClient().send("RPOP q");

    rig.settle();

    assertThat(List.of(other.heard, client.heard, third.heard))
        .containsExactly(List.of("+OK"), List.of(":1"), List.of(NIL));
    assertThat(unloggedCount()).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({"SET k w, DEL k, SET k x NX, +OK, 0", "SET k w, SET k y NX, SET k x NX, $-1, 1"})
  void noOpWaitsForALoggedNoOpOfItsKeyWithoutJoiningIt(
      String write, String loggedNoOp, String command, String reply, int unloggedCount) {
    if (loggedNoOp.startsWith("SET")) {
      other.ask("SET k v");
    }
    logANoOpAfter(write, loggedNoOp);

    client.run(command);

    assertThat(client.heard).isEmpty();
    deliverEntries();
    assertThat(client.heard).containsExactly(reply);
    assertThat(unloggedCount()).isEqualTo(unloggedCount);
  }

  @Test
  void noOpOfAClientThatHasLeftDoesNotFollowANewerWrite() {
    awaitRound(client, "DEL k");
    client.disconnect();

    other.ask("SET k new");
    endRound();

    assertThat(other.ask("GET k")).isEqualTo("$3 new");
    assertThat(rig.dispatcher.isIdle()).isTrue();
  }

  @Test
  void busyLogSamplesAClientWhoseWritesAreRealAndThenFindsItsNoOps() {
    for (int i = 0; i < 10; i++) {
      client.ask("SADD set " + i);
      other.ask("SADD others " + i);
    }

    for (int i = 0; i < 100; i++) {
      client.send("SADD set 1");
      other.run("SADD others 1");
    }

    assertThat(unloggedCount()).isBetween(2L * (100 - 32), 2L * (100 - 1));
  }

  // ---- What stays as it is ----

  @Test
  void keyThatHasExpiredByTheClockNeedsAnEntryAndIsAnnounced() {
    Listener.publishEvents(rig, "Ex");
    Listener subscriber = new Listener(rig).after("SUBSCRIBE", "__keyevent@0__:expired");
    other.ask("SET lock a PX 100");
    rig.advance(99);
    assertThat(client.ask("SET lock b NX")).isEqualTo(NIL);
    assertThat(unloggedCount()).isEqualTo(1);

    rig.advance(1);

    assertThat(client.ask("SET lock b NX")).isEqualTo("+OK");
    rig.drainLoop();
    assertThat(subscriber.heard.toString()).containsOnlyOnce("lock");
  }

  @Test
  void lockThatExpiresDuringTheRoundIsNotTakenLate() {
    other.ask("SET lock a PX 100");
    awaitRound(client, "SET lock b NX");

    rig.advance(100);
    endRound();

    assertThat(client.heard).containsExactly(NIL);
    assertThat(other.ask("EXISTS lock")).isEqualTo(":0");
  }

  @Test
  void lockThatHasExpiredSinceTheLastEntryIsFree() {
    other.ask("SET lock a PX 100");

    rig.advance(100);

    assertThat(client.ask("SET lock b NX")).isEqualTo("+OK");
  }

  @Test
  void eachCommandIsCountedOnceAndAsNoRead() {
    other.ask("SET k v");
    rig.observer.reset();

    client.run("RPOP q").run("RPOP k").run("DEL k");

    assertThat(client.heard.get(1)).startsWith("-WRONGTYPE");
    assertThat(rig.observer.statistics())
        .extracting(CommandStatistics::name, CommandStatistics::calls)
        .containsExactlyInAnyOrder(tuple("rpop", 2L), tuple("del", 1L));
    assertThat(rig.observer.errors()).containsEntry("WRONGTYPE", 1L).hasSize(1);
    assertThat(Stream.of(rig.engine.counters().hits, rig.engine.counters().misses))
        .allMatch(count -> count.sum() == 0);
  }

  @Test
  void monitorShowsANoOpOnce() {
    other.atNode().connection().beginMonitoring();

    client.ask("RPOP q");
    rig.drainLoop();

    assertThat(other.heard).singleElement().asString().endsWith("\"RPOP\" \"q\"");
  }

  @Test
  void noOpNeitherAbortsAWatchNorInvalidates() {
    client.ask("SADD set a");
    other.track(TrackingOptions.Mode.BROADCAST, false).ask("WATCH set");

    client.ask("SADD set a");

    assertThat(other.run("MULTI", "SCARD set", "EXEC").heard)
        .containsExactly("+OK", "+QUEUED", "*1 :1");
  }

  @Test
  void noOpFollowsAnEarlierChangeOfItsRights() {
    other.ask("ACL SETUSER worker on nopass ~* +@all");
    ScriptedClient worker = rig.loggedIn("worker");
    worker.heard.clear();
    rig.areEntriesLost = true;
    other.run("ACL SETUSER worker -rpop");

    worker.run("RPOP q");
    deliverEntries();

    assertThat(worker.heard).singleElement().asString().startsWith("-NOPERM");
  }

  @Test
  void pauseHoldsANoOp() {
    rig.engine.pause().begin(ClientPause.Mode.WRITE, 1000);

    assertThat(client.run("RPOP q").heard).isEmpty();

    rig.elapse(1001);
    assertThat(client.heard).containsExactly(NIL);
  }

  @Test
  void fullQuotaRefusesANoOpThatMayAddData() {
    client.ask("SADD set a");
    rig.refusalOfQuota = "OOM as planned";

    assertThat(client.ask("SADD set a")).isEqualTo("-OOM as planned");
    assertThat(client.ask("RPOP q")).isEqualTo(NIL);
  }

  @Test
  void pollingOfACacheKeyIsNoticedHoweverOldTheLastEntryIs() {
    other.ask("CONFIG SET cache-keys c:*");
    rig.advance(2 * 3_600_000);

    client.ask("RPOP c:queue");

    assertThat(unloggedCount()).isEqualTo(1);
    assertThat(
            rig.state
                .cache()
                .hazards()
                .popped(rig.state.cache().status().settings(), rig.clockMillis))
        .isNotNull();
  }

  // ---- Forwarded writes ----

  @Test
  void followersPromiseAndTicketSaveTheEntryAndTheRound() {
    forward(client).promisesLoneWrites = true;
    long rounds = rig.readRounds();

    assertThat(client.ask("RPOP q")).isEqualTo(NIL);

    assertThat(unloggedCount()).isEqualTo(1);
    assertThat(rig.readRounds()).isEqualTo(rounds);
  }

  @Test
  void writeOfAnOlderFollowerIsLogged() {
    assertThat(forward(client).ask("RPOP q")).isEqualTo(NIL);

    assertThat(unloggedCount()).isZero();
  }

  @Test
  void writeIsNotLoggedLateAfterItsLinkHasClosed() {
    forward(client).promisesLoneWrites = true;
    other.ask("SET lock a PX 100");
    client.send("SET lock b NX");
    rig.applyOnce(); // The look.
    rig.settle();
    rig.advance(100);

    client.breakLink();
    rig.isApplyStuck = false;
    rig.settle();

    assertThat(other.ask("GET lock")).isEqualTo(NIL);
  }

  @Test
  void followerSendsALoneWriteAgainBeforeALaterWrite() {
    rig.follow();
    client.run("RPOP q").run("RPUSH q a");
    assertThat(rig.leader.lone()).containsExactly("rpop");
    assertThat(rig.leader.received()).containsExactly("rpop");

    rig.leader.breakLink();
    rig.leader.welcome();
    rig.leader.commit(1); // The fence.
    rig.elapse(100);

    assertThat(client.heard).isEmpty();
    assertThat(rig.leader.received()).endsWith("rpop", "rpush");
  }

  @Test
  void followerPromisesNothingForAPipelineOrASharedConnection() {
    rig.follow();
    other.run("DEL a", "DEL b");
    client.run("RPOP q").run("RPUSH q a");
    client.deliver(NIL);
    client.deliver(":1");

    client.run("LPOP q").run("LPUSH q a");

    assertThat(rig.leader.lone()).containsExactly("rpop");
    assertThat(rig.leader.received()).endsWith("lpop", "lpush");
  }

  private ScriptedClient forward(ScriptedClient local) {
    local.viaFollower().ticket = new Ticket(7, rig.node.core().currentTerm());
    return local;
  }

  /** Sends a no-op whose round stays unanswered, while entries are still committed. */
  private void awaitRound(ScriptedClient sender, String noOp) {
    rig.areHeartbeatsLost = true;
    long entries = rig.sentCount(Message.AppendEntries.class);
    assertThat(sender.run(noOp).heard).isEmpty();
    assertThat(rig.sentCount(Message.AppendEntries.class)).isEqualTo(entries);
  }

  /** The write is applied, and the entry of the no-op stays open. */
  private void logANoOpAfter(String write, String noOp) {
    rig.isDiskStuck = true;
    other.run(write);
    rig.proxiedClient().run(noOp);
    rig.areEntriesLost = true; // The peer has the first entry, and will not get the second.
    rig.isDiskStuck = false;
    rig.settle();
    assertThat(other.heard).containsExactly("+OK");
  }

  private void endRound() {
    rig.areHeartbeatsLost = false;
    rig.tick(2);
  }

  private void deliverEntries() {
    rig.areEntriesLost = false;
    rig.reconnectPeer();
    rig.tick(5);
  }

  private long lastIndex() {
    return rig.node.core().lastIndex();
  }

  private long unloggedCount() {
    return rig.engine.counters().unloggedWrites.sum();
  }
}
