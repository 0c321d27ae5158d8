package heartwood.server.dispatch.turns;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.ClientPause;
import heartwood.engine.command.script.ScriptThread;
import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.engine.pubsub.NotificationPublisher;
import heartwood.engine.tracking.TrackingOptions;
import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.ScriptedClient;
import heartwood.server.replication.StepBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A long script is tried beside other clients. Here its first cap has 32,768 steps, and the low one
 * 2,048.
 */
class TrialsTest {
  /** Counts its runs, and then loops for its argument, or for as long as a key says. */
  private static final String BODY =
      "local n=redis.call('INCR','runs') for i=1,tonumber(ARGV[1] or redis.call('GET','rounds')) do end return n";

  private static final String LONG = "100000";
  private static final String ENDLESS = "1e99";
  private static final String KILLED =
      "-ERR Script killed by user with SCRIPT KILL... nothing was written";

  private static final String STARVED = "-ERR Script not run";

  private DispatchRig rig = start();
  private ScriptedClient client = rig.proxiedClient();
  private final ScriptedClient other = rig.proxiedClient();

  private static DispatchRig start() {
    DispatchRig rig = new DispatchRig().lead();
    rig.proxiedClient()
        .run("CONFIG SET script-max-steps 4000000", "ACL SETUSER app on nopass ~* +@all")
        .runWords(
            "FUNCTION",
            "LOAD",
            "#!lua name=l\nredis.register_function('f', function(KEYS, ARGV) " + BODY + " end)");
    rig.engine.limitSteps(new StepBudget(4));
    rig.areReadersStuck = true;
    return rig;
  }

  @ParameterizedTest
  @ValueSource(strings = {"eval", "function", "multi", "once", "forwarded", "large", "signed"})
  void longWriteRunsOnceAndInOrderWhileOthersGoOn(String form) {
    send(form, LONG).run("INCRBY runs 100");

    assertThat(other.ask("INCRBY runs 10")).isEqualTo(":10");
    assertThat(results()).isEmpty();
    finish();

    assertThat(results()).containsExactly(form.equals("multi") ? "*1 :11" : ":11", ":111");
  }

  @ParameterizedTest
  @ValueSource(strings = {"eval", "function", "multi", "once", "forwarded", "large", "signed"})
  void killEndsOnlyTheLongWrite(String form) {
    send(form, LONG).run("INCRBY runs 100");
    List<String> kills =
        form.equals("function")
            ? List.of("FUNCTION KILL", "SCRIPT KILL")
            : List.of("SCRIPT KILL", "FUNCTION KILL");

    assertThat(other.ask(kills.get(1))).startsWith("-BUSY").contains(kills.get(0));
    assertThat(other.ask(kills.get(0))).isEqualTo("+OK");
    finish();

    assertThat(results()).containsExactly(KILLED, ":100");
    assertThat(other.ask(kills.get(0))).startsWith("-NOTBUSY");
  }

  @ParameterizedTest
  @ValueSource(strings = {"eval", "function", "multi", "once", "forwarded", "large", "signed"})
  void scriptThatFailsOnlyInTheLogIsRolledBack(String form) {
    other.ask("CONFIG SET rollback-on-error scripts");
    send(form, LONG);

    other.ask("SET runs text");
    finish();

    assertThat(results()).singleElement().asString().contains("not an integer");
    assertThat(rig.engine.counters().rollbacks.sum()).isEqualTo(1);
  }

  @Test
  void scriptThatFailsOnlyInItsTrialIsLogged() {
    other.run("CONFIG SET rollback-on-error scripts", "SET broken 1");
    String script = "redis.call('INCR','runs') for i=1,1e5 do end redis.call('LPUSH','broken',1)";
    client.runWords("EVAL", script, "0");

    other.run("DEL broken");
    finish();

    assertThat(results()).containsExactly("$-1");
    assertThat(other.run("GET runs").lastHeard()).isEqualTo("$1 1");
    assertThat(rig.engine.counters().rollbacks.sum()).isZero();
  }

  @Test
  void longScriptThatIsRolledBackIsNoRunaway() {
    other.ask("CONFIG SET rollback-on-error scripts");
    String script = "redis.call('INCR','runs') for i=1,1e5 do end error('late')";
    client.runWords("EVAL", script, "0");
    assertThat(results()).as("it waits for its trial").isEmpty();
    runOneTrial();

    client.runWords("EVAL", script, "0"); // It has earned a cap, so it needs no second trial.
    client.runWords("EVAL", script, "0");

    assertThat(results()).hasSize(3).allMatch(reply -> reply.contains("late"));
    assertThat(other.ask("EXISTS runs")).isEqualTo(":0");
    assertThat(rig.engine.counters().rollbacks.sum()).isEqualTo(3);
  }

