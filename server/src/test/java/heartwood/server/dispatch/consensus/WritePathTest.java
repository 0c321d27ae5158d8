package heartwood.server.dispatch.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.ScriptedClient;
import heartwood.server.dispatch.client.ErrorReplies;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What becomes of commands on their way through the log, also when it goes wrong. */
class WritePathTest {
  private static final String UNCERTAIN =
      "-UNCERTAIN The leader was lost before it could answer: the write may or may not take effect";
  private static final String MOVED = "-MOVED 12182 host3:7003"; // The slot of foo.
  private static final String MOVED_BAR = "-MOVED 5061 host3:7003";

  private final DispatchRig rig = new DispatchRig().lead();

  // ---- Entries ----

  @Test
  void entryThatIsAppliedBeforeItIsMarkedAsCommittedIsAnsweredOnce() {
    DispatchRig eager = new DispatchRig().lead();
    ScriptedClient writer = eager.client();
    eager.isPeerUp = false;
    for (int entry = 0; entry < 2; entry++) {
      writer.send("INCR n");
      eager.tick();
    }
    eager.isApplyEager = true;

    eager.reconnectPeer(); // One acknowledgement commits both entries.
    eager.tick();

    assertThat(writer.heard).containsExactly(":1", ":2");
  }

  @Test
  void writesArrivingWhileAnEntryIsInFlightFormTheNextEntry() {
    ScriptedClient[] clients = {rig.client(), rig.client(), rig.client(), rig.client()};
    long before = rig.node.core().lastIndex();
    rig.isDiskStuck = true;
    for (ScriptedClient client : clients) {
      client.send("INCR n");
      rig.settle(); // A turn of the event loop for each.
    }
    rig.isDiskStuck = false;
    rig.settle();

    assertThat(rig.node.core().lastIndex() - before)
        .as("one on its way, one of the rest")
        .isEqualTo(2);
    for (int i = 0; i < clients.length; i++) {
      assertThat(clients[i].heard).containsExactly(":" + (i + 1));
    }
  }

  @Test
  void nothingIsProposedWhileTheStateIsFull() {
    rig.client().send("SET big " + "x".repeat(DispatchRig.OVERLAY_BYTES));
    rig.settle();
    rig.state.requestDurable(); // The checkpoint waits for its thread, which the test is.
    assertThat(rig.state.store().isFull()).isTrue();

    ScriptedClient client = rig.client().send("SET foo 1", "GET foo");
    long before = rig.node.core().lastIndex();
    rig.settle();
    assertThat(rig.node.core().lastIndex()).isEqualTo(before);

    rig.state.store().checkpoint();
    rig.tick();

    assertThat(client.heard).containsExactly("+OK", "$1 1");
  }

  @Test
  void nothingIsAnsweredBeforeAMajorityHoldsIt() {
    rig.isPeerUp = false;
    ScriptedClient client = rig.client().send("SET foo 1");
    rig.settle();
    client.send("GET foo", "PING"); // In a turn of their own: they ride with the open entry.
    rig.settle();
    assertThat(client.heard).isEmpty();

    rig.reconnectPeer();

    assertThat(client.heard).containsExactly("+OK", "$1 1", "+PONG");
  }

  /** The simulation's seed 178 of whole nodes: replies changed places. */
  @Test
  void readAfterACommittedWriteIsNotOvertakenByALaterWrite() {
    ScriptedClient client = rig.client().send("SET foo 1");
    rig.settleButLoop(); // Committed, and its answer is not there yet.
    rig.areHeartbeatsLost = true;

    client.send("GET foo");
    rig.settle();
    client.send("SET foo 2");
    rig.settle();

    assertThat(client.heard).containsExactly("+OK", "$1 1", "+OK");
  }

  // ---- Certainty ----

