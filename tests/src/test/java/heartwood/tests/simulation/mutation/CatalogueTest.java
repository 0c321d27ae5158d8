package heartwood.tests.simulation.mutation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import heartwood.tests.docs.DocPages;
import heartwood.testsupport.Modules;
import heartwood.testsupport.ProcessRun;
import java.io.File;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.StringJoiner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** What the weekly run of all mutants relies on. */
@Tag("long")
@Tag("slow")
final class CatalogueTest {
  private final MutantCompiler compiler = new MutantCompiler(DocPages.root());

  @Test
  void everyMutantCompiles(@TempDir Path classes) {
    assertThat(Catalogue.ALL)
        .allSatisfy(
            each ->
                assertThatCode(() -> compiler.compile(each, classes)).doesNotThrowAnyException());
  }

  @ParameterizedTest
  @FieldSource("heartwood.tests.simulation.mutation.RareMutant#ALL")
  void unitTestFindsWhatTheSimulationMayMiss(RareMutant rare, @TempDir Path classes)
      throws Exception {
    assertThat(run(classes, getClass().getName(), rare.test())).contains("the test passed");

    Catalogue.ALL.stream()
        .filter(each -> each.name().equals(rare.name()))
        .forEach(each -> compiler.compile(each, classes));

    assertThat(run(classes, getClass().getName(), rare.test())).contains("the test failed");
  }

  /**
   * Returns the output of a main class. These classes precede those of the product and its tests.
   */
  static String run(Path classes, String main, String argument) {
    StringJoiner path = new StringJoiner(File.pathSeparator);
    path.add(classes.toString()).add(System.getProperty("java.class.path"));
    Modules.folders().forEach(each -> path.add(each.resolve("target/test-classes").toString()));
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();

    return ProcessRun.of(java, "-XX:TieredStopAtLevel=1", "-cp", path.toString(), main, argument)
        .output();
  }

  /** Runs one test method, which must need nothing from JUnit. */
  public static void main(String[] args) throws ReflectiveOperationException {
    String[] names = args[0].split("#", 2);
    Constructor<?> constructor = Class.forName("heartwood." + names[0]).getDeclaredConstructor();
    Method method = constructor.getDeclaringClass().getDeclaredMethod(names[1]);
    constructor.setAccessible(true);
    method.setAccessible(true);
    try {
      method.invoke(constructor.newInstance());
      System.out.println("the test passed");
    } catch (InvocationTargetException e) {
      if (e.getCause() instanceof LinkageError) { // The mutant was compiled badly.
        throw e;
      }
      System.out.println("the test failed: " + e.getCause());
    }
    System.exit(0);
  }
}
