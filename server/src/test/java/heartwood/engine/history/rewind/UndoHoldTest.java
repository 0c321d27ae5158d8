package heartwood.engine.history.rewind;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.history.Pins;
import heartwood.engine.keyspace.job.JobLimits;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.OldCluster;
import heartwood.server.dispatch.ScriptedClient;
import heartwood.server.space.StateSpace;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * An unfinished undo holds its moment, and its preview says whether it fits. A retention of one
 * second stands for every limit that would move the horizon.
 */
class UndoHoldTest {
  private static final int KEYS = 6;
  private static final long MB = 1 << 20;

  private final DispatchRig rig = new DispatchRig().lead();
  private final ScriptedClient client = rig.proxiedClient();
  private String moment = "";
  private String interval = "";

  @ParameterizedTest
  @ValueSource(
      strings = {"DB %s", "MATCH k* %s", "MATCH * %s ONCONFLICT merge", "DB %s BY default"})
  void pagesHoldTheirMomentUntilTheLastOne(String form) {
    flush("v");
    call("TIMELINE SET history-retention 1s");
    String rewind = "REWIND " + form.formatted(interval) + " COUNT 2 CURSOR ";

    for (String cursor = cursorOf(call(rewind + 0)); !cursor.equals("0"); ) {
      assertThat(holds()).hasSize(1);
      pass(59);
      cursor = cursorOf(call(rewind + cursor));
    }

    assertThat(call("DBSIZE")).isEqualTo(":" + KEYS);
    assertThat(holds()).isEmpty();
    pass(1);
    assertThat(call("AT " + moment + " DBSIZE")).startsWith("-COMPACTED");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void holdEndsAfterAnHourOrByUnpin(boolean isUnpinned) {
    flush("v");
    call("REWIND DB " + interval + " COUNT 2");
    call("TIMELINE SET history-retention 1s");

    if (isUnpinned) {
      assertThat(call("TIMELINE UNPIN " + holds().get(0))).isEqualTo(":1");
    }
    pass(isUnpinned ? 1 : 61);

    assertThat(call("TIMELINE PINS")).isEqualTo("*0");
    assertThat(call("AT " + moment + " DBSIZE")).startsWith("-COMPACTED");
  }

  @Test
  void refusedFirstPageHoldsItsMomentButARepeatedRefusalRenewsNothing() {
    flush("v");
    rig.refusalOfQuota = "OOM over the quota";

    String refusal = call("REWIND DB " + interval);
    call("TIMELINE SET history-retention 1s");
    pass(59);

    assertThat(refusal)
        .startsWith("-OOM command not allowed when data and history are larger than")
        .contains("until 2023-11-14T23:13:20Z")
        .endsWith("TIMELINE UNPIN undo-" + moment.substring(1) + "-db0");
    assertThat(call("REWIND DB " + interval)).isEqualTo(refusal);
    assertThat(call("DBSIZE")).isEqualTo(":0");
    rig.refusalOfQuota = null;
    assertThat(call("REWIND DB " + interval)).startsWith("*3 :" + KEYS);
    assertThat(holds()).isEmpty();
  }

  @Test
  void previewWorksAboveTheQuotaAndHoldsNothing() {
    rig.engine.limitJobs(new JobLimits(1000, 60_000));
    flush("v".repeat(20_000));
    call("REWIND DB " + interval);
    rig.refusalOfQuota = "OOM over the quota";

    assertThat(call("REWIND DB " + interval + " COUNT 2 WITHKEYS DRYRUN")).contains("unchanged");
    assertThat(holds()).isEmpty();
  }

  @Test
  void fullDiskRefusesAPageWithoutLoggingIt() {
    flush("v");
    rig.refusalOfQuota = "OOM over the quota";
    rig.refusalOfData = "MISCONF full";

    assertThat(call("REWIND DB " + interval)).isEqualTo("-MISCONF full");
    assertThat(holds()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"k0 TO %s", "k0 TO %s AS copy"})
  void namedKeyKeepsItsMomentAfterARefusedSlice(String form) {
    rig.engine.limitJobs(new JobLimits(1000, 60_000));
    flush("v".repeat(50_000));
    String rewind = "REWIND " + form.formatted(moment);
    client.heard.clear();
    client.send(rewind);
    rig.applyOnce();
    rig.refusalOfQuota = "OOM over the quota";
    rig.isApplyStuck = false;
    rig.settle();
    assertThat(client.heard).containsExactly("-OOM over the quota");

    call("TIMELINE SET history-retention 1s");
    pass(59);
    rig.refusalOfQuota = null;

    assertThat(call(rewind)).contains("restored");
    assertThat(holds()).isEmpty();
  }

  @Test
  void underAQuotaTheHoldPassesToTheNextDatabaseOfAFlush() {
    call("CONFIG SET max-data-bytes 1gb");
    rig.ask(client, "SELECT 3", "SET other v", "SELECT 0");
    flush("v");

    call("REWIND DB " + interval);
    assertThat(holds()).containsExactly("undo-" + moment.substring(1) + "-db3");

    rig.ask(client, "SELECT 3", "REWIND DB " + interval);
    assertThat(holds()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"cache-databases 1", "cache-keys page:*", "history-exclude-pattern page:*"})
  void holdSkipsADatabaseWhoseKeysNoUndoCanRestore(String setting) {
    call("CONFIG SET max-data-bytes 1gb");
    call("CONFIG SET " + setting);
    rig.ask(client, "SELECT 1", "SET page:1 v", "SELECT 3", "SET other v", "SELECT 0");
    flush("v");

    call("REWIND DB " + interval);

    assertThat(holds()).containsExactly("undo-" + moment.substring(1) + "-db3");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "EXCLUDE k[0-4]",
        "BY other",
        "CLIENT other",
        "ADDRESS 10.0.0.9",
        "COMMAND del",
        "ONLYREWOUND"
      })
  void undoOfAPartLeavesTheHoldOfTheWhole(String part) {
    flush("v");
    call("REWIND DB " + interval + " COUNT 2");
    List<String> holds = holds();

    sendAllPages("REWIND DB " + interval + " " + part);

    assertThat(holds()).hasSize(1).isEqualTo(holds);
  }

