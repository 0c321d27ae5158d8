package heartwood.server.dispatch.turns;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.ScriptedClient;
import heartwood.server.replication.StepBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * No user can occupy the log. The budget is small here, so that heavy commands take little time.
 */
class TurnsTest {
  private static final StepBudget BUDGET = new StepBudget(4);
  private static final int CLIENTS = 100;

  /** Counts its runs. With 40,000 rounds it passes the budget, as an endless script does. */
  private static final String BODY =
      "for i=1,tonumber(ARGV[1]) do end return redis.call('INCR','runs')";

  private static final String HEAVY = "40000";

  /** A write whose reply says how many scripts have run before it. */
  private static final String COUNT = "INCRBY runs 0";

  private final DispatchRig rig = new DispatchRig().lead();
  private final List<ScriptedClient> crowd = new ArrayList<>();
  private final ScriptedClient other = rig.proxiedClient();

  private void start() {
    rig.triesScripts = false; // A trial would take a heavy script out of the turns.
    rig.engine.limitSteps(BUDGET);
    rig.ask(other, "ACL SETUSER hog on nopass ~* +@all");
    other.heard.clear();
    for (int i = 0; i < CLIENTS; i++) {
      crowd.add(rig.loggedIn("hog"));
      crowd.get(i).heard.clear();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"new", "cheap", "distinct", "pipeline", "function", "multi", "once"})
  void otherUserWaitsForTwoScriptsAtMostAndSoDoesEveryoneAfterAKill(String form) {
    start();
    if (form.equals("function")) {
      other.sendWords(
          "FUNCTION",
          "LOAD",
          "#!lua name=l\nredis.register_function('f', function(KEYS, ARGV) " + BODY + " end)");
    } else if (form.equals("cheap")) {
      eval(crowd.get(0), "1").send("DEL runs");
    }
    rig.settle();
    rig.isApplyStuck = true;
    for (int i = 0; i < CLIENTS; i++) {
      ScriptedClient client = crowd.get(form.equals("pipeline") ? 0 : i);
      switch (form) {
        case "distinct" -> client.sendWords("EVAL", BODY + " --" + i, "0", HEAVY);
        case "function" -> client.send("FCALL f 0 " + HEAVY);
        case "multi" -> eval(client.send("MULTI"), HEAVY).send("EXEC");
        case "once" ->
            client.sendWords("ONCE", rig.clockMillis + "-" + i, "EVAL", BODY, "0", HEAVY);
        default -> eval(client, HEAVY);
      }
      rig.settle();
    }

    int first = countRuns();
    int second = countRuns();
    crowd.forEach(ScriptedClient::disconnect);
    finish();

    assertThat(first).isBetween(1, 2);
    assertThat(second - first).isBetween(1, 2);
    assertThat(countRuns() - second).isLessThanOrEqualTo(2);
  }

  @Test
  void cheapCommandOfTheSameUserDoesNotWaitForAllScripts() {
    start();
    ScriptedClient same = crowd.remove(0);
    sendHeavyScripts();

    same.send(COUNT);
    applyUntilAnswered(same);

    assertThat(same.heard).containsExactly(":1");
  }

  @Test
  void commandsThatWaitForTheirTurnGoOnlyToTheNextLeader() {
    start();
    sendHeavyScripts();
    countRuns();

    rig.follow();
    finish();
    int forwarded = rig.forwarded().size();
    rig.lead();

    assertThat(forwarded).isPositive();
    assertThat(countRuns() + forwarded).isEqualTo(CLIENTS);
  }

  @Test
  void heavyCommandsOfClientsThatGaveUpAreDropped() {
    start();
    other.runWords("EVAL", "for i=1,400 do redis.call('ZADD','z',i,i) end", "0");
    for (int i = 0; i < CLIENTS; i++) {
      crowd
          .get(i)
          .send("ZUNIONSTORE copy" + i + " 1 z", "SET after" + i + " 1")
          .atNode()
          .onGaveUp();
    }

    finish();

    assertThat(rig.ask(other, "DBSIZE")).as("z, copy0 and after0").isEqualTo(":3");
  }

  @Test
  void halfClosedClientThatGetsRepliesKeepsItsWholePipeline() {
    start();
    ScriptedClient second = rig.proxiedClient();
    eval(eval(other, HEAVY), HEAVY).atNode().onGaveUp();
    eval(second.send("SET a 1"), HEAVY).atNode().onGaveUp();

    finish();

    assertThat(other.heard).hasSize(2);
    assertThat(second.heard).hasSize(2);
  }

  @Test
  void clientThatHasLeftKeepsItsCheapWrites() {
    start();
    ScriptedClient same = crowd.remove(0);
    ScriptedClient stranger = rig.proxiedClient();
    sendHeavyScripts();
    for (int i = 0; i < 500; i++) {
      same.send("APPEND text x");
    }
    stranger.sendWords("EVAL", "redis.call('APPEND','text','y')", "0");

    crowd.addAll(List.of(same, stranger));
    crowd.forEach(ScriptedClient::disconnect);
    finish();

    assertThat(rig.ask(other, "STRLEN text")).isEqualTo(":501");
  }

