package heartwood.tests.architecture;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.lang.ref.WeakReference;
import java.util.regex.Pattern;

/**
 * The main code of all modules, as ArchUnit sees it. Thread-safe.
 *
 * <p>ArchUnit's own test engine would run alone, and then keep these millions of objects. Each full
 * collection in a later test would pause all nodes for seconds.
 */
final class MainClasses {
  private static final Pattern TESTS = Pattern.compile(".*/target/([^/]+/)?test/.*");

  private static WeakReference<JavaClasses> imported = new WeakReference<>(null);

  private MainClasses() {}

  /** Tests that run at the same time share one import. */
  static synchronized JavaClasses get() {
    JavaClasses classes = imported.get();
    if (classes == null) {
      classes =
          new ClassFileImporter()
              .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
              .withImportOption(location -> !location.matches(TESTS))
              .importPackages("heartwood");
      imported = new WeakReference<>(classes);
    }
    return classes;
  }
}
