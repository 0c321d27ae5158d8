package heartwood.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.once.OnceTokens;
import heartwood.engine.command.settings.SharedSetting;
import heartwood.engine.history.Pins;
import heartwood.engine.version.ClusterVersion;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the entries with the time of the clocks do to deadlines, pins and history. */
class ClockChecksTest {
  private static final long NOON = 1_700_000_000_000L;
  private static final long HOUR = 3_600_000;
  private static final long DAY = 24 * HOUR;
  private static final long YEAR = 365 * DAY;

  private Replica replica = new Replica();
  private long stampMillis = NOON;

  /** In each command, S and MS stand for a deadline in 100 seconds by the clocks. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          SET k v EXAT S                                   | PTTL k
          SET k v PXAT MS                                  | PTTL k
          SET k v EX 100                                   | PTTL k
          GETEX k EXAT S                                   | PTTL k
          MSETEX 1 k v PXAT MS                             | PTTL k
          INCREX k EXAT S                                  | PTTL k
          EXPIREAT k S                                     | PTTL k
          PEXPIREAT k MS NX                                | PTTL k
          HEXPIREAT h S FIELDS 1 f                         | HPTTL h FIELDS 1 f
          HPEXPIREAT h MS FIELDS 1 f                       | HPTTL h FIELDS 1 f
          HEXPIRE h 100 FIELDS 1 f                         | HPTTL h FIELDS 1 f
          HGETEX h EXAT S FIELDS 1 f                       | HPTTL h FIELDS 1 f
          HSETEX h PXAT MS FIELDS 1 f v                    | HPTTL h FIELDS 1 f
          EVAL redis.call('EXPIREAT','k',redis.call('TIME')[1]+100) 0                  | PTTL k
          EVAL redis.call('RESTORE','k',ARGV[1],redis.call('DUMP','k'),'ABSTTL','REPLACE') 0 MS | PTTL k
          """)
  void deadlineGetsItsTtlByTheClocks(String write, String ttl) {
    goAYearAheadAndReturn();
    call("SET k 1");
    call("HSET h f v");
    long deadline = NOON + HOUR + 100_000;

    call(write.replaceAll("\\bMS\\b", "" + deadline).replaceAll("\\bS\\b", "" + deadline / 1000));

    assertThat(call(ttl)).endsWith(":100000");
    assertThat(call(ttl.replace("TTL", "EXPIRETIME"))).endsWith(":" + deadline);
    assertThat(call(ttl.replace("PTTL", "EXPIRETIME"))).endsWith(":" + deadline / 1000);
  }

  @Test
  void deadlineThatTheClocksHavePassedDeletesAndTheLatestOneDoesNotOverflow() {
    goAYearAheadAndReturn();

    call("SET past v PXAT " + (NOON + HOUR));
    call("SET far v PXAT " + Long.MAX_VALUE);

    assertThat(call("EXISTS past")).isEqualTo(":0");
    assertThat(call("EXISTS far")).isEqualTo(":1");
  }

  @Test
  void payloadsAndStreamsHaveTheDatesOfTheClocks() {
    String sha = "EVAL return(redis.sha1hex(redis.call('DUMP',KEYS[1]))) 1 ";
    String fields = "HSETEX h PXAT " + (NOON + DAY) + " FIELDS 1 f v";
    call(fields);
    String onTime = call(sha + "h");
    goAYearAheadAndReturn();
    call(fields);

    call("EVAL redis.call('RESTORE','copy',0,redis.call('DUMP','h')) 0");

    assertThat(call(sha + "h")).isEqualTo(onTime);
    assertThat(call("HPTTL copy FIELDS 1 f")).endsWith(":" + (DAY - HOUR));
    assertThat(call("XADD events * a b")).endsWith((NOON + HOUR) + "-0");
  }

  @Test
  void importReadsTheDeadlineThatItHasWritten() {
    goAYearAheadAndReturn();
    call("SET k v PXAT " + (NOON + DAY));

    assertThat(call("IMPORT READ k")).contains(":" + (NOON + DAY));
  }

  @Test
  void copiedIdempotentIdsHaveTheDatesOfTheClocks() {
    goAYearAheadAndReturn();
    call("XADD source IDMP producer message * a b");
    call("XADD target 5-0 a b");
    String hashes = " pppppppppppppppp iiiiiiiiiiiiiiii";

    call("XCFGSET target IDMP-IDS 7" + hashes + " 5-0 " + (NOON + HOUR));

    assertThat(call("XINFO STREAM source IDMP-IDS 0")).endsWith("" + (NOON + HOUR));
    assertThat(call("XINFO STREAM target IDMP-IDS 0")).endsWith("" + (NOON + HOUR));
  }

  @Test
  void historyFromTheEndOfAJumpHasItsFirstEntry() {
    call("SET k before");
    stampMillis = NOON + YEAR;
    call("SET k ahead");
    check(NOON + YEAR + 60_000, NOON + HOUR);
    call("SET k after");

    assertThat(call("HISTORY k FROM " + (NOON + YEAR)))
        .contains("ahead", "after")
        .isNotEqualTo(call("HISTORY k"));
  }

  @Test
  void offsetSurvivesARestartAndEndsWhenTheClocksHaveCaughtUp() {
    goAYearAheadAndReturn();
    replica.store.checkpoint();
    replica = replica.restarted();
    call("SET k v PXAT " + (NOON + DAY));
    assertThat(call("PTTL k")).isEqualTo(":" + (DAY - HOUR));

    check(stampMillis, stampMillis - 30_000);
    assertThat(replica.state.applied().clockOffset().millis()).isEqualTo(30_000);
    check(stampMillis, stampMillis - 900);
    assertThat(replica.state.applied().clockOffset().millis()).isZero();
    check(stampMillis, stampMillis - 59_000);
    assertThat(replica.state.applied().clockOffset().millis()).isZero();
  }

  @Test
  void gapExtendsOnlyThePinsThatWereAliveBeforeIt() {
    call("SET k 1");
    call("TIMELINE PIN brief now EX 1");
    call("TIMELINE PIN lasting now EX 6410");
    stampMillis += 10_000;
    call("SET k 2");

    check(stampMillis + 3 * DAY, 0);

    // A 64th of the pin's time, and a second, count as running time.
    assertThat(Pins.all(replica.store.read(), stampMillis))
        .extracting(pin -> pin.expiry() - stampMillis)
        .containsExactly(6_400_000L - 101_000);
  }

  @Test
  void checkOnlyMovesTheTimeAtTheVersionOfTheLastRelease() {
    Replica old = new Replica();
    for (Replica each : List.of(replica, old)) {
      each.lead(
          new EntryProposal(
              List.of(each.batch("a SET k 1", "a TIMELINE PIN kept now")),
              0,
              ClusterVersion.FLOOR,
              NOON,
              42,
              outcome -> {}));
    }

    replica.apply(EntryFormat.clockCheck(ClusterVersion.FLOOR, NOON + DAY, NOON), null);
    old.follow(new EntryProposal(List.of(), 0, ClusterVersion.FLOOR, NOON + DAY, 0, ended -> {}));

    assertThat(replica.store.applied().digest()).isEqualTo(old.store.applied().digest());
    assertThat(replica.state.revision()).isEqualTo(old.state.revision());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onceTakesNewTokensAfterAWrongDateAndRunsNoneTwice(boolean changesRetention) {
    String right = "ONCE " + NOON + "-a INCR n";
    String wrong = "ONCE " + (NOON + YEAR) + "-b INCR n";
    call(right);
    check(NOON + YEAR, NOON + YEAR);
    call(wrong);
    if (changesRetention) {
      CommandBatch batch = new CommandBatch();
      SharedSetting setting = SharedSetting.ONCE_RETENTION;
      batch.addWrite(replica.client("a"), setting.commandIn(replica.table), setting.request("20m"));
      replica.lead(Replica.entry(stampMillis, batch));
      assertThat(replica.takeAnswers()).containsExactly("a +OK");
    }
    replica.lead(Replica.sweep(NOON + YEAR + HOUR));
    assertThat(OnceTokens.count(replica.store.read())).isZero();

    check(NOON + YEAR + HOUR, NOON + 300_000);

    assertThat(call("ONCE " + (NOON + 300_000) + "-c INCR n")).isEqualTo(":3");
    assertThat(reply(right)).startsWith("-UNCERTAIN");
    assertThat(reply(wrong)).startsWith("-UNCERTAIN");
    check(stampMillis + YEAR, NOON + YEAR);
    assertThat(reply(wrong)).startsWith("-UNCERTAIN");
  }

  @Test
  void onceRunsNoTokenTwiceThatTheLastReleaseHasSwept() {
    List<String> writes =
        List.of("ONCE " + NOON + "-a INCR n", "ONCE " + (NOON + YEAR) + "-b INCR n");
    leadAtFloor(NOON, 0, replica.batch("a " + writes.get(0)));
    leadAtFloor(NOON + YEAR, 0, replica.batch("a " + writes.get(1)));
    leadAtFloor(NOON + YEAR + HOUR, EntryFormat.SWEEP);
    replica.takeAnswers();

    check(NOON + YEAR + HOUR, NOON + 300_000);

    writes.forEach(write -> assertThat(reply(write)).startsWith("-UNCERTAIN"));
    check(stampMillis + 60_000, NOON + 360_000);
    assertThat(call("ONCE " + (NOON + 360_001) + "-c INCR n")).isEqualTo(":3");
  }

  private void leadAtFloor(long logMillis, int flags, CommandBatch... batches) {
    replica.lead(
        new EntryProposal(
            List.of(batches), flags, ClusterVersion.FLOOR, logMillis, 42, outcome -> {}));
  }

  /** Afterwards, the clocks show an hour after noon. */
  private void goAYearAheadAndReturn() {
    call("SET first 1");
    check(NOON + YEAR, NOON + YEAR);
    call("EVAL return(redis.call('TIME')) 0");
    check(NOON + YEAR + 60_000, NOON + HOUR);
  }

  private void check(long logMillis, long clocksMillis) {
    stampMillis = logMillis;
    replica.apply(EntryFormat.clockCheck(ClusterVersion.LATEST, logMillis, clocksMillis), null);
  }

  private String reply(String command) {
    replica.clockMillis = stampMillis;
    replica.write(stampMillis, "a " + command);
    return replica.takeAnswers().get(0).substring(2);
  }

  private String call(String command) {
    String reply = reply(command);
    assertThat(reply).as(command).doesNotStartWith("-");
    return reply;
  }
}
