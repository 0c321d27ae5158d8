package heartwood.server.dispatch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.pubsub.ChannelKind;
import heartwood.engine.pubsub.Subscriptions;
import heartwood.raft.message.Message.Heartbeat;
import heartwood.raft.message.NodeId;
import heartwood.server.dispatch.client.ErrorReplies;
import heartwood.server.replication.NoResult;
import java.util.Collections;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A follower loses the leader's replies, and answers its clients from its own log. */
class FailoverTest {
  private static final String UNCERTAIN = "-" + ErrorReplies.UNCERTAIN;
  private static final String NOT_EXECUTED = "-" + ErrorReplies.NOT_EXECUTED;
  private static final String NOT_EXECUTED_BESIDE_WRITES =
      NOT_EXECUTED.replace("CLUSTERDOWN ", ErrorReplies.PIPELINE_MAY_HAVE_RUN);

  private final DispatchRig rig = new DispatchRig().lead().follow();
  private final PlayedLeader leader = rig.leader;
  private final ScriptedClient client = rig.proxiedClient();

  private void send(String... commands) {
    client.send(commands);
    rig.settle();
  }

  private void tick() {
    rig.context.tick();
    rig.settle();
  }

  private void beginNextTerm() {
    rig.follow().followNext();
    tick();
  }

  @Test
  void loggedWritesAreAnsweredAndTheOthersAreSentAgainInOrder() {
    send("INCR n", "INCR n", "DECR n", "APPEND n 0");
    leader.commit(0, 1);
    leader.breakLink();
    tick();
    assertThat(client.heard).containsExactly(":1", ":2");

    beginNextTerm();
    leader.welcome();

    assertThat(leader.received()).endsWith("append", "decr", "append");
  }

  @ParameterizedTest
  @CsvSource({"PING, +PONG", "NO SUCH, -ERR unknown", "GET, -ERR wrong number"})
  void localReplyKeepsItsPlaceAndDelaysNoLaterCommand(String command, String reply) {
    send("INCR n", command, "GET n", command, "DECR n");
    assertThat(leader.received()).containsExactly("incr", "get", "decr");
    assertThat(client.heard).isEmpty();

    leader.replyLarge(":1");
    leader.reply(":2", ":3");

    String local = client.heard.get(1);
    assertThat(local).startsWith(reply);
    assertThat(client.heard).containsExactly(":1", local, ":2", local, ":3");
  }

  @ParameterizedTest
  @CsvSource({"PUBLISH", "SPUBLISH"})
  void lostMessageIsUncertainAndNamesTheSetting(String command) {
    send(command + " news a");

    leader.breakLink();

    assertThat(client.lastHeard()).startsWith(UNCERTAIN).contains("publish-uncertain zero");
    assertThat(rig.engine.exchange().uncertain().count()).isEqualTo(1);
  }

  @Test
  void lostMessagesThatReplyZeroFailNoEarlierCommandAndAreNotSentAgain() {
    rig.repliesZeroIfUncertain = true;
    rig.engine
        .exchange()
        .registry()
        .subscribe(new Subscriptions(), ChannelKind.CHANNEL, "news".getBytes(UTF_8));
    send("PUBLISH news a", "INCR n", "PING", "PUBLISH news b", "GET n", "SPUBLISH news c");
    assertThat(leader.received()).hasSize(5);
    leader.breakLink();
    assertThat(client.heard).containsExactly(":0");

    rig.lead();
    tick();
    send("PUBLISH news d");

    assertThat(client.heard).containsExactly(":0", ":1", "+PONG", ":0", "$1 1", ":0", ":1");
    assertThat(rig.engine.exchange().uncertain().count()).isEqualTo(3);
  }

  @Test
  void lostMessageKeepsItsPlaceBetweenCommandsThatTheLogAnswers() {
    rig.repliesZeroIfUncertain = true;
    send("GET n", "PUBLISH news a", "INCR n");
    leader.commit(2);

    leader.breakLink();

    assertThat(client.heard).containsExactly("$-1", ":0", ":1");
  }

  @Test
  void followersSettingAlsoReplacesTheErrorOfADeposedLeaderButNotThatOfAScript() {
    String error = "-UNCERTAIN The leader changed";
    send("PUBLISH news a", "PUBLISH news b", "EVAL script 0");

    leader.reply(error);
    rig.repliesZeroIfUncertain = true;
    leader.reply(error, error);

    assertThat(client.heard).containsExactly(error, ":0", error);
  }

  @Test
  void localRepliesSurviveAFailoverAndTheirCommandsRunOnce() {
    send("INCR n", "SELECT 1", "INCR n", "MULTI", "INCR n", "EXEC", "SELECT 0", "GET n");
    leader.commit(0);

    rig.lead();
    tick();

    assertThat(client.heard)
        .containsExactly(":1", "+OK", ":1", "+OK", "+QUEUED", "*1 :2", "+OK", "$1 1");
  }

  @Test
  void localRepliesDoNotWidenTheWindowOfRepliesWithData() {
    for (int i = 0; i < 20; i++) {
      send("GET k", "PING", "PING", "PING");
    }
    assertThat(leader.received()).hasSize(4);

    leader.reply(":1");

    assertThat(leader.received()).hasSize(6);
  }

