package heartwood.engine.pubsub;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.keyspace.limit.KeptMemory;
import heartwood.engine.pubsub.PubSubRequest.Kind;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.PlayedLeader;
import heartwood.server.dispatch.ScriptedClient;
import heartwood.server.replication.NoResult;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A message that a deposed leader has not sent goes to the next leader, in its order. */
class UnsentMessageTest {
  private final DispatchRig rig = new DispatchRig().lead();
  private final PlayedLeader leader = rig.leader;
  private final ScriptedClient client = rig.proxiedClient();

  UnsentMessageTest() {
    rig.repliesZeroIfUncertain = true;
  }

  // ---- At the old leader ----

  @ParameterizedTest
  @CsvSource({"PUBLISH, true", "PUBLISH, false", "SPUBLISH, true"})
  void singleMessageGoesToTheNextLeader(String command, boolean repliesZero) {
    rig.repliesZeroIfUncertain = repliesZero;
    sendWhileLeadershipMoves(command + " news a");

    assertThat(leader.requests()).containsExactly(command + " news a");
    leader.reply(":7");

    assertThat(client.heard).containsExactly(":7");
    assertThat(rig.engine.exchange().uncertain().count()).isZero();
  }

  @Test
  void messagesBetweenCommittedWritesAreSentInOrderAndTheWritesRunOnce() {
    sendWhileLeadershipMoves(
        "INCR n", "PUBLISH news a", "PING", "INCR n", "PUBLISH news b", "GET n", "ECHO c");
    client.run("PUBLISH news d");
    assertThat(client.heard).containsExactly(":1");

    leader.reply(":7");
    leader.reply(":8");
    leader.reply(":9");

    assertThat(leader.requests())
        .containsExactly("PUBLISH news a", "PUBLISH news b", "PUBLISH news d");
    assertThat(client.heard).containsExactly(":1", ":7", "+PONG", ":2", ":8", "$1 2", "$1 c", ":9");
    assertThat(rig.dispatcher.isIdle()).isTrue();
  }

  @Test
  void messagePrecedesAWriteThatCameBackEarlier() {
    List<Consumer<SubscriberCounts>> unanswered = new ArrayList<>();
    rig.engine.exchange().attachTo((request, onAnswers) -> unanswered.add(onAnswers));
    client.run("INCR n", "PUBLISH news a");
    rig.isApplyStuck = true;
    client.run("INCR n", "PUBLISH news b");
    rig.isPeerUp = false;
    client.run("DECR n");
    rig.followCommitOf(rig.node.core().lastIndex());
    rig.isApplyStuck = false;
    rig.settle();

    unanswered.remove(0).accept(new SubscriberCounts());
    rig.settle();

    assertThat(leader.requests()).containsExactly("PUBLISH news b", "DECR n");
    assertThat(client.heard).containsExactly(":1", ":0", ":2");
  }

  @Test
  void messageWithoutAReplyIsSentToo() {
    client.state().repliesOff();

    sendWhileLeadershipMoves("PUBLISH news a");

    assertThat(leader.requests()).containsExactly("PUBLISH news a");
  }

  @Test
  void leaderOfALaterTermSendsAnOldMessageOnlyAfterItsReturn() {
    ScriptedClient forwarded = rig.client().viaFollower();
    rig.isApplyStuck = true;
    client.run("PUBLISH news a");
    forwarded.run("PUBLISH news b");

    rig.follow().elect();
    rig.isApplyStuck = false;
    rig.drainLoop();

    assertThat(client.heard).containsExactly(":0");
    assertThat(forwarded.heard).containsExactly("-" + NoResult.NOT_EXECUTED.error());
  }

  @Test
  void fewReadsRunBehindAnUnsentMessage() {
    List<String> commands = new ArrayList<>(List.of("PUBLISH news a"));
    commands.addAll(Collections.nCopies(100, "GET k"));

    sendWhileLeadershipMoves(commands.toArray(String[]::new));

    assertThat(client.atNode().unansweredCount()).isBetween(2, 10);
  }

  // ---- At a follower ----

