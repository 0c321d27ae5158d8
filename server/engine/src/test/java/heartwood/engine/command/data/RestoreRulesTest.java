package heartwood.engine.command.data;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.TreeSink;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** Payloads that RESTORE accepts only from a certain cluster version on. */
class RestoreRulesTest extends SteppedServer {
  @Test
  void payloadsOfRedis810NeedClusterVersion4() {
    // Redis 8.10 replicates a template hash like this, without a checksum.
    String footer = "0f000000000000000000";
    String restore = "RESTORE k 0 " + quoted("1f01020166016701760177" + footer);
    String restoreFunctions = "FUNCTION RESTORE " + quoted(footer);

    startAtVersion(3);
    assertThat(call(restore)).contains("version or checksum are wrong");
    assertThat(call(restoreFunctions)).contains("version or checksum are wrong");

    store.takeRules(4);
    assertThat(call(restore)).isEqualTo("OK");
    assertThat(call("HGET k g")).isEqualTo("\"w\"");
    assertThat(call(restoreFunctions)).isEqualTo("OK");
  }

  @Test
  void aStreamWithAWrongCountNeedsClusterVersion4() {
    String restore =
        "RESTORE k 0 " + quoted("0f00020500000900bf19716a2aad5725"); // It states 2 entries.

    startAtVersion(3);
    assertThat(call(restore)).isEqualTo("-ERR Bad data format");

    store.takeRules(4);
    assertThat(call(restore)).isEqualTo("OK");
    assertThat(call("TYPE k")).contains("stream");
  }

  private static String quoted(String hex) {
    return TreeSink.quoted(HexFormat.of().parseHex(hex));
  }
}