  @Test
  void connectionThatIsNeverIdleIsNotDrainedAfterAMegabyte() {
    String write = "SET k " + "v".repeat(100_000);
    send(write);

    for (int sent = 2; sent < 30; sent++) {
      send(write);
      assertThat(leader.received()).hasSize(sent);
      leader.reply("+OK");
    }
  }

  @Test
  void linkToTheNewLeaderOpensWhileAWriteIsStillInDoubt() {
    send("INCR n");
    leader.breakLink();

    rig.node.receive(new NodeId(2), new Heartbeat(rig.node.core().currentTerm() + 1, 0, 0));
    rig.settle();

    assertThat(leader.openedLinks).isEqualTo(2);
    assertThat(leader.received()).containsExactly("incr");
  }

  @Test
  void readBetweenWritesIsAnsweredFromItsPlace() {
    send("INCR n", "GET n", "INCR n", "GET n");
    leader.breakLink();

    leader.commit(0, 2);
    tick();
    leader.welcome();

    assertThat(client.heard).containsExactly(":1", "$1 1", ":2");
    assertThat(leader.received()).containsExactly("incr", "get", "incr", "get", "get");
  }

  @Test
  void followerThatBecomesTheLeaderRunsTheRestItself() {
    send("INCR n", "INCR n", "GET n");
    leader.commit(0);

    rig.lead(); // The link to the old leader stays open and silent.
    tick();

    assertThat(client.heard).containsExactly(":1", ":2", "$1 2");
  }

  @Test
  void writeIsSentToTheSameLeaderAgainOnlyAfterAFence() {
    send("INCR n");
    leader.breakLink();
    leader.welcome();
    tick();
    assertThat(leader.received()).containsExactly("incr", "blocked");

    leader.commit(1);
    tick();

    assertThat(leader.received()).containsExactly("incr", "blocked", "incr");
    assertThat(client.heard).isEmpty();
  }

  @Test
  void missingWriteBeforeALoggedOneIsNotSentAgain() {
    send("INCR n", "DECR n");
    leader.commit(1);
    leader.breakLink();

    beginNextTerm();

    assertThat(client.heard).containsExactly(NOT_EXECUTED_BESIDE_WRITES, ":-1");
  }

  @Test
  void uncertainOfADeposedLeaderDoesNotReachTheClient() {
    send("INCR n", "GET n", "INCR n");
    leader.reply(NoResult.UNCERTAIN);
    leader.reply(NoResult.NOT_EXECUTED);
    leader.reply(NoResult.UNCERTAIN);

    leader.commit(0, 2);
    tick();

    assertThat(client.heard).containsExactly(":1", "$1 1", ":2");
  }

  private void sendForgingScript() {
    String script = "redis.call('incr', 'n') return redis.error_reply(ARGV[1])";
    client.sendWords("EVAL", script, "0", ErrorReplies.NOT_EXECUTED);
    rig.settle();
  }

  @Test
  void scriptThatReturnsNotExecutedIsNotSentAgain() {
    sendForgingScript();

    leader.reply(NOT_EXECUTED);

    assertThat(client.heard).containsExactly(NOT_EXECUTED);
    assertThat(leader.received()).containsExactly("eval");
  }

  @Test
  void writeIsUncertainIfTheLogSaysNothingInTime() {
    send("INCR n");
    leader.breakLink();

    rig.monotonicNanos += TimeUnit.MILLISECONDS.toNanos(rig.leaderWaitMillis);
    tick();

    assertThat(client.heard).containsExactly(UNCERTAIN);
  }

  @Test
  void silentWriteGetsNoReplyFromTheLog() {
    client.state().repliesOff();
    send("INCR n");
    leader.commit(0);

    leader.breakLink();

    assertThat(client.heard).isEmpty();
    assertThat(client.atNode().unansweredCount()).isZero();
  }

  @Test
  void writeWaitsForAReadThatOnlyTheLeaderCanAnswer() {
    send("INCR n", "AT now GET n", "INCR n");
    assertThat(leader.received()).containsExactly("incr", "at");

    leader.reply(":1", "$-1");

    assertThat(leader.received()).containsExactly("incr", "at", "incr");
  }

  @Test
  void readOfVeryManyRowsBetweenWritesIsNotExecuted() {
    send("INCR n", "MGET" + " n".repeat(2000), "INCR n");
    leader.commit(0, 2);

    leader.breakLink();

    assertThat(client.heard).containsExactly(":1", NOT_EXECUTED_BESIDE_WRITES, ":2");
  }

  @Test
  void thousandsOfWritesInDoubtEachGetTheirOwnReply() {
    int count = 3000;
    send(Collections.nCopies(count, "INCR n").toArray(String[]::new));
    leader.breakLink();

    leader.commit(IntStream.range(0, count).toArray());
    tick();

    assertThat(client.heard)
        .isEqualTo(IntStream.rangeClosed(1, count).mapToObj(n -> ":" + n).toList());
  }

  @Test
  void largeReplyDoesNotOvertakeAWriteInDoubt() {
    send("INCR n", "GETDEL k");
    leader.reply(NoResult.UNCERTAIN);

    assertThat(leader.replyLarge("+large").refCnt()).isZero();
    leader.commit(0, 1);
    tick();

    assertThat(client.heard).containsExactly(":1", "-" + ErrorReplies.NO_REPLY_MEMORY);
  }
}
