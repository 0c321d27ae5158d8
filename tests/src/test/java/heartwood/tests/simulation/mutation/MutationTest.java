package heartwood.tests.simulation.mutation;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.tests.simulation.SimulationTest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A few of the breaks, which are noticed in seconds; {@code simulate mutants} tries all. */
class MutationTest {
  private static final Path ROOT = Path.of("..");
  private static final int SEEDS = 500;
  private static final int SECONDS = 500;
  private static final CatchingSeeds CATCHING_SEEDS = new CatchingSeeds();

  @AutoClose private static final MutantCompiler COMPILER = new MutantCompiler(ROOT);

  @Test
  void everyMutantStillMatchesTheSource() {
    assertThat(Catalogue.ALL)
        .allSatisfy(
            mutant ->
                assertThatCode(() -> breakIn(mutant)).as(mutant.name()).doesNotThrowAnyException());
  }

  private static void breakIn(Mutant mutant) throws IOException {
    String source = Files.readString(ROOT.resolve(mutant.sourceFile()));
    assertThat(mutant.breakIn(source)).isNotEqualTo(source);
  }

  @Test
  void mutantWhoseSourceHasChangedIsRefused() {
    Mutant mutant = new Mutant("x", "X.java", "a < b", "a > b", Mutant.Mode.CORE);

    assertThatThrownBy(() -> mutant.breakIn("a <= b"))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("nowhere");
    assertThatThrownBy(() -> mutant.breakIn("a < b; a < b"))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("twice");
  }

  @Test
  void closedLoaderLeavesTheJarsOfOtherTestsOpen() throws IOException {
    String inJar = "org/junit/jupiter/api/Test.class";
    try (InputStream ofOtherTest = ClassLoader.getSystemResource(inJar).openStream()) {
      try (MutantLoader loader = new MutantLoader(Catalogue.ALL.get(0), Map.of(), List.of())) {
        requireNonNull(loader.getResourceAsStream(inJar)).close();
      }

      assertThat(ofOtherTest.readAllBytes()).isNotEmpty();
    }
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(
      strings = {
        "commits without a majority",
        "acknowledges before the sync",
        "does not write its vote",
        "votes for a log that is behind",
        "an early vote breaks a lease",
        "expires by the local clock",
        "forwarding: only the last loop learns from the log",
      })
  @Tag("long")
  void simulationDetectsTheMutant(String name) throws Exception {
    assertCaught(named(name), "", SEEDS);
  }

  @Tag("slow")
  @Tag("long")
  @ParameterizedTest
  @CsvSource({
    "freshness: a read joins a sent entry, stale read",
    "freshness: a read gets an earlier entry's time, missed deadline",
    "freshness: any node resolves a pin, stale read: AT #pin",
    "connection: a reply wakes no held command, connection fault",
    "connection: a writable socket wakes no client, connection fault",
    "connection: a local reply passes the one before, swapped replies",
    "connection: a half-close drops the last replies, closed too early",
    "connection: a forwarded command loses its user, wrong user",
    "a written key wakes no client, missed wake-up",
  })
  void seedsOfEveryBuildFindTheMutant(String name, String reason) throws Exception {
    assertCaught(named(name), reason, SimulationTest.MUTANT_NODE_SEEDS);
  }

  private static void assertCaught(Mutant mutant, String reason, int seeds) throws Exception {
    MutantRun run = new MutantRun(COMPILER, seeds, SECONDS);

    MutantRun.Verdict verdict = run.judge(mutant, reason, CATCHING_SEEDS.of(mutant));

    System.out.println(verdict.line());
    assertThat(verdict.isCaught()).as(verdict.line()).isTrue();
    CATCHING_SEEDS.onCaught(mutant, verdict.seed());
  }

  private static Mutant named(String name) {
    return Catalogue.ALL.stream()
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElseThrow();
  }
}
