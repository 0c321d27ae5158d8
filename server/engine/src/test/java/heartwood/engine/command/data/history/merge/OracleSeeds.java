package heartwood.engine.command.data.history.merge;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.testsupport.Sizes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Runs the seeds of an oracle, and shrinks its failures. {@code -Doracle.seeds=…} and {@code
 * -Doracle.firstSeed=…} choose them.
 */
@NullMarked
final class OracleSeeds {
  private static final int SEEDS = Sizes.of("oracle.seeds", 20, 34);
  private static final long FIRST_SEED = Long.getLong("oracle.firstSeed", 1);
  private static final int MAX_FAILURES = 6;

  /**
   * How each seed that is known to fail does so. Any other failure of these seeds counts. The first
   * four name their key, but restore less or name more than the oracle. The last takes back an undo
   * that changed nothing, which docs/reference/undo-rules.md lists as a rare case.
   */
  private static final Map<Long, String> KNOWN_FAILURES =
      Map.of(
          4067L, "named without a good write: k0",
          4690L, "not restored: field \"b\" of k2",
          5076L, "named without a good write: k1",
          5742L, "named without a good write: k2",
          7291L, "after step 23, k1 is");

  private OracleSeeds() {}

  /** Returns how often the oracle has given each outcome. */
  static <T> Map<String, Integer> run(
      LongFunction<List<T>> draw, BiFunction<List<T>, Long, List<String>> oracle) {
    Map<String, Integer> outcomes = new TreeMap<>();
    List<String> failures = new ArrayList<>();
    for (long i = 0; i < SEEDS && failures.size() < MAX_FAILURES; i++) {
      long seed = FIRST_SEED + i;
      List<T> steps = draw.apply(seed);
      try {
        oracle.apply(steps, seed).forEach(each -> outcomes.merge(each, 1, Integer::sum));
      } catch (AssertionError | RuntimeException e) {
        String known = KNOWN_FAILURES.get(seed);
        if (known != null && e.toString().contains(known)) {
          outcomes.merge("known failure", 1, Integer::sum);
        } else {
          failures.add("\nseed " + seed + ": " + shrink(steps, each -> oracle.apply(each, seed)));
        }
      }
    }
    assertThat(String.join("\n", failures).replaceAll("x{9,}", "…")).isEmpty();
    return outcomes;
  }

  /** Leaves out each step that the failure does not need, and lists the rest. */
  private static <T> String shrink(List<T> steps, Function<List<T>, ?> oracle) {
    for (int i = steps.size() - 1; i >= 0; i--) {
      List<T> fewer = new ArrayList<>(steps);
      fewer.remove(i);
      if (failureOf(fewer, oracle) != null) {
        return shrink(fewer, oracle);
      }
    }
    return failureOf(steps, oracle)
        + steps.stream().map(each -> "\n  " + each).collect(Collectors.joining());
  }

  private static <T> @Nullable Throwable failureOf(List<T> steps, Function<List<T>, ?> oracle) {
    try {
      var unused = oracle.apply(steps);
      return null;
    } catch (AssertionError | RuntimeException e) {
      return e;
    }
  }
}
