package heartwood.tests.simulation.mutation;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.docs.DocPages;
import heartwood.tests.replay.Replayer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Plants changes that would split a cluster. The replay of old entries or the twins must notice
 * each.
 */
@Tag("long")
@Tag("slow")
class ReplayMutationTest {
  @AutoClose private static final MutantCompiler COMPILER = new MutantCompiler(DocPages.root());

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          0, types/string/StringValue, CHUNK_BYTES = 4032, CHUNK_BYTES = 4000
          0, types/hash/HashValue, HAS_FULL_FIELD = 2, HAS_FULL_FIELD = 8
          1, types/list/ListTree, MAX_PARTS = 16, MAX_PARTS = 17
          2, types/string/hyperloglog/SparseRegisters, MAX_BYTES = 3000, MAX_BYTES = 6000
          3, types/stream/PendingEntry, IS_RELEASED = 2, IS_RELEASED = 4
          4, types/json/value/NameIndex, MEMBERS_A_BUCKET = 128, MEMBERS_A_BUCKET = 64
          4, keyspace/author/AuthorTable, MAX_LEASE_MILLIS = 60_000, MAX_LEASE_MILLIS = 50_000
          3, version/Feature, SHORT_SCORE_MOVES(4), SHORT_SCORE_MOVES(3)
          2, version/Feature, SETS_STAY_IN_PLACE(3), SETS_STAY_IN_PLACE(2)
          3, version/Feature, IDLE_SETBIT(3), IDLE_SETBIT(4)
          """)
  void replayDetectsTheMutant(int version, String type, String snippet, String replacement)
      throws Exception {
    assertThat(runMutant(type, snippet, replacement, Replayer.class.getName(), version))
        .hasMessageContainingAll(
            "cluster version " + version + " differs at entries", "this build: digest");
  }

  /** After version 12, an undo finds its keys in a read, which no twin repeats. */
  @ParameterizedTest
  @CsvSource({"KeyDiff, present", "ExpiryOrderedRows, keyspace"})
  void twinsDetectTheUseOfHiddenVersions(String type, String keyspace) throws Exception {
    String fix = keyspace + ".has(Feature.SKIPPED_HIDDEN_VERSIONS)";
    String twins = "heartwood.server.dispatch.TwinsTest";

    assertThat(runMutant("history/" + type, fix, "false", twins, 12))
        .hasMessageContainingAll("the twins differ at entry", "but was: Result");
  }

  /** Returns the failure of a main class, which gets a cluster version as its argument. */
  private static @Nullable Throwable runMutant(
      String type, String snippet, String replacement, String main, int version) throws Exception {
    String source = "server/engine/src/main/java/heartwood/engine/" + type + ".java";
    Mutant mutant = new Mutant(replacement, source, snippet, replacement, Mutant.Mode.NODE);
    try (MutantLoader loader =
        new MutantLoader(mutant, COMPILER.compile(mutant), CatalogueTest.testClasses())) {
      return loader.failureOfMain(CatalogueTest.MAX_SECONDS, main, "" + version);
    }
  }
}