  @Test
  void resumedUndoMayHaveAnotherPolicyAndItsSelectorsInAnotherOrder() {
    flush("v");
    call("REWIND DB " + interval + " BY default EXCLUDE a COUNT 2");
    assertThat(holds()).hasSize(1);

    sendAllPages("REWIND MATCH * " + interval + " ONCONFLICT keep exclude a by default");

    assertThat(holds()).isEmpty();
  }

  @Test
  void holdPassesOnOnlyIfTheUndoSelectsTheFlush() {
    call("CONFIG SET max-data-bytes 1gb");
    rig.ask(client, "SELECT 3", "SET other v", "SELECT 0");
    flush("v");

    sendAllPages("REWIND DB " + interval + " COMMAND del");
    sendAllPages("REWIND DB TO " + moment + " UNTIL " + moment + " ONCONFLICT keep");
    assertThat(holds()).isEmpty();

    sendAllPages("REWIND DB " + interval + " COMMAND flushall");
    assertThat(holds()).singleElement().asString().contains("-db3");
    call("SELECT 3");
    sendAllPages("REWIND DB " + interval + " COMMAND flushall");
    assertThat(holds()).isEmpty();
  }

  @Test
  void holdsAreBoundedAndLeaveEveryPinToUsers() {
    flush("v");
    for (int i = 0; i <= Pins.MAX_HOLDS; i++) {
      call("REWIND MATCH [k" + i + "]* " + interval + " COUNT 1");
    }
    assertThat(holds()).hasSize(Pins.MAX_HOLDS);

    for (int i = 0; i < Pins.MAX_PINS; i++) {
      assertThat(call("TIMELINE PIN p" + i + " now")).startsWith("*5");
    }
    assertThat(call("TIMELINE PIN last now")).startsWith("-ERR there are");
  }

  @Test
  void undoLeavesAUsersPinOfTheSameNameAlone() {
    flush("v");
    call("TIMELINE PIN undo-" + moment.substring(1) + "-db0 " + moment);
    String pins = call("TIMELINE PINS");

    call("REWIND DB " + interval + " COUNT 2");
    call("REWIND DB " + interval);

    assertThat(call("TIMELINE PINS")).isEqualTo(pins);
  }

