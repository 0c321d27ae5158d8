package heartwood.server.report;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.Caller;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.RedisText;
import heartwood.resp.EncodedReply;
import heartwood.server.command.FakeNode;
import heartwood.server.config.LiveConfig;
import heartwood.server.config.ServerConfig;
import heartwood.testsupport.LogLines;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class IncidentsTest {
  private static final String BY = " (user ada, client job at 127.0.0.1:1)";

  private record Client(String address, String name, String user) implements Caller {}

  private final CommandTable table = new FakeNode().table;
  @AutoClose private final LogLines lines = new LogLines(Stalls.class).withInfo();
  private final List<String> events = new ArrayList<>();
  private Caller caller = new Client("127.0.0.1:1", "job", "ada");
  private long nowMillis = 1_000_000;
  private final InstantSource time = () -> Instant.ofEpochMilli(nowMillis);
  private final CommandObserver observer =
      new CommandObserver(
          new SlowLog(
              new LiveConfig(ServerConfig.defaults(), null), time.withZone(ZoneOffset.UTC)));

  IncidentsTest() throws Exception {}

  @BeforeEach
  void listen() {
    observer.incidents().attachTo("n1", (kind, text) -> events.add(text));
  }

  @AfterEach
  void everyEventCanBeShownWithoutItsClient() {
    assertThat(events)
        .map(ClientDetails::removeFrom)
        .noneMatch(text -> text.matches(".*(\\bada\\b|\\bjob\\b|127\\.0|probe:1).*"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          took 9 ms (user a), client (b) at [::1]:7), the longest | took 9 ms, the longest
          is blocked by EVAL (user a, client /tmp/s:0). Others wait. | is blocked by EVAL. Others wait.
          ran FLUSHALL (user a, client cut)off at 10.0 | ran FLUSHALL
          User a(1) flushed 2 keys (revision @7) | A user flushed 2 keys (revision @7)
          No password. It has refused 10.0.0.7. | No password. It has refused a client.
          """)
  void onlyTheClientIsRemovedFromAText(String text, String rest) {
    assertThat(ClientDetails.removeFrom(text)).isEqualTo(rest);
  }

  @Test
  void firstStallAndAWorseOneAreReportedAtOnceAndTheOthersAfterAMinute() {
    for (int millis : new int[] {600, 3900, 700, 900, 800}) {
      run("eval", millis, null, "body");
    }
    assertThat(events).hasSize(2);

    passAMinute();
    passAMinute();

    assertThat(events)
        .containsExactly(
            "n1 stalled: EVAL took 600 ms" + BY,
            "n1 stalled: EVAL took 3,900 ms" + BY,
            "n1 stalled: EVAL took 900 ms"
                + BY
                + ", the longest of 3 that took 2,400 ms of the last minute");
  }

  @Test
  void slowCommandsAreAStallOnlyIfTheyTakeATenthOfTheTime() {
    run("keys", 400, null, "*");
    passAMinute();
    assertThat(events).isEmpty();

    for (int i = 0; i < 3000; i++) {
      run("keys", 20, null, "*");
    }
    passAMinute();

    assertThat(events).hasSize(2).allMatch(text -> text.contains("KEYS took 20 ms" + BY));
  }

  @Test
  void commandInTheBackgroundIsNoStallAndHidesNone() {
    CallRecorder calls = new CallRecorder(observer, table);
    CommandSpec eval = requireNonNull(table.named("eval"));
    calls.onBackground();

    for (long seconds : new long[] {8, 4}) {
      calls.begin(eval, caller);
      calls.end(
          eval, Arguments.of("eval", "body", "0"), caller, 0, seconds * 1_000_000_000, null, 0);
    }

    assertThat(events)
        .containsExactly(
            "n1 ran EVAL for 8,000 ms beside other commands" + BY,
            "n1 stalled: EVAL took 4,000 ms" + BY);
  }

  @Test
  void slowFsyncIsAStallWithoutTheLatencyMonitor() {
    observer.latency().record(LatencyEvents.Event.LOG_FSYNC, 2_000_000_000);

    assertThat(events).containsExactly("n1 stalled: a write to its disk took 2,000 ms");
  }

  @Test
  void longWaitForACheckpointIsAStall() {
    observer.incidents().onCheckpointWait(400_000_000);
    observer.incidents().onCheckpointWait(2_000_000_000);

    assertThat(events).containsExactly("n1 stalled: a wait for a checkpoint took 2,000 ms");
  }

  @Test
  void commandThatDoesNotEndIsReportedOnceWhileItRuns() {
    CallRecorder calls = new CallRecorder(observer, table);
    calls.watchForStalls();
    for (int i = 0; i < 3; i++) {
      calls.begin(requireNonNull(table.named("eval")), caller);
      passAMinute();
      calls.cancel();
      passAMinute();
    }
    assertThat(events).isEmpty();

    calls.begin(requireNonNull(table.named("eval")), caller);
    for (int i = 0; i < 200; i++) {
      nowMillis += 1000;
      observer.incidents().tick();
    }

    assertThat(events).containsExactly("n1 stalled: EVAL was still running after 3,000 ms" + BY);
  }

  @Test
  void retriedScriptIsOneBlockageAlsoWithoutItsClient() {
    StandingWarnings warnings = new StandingWarnings("n1");
    Blockage blockage = observer.incidents().blockage();
    blockage.warnIn(warnings);
    CallRecorder calls = new CallRecorder(observer, table);
    calls.watchForStalls();

    for (int retry = 0; retry < 5; retry++) {
      calls.beginLogged(requireNonNull(table.named("evalsha")));
      calls.onScript(new byte[] {0x1f, 0x2e});
      for (int second = 0; second < 8; second++) {
        passASecond();

        assertThat(warnings.stream()).hasSize(retry > 0 || second >= 3 ? 1 : 0);
      }
      calls.endLogged();
    }
    assertThat(blockage.millis()).isEqualTo(39_000);
    assertThat(warnings.stream().map(NodeReport.Warning::text))
        .containsExactly(
            "n1 is blocked since 1970-01-01T00:16:41Z by EVALSHA in script 1f2e. Other commands wait.");

    passASecond();
    passASecond();

    assertThat(warnings.stream()).isEmpty();
    assertThat(blockage.millis()).isZero();
    assertThat(events)
        .containsExactly(
            "n1 stalled: EVALSHA was still running after 3,000 ms in script 1f2e",
            "n1 was blocked from 1970-01-01T00:16:41Z to 1970-01-01T00:17:20Z");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void manyScriptsOfASecondBlockANodeUnlessItIsIdleBetweenThem(boolean isBackToBack) {
    Blockage blockage = observer.incidents().blockage();
    CallRecorder calls = new CallRecorder(observer, table);
    calls.watchForStalls();

    for (int run = 0; run < 30; run++) {
      calls.beginLogged(requireNonNull(table.named("evalsha")));
      passASecond();
      if (run % 3 == 0) { // One in three runs of 1.3 s spans two ticks.
        passASecond();
      }
      assertThat(blockage.millis() > 0).as("run %d", run).isEqualTo(isBackToBack && run >= 6);
      calls.endLogged();
      if (!isBackToBack) {
        passASecond();
      }
    }
  }

  @Test
  void transactionIsBlamedOnAFunctionOnlyIfThatTakesTheTime() {
    CallRecorder calls = new CallRecorder(observer, table);
    calls.watchForStalls();

    for (boolean hasEnded : new boolean[] {true, false}) {
      calls.begin(requireNonNull(table.named("exec")), caller);
      calls.onFunction("purge", Arguments.of("FCALL", "purge", "0"));
      if (hasEnded) {
        calls.onScriptEnd();
      }
      passAMinute();
      passAMinute();

      calls.cancel();
    }

    assertThat(events)
        .containsExactly(
            "n1 stalled: EXEC was still running after 60,000 ms" + BY,
            "n1 stalled: EXEC was still running after 60,000 ms in function purge" + BY);
  }

  @Test
  void stallThatHasEndedNamesItsScript() {
    CallRecorder calls = new CallRecorder(observer, table);
    calls.watchForStalls();
    CommandSpec eval = requireNonNull(table.named("eval"));

    calls.begin(eval, caller);
    calls.onScript(new byte[] {0x1f});
    calls.onScriptEnd();
    calls.end(eval, Arguments.of("eval", "body", "0"), caller, 0, 900_000_000, null, 0);

    assertThat(events).containsExactly("n1 stalled: EVAL took 900 ms in script 1f" + BY);
  }

  @Test
  void probeWithAWrongPasswordDoesNotHideALockedOutApplication() {
    Refusals refusals = observer.incidents().refusals();
    for (int second = 0; second < 3600; second++) {
      if (second % 10 == 0) {
        refusals.add(Refusal.WRONGPASS, "probe:1", null, "");
      }
      for (int i = 0; i < 20 && second > 1800; i++) {
        refusals.add(Refusal.WRONGPASS, caller);
      }
      passASecond();
    }
    passAMinute();

    String why = " with WRONGPASS: the user or password is wrong, or the user is disabled";
    assertThat(events)
        .containsExactly(
            "n1 began to refuse logins" + why + " (client probe:1)",
            "n1 began to refuse far more logins" + why + BY,
            "n1 refused 36,340 logins with WRONGPASS within 3,600 s, and none since");
  }

  @Test
  void firstUsersOfAClusterAreNoClientsCommand() {
    run("acl|load", 0, null, "first");
    run("acl|load", 0, null, "always");

    assertThat(events).containsExactly("n1 ran ACL LOAD" + BY);
  }

  @Test
  void oddNamesStayShortText() {
    caller = new Client("127.0.0.1:1", "<b>{}%s\"" + "x".repeat(9999), "a\n\u009b");

    run("eval", 600, null, "body");

    assertThat(List.of(events.get(0), lines.all().get(0)))
        .allSatisfy(
            text -> assertThat(text).matches("[ -~]{1,250}").contains("EVAL", "<b>{}%s\"", "a??"));
  }

  @Test
  void periodOfRefusedWritesHasOneBeginningAndOneEnd() {
    run("eval", 0, "OOM", "forged");
    run("set", 0, "WRONGTYPE", "k");
    observer.rejected(table.named("get"), caller, "CLUSTERDOWN a read");
    observer.returned(table.named("set"), caller, "CLUSTERDOWN will be sent again");
    for (int i = 0; i < 1000; i++) {
      observer.rejected(table.named("set"), caller, "MISCONF full");
      nowMillis += 1000;
      observer.incidents().tick();
    }

    observer.incidents().onStop();

    assertThat(events)
        .containsExactly(
            "n1 began to refuse writes with MISCONF: the disk is nearly full",
            "n1 refused 1,000 writes with MISCONF within 1,000 s, and none since");
  }

  @ParameterizedTest
  @ValueSource(strings = {"set", "evalsha"})
  void followerReportsOnlyTheRefusalsThatNoLeaderSees(String name) {
    for (String error : List.of("-MISCONF full\r\n", "-CLUSTERDOWN not executed\r\n")) {
      EncodedReply reply = new EncodedReply(RedisText.ascii(error), 0, error.length());
      Arguments args = Arguments.of(name, "k", "0");
      observer.forwarded(requireNonNull(table.named(name)), args, caller, 0, reply, 0);
    }
    observer.abandoned(requireNonNull(table.named("get")));
    assertThat(events).isEmpty();

    observer.abandoned(requireNonNull(table.named(name)));

    assertThat(events)
        .containsExactly("n1 began to refuse writes with CLUSTERDOWN: there is no leader");
  }

  @Test
  void floodOfOneCommandHidesNoOther() {
    for (int i = 0; i < 100; i++) {
      run("script|flush", 0, null, "SYNC");
    }
    run("config|set", 0, "ERR", "maxclients 0");
    run("config|set", 0, null, "maxclients 50 REQUIREPASS 1234");
    passAMinute();

    assertThat(events)
        .hasSize(12)
        .endsWith(
            "n1 ran CONFIG SET maxclients 50, requirepass" + BY,
            "n1 ran SCRIPT FLUSH 100 times in a minute. Its log has each call");
  }

  @Test
  void noEventOfAnyCommandHasItsArguments() {
    for (String name : table.describedNames()) {
      if (table.named(name) != null) {
        run(name, 600, null, "marker marker marker marker");
        passAMinute();
      }
    }

    assertThat(events).hasSizeGreaterThan(400).noneMatch(text -> text.contains("marker"));
  }

  @Test
  void burstOfAMissingCommandIsOneReportAndLaterCallsGetOneAnHour() {
    try (LogLines missing = new LogLines(MissingCommands.class)) {
      for (int i = 0; i < 50; i++) {
        observer.unknown(Arguments.of("bf.add", "key", "secret"), caller);
        nowMillis += 100;
        observer.incidents().tick();
      }
      passASecond();
      assertThat(missing.all())
          .containsExactly(
              "missing command node=n1 command=\"BF.ADD\" count=50 client=127.0.0.1:1 name=\"job\" user=ada");

      for (int minute = 0; minute < 119; minute++) {
        observer.unknown(Arguments.of("BF.ADD"), caller);
        passAMinute();
      }

      assertThat(missing.all()).hasSize(2);
      assertThat(events)
          .containsExactly(
              "n1 refused 50 calls of BF.ADD, which Heartwood lacks" + BY,
              "n1 refused 60 more calls of BF.ADD, which Heartwood lacks" + BY);
    }
  }

  @Test
  void missingCommandThatNeverPausesIsReportedAfterTenSeconds() {
    for (int i = 0; i <= 20; i++) {
      observer.unknown(Arguments.of("VADD"), caller);
      observer.incidents().tick();
      nowMillis += 500;
    }

    assertThat(events).containsExactly("n1 refused 21 calls of VADD, which Heartwood lacks" + BY);
  }

  @Test
  void tenMissingCommandsAreReportedAMinuteAndNoneIsLost() {
    MissingNames.ALL.stream()
        .limit(25)
        .forEach(name -> observer.unknown(Arguments.of(name.split(" ", -1)), caller));

    passASecond();
    passASecond();
    assertThat(events).hasSize(10);

    passAMinute();
    passAMinute();
    assertThat(events).hasSize(25).doesNotHaveDuplicates();
  }

  private void run(String name, long millis, @Nullable String error, String words) {
    nowMillis += millis;
    Arguments args = Arguments.of((name + " " + words).split("[| ]", -1));
    observer.ran(requireNonNull(table.named(name)), args, caller, 0, millis * 1_000_000, error, 0);
  }

  private void passASecond() {
    nowMillis += 1000;
    observer.incidents().tick();
  }

  private void passAMinute() {
    nowMillis += 60_000;
    observer.incidents().tick();
  }
}
