package heartwood.server.dispatch.blocking;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.ScriptedClient;
import heartwood.server.dispatch.client.ErrorReplies;
import heartwood.server.replication.NoResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that wait for elements of lists, or for members of sorted sets. */
class BlockingTest {
  private final DispatchRig rig = new DispatchRig().lead();
  private final ScriptedClient worker = rig.client();
  private final ScriptedClient other = rig.client();

  private void pass(long millis) {
    rig.monotonicNanos += TimeUnit.MILLISECONDS.toNanos(millis);
    rig.tick();
  }

  @Test
  void availableElementIsPoppedWithoutBlocking() {
    other.run("RPUSH {q}2 a b", "SET {q}3 x");

    worker.run("BLPOP {q}1 {q}2 0", "BRPOP {q}2 0", "BLPOP {q}1 {q}3 0");

    assertThat(worker.heard)
        .containsExactly(
            "*2 $4 {q}2 $1 a",
            "*2 $4 {q}2 $1 b",
            "-WRONGTYPE Operation against a key holding the wrong kind of value");
  }

  @Test
  void aWaitingClientIsServedBeforeAnyLaterCommandSeesTheElement() {
    worker.run("BLPOP q 0", "PING");

    other.run("LPUSH q a", "LLEN q", "LPUSH q b", "LLEN q");

    assertThat(worker.heard).containsExactly("*2 $1 q $1 a", "+PONG");
    assertThat(other.heard).containsExactly(":1", ":0", ":1", ":1");
  }

  @Test
  void waitingWritesNothingToTheLogAndEndsWithItsTimeout() {
    long index = rig.log.lastIndex();

    worker.run("BLPOP q 0.033");
    pass(32);
    assertThat(worker.heard).isEmpty();
    pass(1);

    assertThat(worker.heard).containsExactly("*-1");
    assertThat(rig.log.lastIndex()).isEqualTo(index);
    assertThat(rig.engine.waitingCount()).isZero();
  }

  @Test
  void longestBlockedClientIsServedFirst() {
    ScriptedClient second = rig.client();
    ScriptedClient third = rig.client();
    worker.run("BLPOP q 0");
    second.run("BRPOP q 0");
    third.run("BLPOP q 0");

    other.run("RPUSH q a b", "RPUSH q c d", "LRANGE q 0 -1");

    assertThat(worker.heard).containsExactly("*2 $1 q $1 a");
    assertThat(second.heard).containsExactly("*2 $1 q $1 b");
    assertThat(third.heard).containsExactly("*2 $1 q $1 c");
    assertThat(other.heard).containsExactly(":2", ":2", "*1 $1 d");
  }

  @Test
  void elementMovedByBlmoveWakesTheNextClient() {
    ScriptedClient second = rig.client();
    second.run("BLMPOP 0 1 {q}2 RIGHT COUNT 5");
    worker.run("BLMOVE {q}1 {q}2 LEFT LEFT 0");

    other.run("RPUSH {q}1 a", "EXISTS {q}1 {q}2");

    assertThat(worker.heard).containsExactly("$1 a");
    assertThat(second.heard).containsExactly("*2 $4 {q}2 *1 $1 a");
    assertThat(other.heard).containsExactly(":1", ":0");
  }

  @Test
  void elementMovedByLmoveWakesABlockedClient() {
    worker.run("BLPOP {q}2 0");
    other.run("RPUSH {q}1 a", "BLMOVE {q}1 {q}2 LEFT LEFT 0");

    assertThat(other.heard).containsExactly(":1", "$1 a");
    assertThat(worker.heard).containsExactly("*2 $4 {q}2 $1 a");
  }

  @Test
  void aTransactionIsNotInterruptedAndNeverWaits() {
    worker.run("BLPOP {q}1 0");

    other.run("MULTI", "BLPOP {q}2 0", "LPUSH {q}1 a", "LPUSH {q}1 b", "EXEC", "LLEN {q}1");

    assertThat(other.heard).endsWith("*3 *-1 :1 :2", ":1");
    assertThat(worker.heard).containsExactly("*2 $4 {q}1 $1 b");
  }

