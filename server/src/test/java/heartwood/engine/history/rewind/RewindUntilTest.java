package heartwood.engine.history.rewind;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.keyspace.job.JobLimits;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.OldCluster;
import heartwood.server.dispatch.ScriptedClient;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** REWIND … UNTIL undoes an interval, and keeps what clients have written since. */
class RewindUntilTest {
  private final DispatchRig rig = new DispatchRig().lead();

  @ParameterizedTest
  @ValueSource(strings = {"DB", "MATCH *", "bad corrected removed made taken"})
  void laterWritesAndDeletionsAreKept(String what) {
    call("MSET bad good corrected good removed good");
    String to = now();
    call("MSET bad bad corrected bad removed bad made bad taken bad");
    String until = now();
    call("MSET corrected better taken better new new|DEL removed");

    call("REWIND " + what + " TO " + to + " UNTIL " + until);

    assertThat(call("MGET bad corrected taken new"))
        .isEqualTo("*4 $4 good $6 better $6 better $3 new");
    assertThat(call("EXISTS removed made")).isEqualTo(":0");
  }

  @Test
  void flushIsUndoneAlthoughWritersGoOn() {
    call("MSET lost old written old gone old");
    String interval = interval("FLUSHALL");
    call("SET written new|SET gone new|DEL gone");

    assertThat(call("REWIND DB " + interval + " WITHKEYS"))
        .startsWith("*4 :1 $1 0 ")
        .contains("lost $8 restored", "written $7 skipped", "gone $7 skipped");
    assertThat(call("MGET lost written gone")).isEqualTo("*3 $3 old $3 new $-1");
  }

  @Test
  void expiryAfterTheIntervalIsNoWrite() {
    call("SET k good");
    String interval = interval("PEXPIRE k 100");
    awaitSweep();

    assertThat(call("REWIND k " + interval)).contains("restored");
  }

  @Test
  void expiredFieldIsNoWrite() {
    call("HSET k f good short lived|HPEXPIRE k 1000 FIELDS 1 short");
    String interval = interval("HSET k f bad");
    awaitSweep();

    assertThat(call("REWIND k " + interval)).contains("restored");
    assertThat(call("HGETALL k")).isEqualTo("*2 $1 f $4 good");
  }

  @Test
  void writeBeforeAnExpiredFieldIsStillKept() {
    call("HSET k f good short lived|HPEXPIRE k 1000 FIELDS 1 short");
    String interval = interval("HSET k f bad");
    call("HSET k f better");
    awaitSweep();

    assertThat(call("REWIND k " + interval)).contains("skipped");
  }

  @Test
  void expiredFieldDoesNotHideARewindFromItsUndo() {
    call("HSET k f good short lived|HPEXPIRE k 1000 FIELDS 1 short");
    String interval = interval("HSET k f bad");
    String before = now();
    call("REWIND k " + interval);
    awaitSweep();

    call("REWIND DB TO " + before + " UNTIL " + now() + " ONLYREWOUND");

    assertThat(call("HGET k f")).isEqualTo("$3 bad");
  }

  @Test
  void exclusionAfterTheIntervalIsNoWrite() {
    call("MSET k good written good");
    String interval = interval("MSET k bad written bad");
    call("TIMELINE SET history-exclude-pattern *|SET written better");

    assertThat(call("REWIND k written " + interval)).contains("k $8 restored", "n $7 skipped");
  }

  @Test
  void clusterVersion3TakesAnExpiredFieldForAWriteAndListsNoMissingKeys() {
    OldCluster old = new OldCluster(3);
    old.ask("HSET k f good short lived", "HPEXPIRE k 1000 FIELDS 1 short");
    String to = "TO @" + old.rig.state.revision();
    old.ask("HSET k f bad");
    String interval = to + " UNTIL @" + old.rig.state.revision();
    old.rig.advance(60_000);
    old.sweep();
    assertThat(old.ask("HISTORY k COUNT 1")).contains("expired");

    assertThat(old.ask("REWIND k " + interval)).contains("skipped");
    assertThat(old.ask("REWIND DB " + interval + " WITHMISSING")).isEqualTo("-ERR syntax error");
  }

