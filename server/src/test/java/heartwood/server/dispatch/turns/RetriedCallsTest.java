package heartwood.server.dispatch.turns;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.keyspace.job.JobLimits;
import heartwood.resp.RespVersion;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.ScriptedClient;
import heartwood.server.replication.StepBudget;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client times out, closes, and sends a long call again. Here the first cap has 32,768 steps. */
class RetriedCallsTest {
  private static final String SCRIPT =
      "local n=redis.call('INCR','runs') for i=1,1e5 do end return n";
  private static final String REFUSED = "-UNCERTAIN";
  private static final String FIELD = "f".repeat(65);
  private static final String REWIND = "REWIND big TO ~1";

  private final DispatchRig rig = new DispatchRig().lead();
  private final ScriptedClient other = rig.proxiedClient();

  RetriedCallsTest() {
    other.ask("ACL SETUSER app on nopass ~* +@all");
    rig.engine.limitSteps(new StepBudget(4));
    rig.areReadersStuck = true;
  }

  // ---- During the trial ----

  @ParameterizedTest
  @ValueSource(strings = {"eval", "forwarded", "multi", "large", "evalsha"})
  void retryReplacesACallOnTrialAndInheritsThatTrial(String form) {
    for (int i = 0; i < 3; i++) {
      call(form).disconnect();
    }
    ScriptedClient retry = call(form);

    runOneTrial();

    assertThat(retry.lastHeard()).endsWith(":1");
    assertThat(rig.readers).isEmpty();
    assertThat(runs()).isEqualTo(1);
    assertThat(rig.dispatcher.isIdle()).isTrue();
  }

  @Test
  void callThatHasTimedOutWithAHalfCloseIsReplacedToo() {
    ScriptedClient first = call();
    for (int i = 0; i < 4; i++) {
      rig.elapse(100);
    }
    first.socket.abandon();

    assertThat(finish(call()).heard).containsExactly(":1");
    assertThat(runs()).isEqualTo(1);
    assertThat(first.socket.isOpen()).isFalse();
  }

  @Test
  void retryKeepsItsOwnProtocol() {
    String script = SCRIPT.replace("return n", "return nil");
    rig.proxiedClient().runWords("EVAL", script, "0").disconnect();
    ScriptedClient retry = rig.proxiedClient();
    retry.state().version(RespVersion.RESP3);

    finish(retry.runWords("EVAL", script, "0"));

    assertThat(retry.heard).containsExactly("_");
    assertThat(runs()).isEqualTo(1);
  }

  @Test
  void closeThatTheLeaderLearnsJustAfterTheRetryCountsToo() {
    ScriptedClient first = call();
    rig.isApplyStuck = true;
    ScriptedClient retry = call();
    first.disconnect();

    assertThat(finish(retry).heard).containsExactly(":1");
    assertThat(runs()).isEqualTo(1);
  }

  @Test
  void retryInAPipelineIsRefusedInItsPlace() {
    call().disconnect();
    ScriptedClient retry = rig.proxiedClient().send("SET a 1").sendWords("EVAL", SCRIPT, "0");

    finish(retry.run("GET a"));

    assertThat(retry.heard).map(RetriedCallsTest::word).containsExactly("+OK", REFUSED, "$1");
    assertThat(runs()).isEqualTo(1);
    assertThat(finish(call()).heard).as("only the first retry is refused").containsExactly(":2");
  }

  @Test
  void callWithAnotherPendingCommandIsNotReplaced() {
    call().run("INCRBY runs 10").disconnect();

    assertThat(finish(call()).lastHeard()).startsWith(REFUSED);
    assertThat(runs()).isEqualTo(11);
  }

  @ParameterizedTest
  @ValueSource(strings = {"connected", "user", "database", "argument", "token"})
  void differentCallsAreNotJoined(String difference) {
    ScriptedClient first = difference.equals("token") ? once("a") : call();
    if (!difference.equals("connected")) {
      first.disconnect();
    }

    ScriptedClient second =
        switch (difference) {
          case "user" -> rig.loggedIn("app").runWords("EVAL", SCRIPT, "0");
          case "database" -> rig.proxiedClient().run("SELECT 1").runWords("EVAL", SCRIPT, "0");
          case "argument" -> rig.proxiedClient().runWords("EVAL", SCRIPT, "0", "x");
          case "token" -> once("b");
          default -> call();
        };

    assertThat(finish(second).lastHeard()).startsWith(":");
    assertThat(runs()).isEqualTo(difference.equals("database") ? 1 : 2);
  }

  @Test
  void callThatItsFollowerSendsAgainAfterABrokenLinkRuns() {
    call("forwarded").run("INCRBY runs 10").breakLink();

    assertThat(finish(call("forwarded")).heard).containsExactly(":1");
    assertThat(runs()).isEqualTo(1);
  }

  // ---- During the real run, and after it ----

  @ParameterizedTest
  @ValueSource(strings = {"after a trial", "earned cap", "without trials"})
  void retriesDuringTheRealRunDoNotRun(String how) {
    if (how.equals("earned cap")) {
      call();
      runOneTrial();
      other.ask("DEL runs");
    }
    rig.triesScripts = !how.equals("without trials");
    rig.isApplyStuck = !how.equals("after a trial");
    ScriptedClient first = call();
    if (how.equals("after a trial")) {
      rig.isApplyStuck = true;
      runOneTrial();
    }
    first.disconnect();
    call().disconnect();

    assertThat(finish(call()).lastHeard()).startsWith(REFUSED);
    assertThat(runs()).isEqualTo(1);
  }

