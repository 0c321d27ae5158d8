package heartwood.server.command.data.history.merge;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares REWIND … ONCONFLICT and TIMELINE CONFLICTS with a {@link ThreeWayMerge}. {@code
 * -Dmerge.seeds=…} and {@code -Dmerge.firstSeed=…} choose the seeds of the long test.
 */
class MergeModelTest {
  private static final int QUICK_SEEDS = 5;
  private static final int SEEDS = Integer.getInteger("merge.seeds", 30);
  private static final long FIRST_SEED = Long.getLong("merge.firstSeed", QUICK_SEEDS + 1);

  @ParameterizedTest
  @CsvSource({
    "string, restored, key",
    "list, restored, key",
    "hash, merged, field",
    "set, merged, member",
    "zset, merged, member",
    "stream, merged, entry",
    "json, merged, member"
  })
  void undoEqualsAPlainThreeWayMerge(String type, String result, String unit) {
    Set<String> seen = run(type, 1, QUICK_SEEDS);

    assertThat(seen).contains(result, "skipped", "conflict: " + unit);
  }

  /** These seeds also have large values. */
  @Tag("long")
  @ParameterizedTest
  @ValueSource(strings = {"string", "list", "hash", "set", "zset", "stream", "json"})
  void undoEqualsAPlainThreeWayMergeWithMoreSeeds(String type) {
    assertThat(run(type, FIRST_SEED, SEEDS)).contains("write during a job");
  }

  /** Returns the situations that have occurred. A failure lists the commands of its seed. */
  private static Set<String> run(String type, long firstSeed, int count) {
    Set<String> seen = new TreeSet<>();
    for (long seed = firstSeed; seed < firstSeed + count; seed++) {
      MergeRun run = new MergeRun(type, seed, seen);
      try {
        run.run();
      } catch (AssertionError | RuntimeException e) {
        String story = "seed " + seed + "\n" + String.join("\n", run.script) + "\n" + e;
        throw new AssertionError(story.replaceAll("x{9,}", "…"), e);
      }
    }
    return seen;
  }
}
