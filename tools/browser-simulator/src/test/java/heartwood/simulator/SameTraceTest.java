package heartwood.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("long")
class SameTraceTest {
  private static final int SEEDS = Integer.getInteger("seeds", 40);
  private static final int STEPS = 1_000;

  @Test
  void seedsProduceTheSameTraceInTheBrowserAndOnTheJvm() throws Exception {
    List<String> here = new ArrayList<>();
    for (int seed = 1; seed <= SEEDS; seed++) {
      here.add(Browser.run(String.valueOf(seed), STEPS));
    }

    List<String> there =
        Chromium.run(
            """
            for (let seed = 1; seed <= %d; seed++) {
              tell(exports.run(String(seed), %d));
            }
            """
                .formatted(SEEDS, STEPS),
            "core.js");

    assertThat(there).containsExactlyElementsOf(here);
  }

  @Test
  void pageSimulationProducesTheSameTraceInTheBrowserAndOnTheJvm() throws Exception {
    Browser.begin(5);
    pass(400);
    Browser.stop(2);
    Browser.disturb(20, 10);
    pass(900);
    Browser.cut(1 << 1 | 1 << 3);
    pass(400);

    List<String> there =
        Chromium.run(
            """
            const pass = millis => { while (millis--) exports.tick(); };
            exports.begin(5);
            pass(400);
            exports.stop(2);
            exports.disturb(20, 10);
            pass(900);
            exports.cut(1 << 1 | 1 << 3);
            pass(400);
            tell(exports.state());
            """,
            "core.js");

    assertThat(there).containsExactly(Browser.state());
    assertThat(there.get(0)).contains("LEADER");
  }

  private static void pass(int millis) {
    for (int left = millis; left > 0; left--) {
      Browser.tick();
    }
  }
}