  @Test
  void onlyTheFirstRetryAfterAnUndeliveredReplyIsRefused() {
    leaveUnanswered();
    rig.advance(9_000);

    assertThat(finish(call()).lastHeard()).startsWith(REFUSED);
    assertThat(finish(call()).heard).containsExactly(":2");
  }

  @Test
  void refusalThatReachesNoClientDoesNotCount() {
    leaveUnanswered();
    rig.isApplyStuck = true;
    ScriptedClient retry = call();
    retry.disconnect();
    finish(retry);

    assertThat(finish(call()).lastHeard()).startsWith(REFUSED);
    assertThat(runs()).isEqualTo(1);
  }

  @Test
  void sameCallRunsTenSecondsLater() {
    leaveUnanswered();

    rig.advance(10_000);

    assertThat(finish(call()).heard).containsExactly(":2");
  }

  @Test
  void clientThatLeavesWithItsReplyMayCallAgainAtOnce() {
    for (int run = 1; run <= 3; run++) {
      ScriptedClient client = finish(call());
      assertThat(client.heard).containsExactly(":" + run);
      client.disconnect();
    }
  }

  @Test
  void retryWithTheSameTokenGetsTheFirstReply() {
    once("a").disconnect();
    finish(other);

    assertThat(finish(once("a")).heard).containsExactly(":1");
  }

  @Test
  void shortScriptsOfClientsThatDoNotWaitAllRun() {
    rig.isApplyStuck = true;
    for (int i = 0; i < 3; i++) {
      rig.proxiedClient().run("EVAL redis.call('INCR','runs') 0").disconnect();
    }
    finish(other).ask("EVAL redis.call('INCR','runs') 0");

    assertThat(runs()).isEqualTo(4);
  }

  // ---- Sliced commands ----

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 100})
  void retriedRewindDoesNotUndoItself(int appliedSlices) {
    fillTwice();
    rig.isApplyStuck = true;
    rig.proxiedClient().run(REWIND).disconnect();
    for (int i = 0; i < appliedSlices; i++) {
      rig.applyOnce();
      rig.settle();
    }

    assertThat(finish(rig.proxiedClient().run(REWIND)).lastHeard()).startsWith(REFUSED);
    assertThat(other.ask("HGET big " + FIELD + 0)).isEqualTo("$3 old");

    other.ask(REWIND);
    assertThat(other.ask("HGET big " + FIELD + 0)).isEqualTo("$3 new");
  }

  @Test
  void rewindThatWasAnsweredMayBeRepeated() {
    fillTwice();
    rig.proxiedClient().run(REWIND).disconnect();

    other.ask(REWIND);

    assertThat(other.ask("HGET big " + FIELD + 0)).isEqualTo("$3 new");
  }

  @Test
  void dryRunMayBeRepeated() {
    fillTwice();
    rig.isApplyStuck = true;
    rig.proxiedClient().run(REWIND + " DRYRUN").disconnect();

    assertThat(finish(other.run(REWIND + " DRYRUN")).lastHeard()).doesNotStartWith("-");
  }

  private void fillTwice() {
    rig.engine.limitJobs(new JobLimits(400, 60_000));
    for (String value : List.of("old", "new")) {
      StringBuilder command = new StringBuilder("HSET big");
      for (int i = 0; i < 20; i++) {
        command.append(' ').append(FIELD).append(i).append(' ').append(value);
      }
      other.ask(command.toString());
    }
  }

  private ScriptedClient call() {
    return call("eval");
  }

  private ScriptedClient call(String form) {
    ScriptedClient client = rig.proxiedClient();
    return switch (form) {
      case "forwarded" -> client.viaFollower().runWords("EVAL", SCRIPT, "0");
      case "multi" -> client.send("MULTI").sendWords("EVAL", SCRIPT, "0").run("EXEC");
      case "large" -> client.runWords("EVAL", SCRIPT, "0", "x".repeat(100_000));
      case "evalsha" -> {
        String sha1 = client.runWords("SCRIPT", "LOAD", SCRIPT).lastHeard().substring(4);
        yield client.run("EVALSHA " + sha1 + " 0");
      }
      default -> client.runWords("EVAL", SCRIPT, "0");
    };
  }

  private ScriptedClient once(String token) {
    return rig.proxiedClient().runWords("ONCE", rig.clockMillis + "-" + token, "EVAL", SCRIPT, "0");
  }

  private void leaveUnanswered() {
    call().disconnect();
    runOneTrial();
    rig.tick();
    assertThat(runs()).isEqualTo(1);
  }

  private void runOneTrial() {
    rig.readers.removeFirst().run();
    rig.settle();
  }

  private ScriptedClient finish(ScriptedClient client) {
    rig.isApplyStuck = false;
    rig.areReadersStuck = false;
    rig.tick(2);
    return client;
  }

  private int runs() {
    return Integer.parseInt(other.ask("INCRBY runs 0").substring(1));
  }

  private static String word(String reply) {
    return reply.split(" ", 2)[0];
  }
}