  @Test
  void commandsThatMoveOrCopyAListWakeClients() {
    ScriptedClient second = rig.client();
    ScriptedClient third = rig.client();
    worker.run("BLPOP {q}1 0");
    second.run("BLPOP {q}2 0");
    third.run("BLPOP {q}1 0");

    other.run("RPUSH {q}3 a b c", "COPY {q}3 {q}2", "RENAME {q}3 {q}1");
    rig.tick();

    assertThat(worker.heard).containsExactly("*2 $4 {q}1 $1 a");
    assertThat(second.heard).containsExactly("*2 $4 {q}2 $1 a");
    assertThat(third.heard).containsExactly("*2 $4 {q}1 $1 b");
    worker.run("BLPOP {q}9 0");
    other.run("SELECT 1", "RPUSH {q}9 z", "SWAPDB 0 1");
    assertThat(worker.heard).endsWith("*2 $4 {q}9 $1 z");
  }

  @Test
  void commandsThatAddNothingDoNotAffectTheWakeOrder() {
    ScriptedClient second = rig.client();
    worker.run("BLPOP {q}1 0");
    second.run("BLPOP {q}1 0");

    other.run("RPOPLPUSH {q}2 {q}1", "RPUSH {q}1 a", "LLEN {q}1", "RPUSH {q}1 b", "LLEN {q}1");

    assertThat(worker.heard).containsExactly("*2 $4 {q}1 $1 a");
    assertThat(second.heard).containsExactly("*2 $4 {q}1 $1 b");
    assertThat(other.heard).containsExactly("$-1", ":1", ":0", ":1", ":0");
  }

  @Test
  void aValueOfAnotherTypeLeavesAClientWaiting() {
    worker.run("BLPOP q 0");

    other.run("SET q x", "DEL q", "RPUSH q a");

    assertThat(worker.heard).containsExactly("*2 $1 q $1 a");
  }