  @Test
  void killThatAnotherNodeHasOvertakenSucceedsToo() {
    send("eval", LONG).run("PING");
    var scripts = rig.engine.observer().incidents().scripts();
    var chosen = scripts.answer(null).get(0);

    assertThat(other.ask("SCRIPT KILL")).isEqualTo("+OK");
    finish();

    assertThat(scripts.tryKill(chosen)).isCompletedWithValue(true);
  }

  @Test
  void endlessLibraryIsTriedToo() {
    client.runWords("FUNCTION", "LOAD", "#!lua name=e\nwhile true do end");

    assertThat(other.ask("FUNCTION KILL")).isEqualTo("+OK");
    finish();
    assertThat(results()).containsExactly(KILLED);
  }

  @Test
  void discardedRunAndTrialLeaveNoTrace() {
    List<Object> events = new ArrayList<>();
    other.ask("CONFIG SET notify-keyspace-events KEA");
    rig.state
        .listeners()
        .onEvents(
            new NotificationPublisher(
                rig.engine.exchange(),
                () -> {
                  events.add("event");
                  return 0;
                },
                ServerConfig.defaults().get(Directives.NOTIFY_KEYSPACE_EVENTS).flags()));
    ScriptedClient cache = rig.proxiedClient().track(TrackingOptions.Mode.READ, false);
    cache.ask("GET runs");
    ScriptedClient worker = rig.proxiedClient().run("BLPOP q 0");
    String script = "redis.call('LPUSH',KEYS[1],1) redis.call('PUBLISH','c',1) " + BODY;

    client.runWords("EVAL", script, "1", "q", ENDLESS);
    finish();

    assertThat(client.lastHeard()).contains("nothing was written", "script-max-steps");

    assertThat(other.ask("DBSIZE")).isEqualTo(":0");
    assertThat(List.<List<?>>of(events, cache.heard, worker.heard)).allMatch(List::isEmpty);
    client.runWords("EVAL", script, "1", "q", LONG);
    assertThat(List.<List<?>>of(events, cache.heard, worker.heard)).noneMatch(List::isEmpty);
  }

  @Test
  void discardedRunTakesNoRevision() {
    long revision = rig.state.revision();

    eval(client, LONG);

    assertThat(rig.state.revision()).as("that of the entry's end").isEqualTo(revision + 1);
  }

  @Test
  void discardedScriptHasALowCapUntilATrialSucceeds() {
    assertThat(eval(other, "10000").heard).hasSize(1);
    eval(client, LONG);

    assertThat(eval(other, "10").heard).as("a short call never waits").hasSize(2);
    assertThat(eval(other, "10000").heard).hasSize(2);
    finish();
    rig.areReadersStuck = true;
    assertThat(eval(other, "10000").heard).hasSize(4);
  }

  @Test
  void scriptThatRunsOutOfMemoryBelowItsCapGetsTheLowOne() {
    for (int i = 0; i < 2; i++) {
      client.runWords("EVAL", "for i=1,1e4 do end string.rep('x',2^32)", "0");
    }

    assertThat(results()).hasSize(1);
    finish();
    assertThat(results()).hasSize(2).containsOnly(client.heard.get(0));
  }

  @Test
  void writeThatHasOutgrownItsTrialIsTriedAgain() {
    other.ask("SET rounds " + LONG);
    client.runWords("EVAL", BODY, "0");
    other.ask("SET rounds 1000000");

    runOneTrial();
    assertThat(results()).isEmpty();
    runOneTrial();
    assertThat(results()).containsExactly(":1");
  }

  @ParameterizedTest
  @CsvSource({"1,20000,0", "4,20000,1", "900,30,1", "1000,30,0", "2000,30,0", "4000,30,1"})
  void scriptsOfATransactionShareACapThatGrowsUpToACeiling(int count, int rounds, int trialCount) {
    client.send("MULTI");
    for (int i = 0; i < count; i++) {
      client.sendWords("EVAL", "for i=1," + rounds + " do end", "0");
    }

    ScriptThread.run(() -> client.run("EXEC"));

    assertThat(rig.readers).hasSize(trialCount);
  }

