package heartwood.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.dispatch.consensus.WritePath;
import heartwood.testsupport.TestLog;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LoopDispatcherTest {
  // CRC-16 of the keys, as the Redis Cluster specification has it: foo 12182, bar 5061.

  // ---- A new cluster ----

  @Test
  void aReadWaitsForTheFirstEntryOfANewCluster() {
    DispatchRig rig = new DispatchRig();
    rig.isApplyStuck = true;
    rig.lead();
    ScriptedClient client = rig.client();
    ScriptedClient ofPast = rig.client();

    client.send("GET n");
    ofPast.run("AT now GET n");
    assertThat(client.isHeld()).isTrue();
    rig.isApplyStuck = false;
    rig.settle();

    assertThat(client.heard).containsExactly("$-1");
    assertThat(ofPast.heard).containsExactly("$-1");
  }

  // ---- Order ----

  @Test
  void repliesKeepCommandOrderAcrossRoutes() {
    DispatchRig rig = new DispatchRig().lead();
    ScriptedClient client = rig.client();

    client.run("GET n", "SET n 1", "PING", "GET n", "INCR", "INCR n", "NO SUCH", "GET n", "PING");

    assertThat(client.heard)
        .containsExactly(
            "$-1",
            "+OK",
            "+PONG",
            "$1 1",
            "-ERR wrong number of arguments for 'incr' command",
            ":2",
            "-ERR unknown command 'NO', with args beginning with: 'SUCH'",
            "$1 2",
            "+PONG");
  }

  @Test
  void clientsOfOneLoopIterationAreServedInArrivalOrder() {
    DispatchRig rig = new DispatchRig().lead();
    ScriptedClient first = rig.client();
    ScriptedClient second = rig.client();

    first.send("INCR n");
    second.send("INCR n");
    first.run("INCR n");

    assertThat(first.heard).containsExactly(":1", ":3");
    assertThat(second.heard).containsExactly(":2");
  }

  @Test
  void largeCommandsGetSeparateEntries() {
    DispatchRig rig = new DispatchRig().lead();
    String value = "v".repeat(WritePath.MAX_ENTRY_BYTES);
    long before = rig.log.lastIndex();

    List<ScriptedClient> clients = List.of(rig.client(), rig.client(), rig.client());
    clients.forEach(client -> client.send("SET n " + value));
    rig.settle();

    assertThat(clients).allSatisfy(client -> assertThat(client.heard).containsExactly("+OK"));
    assertThat(rig.log.read(before + 1, Long.MAX_VALUE, Integer.MAX_VALUE))
        .allSatisfy(entry -> assertThat(entry.payload()).hasSizeLessThan(2 * value.length()));
  }

  @Test
  void commandOnAnotherRouteWaitsForAllPendingReplies() {
    DispatchRig rig = new DispatchRig().lead();
    ScriptedClient client = rig.client();

    client.send("GET n", "GET n", "SET n 1");
    assertThat(client.isHeld()).as("a write behind reads that are on their way").isTrue();
    assertThat(client.atNode().unansweredCount()).isEqualTo(2);
    rig.settle();

    assertThat(client.isHeld()).isFalse();
    assertThat(client.heard).containsExactly("$-1", "$-1", "+OK");
  }

  @Test
  void replySkipAppliesToTheNextCommandEvenIfItIsDelayed() {
    DispatchRig rig = new DispatchRig().lead();
    ScriptedClient client = rig.client();

    client.send("CLIENT REPLY SKIP", "GET n", "GET n", "CLIENT REPLY SKIP", "SET n 1", "GET n");
    assertThat(client.isHeld()).isTrue();
    rig.settle();

    assertThat(client.heard).containsExactly("$-1", "$1 1");
  }

  @Test
  void readAfterAPendingWriteJoinsItsEntryWithoutAReadRound() {
    DispatchRig rig = new DispatchRig().lead();
    long rounds = rig.readRounds();
    ScriptedClient client = rig.client();

    client.send("SET n 1", "GET n");
    assertThat(client.isHeld()).isFalse();
    rig.settle();
    assertThat(client.heard).containsExactly("+OK", "$1 1");
    assertThat(rig.readRounds()).isEqualTo(rounds);

    client.run("GET n");
    assertThat(client.heard).endsWith("$1 1");
    assertThat(rig.readRounds()).as("a read with nothing before it").isEqualTo(rounds + 1);
  }

  @Test
  void leaderLowOnDiskRefusesNewDataButAllowsDeletesAndReads() {
    DispatchRig rig = new DispatchRig().lead();
    ScriptedClient client = rig.client();
    client.run("SET n 1", "SET m 1");
    rig.refusalOfData = "MISCONF no room";

    client.run("SET n 2", "GET n", "DEL m", "EXPIRE n 100", "APPEND n 3");
    rig.refusalOfData = null;
    client.run("APPEND n 0");

    assertThat(client.heard)
        .containsExactly(
            "+OK", "+OK", "-MISCONF no room", "$1 1", ":1", ":1", "-MISCONF no room", ":2");
  }

  @Test
  void clientWithTooManyPendingCommandsGetsBackpressure() {
    DispatchRig rig = new DispatchRig().lead();
    rig.isPeerUp = false;
    ScriptedClient client = rig.client();

    client.run(Collections.nCopies(10_001, "INCR n").toArray(new String[0]));
    assertThat(client.atNode().unansweredCount()).isEqualTo(10_000);
    assertThat(client.isHeld()).isTrue();
    rig.follow().lead();

    assertThat(client.isHeld()).isFalse();
  }

  @Test
  void backpressureLastsUntilAllPendingBytesAreAnswered() {
    DispatchRig rig = new DispatchRig().lead();
    rig.isPeerUp = false;
    ScriptedClient client = rig.client();

    client.run(Collections.nCopies(20, "SET foo " + "x".repeat(100_000)).toArray(new String[0]));
    assertThat(client.atNode().unansweredCount()).isEqualTo(11);
    assertThat(client.isHeld()).isTrue();
    rig.reconnectPeer();

    assertThat(client.isHeld()).isFalse();
    assertThat(client.heard).hasSize(20);
  }

  @Test
  void commandsRunWithoutRepliesUnderClientReplyOff() {
    DispatchRig rig = new DispatchRig().lead();
    ScriptedClient client = rig.client();

    client.state().repliesOff();
    client.run("SET n 1", "PING", "GET n", "INCR");
    client.state().repliesOn();
    client.run("GET n");

    assertThat(client.heard).containsExactly("$1 1");
  }

  // ---- All clients together ----

  @Test
  void largeTotalBacklogLimitsEachClientToOneCommand() {
    DispatchRig rig = DispatchRig.withBacklog(1000).lead();
    ScriptedClient first = rig.client();
    ScriptedClient second = rig.client();

    first.send("SET n " + "v".repeat(500), "GET n");
    assertThat(first.isHeld()).as("its own second command").isTrue();
    second.send("GET n");
    assertThat(second.isHeld()).as("the first command of another").isFalse();
    rig.settle();

    assertThat(first.heard).hasSize(2).first().isEqualTo("+OK");
    assertThat(second.heard).hasSize(1);
    assertThat(rig.pendingBytes.bytes()).isZero();
  }

  @Test
  void writesAboveTheBacklogLimitAreRefusedAndNotExecuted() {
    DispatchRig rig = DispatchRig.withBacklog(1000).lead();
    ScriptedClient first = rig.client();
    ScriptedClient second = rig.client();

    first.send("SET n " + "v".repeat(1000));
    second.run("INCR m", "GET m");
    second.run("GET m", "INCR m");

    assertThat(first.heard).containsExactly("+OK");
    assertThat(second.heard)
        .containsExactly(
            "-OOM command not allowed when waiting commands use an eighth of this node's"
                + " memory",
            "$-1",
            "$-1",
            ":1");
  }

  @Test
  void writeOfADisconnectedClientCountsUntilItHasRun() {
    DispatchRig rig = DispatchRig.withBacklog(1000).lead();
    rig.isDiskStuck = true;
    ScriptedClient client = rig.client();
    client.send("SET n " + "v".repeat(1000));
    assertThat(rig.pendingBytes.isFull()).isTrue();

    client.disconnect();
    rig.settle();
    assertThat(rig.pendingBytes.isFull()).isTrue();
    rig.isDiskStuck = false;
    rig.settle();

    assertThat(rig.pendingBytes.bytes()).as("it is answered, and counted once").isZero();
  }

  // ---- Slots and redirects ----

  @Test
  void aFollowerNamesTheSlotAndTheLeader() {
    DispatchRig rig = new DispatchRig().follow();
    ScriptedClient client = rig.client();

    client.send("GET foo", "SET bar 1", "DEL {foo}1 {foo}2", "PING");

    assertThat(client.heard)
        .containsExactly(
            "-MOVED 12182 host3:7003",
            "-MOVED 5061 host3:7003",
            "-MOVED 12182 host3:7003",
            "+PONG");
  }

  @Test
  void keysOfSeveralSlotsAreRefusedWhetherThisNodeLeadsOrNot() {
    for (DispatchRig rig :
        new DispatchRig[] {new DispatchRig().lead(), new DispatchRig().follow()}) {
      ScriptedClient client = rig.client();

      client.send("MSET foo 1 bar 2");

      assertThat(client.heard).containsExactly(DispatchRig.CROSS_SLOT);
    }
  }

  @Test
  void clientThatComparesTheWholeCrossSlotErrorGetsRedisText() {
    ScriptedClient client = new DispatchRig().lead().client();
    client.state().libraryName("go-redis(,go1.24)");

    client.send("MGET foo bar");

    assertThat(client.heard)
        .containsExactly("-CROSSSLOT Keys in request don't hash to the same slot");
  }

  @Test
  void crossSlotKeysAreAcceptedWhenAllowedOrProxied() {
    DispatchRig rig = new DispatchRig().lead();
    ScriptedClient proxied = rig.proxiedClient().send("MSET foo 1 bar 2");
    rig.allowsCrossSlot = true;
    ScriptedClient redirected = rig.client().run("MSET foo 1 bar 2", "MSET {foo}1 1 {foo}2 2");

    assertThat(proxied.heard).containsExactly("+OK");
    assertThat(redirected.heard).containsExactly("+OK", "+OK");
  }

  @Test
  void keylessCommandIsForwardedInsteadOfRedirected() {
    DispatchRig rig = new DispatchRig().follow();
    ScriptedClient client = rig.client();

    client.send("DBSIZE");

    assertThat(rig.forwarded()).containsExactly("client 1 dbsize");
    assertThat(client.heard).isEmpty();
  }

  @Test
  void clientWithASelectedDatabaseIsForwardedInsteadOfRedirected() {
    DispatchRig rig = new DispatchRig().follow();
    ScriptedClient client = rig.client();

    client.send("SELECT 3", "SET foo 1", "GET foo", "WAIT 1 0");
    assertThat(rig.forwarded()).containsExactly("client 1 set", "client 1 get", "client 1 wait");
    for (String answer : List.of("+OK", "$1 1", ":1")) {
      client.deliver(answer);
    }
    client.run("SELECT 0", "GET foo");

    assertThat(client.heard)
        .containsExactly("+OK", "+OK", "$1 1", ":1", "+OK", "-MOVED 12182 host3:7003");
  }

  @Test
  void formerLeaderRedirectsOnlyCommandsOfDatabaseZero() {
    DispatchRig rig = new DispatchRig().lead();
    ScriptedClient first = rig.client();
    ScriptedClient second = rig.client().send("SELECT 3");
    rig.isPeerUp = false;
    long index = rig.node.core().lastIndex() + 1;
    first.send("SET foo 1");
    second.run("SET foo 1");

    rig.followEntry(index, index); // Another entry is committed there.

    assertThat(first.heard).containsExactly("-MOVED 12182 host3:7003");
    assertThat(second.heard).containsExactly("+OK");
    assertThat(rig.forwarded()).containsExactly("client 2 set");
  }

  @Test
  void forwardedCommandIsNotForwardedAgain() {
    DispatchRig rig = new DispatchRig().follow();
    ScriptedClient client = rig.proxiedClient();
    client.viaFollower();

    client.run("SET foo 1");

    assertThat(client.heard)
        .containsExactly("-CLUSTERDOWN The leader changed, the command was not executed");
    assertThat(rig.forwarded()).isEmpty();
  }

  @Test
  void afterReadonlyAFollowerServesReadsLocally() {
    DispatchRig rig = new DispatchRig().lead();
    rig.client().run("SET foo 1");
    rig.follow();
    ScriptedClient client = rig.client();
    client.state().readonly(true);

    client.run("GET foo", "PING", "SET foo 2");

    assertThat(client.heard).containsExactly("$1 1", "+PONG", "-MOVED 12182 host3:7003");
  }

  // ---- Waiting for a leader ----

  @Test
  void dataCommandsWaitUntilALeaderIsElected() {
    DispatchRig rig = new DispatchRig();
    ScriptedClient client = rig.client();

    client.run("PING", "SET foo 1", "GET foo");
    assertThat(client.heard).containsExactly("+PONG");
    assertThat(client.isHeld()).isTrue();
    rig.lead();

    assertThat(client.heard).containsExactly("+PONG", "+OK", "$1 1");
  }

  @Test
  void waitingClientIsRedirectedToTheNewLeader() {
    DispatchRig rig = new DispatchRig();
    ScriptedClient client = rig.client().send("SET foo 1");

    rig.follow();

    assertThat(client.heard).containsExactly("-MOVED 12182 host3:7003");
  }

  @Test
  void waitingClientGetsAnErrorAfterTheLeaderWaitTimeout() {
    DispatchRig rig = new DispatchRig(600_000);
    ScriptedClient client = rig.client().send("SET foo 1", "PING");
    rig.context.tick();
    assertThat(client.isHeld()).isTrue();

    rig.monotonicNanos += TimeUnit.MINUTES.toNanos(11);
    rig.context.tick();

    assertThat(client.heard)
        .containsExactly(
            "-CLUSTERDOWN No leader elected yet, the command was not executed", "+PONG");
  }

  @Test
  void newClientFailsFastAfterALongTimeWithoutALeader() {
    DispatchRig rig = new DispatchRig(300);
    rig.monotonicNanos += TimeUnit.SECONDS.toNanos(1);

    ScriptedClient client = rig.client().send("GET foo");

    assertThat(client.heard)
        .containsExactly("-CLUSTERDOWN No leader elected yet, the command was not executed");
  }

  // ---- Faults ----

  @Test
  void exceptionInAConnectionCommandIsAnInternalErrorAndKeepsTheConnection() {
    DispatchRig rig = new DispatchRig().lead();
    ScriptedClient client = rig.client();

    client.run("SET n 1", "TIME", "GET n");

    assertThat(client.heard).containsExactly("+OK", "-ERR internal error", "$1 1");
    assertThat(rig.engine.counters().internalErrors.sum()).isEqualTo(1);
    TestLog.current().allowErrors("command failed");
  }
}
