package heartwood.engine.types.string;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.DataRig;
import org.junit.jupiter.api.Test;

/** PFCOUNT of one key takes shortcuts that PFCOUNT of several does not. */
class PfcountTest extends DataRig.OfTexts {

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
}