  @Test
  void commandsOfAnOverwrittenEntryAreReportedAsNotExecuted() {
    rig.isPeerUp = false;
    long index = rig.node.core().lastIndex() + 1;
    ScriptedClient redirected = rig.client().send("SET foo 1", "GET foo", "PING");
    ScriptedClient proxied = rig.proxiedClient().send("SET foo 1", "GET foo", "PING");
    rig.settle();

    rig.followEntry(index, index - 1); // Overwritten in this log: not enough to say so.
    assertThat(redirected.heard).isEmpty();
    rig.learnCommit(index);

    assertThat(redirected.heard).containsExactly(MOVED, MOVED, "+PONG");
    assertThat(proxied.heard).isEmpty();
    assertThat(rig.forwardedRequests()).containsExactly("SET foo 1", "GET foo");

    List.of("+OK", "$1 1").forEach(proxied::deliver);
    assertThat(proxied.heard).containsExactly("+OK", "$1 1", "+PONG");
  }

  @Test
  void writeWithAnUnknownOutcomeIsUncertainAndItsReadsAreNotExecuted() {
    rig.isPeerUp = false;
    ScriptedClient client = rig.client().send("SET foo 1", "GET foo", "PING", "INCR bar");
    rig.settle();

    rig.follow();
    assertThat(client.heard).isEmpty();
    rig.giveUpOnOpenProposals();

    assertThat(client.heard).startsWith(UNCERTAIN).endsWith("+PONG", UNCERTAIN);
    assertThat(client.heard).hasSize(4).doesNotContain("$1 1");
    assertThat(client.heard.get(1))
        .startsWith("-" + ErrorReplies.PIPELINE_MAY_HAVE_RUN)
        .endsWith("not executed");
  }

  @Test
  void uncertainErrorHonoursClientReplyOff() {
    rig.isPeerUp = false;
    ScriptedClient client = rig.client();
    client.state().repliesOff();
    client.send("SET foo 1", "GET foo");
    rig.settle();

    rig.follow();
    rig.giveUpOnOpenProposals();

    assertThat(client.heard).isEmpty();
    assertThat(client.atNode().unansweredCount()).isZero();
  }

  @Test
  void unconfirmedReadsUseTheNextLeadersReadIndex() {
    rig.isPeerUp = false;
    ScriptedClient client = rig.client().send("GET foo");
    rig.settle();
    assertThat(client.heard).isEmpty();

    rig.follow();
    rig.tick();
    rig.answerReadIndex(0, 0);

    assertThat(client.heard).containsExactly("$-1");
  }

  @Test
  void readsWaitingForLogTimeFailWhenItCannotAdvance() {
    ScriptedClient client = readOfAKeyWhoseTimeIsOver();

    rig.clockMillis -= 100; // The entry that comes instead is from before.
    rig.followCommitOf(rig.node.core().lastIndex());
    assertThat(client.heard).isEmpty();
    rig.leaderWaitMillis = 0;
    rig.tick();

    assertThat(client.heard).containsExactly(MOVED);
  }

  @Test
  void readsWaitingForLogTimeRunWhenAnotherLeaderAdvancesIt() {
    ScriptedClient client = readOfAKeyWhoseTimeIsOver();

    rig.followCommitOf(rig.node.core().lastIndex());

    assertThat(client.heard).containsExactly("$-1");
  }

  /** It waits for an entry, which this leader cannot have committed. */
  private ScriptedClient readOfAKeyWhoseTimeIsOver() {
    rig.client().send("SET foo 1 PX 100");
    rig.settle();
    rig.clockMillis += 100;
    ScriptedClient client = rig.client().send("GET foo");
    rig.isApplyStuck = true;
    rig.settle(); // The round is over; the read is about to meet the key whose time is over.
    rig.isPeerUp = false;
    rig.isApplyStuck = false;
    rig.settle();
    assertThat(client.heard).isEmpty();
    return client;
  }

  @Test
  void failureIsReportedOnlyAfterAllEarlierOutcomes() {
    rig.isPeerUp = false;
    ScriptedClient client = rig.client().send("SET foo 1");
    rig.settle();
    client.send("SET foo 2"); // On its way to the raft loop, where nobody leads by then.
    rig.follow();
    assertThat(client.heard).isEmpty();

    rig.giveUpOnOpenProposals();

    assertThat(client.heard).containsExactly(UNCERTAIN); // Nobody leads by now.
    rig.follow();
    assertThat(client.heard).containsExactly(UNCERTAIN, MOVED);
  }