  /** The damage is followed by a command that may give the database another namespace. */
  @ParameterizedTest
  @ValueSource(strings = {"PING", "FLUSHALL", "SWAPDB 0 1"})
  void keysWithoutHistoryAreNamedOnRequest(String last) {
    rig.engine.limitJobs(new JobLimits(1000, 5000));
    call("TIMELINE SET history-max-versions-per-key 10|TIMELINE SET history-exclude-pattern s:*");
    String longName = "s:" + "x".repeat(500);
    call("MSET counter 0 secret old s:1 old s:gone old " + longName + " old");
    IntStream.range(0, 130).forEach(i -> call("SADD large m" + i));
    String interval =
        interval(
            "INCR counter|".repeat(30)
                + ("MSET secret bad s:1 bad|DEL large s:gone " + longName + "|" + last));
    call("TIMELINE PURGE secret");

    assertThat(results("MATCH * " + interval + " WITHKEYS DRYRUN")).containsOnly("large restored");
    assertThat(results("MATCH s:? " + interval + " WITHMISSING DRYRUN"))
        .contains("s:1 excluded")
        .doesNotContain("counter trimmed");
    List<String> preview = results("MATCH * " + interval + " WITHMISSING DRYRUN");
    rig.state.store().checkpoint(); // Each node drops the hidden rows in its own time.
    assertThat(results("MATCH * " + interval + " WITHMISSING"))
        .isEqualTo(preview)
        .containsOnly(
            "large restored",
            "counter trimmed",
            "secret purged",
            "s:1 excluded",
            "s:gone excluded",
            longName.substring(0, 400) + " excluded");
    assertThat(call("SCARD large")).isEqualTo(":130");
  }

  @ParameterizedTest
  @ValueSource(strings = {"FLUSHALL", "SWAPDB 0 1"})
  void flushedKeysWithoutHistoryAreNamedOverManyPages(String flush) {
    call("TIMELINE SET history-max-versions-per-key 2|TIMELINE SET history-exclude-pattern s:*");
    List<String> expected = new ArrayList<>(List.of("secret purged", "hot trimmed"));
    for (int i = 0; i < 20; i++) {
      call("MSET secret old hot 0 s:" + i + " old k" + i + " old");
      expected.addAll(List.of("s:" + i + " excluded", "k" + i + " restored"));
    }
    String interval = interval(flush);
    call("TIMELINE PURGE secret" + "|INCR hot|INCR new".repeat(5));
    if (flush.startsWith("SWAPDB")) {
      expected.add("new trimmed"); // Nothing shows that it was not in the other database.
    }

    assertThat(results("DB " + interval + " COUNT 3 WITHMISSING")).hasSameElementsAs(expected);
  }

  @Test
  void repeatedRewindFindsItsKeysUnchanged() {
    call("SET k good");
    String rewind = "REWIND MATCH * " + interval("SET k bad") + " WITHKEYS";

    assertThat(call(rewind + " DRYRUN")).contains("restored");
    assertThat(call(rewind)).contains("restored");
    assertThat(call(rewind)).startsWith("*4 :0 ").contains("unchanged");
  }

  @Test
  void keyThatIsWrittenWhileItIsCopiedIsSkipped() {
    rig.engine.limitJobs(new JobLimits(1000, 5000));
    for (int i = 0; i < 130; i++) {
      call("SADD k m" + i);
    }
    ScriptedClient client = rig.proxiedClient().send("REWIND k " + interval("DEL k"));
    rig.applyOnce();
    rig.applyOnce();
    assertThat(client.heard).isEmpty();

    rig.isApplyStuck = false;
    call("SADD k later");

    assertThat(client.heard).singleElement().asString().contains("skipped");
    assertThat(call("SMEMBERS k")).isEqualTo("*1 $5 later");
  }

  @Test
  void undoOfARewindLeavesWhatClientsWroteMeanwhile() {
    call("MSET k good other old");
    String interval = interval("SET k bad");
    String undo = interval("SET other new|REWIND DB " + interval);

    call("REWIND DB " + undo + " ONLYREWOUND");

    assertThat(call("MGET k other")).isEqualTo("*2 $3 bad $3 new");
  }

  @Test
  void intervalMustRunForward() {
    call("SET k 1");
    String earlier = now();
    call("SET k 2");

    assertThat(call("REWIND DB TO " + now() + " UNTIL " + earlier)).startsWith("-ERR the time");
    assertThat(call("REWIND k TO " + now() + " UNTIL " + earlier)).startsWith("-ERR the time");
  }

  /** Lets time pass until the sweep has removed something of the key {@code k}. */
  private void awaitSweep() {
    rig.clockMillis += 60_000;
    rig.monotonicNanos += 60_000_000_000L;
    rig.tick(30);
    assertThat(call("HISTORY k COUNT 1")).contains("expired");
  }

  /** Runs all pages of a REWIND, and returns each key with its result. */
  private List<String> results(String arguments) {
    List<String> results = new ArrayList<>();
    String cursor = "0";
    do {
      String page = call("REWIND " + arguments + " CURSOR " + cursor);
      assertThat(page).startsWith("*4 ");
      String[] words = page.split(" ", -1);
      cursor = words[3];
      for (int i = 8; i < words.length; i += 6) {
        results.add(words[i] + " " + words[i + 2]);
      }
    } while (!cursor.equals("0"));
    return results;
  }

  /** Runs commands, and returns the options that undo them. */
  private String interval(String commands) {
    String before = now();
    call(commands);
    return "TO " + before + " UNTIL " + now();
  }

  private String now() {
    return "@" + rig.state.revision();
  }

  /** Sends commands, separated by bars, on a new connection. Returns the last reply. */
  private String call(String commands) {
    return rig.proxiedClient().run(commands.split("\\|", -1)).lastHeard();
  }
}
