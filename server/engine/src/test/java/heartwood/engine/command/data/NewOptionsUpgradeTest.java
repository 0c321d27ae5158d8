package heartwood.engine.command.data;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Nodes of older releases apply the same entries, so a new option of an old command fails as it
 * does there until the cluster has its version. That includes reads, which a script may run.
 */
class NewOptionsUpgradeTest extends SteppedServer {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SET k w IFEQ v | syntax error
          SET k w IFDNE 0000000000000000 | syntax error
          ZUNIONSTORE d 1 z AGGREGATE COUNT | syntax error
          ZINTER 1 z AGGREGATE COUNT | syntax error
          ZSCAN z 0 NOSCORES | syntax error
          HSETEX h NX FIELDS 1 f v | unknown argument: NX
          GEOSEARCHSTORE d z BYPOLYGON 3 0 0 3 0 3 4 | syntax error
          XADD s ACKED * f v | Invalid stream ID specified as stream command argument
          XADD s IDMP p i * f v | Invalid stream ID specified as stream command argument
          XADD s IDMPAUTO p * f v | Invalid stream ID specified as stream command argument
          XTRIM s MAXLEN 0 DELREF | syntax error
          XREADGROUP GROUP g c CLAIM 0 STREAMS s > | syntax error
          """)
  void failsUntilVersionThree(String command, String error) {
    startAtVersion(2);
    run("SET k v", "GEOADD z 1 1 a", "XADD s 1 f v", "XGROUP CREATE s g 0");

    assertThat(call(command)).isEqualTo("-ERR " + error);

    store.takeRules(3);
    assertThat(call(command)).doesNotStartWith("-");
  }

  @Test
  void idempotentIdsAreStoredFromVersionThirteenOnAndOnlyForCopiedEntries() {
    startAtVersion(12);
    run("XADD s 5 f v");
    String hashes = " pppppppppppppppp iiiiiiiiiiiiiiii ";
    String ofSeven = "XCFGSET s IDMP-IDS 7" + hashes;
    assertThat(call(ofSeven + "5-0 " + server.stampMillis)).isEqualTo("-ERR syntax error");
    assertThat(call("XINFO STREAM s IDMP-IDS 0")).startsWith("-ERR");

    store.takeRules(13);
    run(ofSeven + "6-0 " + server.stampMillis, ofSeven + "5-0 " + Long.MIN_VALUE);
    assertThat(call("XINFO STREAM s IDMP-IDS 0")).doesNotContain("ppp");
    run(ofSeven + "5-0 " + Long.MAX_VALUE);
    assertThat(call("XINFO STREAM s IDMP-IDS 0")).contains("ppp", "5-0").doesNotContain("92233");
    for (String wrong :
        List.of("8", "-1", "7 p i 5-0 0", "7" + hashes + "x 0", "7" + hashes + "5")) {
      assertThat(call("XCFGSET s IDMP-IDS " + wrong)).as(wrong).startsWith("-ERR");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"HISTORY k FROM 10m", "TIMELINE RESOLVE 10m", "TIMELINE DIFF 10m now"})
  void errorThatAScriptCanStoreGetsItsHintFromVersionFourOn(String command) {
    startAtVersion(3);
    assertThat(call(command)).isEqualTo("-ERR invalid time '10m'");

    store.takeRules(4);
    assertThat(call(command)).endsWith("for a time ago write -10m");
  }
}