  /** The simulation's seed 62 of whole nodes: the refusal came first. */
  @Test
  void refusalFollowsTheRepliesOfEarlierCommands() {
    rig.isPeerUp = false;
    ScriptedClient client = rig.client().send("SET foo 1");
    rig.settle();
    long index = rig.node.core().lastIndex();
    client.send("INCR bar"); // On its way to the raft loop.
    rig.follow();
    assertThat(client.heard).isEmpty();

    rig.learnCommit(index); // The new leader had the first, and commits it.

    assertThat(client.heard).containsExactly("+OK", MOVED_BAR);
  }

  @Test
  void unexecutedCommandsAreRedirectedByTheirOwnKeys() {
    rig.isPeerUp = false;
    ScriptedClient client = rig.client().send("SET foo 1", "GET bar", "SET bar 2", "DBSIZE");
    rig.settle();

    rig.followCommitOf(rig.node.core().lastIndex());

    assertThat(client.heard).containsExactly(MOVED, MOVED_BAR, MOVED_BAR);
    assertThat(rig.forwardedRequests()).containsExactly("DBSIZE");
  }

  // ---- Leadership lost and won again ----

  @Test
  void commandDoesNotJoinACommittedEntryWhileAnOlderOneIsPending() {
    ScriptedClient orphan = leadAgainWithAnOpenWrite();
    ScriptedClient client = rig.client().send("SET foo new");
    rig.settleButLoop(); // It is executed, and its answer is on the way.

    client.send("GET foo", "PING");
    rig.settle();

    assertThat(orphan.heard).isEmpty();
    assertThat(client.heard).containsExactly("+OK", "$3 new", "+PONG");
  }

  /** The simulation's seed 9003741 of whole nodes: replies to later commands came first. */
  @Test
  void committedWriteIsUncertainAtOnceWhileAnOlderOneIsPending() {
    ScriptedClient orphan = leadAgainWithAnOpenWrite();
    rig.isPeerUp = false;
    ScriptedClient client = rig.client().send("SET foo new");
    rig.settle();
    long index = rig.node.core().lastIndex();

    rig.pullSnapshot(index + 1);
    rig.learnCommit(index); // On its way to the apply thread, behind the installation.
    rig.isApplyStuck = false;
    rig.settle();

    assertThat(orphan.heard).isEmpty();
    assertThat(client.heard).containsExactly(UNCERTAIN);
  }

  /** The client of a write of the first leadership whose fate the second one does not know. */
  private ScriptedClient leadAgainWithAnOpenWrite() {
    rig.isPeerUp = false;
    long index = rig.node.core().lastIndex() + 1;
    ScriptedClient[] orphans = new ScriptedClient[8];
    for (int i = 0; i < orphans.length; i++) {
      orphans[i] = rig.proxiedClient();
      orphans[i].viaFollower(); // So that it is not sent again from here.
      orphans[i].send("SET foo " + i);
      rig.tick(); // One more entry for each.
    }
    rig.followEntry(index, index - 1); // Cuts them all; their places are far ahead.
    rig.lead();
    return orphans[7];
  }

  @Test
  void aCommittedWriteThatASnapshotOvertookIsUncertain() {
    rig.isPeerUp = false;
    ScriptedClient client = rig.client().send("SET foo 1", "GET foo");
    rig.settle();
    long index = rig.node.core().lastIndex();
    rig.pullSnapshot(index + 5);

    rig.learnCommit(index); // On its way to the apply thread, behind the installation.
    rig.isApplyStuck = false;
    rig.settle();

    assertThat(rig.state.appliedIndex()).isEqualTo(index + 5);
    assertThat(client.heard).hasSize(2).startsWith(UNCERTAIN);
  }
}