  @Test
  void followerResendsMessagesBetweenAnsweredCommands() {
    rig.follow();
    client.run("PUBLISH news a", "INCR n", "PUBLISH news b", "DECR n");

    leader.reply(NoResult.NOT_EXECUTED);
    leader.reply(":1");
    leader.reply(NoResult.NOT_EXECUTED);
    leader.reply(NoResult.NOT_EXECUTED);
    leader.reply(":7");
    leader.reply(":8", ":0");

    assertThat(leader.requests().subList(4, 7))
        .containsExactly("PUBLISH news a", "PUBLISH news b", "DECR n");
    assertThat(client.heard).containsExactly(":7", ":1", ":8", ":0");
  }

  @Test
  void largeReplyWaitsBehindAnUnsentMessage() {
    ByteBuf large = largeReplyBehindUnsentMessage();

    leader.reply(":7");

    assertThat(client.heard).containsExactly(":7", "+large");
    assertThat(large.refCnt()).isZero();
  }

  @Test
  void waitingReplyIsReleasedWhenItsClientLeaves() {
    ByteBuf large = largeReplyBehindUnsentMessage();

    client.disconnect();
    rig.settle();

    assertThat(large.refCnt()).isZero();
    assertThat(rig.dispatcher.isIdle()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"PUBLISH news b", "EVAL script 0"})
  void messageThatALaterOneHasOvertakenFails(String later) {
    rig.follow();
    client.run("PUBLISH news a", "INCR n", later);

    leader.reply(NoResult.NOT_EXECUTED);
    leader.reply(":1");
    leader.reply(":7");

    assertThat(leader.requests()).hasSize(3);
    assertThat(client.heard).hasSize(3).endsWith(":1", ":7");
    assertThat(client.heard.get(0)).endsWith("the command was not executed");
  }

  // ---- Messages of the old leader that are still in flight ----

  @Test
  void newLeaderPublishesAfterTheOldLeadersLastMessageHasArrived() {
    long[] oldTerm = {rig.node.core().currentTerm()};
    MessageExchange old =
        new MessageExchange(() -> oldTerm[0], new KeptMemory(Long.MAX_VALUE), () -> false, () -> 0);
    List<Runnable> inFlight = new ArrayList<>();
    old.attachTo((request, onAnswers) -> inFlight.add(() -> onAnswers.accept(answer(request))));
    old.broadcast(message("a"), 0, sum -> assertThat(sum.hasMissed()).isFalse());
    oldTerm[0] = 0;
    rig.engine.exchange().attachTo((request, onAnswers) -> onAnswers.accept(old.answer(request)));

    rig.follow().lead();
    client.run("PUBLISH news b");
    rig.endPause();
    assertThat(client.heard).isEmpty();
    inFlight.remove(0).run();
    rig.drainLoop();

    assertThat(client.heard).hasSize(1);
    assertThat(rig.engine.exchange().missedCount()).isZero();
  }

  @Test
  void oldLeaderThatIsStuckIsAwaitedForASecond() {
    MessageExchange old =
        new MessageExchange(
            () -> 1, new KeptMemory(Long.MAX_VALUE), () -> false, () -> rig.monotonicNanos);
    rig.engine.exchange().attachTo((request, onAnswers) -> onAnswers.accept(old.answer(request)));

    rig.follow().lead();
    assertThat(client.run("PUBLISH news a").heard).isEmpty();
    rig.advance(1000);
    rig.drainLoop();

    assertThat(client.heard).hasSize(1);
  }

  /** The leader confirms or commits the commands, but applies them only as a follower. */
  private void sendWhileLeadershipMoves(String... commands) {
    rig.isApplyStuck = true;
    client.run(commands);
    rig.follow();
    rig.isApplyStuck = false;
    rig.settle();
  }

  private ByteBuf largeReplyBehindUnsentMessage() {
    rig.follow();
    client.run("PUBLISH news a", "GET k");
    leader.reply(NoResult.NOT_EXECUTED);
    return leader.replyLarge("+large");
  }

  private SubscriberCounts answer(PubSubRequest request) {
    return rig.engine.exchange().answer(request);
  }

  private static PubSubRequest message(String text) {
    return new PubSubRequest(
        Kind.PUBLISH, null, List.of("news".getBytes(UTF_8), text.getBytes(UTF_8)));
  }
}
