package heartwood.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.replication.NoResult;
import org.junit.jupiter.api.Test;

/** CLIENT KILL, UNBLOCK and PAUSE have taken effect when they reply. */
class ClientControlTest {
  private static final String PAUSE = "CLIENT PAUSE 60000 WRITE";

  private final DispatchRig rig = new DispatchRig().lead();
  private final ScriptedClient operator = rig.proxiedClient();
  private final ScriptedClient worker = rig.proxiedClient();

  @Test
  void aKilledWorkerTakesNoJobAndIsNotListed() {
    worker.run("BRPOP jobs 0");

    operator.run("CLIENT KILL ID " + worker.id(), "CLIENT LIST", "LPUSH jobs a", "LLEN jobs");

    assertThat(operator.heard).hasSize(4).startsWith(":1").endsWith(":1", ":1");
    assertThat(operator.heard.get(1)).contains("id=" + operator.id() + " ").doesNotContain("brpop");
    assertThat(worker.heard).isEmpty();
  }

  @Test
  void aKillerThatKillsItselfTooGetsItsReply() {
    operator.run("CLIENT KILL TYPE normal SKIPME no");

    assertThat(operator.heard).containsExactly(":2");
    assertThat(operator.socket.isOpen() || worker.socket.isOpen()).isFalse();
  }

  @Test
  void killAtAFollowerRepliesWhenTheLeaderHasEndedTheWait() {
    rig.follow();
    worker.run("BRPOP jobs 0");

    assertThat(operator.run("CLIENT KILL ID " + worker.id()).heard).isEmpty();
    worker.deliver("-UNBLOCKED client unblocked via CLIENT UNBLOCK");

    assertThat(operator.heard).containsExactly(":1");
    assertThat(worker.heard).isEmpty();
    assertThat(worker.socket.isOpen()).isFalse();
  }

  @Test
  void killAtAFollowerWaitsOnlyASecondForASilentLeader() {
    rig.follow();
    worker.run("BRPOP jobs 0");
    operator.run("CLIENT KILL ID " + worker.id());

    rig.elapse(1000);

    assertThat(operator.heard).containsExactly(":1");
    assertThat(worker.socket.isOpen()).isFalse();
  }

  @Test
  void aFollowerReportsAClosedWorkerBeforeALaterPush() {
    rig.follow();
    worker.run("BRPOP jobs 0");

    rig.proxiedClient().send("SET other v");
    worker.socket.abandon();
    operator.run("LPUSH jobs a");

    assertThat(rig.leader.records).containsSubsequence("flags of " + worker.id(), "lpush");
  }

  @Test
  void anUnblockedWorkerTakesNoLaterJob() {
    worker.run("BRPOP jobs 0");

    rig.proxiedClient().send("SET other v"); // The batch that the push joins is handed over first.
    operator.run("CLIENT UNBLOCK " + worker.id(), "LPUSH jobs a", "LLEN jobs");

    assertThat(operator.heard).containsExactly(":1", ":1", ":1");
    assertThat(worker.heard).containsExactly("*-1");
  }

  @Test
  void unblockRepliesZeroIfAnEarlierPushServesTheWorker() {
    worker.run("BRPOP jobs 0");

    rig.proxiedClient().send("LPUSH jobs a");
    operator.run("CLIENT UNBLOCK " + worker.id());

    assertThat(operator.heard).containsExactly(":0");
    assertThat(worker.heard).containsExactly("*2 $4 jobs $1 a");
  }

  @Test
  void unblockRepliesIfItsClientLeavesFirst() {
    rig.follow();
    worker.run("BRPOP jobs 0");
    assertThat(operator.run("CLIENT UNBLOCK " + worker.id()).heard).isEmpty();

    worker.disconnect();
    rig.settle();

    assertThat(operator.heard).containsExactly(":0");
  }

  @Test
  void pauseRepliesWhenEarlierWritesAreAppliedEvenIfTheirClientsHaveLeft() {
    rig.isApplyStuck = true;
    worker.run("INCR n", "INCR n").disconnect();
    operator.run(PAUSE);
    rig.tick();
    assertThat(operator.heard).isEmpty();

    rig.isApplyStuck = false;
    rig.tick();

    assertThat(operator.run("GET n").heard).containsExactly("+OK", "$1 2");
  }

  @Test
  void pauseWaitsForAWriteThatIsNotCommitted() {
    rig.isPeerUp = false;
    worker.run("INCR n");
    assertThat(operator.run(PAUSE).heard).isEmpty();

    rig.reconnectPeer();

    assertThat(worker.heard).containsExactly(":1");
    assertThat(operator.heard).containsExactly("+OK");
  }

  @Test
  void pauseDoesNotWaitForScriptsThatAreLoadedAfterIt() {
    ScriptedClient loader = rig.proxiedClient();
    rig.isApplyStuck = true;
    worker.run("INCR n");
    operator.run(PAUSE);
    rig.isPeerUp = false;
    loader.run("SCRIPT LOAD return");

    rig.isApplyStuck = false;
    rig.tick();
    assertThat(operator.heard).containsExactly("+OK");

    rig.reconnectPeer();
    rig.tick(); // The next heartbeat finds the peer.
    rig.elapse(100);
    assertThat(loader.heard).singleElement().asString().startsWith("$40 ");
  }

  @Test
  void pauseOfAllDoesNotHoldItsOwnReply() {
    worker.send("INCR n");

    operator.run("CLIENT PAUSE 60000 ALL");
    rig.tick();

    assertThat(operator.heard).containsExactly("+OK");
  }

  @Test
  void pauseFailsIfEarlierWritesOutlastIt() {
    rig.isPeerUp = false;
    worker.run("INCR n");
    operator.run("CLIENT PAUSE 2000 WRITE");

    rig.advance(2000);
    rig.tick();

    assertThat(operator.heard).singleElement().asString().startsWith("-ERR the pause has ended");
  }

  @Test
  void pauseAtAFollowerWaitsForItsForwardedWrites() {
    rig.follow();
    worker.run("INCR n");
    assertThat(operator.run(PAUSE).heard).isEmpty();

    worker.deliver(":1");
    rig.tick();

    assertThat(operator.heard).containsExactly("+OK");
  }

  @Test
  void pauseHoldsAWriteThatALeaderHasGivenBack() {
    rig.follow();
    worker.run("INCR n");
    operator.run(PAUSE);

    rig.leader.reply(NoResult.NOT_EXECUTED);
    rig.tick();
    assertThat(rig.forwardedRequests()).containsExactly("INCR n");

    operator.run("CLIENT UNPAUSE");
    rig.elapse(100);
    assertThat(operator.heard).containsExactly("+OK", "+OK");
    assertThat(rig.forwardedRequests()).containsExactly("INCR n", "INCR n");
  }
}
