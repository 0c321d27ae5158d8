package heartwood.tests.simulation.mutation;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.docs.DocPages;
import heartwood.testsupport.Modules;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** What the weekly run of all mutants relies on. */
@Tag("long")
@Tag("slow")
final class CatalogueTest {
  static final long MAX_SECONDS = 500;

  @AutoClose private static final MutantCompiler COMPILER = new MutantCompiler(DocPages.root());

  @Test
  void everyMutantCompiles() {
    assertThat(Catalogue.ALL)
        .allSatisfy(each -> assertThat(COMPILER.compile(each)).as(each.name()).isNotEmpty());
  }

  @ParameterizedTest
  @FieldSource("heartwood.tests.simulation.mutation.RareMutant#ALL")
  void unitTestFindsWhatTheSimulationMayMiss(RareMutant rare) throws Exception {
    Mutant mutant =
        Catalogue.ALL.stream()
            .filter(each -> each.name().equals(rare.name()))
            .findFirst()
            .orElseThrow();

    assertThat(failureOf(rare.test(), mutant, Map.of())).isNull();
    assertThat(failureOf(rare.test(), mutant, COMPILER.compile(mutant))).isNotNull();
  }

  /** The folders with the tests of all modules. */
  static List<Path> testClasses() {
    return Modules.folders().stream().map(each -> each.resolve("target/test-classes")).toList();
  }

  /** Runs one test method, which must need nothing from JUnit. */
  private static @Nullable Throwable failureOf(
      String test, Mutant mutant, Map<String, byte[]> classes) throws Exception {
    String[] names = test.split("#", 2);
    try (MutantLoader loader = new MutantLoader(mutant, classes, testClasses())) {
      Constructor<?> constructor =
          loader.loadClass("heartwood." + names[0]).getDeclaredConstructor();
      Method method = constructor.getDeclaringClass().getDeclaredMethod(names[1]);
      constructor.setAccessible(true);
      method.setAccessible(true);
      return loader.failureOf(MAX_SECONDS, () -> method.invoke(constructor.newInstance()));
    }
  }
}
