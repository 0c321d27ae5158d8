package heartwood.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.keyspace.JobLimits;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** REWIND … UNTIL undoes an interval, and keeps what clients have written since. */
class RewindUntilTest {
  private final DispatchRig rig = new DispatchRig().lead().upgrade();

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
    rig.clockMillis += 60_000;
    rig.monotonicNanos += 60_000_000_000L;
    for (int i = 0; i < 30; i++) {
      rig.tick();
    }
    assertThat(call("HISTORY k COUNT 1")).contains("expired");

    assertThat(call("REWIND k " + interval)).contains("restored");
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
    ScriptedClient caller = rig.proxiedClient().send(commands.split("\\|", -1));
    rig.settle();
    return caller.heard.get(caller.heard.size() - 1);
  }
}