  @ParameterizedTest
  @ValueSource(strings = {"watch", "off", "short"})
  void someWritesTakeOneEntryAndNoTrial(String reason) {
    if (reason.equals("watch")) {
      client.run("WATCH k");
    }
    rig.triesScripts = !reason.equals("off");
    long index = rig.node.core().lastIndex();

    send("multi", reason.equals("short") ? "10" : LONG);

    assertThat(results()).containsExactly("*1 :1");
    assertThat(rig.node.core().lastIndex()).isEqualTo(index + 1);
  }

  @Test
  void realRunChecksRightsAgain() {
    client = eval(rig.loggedIn("app"), LONG);
    other.run("ACL SETUSER app -incr");

    finish();

    assertThat(client.lastHeard()).contains("permissions");
    assertThat(rig.ask(other, "EXISTS runs")).isEqualTo(":0");
  }

  @ParameterizedTest
  @CsvSource({"left,1", "failed before,0", "killed,0", "fenced,0"})
  void writeSurvivesOnlyAnOrdinaryDeparture(String departure, int runs) {
    if (departure.equals("failed before")) {
      eval(client, ENDLESS);
      runOneTrial();
    }
    send(departure.equals("fenced") ? "forwarded" : "eval", LONG);
    switch (departure) {
      case "fenced" -> client.breakLink();
      case "killed" -> {
        client.state().onKilled();
        client.disconnect();
      }
      default -> client.disconnect();
    }

    rig.tick();
    finish();

    assertThat(other.ask("INCRBY runs 0")).isEqualTo(":" + runs);
    assertThat(rig.dispatcher.isIdle()).isTrue();
  }

  @Test
  void scriptsOfDepartedClientsDoNotPileUp() {
    for (int i = 0; i < 40; i++) {
      eval(rig.proxiedClient(), LONG + "." + i).disconnect();
    }

    eval(rig.loggedIn("app"), LONG).disconnect();

    rig.tick();
    finish();

    assertThat(other.ask("GET runs")).as("32, and that of the other user").isEqualTo("$2 33");
  }

  @Test
  void usersAndScriptsTakeTurns() {
    eval(client, LONG);
    ScriptedClient same = eval(rig.proxiedClient(), LONG);
    other.run("FCALL f 0 " + LONG);
    ScriptedClient stranger = eval(rig.loggedIn("app"), LONG);

    finish();

    assertThat(List.of(client, stranger, other, same))
        .map(ScriptedClient::lastHeard)
        .containsExactly(":1", ":2", ":3", ":4");
  }

  @Test
  void everNewScriptsDoNotStarveAKnownOne() {
    eval(client, LONG);
    eval(other, LONG);

    for (int i = 0; i < 3; i++) {
      rig.proxiedClient().runWords("EVAL", BODY + " --" + i, "0", ENDLESS);
      runOneTrial();
    }

    assertThat(other.heard).containsExactly(":2");
  }

  @Test
  void confirmedKillOutlastsTheTerm() {
    eval(client, LONG).run("SET a 1");
    assertThat(other.ask("SCRIPT KILL")).isEqualTo("+OK");

    rig.follow();
    finish();

    assertThat(results()).containsExactly(KILLED);
    assertThat(rig.forwarded()).containsExactly(client + " set");
  }

  @Test
  void largeWriteOnTrialLeavesMemoryForSmallOnes() {
    rig = DispatchRig.withBacklog(50_000).lead();
    rig.engine.limitSteps(new StepBudget(4));
    rig.areReadersStuck = true;
    client = rig.proxiedClient();

    send("large", LONG);

    assertThat(rig.proxiedClient().ask("SET a 1")).isEqualTo("+OK");
    assertThat(rig.proxiedClient().ask("SET a " + "x".repeat(20_000))).startsWith("-OOM");
  }

  @Test
  void scriptThatFailsWithoutItsCapDropsItsRetries() {
    eval(client, ENDLESS);
    eval(rig.proxiedClient(), LONG).disconnect();
    rig.headroomBytes /= 4;
    rig.tick();

    runOneTrial();
    rig.tick();
    finish();

    assertThat(other.ask("EXISTS runs")).isEqualTo(":0");
  }

