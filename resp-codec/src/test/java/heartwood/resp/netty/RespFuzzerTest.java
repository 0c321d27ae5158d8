package heartwood.resp.netty;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.testsupport.Seeds;
import heartwood.testsupport.Sizes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** For longer: {@code mvn -q -pl :resp-codec test -Dtest=RespFuzzerTest -Dfuzz.seconds=300}. */
class RespFuzzerTest {
  private static final int FIXED_CASES = Sizes.of("fuzz.cases", 1_000, 5_000);

  @Test
  void damagedStreamsDoNoHarm() {
    for (long seed = 0; seed < FIXED_CASES; seed++) {
      RespFuzzer.run(seed);
    }
  }

  /**
   * Goes on after the fixed cases, or further on with {@code -Dfuzz.seed}. A failure prints its
   * seed.
   */
  @Test
  @EnabledIfSystemProperty(named = "fuzz.seconds", matches = "[0-9]+")
  void damagedStreamsDoNoHarmInALongRun() {
    long cases =
        RespFuzzer.runFor(Long.getLong("fuzz.seconds", 1), FIXED_CASES + Seeds.of("fuzz.seed"));

    assertThat(cases).isPositive();
  }
}
