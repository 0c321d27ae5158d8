package heartwood.engine.history;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.dispatch.DispatchRig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A write with a mistyped moment is refused before it is logged. */
class MistypedMomentTest {
  private final DispatchRig rig = new DispatchRig().lead();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "REWIND k TO 30s",
        "REWIND k TO 30s DRYRUN",
        "REWIND k TO 30s UNTIL now",
        "REWIND k TO @0 UNTIL 30s",
        "REWIND k TO ~1 UNTIL 30s",
        "REWIND MATCH * TO 30s",
        "REWIND MATCH * TO @0 COUNT 5 UNTIL 30s",
        "REWIND DB TO 30s CONFIRM @1",
        "ONCE NOW-token REWIND k TO 30s",
        "TIMELINE PIN friday 30s",
        "TIMELINE PURGE k BEFORE 30s"
      })
  void missingMinusSignChangesNothing(String command) {
    call("SET k v");
    long index = rig.state.appliedIndex();

    assertThat(call(command.replace("NOW", Long.toString(rig.clockMillis))))
        .isEqualTo(
            "-ERR invalid time '30s': that is 1970-01-01T00:00:30.000Z; for a time ago write -30s");

    assertThat(rig.state.appliedIndex()).isEqualTo(index);
    assertThat(call("GET k")).isEqualTo("$1 v");
  }

  @Test
  void followerRefusesItToo() {
    rig.follow();
    assertThat(call("REWIND k TO 30s")).endsWith("write -30s");
  }

  @Test
  void transactionsAndScriptsDoNotGetAroundTheCheck() {
    call("SET k v");

    assertThat(call("MULTI", "REWIND k TO 30s", "EXEC")).startsWith("-EXECABORT");
    assertThat(call("EVAL return(redis.call('REWIND','k','TO','30s')) 0")).contains("not allowed");

    assertThat(call("GET k")).isEqualTo("$1 v");
  }

  @ParameterizedTest
  @CsvSource({
    "REWIND k TO 10 minutes ago, -10m",
    "REWIND MATCH * TO 10 minutes ago DRYRUN, -10m",
    "REWIND k TO 2026-12-26 15:00, 2026-12-26T15:00:00Z"
  })
  void momentOfSeveralWordsGetsItsRightForm(String command, String meant) {
    assertThat(call(command)).contains("write " + meant);
  }

  @Test
  void keysMayLookLikeMomentsAndReadsTakeAnyTime() {
    call("MSET to 1 until 1 30s 1");

    assertThat(call("AT 30s DBSIZE")).isEqualTo(":0");
    assertThat(call("REWIND k to 30s until 30s TO @0")).contains("30s $7 deleted");
  }

  /** Sends commands on a new connection, and returns the last reply. */
  private String call(String... commands) {
    return rig.proxiedClient().run(commands).lastHeard();
  }
}
