package heartwood.server.types.string;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.command.DataServer;
import org.junit.jupiter.api.Test;

/** PFCOUNT of one key takes shortcuts that PFCOUNT of several does not. */
class PfcountTest {
  private final DataServer server = new DataServer();

  @Test
  void oneKeyHasTheEstimateOfItsUnionWithNothingAfterEveryChange() {
    for (int round = 0; round < 40; round++) { // It becomes dense after about ten.
      StringBuilder elements = new StringBuilder();
      for (int i = 0; i < 150; i++) {
        elements.append(' ').append(150 * round + i);
      }
      call("PFADD log" + elements);

      assertThat(call("PFCOUNT log")).isEqualTo(call("PFCOUNT log nothing"));
      assertThat(call("PFCOUNT log")).isEqualTo(call("PFCOUNT log nothing"));
    }
    assertThat(call("STRLEN log")).isEqualTo("12304");
  }

  private String call(String line) {
    return server.ask(line).toString();
  }
}
