package heartwood.testsupport;

import java.util.stream.LongStream;

/** The seeds of randomized tests. They are fixed, so that luck decides no build. Stateless. */
public final class Seeds {
  private Seeds() {}

  /**
   * The value of a test's own system property, or else that of {@code test.seed}, or else 1.
   *
   * @param property replays one test, such as {@code fuzz.seed}
   */
  public static long of(String property) {
    return Long.getLong(property, Long.getLong("test.seed", 1));
  }

  /** The seed 1, and with {@code -Plong} also 2 and 3. */
  public static LongStream oneOrThree() {
    return LongStream.rangeClosed(1, Sizes.of("model.seeds", 1, 3));
  }
}