  @ParameterizedTest
  @CsvSource({"unnoticed,hog", "gave up,hog", "gave up,default", "killed,hog", "killed,default"})
  @Tag("long")
  void abandonedWriteDoesNotOverwriteALaterOne(String departure, String laterUser) {
    start();
    ScriptedClient later = laterUser.equals("hog") ? crowd.remove(0) : other;
    ScriptedClient departed = crowd.remove(0);
    sendHeavyScripts();
    departed.run("SET other 1", "SET k old");
    if (departure.equals("killed")) {
      departed.disconnect();
    } else if (departure.equals("gave up")) {
      departed.atNode().onGaveUp();
    }

    later.run("SET k new");
    finish();

    assertThat(rig.ask(other, "MGET other k")).isEqualTo("*2 $1 1 $3 new");
  }

  @Test
  @Tag("long")
  void abandonedWritesOfSeveralRoundsAllRunBeforeALaterOne() {
    start();
    rig.engine.limitSteps(new StepBudget(5)); // With less, even the shortest script is costly.
    IntStream.range(0, 2 * CLIENTS).forEach(i -> crowd.add(rig.loggedIn("hog")));
    crowd.forEach(client -> eval(client, "10").send("DEL runs"));
    rig.settle();
    rig.isApplyStuck = true;
    long index = rig.log.lastIndex();
    crowd.forEach(client -> eval(eval(eval(eval(client, "1"), "1"), "1"), "1"));
    rig.settle();
    crowd.forEach(ScriptedClient::disconnect);

    assertThat(countRuns()).isEqualTo(4 * crowd.size());
    assertThat(rig.log.lastIndex() - index).as("entries").isGreaterThan(3);
  }

  @Test
  void pipelineOfDistinctHeavyScriptsLetsItsUsersOtherClientsPass() {
    start();
    rig.isApplyStuck = true;
    for (int i = 0; i < 4; i++) {
      crowd.get(0).sendWords("EVAL", BODY + " --" + i, "0", HEAVY);
    }
    ScriptedClient same = crowd.get(1).send(COUNT);

    applyUntilAnswered(same);

    assertThat(same.heard).containsExactly(":1");
  }

  @Test
  void skippedCommandsRunOnceAndInTheirOrder() {
    start();

    eval(other, HEAVY).send("INCR runs", "GET runs", "PING");
    eval(other, HEAVY).send("GET runs");
    finish();

    assertThat(other.heard).containsExactly(":1", ":2", "$1 2", "+PONG", ":3", "$1 3");
  }

  @Test
  void aCutCountsOnceHoweverManyEntriesItSkips() {
    start();
    rig.isApplyStuck = true;
    eval(other, HEAVY);
    rig.settle();
    other.run("SET a 1");
    finish();

    assertThat(other.heard).containsExactly(":1", "+OK");
    assertThat(rig.engine.counters().cuts.sum()).isEqualTo(1);
  }

  @Test
  void skippedCommandsGoToTheNextLeaderInTheirOrder() {
    start();
    rig.isApplyStuck = true;
    eval(other, HEAVY).run("SET a 1");
    rig.isPeerUp = false;
    other.run("SET a 2");

    rig.followCommitOf(rig.node.core().lastIndex());
    finish();

    assertThat(other.heard).containsExactly(":1");
    assertThat(rig.forwardedRequests()).containsExactly("SET a 1", "SET a 2");
    assertThat(rig.state.isCut()).isFalse();
  }

  @Test
  void skippedWriteOfAClosedLinkIsNotProposedAgain() {
    start();
    ScriptedClient forwarded = rig.proxiedClient();
    forwarded.viaFollower();

    eval(other, HEAVY);
    forwarded.send("SET a 1").breakLink();
    finish();

    assertThat(rig.ask(other, "EXISTS a")).isEqualTo(":0");
  }

  @Test
  void blockedClientIsServedAfterItsRetryWasSkipped() {
    start();
    ScriptedClient worker = rig.proxiedClient().run("BLPOP q 0");

    eval(other, HEAVY).send("LPUSH q a", "LLEN q");
    finish();

    assertThat(worker.heard).containsExactly("*2 $1 q $1 a");
    assertThat(other.heard).containsExactly(":1", ":1", ":0");
  }

  @Test
  void cheapScriptsShareOneEntry() {
    start();
    rig.engine.limitSteps(StepBudget.DEFAULT);
    long before = rig.node.core().lastIndex();

    crowd.forEach(client -> eval(client, "1").send("SET a 1"));
    finish();

    assertThat(rig.node.core().lastIndex()).isEqualTo(before + 1);
    assertThat(countRuns()).isEqualTo(CLIENTS);
  }

  @Test
  void endlessReadOnlyScriptsLeaveTheApplyThread() {
    start();
    rig.areReadersStuck = true;

    crowd.forEach(client -> client.sendWords("EVAL_RO", "while true do end", "0"));
    rig.settle();

    assertThat(rig.ask(other, "SET a 1")).isEqualTo("+OK");
    assertThat(crowd).allMatch(client -> client.heard.isEmpty());
  }

  private static ScriptedClient eval(ScriptedClient client, String rounds) {
    return client.sendWords("EVAL", BODY, "0", rounds);
  }

  private void sendHeavyScripts() {
    rig.isApplyStuck = true;
    crowd.forEach(client -> eval(client, HEAVY));
    rig.settle();
  }

  private int countRuns() {
    other.heard.clear();
    applyUntilAnswered(other.send(COUNT));
    return Integer.parseInt(other.heard.get(0).substring(1));
  }

  private void applyUntilAnswered(ScriptedClient client) {
    for (int i = 0; i < CLIENTS && client.heard.isEmpty(); i++) {
      rig.applyOnce();
      rig.settle();
    }
  }

  private void finish() {
    rig.isApplyStuck = false;
    rig.settle();
  }
}