  @Test
  void scriptThatHasFailedGivesWay() {
    eval(client, ENDLESS);
    runOneTrial();
    eval(client, LONG);
    other.run("FCALL f 0 " + LONG);

    rig.tick();
    finish();

    assertThat(List.of(other.lastHeard(), client.lastHeard())).containsExactly(":1", ":2");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void writeGoesToTheNextLeader(boolean withSnapshot) {
    eval(client, LONG).run("SET a 1");

    if (withSnapshot) {
      rig.pullSnapshot(100);
      rig.isApplyStuck = false;
      rig.settle();
    } else {
      rig.follow();
    }
    finish();

    assertThat(rig.forwarded()).containsExactly(client + " eval", client + " set");
  }

  @Test
  void pauseHoldsAWriteThatHasPassedItsTrial() {
    eval(client, LONG);
    rig.engine.pause().begin(ClientPause.Mode.WRITE, 1000);

    finish();
    assertThat(other.ask("EXISTS runs")).isEqualTo(":0");
    rig.advance(1000);
    rig.tick();
    assertThat(results()).containsExactly(":1");
  }

  /** The script is endless only for its trial, so it succeeds only if that gives up. */
  @ParameterizedTest
  @CsvSource({"disk,:1", "memory,:1", "garbage,-ERR", "nothing,-ERR"})
  @Tag("long")
  void trialThatLacksDiskOrMemoryIsLoggedWithoutACap(String lack, String reply) {
    other.ask("CONFIG SET script-max-steps 40000000");
    other.ask("SET rounds " + ENDLESS);
    String fill =
        "local t={} for i=1,100 do t[%s]=string.rep('x',%d) end "
            .formatted(lack.equals("garbage") ? "1" : "i", MemoryBounds.LARGE_READ_BYTES / 80);
    client.runWords("EVAL", fill + BODY, "0");
    other.ask("SET rounds " + LONG);
    if (lack.equals("disk")) {
      rig.headroomBytes /= 4;
    } else if (!lack.equals("nothing")) {
      assertThat(rig.replies.newHeapReservation().tryAdd(MemoryBounds.MAX_RESERVED_BYTES)).isTrue();
    }

    rig.tick();
    runOneTrial();

    assertThat(client.lastHeard()).startsWith(reply);
  }

  @ParameterizedTest
  @ValueSource(strings = {"eval", "function", "multi", "forwarded", "large", "signed"})
  void routineScriptIsTriedOnce(String form) {
    send(form, LONG);
    runOneTrial();

    for (String rounds : List.of(LONG, "1", LONG, LONG)) {
      send(form, rounds);
    }

    assertThat(rig.readers).isEmpty();
    assertThat(other.ask("GET runs")).isEqualTo("$1 5");
    assertThat(eval(rig.loggedIn("app"), LONG).heard).doesNotContain(":6");
  }

  /** The highest earned cap has 262,144 steps. It would only delay a longer script's discard. */
  @ParameterizedTest
  @CsvSource({
    "40000,80000,0",
    "40000,140000,1",
    "200000,250000,0",
    "200000,270000,1",
    "300000,40000,1"
  })
  void earnedCapFollowsTheTrialUpToACeiling(String tried, String later, int trialCount) {
    eval(client, tried);
    runOneTrial();

    eval(client, later);

    assertThat(rig.readers).hasSize(trialCount);
  }

  @ParameterizedTest
  @ValueSource(strings = {"discarded", "undone"})
  void earnedCapIsLostAtTheFirstBadRun(String run) {
    String script = "if ARGV[1]=='0' then string.rep('x',2^32) end " + BODY;
    client.runWords("EVAL", script, "0", LONG);
    runOneTrial();
    assertThat(client.runWords("EVAL", script, "0", LONG).lastHeard()).isEqualTo(":2");

    client.runWords("EVAL", script, "0", run.equals("undone") ? "0" : ENDLESS);

    assertThat(other.runWords("EVAL", script, "0", LONG).heard).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({LONG + ",0", "10000,1"})
  void earnedCapLastsForADayAfterTheLastLongCall(String between, int trialCount) {
    eval(client, LONG);
    runOneTrial();

    rig.advance(TimeUnit.HOURS.toMillis(23));
    eval(client, between);
    rig.advance(TimeUnit.HOURS.toMillis(2));
    eval(client, LONG);

    assertThat(rig.readers).hasSize(trialCount);
  }

  @ParameterizedTest
  @ValueSource(strings = {"eval", "function", "multi", "once", "forwarded", "large", "signed"})
  void endlessCallWhoseTrialsStarveRunsWithoutACapOnlyOnce(String form) {
    for (int i = 0; i < 3; i++) {
      rig.advance(1); // ONCE gets another token.
      send(form, ENDLESS);
      starveOneTrial();
    }

    assertThat(results())
        .map(reply -> reply.startsWith(STARVED))
        .containsExactly(false, true, true);
    assertThat(other.ask("EXISTS runs")).isEqualTo(":0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"arguments", "database", "limit", "ten minutes", "passed trial"})
  void starvedCallRunsAgainAfterAChange(String change) {
    other.ask("SET rounds " + ENDLESS);
    client.runWords("EVAL", BODY, "1", "a");
    starveOneTrial();
    other.run("SET rounds 300000", "COPY rounds rounds DB 1");
    client.runWords("EVAL", BODY, "1", "a");
    starveOneTrial();
    assertThat(client.lastHeard()).startsWith(STARVED);

    switch (change) {
      case "database" -> client.run("SELECT 1");
      case "limit" -> other.run("CONFIG SET script-max-steps 5000000");
      case "ten minutes" -> rig.advance(TimeUnit.MINUTES.toMillis(10));
      case "passed trial" -> {
        client.runWords("EVAL", BODY, "1", "a").run("DEL runs");
        runOneTrial();
      }
      default -> {}
    }
    client.runWords("EVAL", BODY, "1", change.equals("arguments") ? "b" : "a");
    starveOneTrial();

    assertThat(client.lastHeard()).isEqualTo(":1");
  }

  @Test
  void correctScriptWhoseTrialsStarveRecoversFromAKill() {
    eval(client, LONG);
    other.ask("SCRIPT KILL");
    runOneTrial();

    eval(client, LONG);
    starveOneTrial();
    assertThat(eval(client, LONG).heard).containsExactly(KILLED, ":1", ":2");

    eval(client, "300000").disconnect();
    starveOneTrial();
    assertThat(other.ask("GET runs")).isEqualTo("$1 3");
  }

  @Test
  void killEndsAllWaitingCallsWithTheSameUserScriptAndArguments() {
    List<ScriptedClient> same =
        List.of(client, rig.proxiedClient(), rig.proxiedClient().viaFollower());
    same.forEach(each -> eval(each, LONG).run("SET a 1"));
    eval(rig.proxiedClient(), "100001");
    eval(rig.loggedIn("app"), LONG);
    rig.proxiedClient().run("FCALL f 0 " + LONG);

    assertThat(other.ask("SCRIPT KILL")).isEqualTo("+OK");
    finish();

    assertThat(same).allSatisfy(each -> assertThat(each.heard).containsExactly(KILLED, "+OK"));
    assertThat(other.ask("GET runs")).isEqualTo("$1 3");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void killReachesTheSameCallsAfterItsClientOrItsTermHasGone(boolean endsTerm) {
    eval(client, LONG);
    ScriptedClient same = eval(rig.proxiedClient(), LONG);
    other.ask("SCRIPT KILL");

    if (endsTerm) {
      rig.follow();
    } else {
      client.state().onKilled();
      client.disconnect();
      rig.tick();
    }
    finish();

    assertThat(same.heard).containsExactly(KILLED);
  }

  @Test
  void nextTrialWaitsForATriedWriteThatACutHasSkipped() {
    other.ask("SET rounds " + ENDLESS);
    client.runWords("EVAL", "redis.call('SET','rounds',1) " + BODY, "0", LONG);
    ScriptedClient next = rig.loggedIn("app").runWords("EVAL", BODY, "0");
    rig.isApplyStuck = true;
    for (int i = 0; i < 2; i++) {
      rig.proxiedClient().runWords("EVAL", "for i=1,1e5 do end --" + i, "0");
    }
    runOneTrial();

    rig.isApplyStuck = false;
    finish();

    assertThat(next.lastHeard()).isEqualTo(":2");
  }

  private void starveOneTrial() {
    rig.headroomBytes /= 4;
    rig.tick();
    rig.headroomBytes *= 4;
    runOneTrial();
  }

  private ScriptedClient send(String form, String rounds) {
    return switch (form) {
      case "function" -> client.run("FCALL f 0 " + rounds);
      case "multi" -> eval(client.send("MULTI"), rounds).run("EXEC");
      case "once" -> client.runWords("ONCE", rig.clockMillis + "-1", "EVAL", BODY, "0", rounds);
      case "forwarded" -> eval(client.viaFollower(), rounds);
      case "large" -> client.runWords("EVAL", BODY, "0", rounds, "x".repeat(100_000));
      case "signed" -> eval(client.track(TrackingOptions.Mode.READ, true), rounds);
      default -> eval(client, rounds);
    };
  }

  private static ScriptedClient eval(ScriptedClient sender, String rounds) {
    return sender.runWords("EVAL", BODY, "0", rounds);
  }

  private List<String> results() {
    return client.heard.stream().filter(reply -> !reply.startsWith("+")).toList();
  }

  private void runOneTrial() {
    rig.readers.removeFirst().run();
    rig.settle();
  }

  private void finish() {
    rig.areReadersStuck = false;
    rig.settle();
  }
}
