package heartwood.lua;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Programs under lua5.1 and under our interpreter: what they print, return and fail with is the
 * same. Longer runs: {@code -Dlua.programs=100000 -Dlua.seed=1000}.
 */
class DifferentialTest {
  @AutoClose private static RealLua real;
  private static final OurLua ours = new OurLua();

  @BeforeAll
  static void start() {
    real = RealLua.start();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "arithmetic",
        "closures",
        "coroutines",
        "errors",
        "limits",
        "metatables",
        "patterns",
        "programs",
        "strings",
        "tables"
      })
  void handWrittenProgramsMatchReferenceLua(String name) {
    String program = Lua.resource("programs/" + name + ".lua");

    assertThat(ours.run(program)).isEqualTo(real.run(program));
  }

  @Test
  @Tag("long")
  void randomProgramsMatchReferenceLua() {
    long first = Long.getLong("lua.seed", 0);
    for (long seed = first; seed < first + Long.getLong("lua.programs", 150); seed++) {
      String program = RandomProgram.of(seed);

      assertThat(ours.run(program)).as("seed %d:\n%s", seed, program).isEqualTo(real.run(program));
    }
  }
}
