package heartwood.engine.command.data.history.merge;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.storage.version.VersionedStore;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks what holds under any rules of an undo: slices and traffic do not change its result, the
 * preview and the list of conflicts agree with it, and a repeat changes nothing.
 */
class SlicedMergeTest {
  private static final List<String> TYPES =
      List.of("string", "list", "hash", "set", "zset", "stream", "json");
  private static final int QUICK_SEEDS = 5;

  @Test
  @Tag("long")
  void slicesAndTrafficDoNotChangeTheResult() {
    TYPES.forEach(type -> check(type, 1, QUICK_SEEDS));
  }

  @Test
  void aKeyThatRestoreFindsUndamagedKeepsItsLaterWrites() {
    check("set", 56, 1);
  }

  /** These seeds also have large values. */
  @Tag("long")
  @Test
  void slicesAndTrafficDoNotChangeTheResultWithMoreSeeds() {
    TYPES.forEach(
        type ->
            check(
                type,
                Long.getLong("merge.firstSeed", QUICK_SEEDS + 1),
                Integer.getInteger("merge.seeds", 15)));
  }

  /**
   * The numbers come from this test on releases 0.3.0 and 0.4.0. The digests cover the rows of
   * every slice.
   */
  @Tag("long")
  @ParameterizedTest
  @CsvSource({"4, -620034932", "5, -312479568"})
  void releasedVersionsKeepTheirBytesAndReplies(int version, int hash) {
    List<Object> results = new ArrayList<>();
    for (String type : TYPES) {
      for (int seed = 1; seed <= 30; seed++) {
        MergeRun run = new MergeRun(type, seed, version);
        results.add(
            List.of(run.conflictsOf("k0"), run.undoUnderTraffic(), run.sliced.store.digest()));
      }
    }

    assertThat(results.toString().hashCode()).isEqualTo(hash);
  }

  @Test
  void aJobThatBeganInClusterVersion4EndsByItsRules() {
    MergeServer node = new MergeServer(4);
    node.call("SET stock 10");
    long to = node.server.revision;
    List.of("DECR stock", "INCR stock").forEach(node::call);
    node.server.endEntry();
    String rewind = "REWIND stock other TO @" + to + " UNTIL @" + (to + 1) + " ONCONFLICT MERGE";
    node.call("SET other 1");

    Object reply = node.rewind(rewind, 1, () -> node.store.takeRules(5));

    assertThat(reply.toString()).startsWith("[[\"stock\", \"unchanged\"");
    assertThat(node.rewind(rewind, 1, () -> {}).toString()).startsWith("[[\"stock\", \"skipped\"");
  }

  /** A failure lists the commands of its seed. */
  private static void check(String type, long firstSeed, int count) {
    check(type, firstSeed, count, 12);
    check(type, firstSeed, count, VersionedStore.LAST_RULES);
  }

  private static void check(String type, long firstSeed, int count, int clusterVersion) {
    for (long seed = firstSeed; seed < firstSeed + count; seed++) {
      MergeRun run = new MergeRun(type, seed, clusterVersion);
      try {
        run.check();
      } catch (AssertionError | RuntimeException e) {
        String story = "seed " + seed + "\n" + String.join("\n", run.script) + "\n" + e;
        throw new AssertionError(story.replaceAll("x{9,}", "…"), e);
      }
    }
  }
}
