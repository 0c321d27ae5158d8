package heartwood.tests.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Programs that tests need, but that Maven does not bring. Stateless. */
final class Installed {
  private Installed() {}

  /** Skips the test that asks for a program where it is not installed; on CI that is a failure. */
  static void require(String name) {
    boolean isInstalled =
        List.of(System.getenv("PATH").split(File.pathSeparator)).stream()
            .anyMatch(directory -> Files.isExecutable(Path.of(directory, name)));
    require(isInstalled, name);
  }

  /** The same for something that is not a program on the path. */
  static void require(boolean isInstalled, String name) {
    if ("true".equals(System.getenv("CI"))) {
      assertThat(isInstalled).as(name + " is installed").isTrue();
    }
    assumeTrue(isInstalled, name + " is not installed");
  }
}
