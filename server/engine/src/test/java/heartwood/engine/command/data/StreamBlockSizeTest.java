package heartwood.engine.command.data;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.DataRig;
import heartwood.engine.command.InternalCommand;
import org.junit.jupiter.api.Test;

/** The setting {@code stream-node-max-entries}. */
class StreamBlockSizeTest extends DataRig.OfTexts {

  @Test
  void appliesToStreamsThatAreEmptyAfterItIsSet() {
    addEntries("old", 1);
    assertThat(set("10")).isEqualTo("OK");
    addEntries("old", 24);
    addEntries("new", 25);

    assertThat(call("XTRIM old MAXLEN ~ 3")).isEqualTo("0");
    assertThat(call("XTRIM new MAXLEN ~ 3")).isEqualTo("20");
  }

  @Test
  void trimmingOfAcknowledgedEntriesEndsWithTheBlockThatHoldsTheThreshold() { // As in Redis 8.8.
    set("10");
    for (int id = 1; id <= 25; id++) {
      call("XADD s " + id + " f v");
    }
    call("XGROUP CREATE s g 0");
    call("XREADGROUP GROUP g c COUNT 8 STREAMS s >");
    call("XREADGROUP GROUP g c NOACK STREAMS s >");

    assertThat(call("XTRIM s MAXLEN 20 ACKED")).isEqualTo("2");
    assertThat(call("XTRIM s MAXLEN 15 ACKED")).isEqualTo("8");
  }

  @Test
  void mustNotBeNegative() {
    assertThat(set("-1")).contains("must be between 0 and");
  }

  private String set(String value) {
    Arguments args = Arguments.of("CONFIG", "SET", "stream-node-max-entries", value);
    return server
        .write(server.table.get(InternalCommand.SET_STREAM_BLOCK_SIZE).id(), args)
        .toString();
  }

  private void addEntries(String key, int count) {
    for (int i = 0; i < count; i++) {
      call("XADD " + key + " * f v");
    }
  }
}