  @Test
  void version10HasNoHolds() {
    OldCluster old = new OldCluster(10);
    old.ask("MSET a 1 b 2 c 3 d 4 e 5 f 6");
    String to = "TO @" + old.rig.state.revision();
    old.ask("FLUSHALL");
    String rewind = "REWIND DB " + to + " UNTIL @" + old.rig.state.revision();

    assertThat(cursorOf(old.ask(rewind + " COUNT 2"))).isNotEqualTo("0");
    assertThat(old.ask(rewind + " SPACE 0 DRYRUN")).isEqualTo("-ERR syntax error");
    assertThat(Pins.holds(old.rig.state.store().read(), old.rig.clockMillis)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {1000, 256 << 10})
  void previewAddsUpItsPagesAndNamesWhatIsTooSmall(int sliceBytes) {
    rig.engine.limitJobs(new JobLimits(sliceBytes, 60_000));
    flush("v".repeat(500_000));
    String preview = "REWIND DB " + interval + " ONCONFLICT keep DRYRUN SPACE ";
    call("CONFIG SET history-max-bytes 10gb");
    measure(1000 * MB);
    String[] reply = call(preview + 0).split(" ", -1);
    assertThat(Long.parseLong(reply[reply.length - 2].substring(1)))
        .isBetween(3_000_000L, 3_300_000L);
    assertThat(reply[reply.length - 1]).isEqualTo("$-1");

    call("CONFIG SET max-data-bytes 110mb");
    assertThat(call(preview + 0)).doesNotContain("fit");
    assertThat(call(preview + 10 * MB))
        .containsPattern("needs about 13 MB, and max-data-bytes leaves [4-9] MB")
        .containsPattern("CONFIG SET max-data-bytes 1[45].mb$");

    measure(101 * MB);
    assertThat(call(preview + 10 * MB)).contains("the leader's disk leaves", "Enlarge the disks");
  }

  @Test
  void previewCountsOnOlderHistoryToGiveWayWhateverTheRetention() {
    call("CONFIG SET history-retention 7d");
    call("SET old " + "v".repeat(5_000_000));
    call("DEL old");
    flush("v".repeat(100_000));
    rig.state.store().checkpoint();
    call("CONFIG SET max-data-bytes 200mb");
    measure(1000 * MB);
    call("CONFIG SET max-data-bytes " + rig.state.spaceLimiter().use().usedBytes());

    assertThat(call("REWIND DB " + interval + " DRYRUN SPACE 0")).endsWith("$-1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void previewMeasuresAListThatGrewAfterTheMoment(boolean requeues) {
    call("RPUSH q first");
    String to = "TO @" + rig.state.revision();
    call("RPUSH q " + "v".repeat(500_000));
    call("DEL q");
    String until = " UNTIL @" + rig.state.revision();
    if (requeues) {
      call("RPUSH q new");
    }
    measure(1000 * MB);

    String options = " ONLYDELETED" + (requeues ? " REQUEUE" : "") + " DRYRUN SPACE 0";
    String[] reply = call("REWIND MATCH q " + to + until + options).split(" ", -1);

    assertThat(Long.parseLong(reply[reply.length - 2].substring(1))).isBetween(500_000L, 550_000L);
  }

  @Test
  void spaceNeedsADryRunAndASize() {
    assertThat(call("REWIND DB TO now UNTIL now SPACE 0")).isEqualTo("-ERR SPACE needs DRYRUN");
    assertThat(call("REWIND DB TO now DRYRUN SPACE -1")).isEqualTo("-ERR value is out of range");
    assertThat(call("REWIND DB TO now DRYRUN SPACE")).isEqualTo("-ERR syntax error");
  }

  /** The state takes 100 MB. */
  private void measure(long diskBytes) {
    rig.stateSpace = new StateSpace(100 * MB, diskBytes, 0, true);
    rig.engine.sample();
    rig.settle();
  }

  private void flush(String value) {
    for (int i = 0; i < KEYS; i++) {
      call("SET k" + i + " " + value);
    }
    moment = "@" + rig.state.revision();
    rig.advance(1);
    call("FLUSHALL");
    interval = "TO " + moment + " UNTIL @" + rig.state.revision();
  }

  private void pass(int minutes) {
    rig.advance(MINUTES.toMillis(minutes));
    call("LINSERT none BEFORE a b"); // Its entry moves the log's time.
    rig.tick(20);
  }

  private List<String> holds() {
    return Pins.holds(rig.state.store().read(), rig.clockMillis).stream()
        .map(Pins.Pin::name)
        .toList();
  }

  private void sendAllPages(String rewind) {
    String cursor = "0";
    do {
      cursor = cursorOf(call(rewind + " CURSOR " + cursor));
    } while (!cursor.equals("0"));
  }

  private static String cursorOf(String page) {
    assertThat(page).startsWith("*");
    return page.split(" ", -1)[3];
  }

  private String call(String command) {
    return rig.ask(client, command);
  }
}