  @Test
  void sortedSetPopsBlockUntilAMemberIsAdded() {
    ScriptedClient second = rig.client();
    ScriptedClient third = rig.client();
    worker.run("BZPOPMIN {q}1 {q}2 0");
    second.run("BZPOPMAX {q}1 0");
    third.run("BZMPOP 0 1 {q}1 MIN COUNT 2");

    other.run("ZADD {q}1 3 c 1 a 2 b 4 d", "ZCARD {q}1");

    assertThat(worker.heard).containsExactly("*3 $4 {q}1 $1 a $1 1");
    assertThat(second.heard).containsExactly("*3 $4 {q}1 $1 d $1 4");
    assertThat(third.heard).containsExactly("*2 $4 {q}1 *2 *2 $1 b $1 2 *2 $1 c $1 3");
    assertThat(other.heard).containsExactly(":4", ":0");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ZINCRBY {q}1 5 a",
        "ZADD {q}1 INCR 5 a",
        "ZUNIONSTORE {q}1 1 {q}2",
        "ZINTERSTORE {q}1 1 {q}2",
        "ZDIFFSTORE {q}1 1 {q}2",
        "ZRANGESTORE {q}1 {q}2 0 0",
        "COPY {q}2 {q}1",
        "RENAME {q}2 {q}1",
        "GEOSEARCHSTORE {q}1 {q}2 FROMLONLAT -180 -85 BYRADIUS 100 KM",
        "GEORADIUS {q}2 -180 -85 100 KM STORE {q}1",
        "EVAL redis.call('zadd',KEYS[1],5,'a') 1 {q}1",
      })
  void everyCommandThatMakesASortedSetWakesClients(String command) {
    other.run("ZADD {q}2 5 a");
    worker.run("BZPOPMIN {q}1 0");

    other.run(command);

    assertThat(worker.heard).containsExactly("*3 $4 {q}1 $1 a $1 5");
  }

  @Test
  void sortStoreAndGeoaddWakeClients() {
    ScriptedClient second = rig.client();
    worker.run("BLPOP {q}1 0");
    second.run("BZPOPMIN {q}3 0");

    other.run("SADD {q}2 b a", "SORT {q}2 ALPHA LIMIT 0 1 STORE {q}1", "GEOADD {q}3 0 0 a");

    assertThat(worker.heard).containsExactly("*2 $4 {q}1 $1 a");
    assertThat(second.heard).containsExactly("*3 $4 {q}3 $1 a $16 3377699720527872");
  }

  @Test
  void oneEntryServesManyBlockedClients() {
    List<ScriptedClient> workers = new ArrayList<>();
    List<String> jobs = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      workers.add(rig.client());
      workers.get(i).run("BZPOPMIN q 0");
      jobs.add("ZADD q 1.5 job" + i);
    }
    long index = rig.log.lastIndex();

    other.run(jobs.toArray(new String[0]));

    assertThat(rig.log.lastIndex()).isEqualTo(index + 1);
    assertThat(workers).allMatch(each -> each.heard.size() == 1);
    assertThat(workers.get(99).heard).containsExactly("*3 $1 q $5 job99 $3 1.5");
  }

  @Test
  void listDoesNotWakeAClientBlockedOnASortedSet() {
    ScriptedClient second = rig.client();
    worker.run("BZPOPMIN q 0");
    second.run("BLPOP q 0");

    other.run("RPUSH q a", "ZADD q 1 b");

    assertThat(second.heard).containsExactly("*2 $1 q $1 a");
    assertThat(worker.heard).containsExactly("*3 $1 q $1 b $1 1");
  }

  @Test
  void elementOfAnInFlightEntryIsDelivered() {
    rig.isPeerUp = false;
    other.run("RPUSH q a");
    worker.run("BLPOP q 0");

    rig.reconnectPeer();

    assertThat(other.heard).containsExactly(":1");
    assertThat(worker.heard).containsExactly("*2 $1 q $1 a");
  }

  @Test
  void availableElementIsPoppedHoweverShortTheTimeout() {
    other.run("RPUSH q a b");
    rig.isApplyStuck = true;
    worker.run("BLPOP q 0.001");
    pass(5);

    rig.isApplyStuck = false;
    rig.settle();

    assertThat(worker.heard).containsExactly("*2 $1 q $1 a");
  }

  @Test
  void aNewLeaderAppliesEarlierTermsBeforeItFindsAQueueEmpty() {
    rig.areEntriesLost = true;
    other.run("RPUSH q a"); // A leader in between could have committed and acknowledged it.
    rig.follow().lead();

    worker.run("BLPOP q 0.001");
    pass(5);
    rig.areEntriesLost = false;
    rig.reconnectPeer();
    rig.tick();

    assertThat(worker.heard).containsExactly("*2 $1 q $1 a");
  }

  @Test
  void aTimeoutThatPassesDuringTheFirstCheckEndsTheWait() {
    rig.isApplyStuck = true;
    worker.run("BLPOP q 0.001");
    pass(5);

    rig.isApplyStuck = false;
    rig.settle();

    assertThat(worker.heard).containsExactly("*-1");
  }

  @Test
  void disconnectedClientPopsNothing() {
    worker.run("BLPOP q 0");
    worker.disconnect();

    other.run("RPUSH q a", "LLEN q");

    assertThat(other.heard).containsExactly(":1", ":1");
  }

  @Test
  void clientUnblockEndsTheWait() {
    worker.run("BLPOP q 0");
    assertThat(rig.dispatcher.tryUnblock(worker.atNode(), true)).isTrue();
    rig.settle();
    assertThat(rig.dispatcher.tryUnblock(worker.atNode(), true)).isFalse();

    worker.run("BLPOP q 0");
    assertThat(rig.dispatcher.tryUnblock(worker.atNode(), false)).isTrue();
    rig.settle();

    assertThat(worker.heard)
        .containsExactly("-UNBLOCKED client unblocked via CLIENT UNBLOCK", "*-1");
  }

  @Test
  void blockedClientMovesToTheNextLeaderWithItsRemainingTimeout() {
    ScriptedClient proxied = rig.proxiedClient();
    proxied.run("BLPOP q 2");
    worker.run("BLPOP q 0");
    pass(500);

    rig.follow();

    assertThat(rig.forwardedRequests()).containsExactly("BLPOP q 1.500");
    assertThat(worker.heard).containsExactly("-MOVED 11958 host3:7003");
  }

  @Test
  void blockedClientMovesToTheNextLeaderIfItsEntryIsOverwritten() {
    ScriptedClient proxied = rig.proxiedClient();
    proxied.run("BLPOP q 0");
    rig.isPeerUp = false;
    other.run("RPUSH q a");

    rig.followEntry(rig.log.lastIndex(), rig.log.lastIndex());

    assertThat(proxied.heard).isEmpty();
    assertThat(rig.forwardedRequests()).containsExactly("BLPOP q 0");
  }

  @Test
  void blockedClientGetsUncertainIfItsEntrysOutcomeIsUnknown() {
    worker.run("BLPOP q 0");
    rig.isPeerUp = false;
    other.run("RPUSH q a");

    rig.follow();
    rig.giveUpOnOpenProposals();

    assertThat(worker.heard).containsExactly("-" + ErrorReplies.UNCERTAIN);
  }

  @Test
  @Tag("long")
  void aThousandWorkersThatPollAnEmptyQueueLogNothing() {
    other.run("XGROUP CREATE s g $ MKSTREAM", "XGROUP CREATECONSUMER s g c");
    List<String> polls =
        List.of("BRPOP q 0.033", "BZPOPMIN z 0.033", "XREADGROUP GROUP g c BLOCK 33 STREAMS s >");
    List<ScriptedClient> workers = Stream.generate(rig::client).limit(1000).toList();
    long index = rig.log.lastIndex();

    for (int round = 0; round < 30; round++) {
      String poll = polls.get(round % polls.size());
      workers.forEach(each -> each.send(poll));
      rig.settle();
      pass(33);
    }

    assertThat(workers).allMatch(each -> each.heard.equals(Collections.nCopies(30, "*-1")));
    assertThat(rig.log.lastIndex()).isEqualTo(index);
  }

  @Test
  void clientThatDisconnectsDuringTheCheckPopsNothing() {
    other.run("RPUSH q a");
    rig.isApplyStuck = true;
    worker.run("BLPOP q 0");

    worker.disconnect();
    rig.isApplyStuck = false;
    rig.settle();

    other.run("LLEN q");
    assertThat(other.heard).containsExactly(":1", ":1");
  }

  @Test
  void elementForADisconnectedClientGoesToTheNextClient() {
    ScriptedClient second = rig.client();
    worker.run("BLPOP q 0");
    second.run("BLPOP q 0");
    rig.isApplyStuck = true;
    other.run("EVAL redis.call('rpush','q','a') 0");

    worker.disconnect();
    rig.tick();
    rig.isApplyStuck = false;
    rig.settle();

    assertThat(second.heard).containsExactly("*2 $1 q $1 a");
  }

  @Test
  void clientBlockedOnAnotherTypeDoesNotDelayOthers() {
    ScriptedClient second = rig.client();
    worker.run("BZPOPMIN q 0");
    second.run("BLPOP q 0");

    other.run("EVAL redis.call('rpush','q','a') 0");

    assertThat(second.heard).containsExactly("*2 $1 q $1 a");
  }

  @Test
  void aForwardedClientThatLeavesFreesItsShareOfTheBacklog() {
    worker.viaFollower();
    worker.run("BLPOP " + "q".repeat(2000) + " 0");

    worker.disconnect();
    rig.tick();

    assertThat(rig.pendingBytes.bytes()).isZero();
  }

  @Test
  void tinyTimeoutIsRoundedUpToAMillisecond() {
    worker.run("BLPOP q 1e-2000000000");

    pass(1);

    assertThat(worker.heard).containsExactly("*-1");
  }

  @Test
  void aBlockingCommandIsForwardedAlone() {
    ScriptedClient proxied = rig.follow().proxiedClient();

    proxied.run("SET a 1", "BLPOP q 0", "SET b 2");
    assertThat(rig.forwardedRequests()).containsExactly("SET a 1");
    proxied.deliver("+OK");
    rig.settle();

    assertThat(rig.forwardedRequests()).containsExactly("SET a 1", "BLPOP q 0");
  }

  @Test
  void blockedClientKeepsItsDeadlineAcrossLeaderChanges() {
    rig.leaderWaitMillis = 1500;
    ScriptedClient proxied = rig.proxiedClient();
    proxied.run("BLPOP q 60");
    pass(10_000);
    rig.follow();
    pass(10_000);

    rig.follow();
    rig.leader.reply(NoResult.NOT_EXECUTED);
    rig.context.tick();
    rig.settle();

    assertThat(proxied.heard).isEmpty();
    assertThat(rig.forwardedRequests()).containsExactly("BLPOP q 50.000", "BLPOP q 40.000");
  }

  @Test
  void clientUnblockIsNotLostWithTheLeader() {
    ScriptedClient proxied = rig.proxiedClient();
    proxied.run("BLPOP q 0", "PING");
    rig.isPeerUp = false;
    other.run("RPUSH q a");
    assertThat(rig.dispatcher.tryUnblock(proxied.atNode(), true)).isTrue();

    rig.followCommitOf(rig.log.lastIndex());

    assertThat(proxied.heard).containsExactly("-" + ErrorReplies.UNBLOCKED, "+PONG");
  }

  @Test
  void stoppingNodeWaitsForAnElementInFlight() {
    other.run("RPUSH q a");
    rig.isPeerUp = false;
    worker.run("BLPOP q 0");

    rig.dispatcher.stopTaking();
    assertThat(rig.dispatcher.isIdle()).isFalse();
    rig.reconnectPeer();

    assertThat(worker.heard).containsExactly("*2 $1 q $1 a");
    assertThat(rig.dispatcher.isIdle()).isTrue();
  }
}
