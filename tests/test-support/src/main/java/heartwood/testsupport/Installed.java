package heartwood.testsupport;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Checks for programs that tests need, but that Maven does not bring. Stateless. */
public final class Installed {
  private Installed() {}

  /**
   * Skips the calling test if a program is missing. In CI, the test fails instead.
   *
   * @param program a name on the PATH, or an absolute path
   */
  public static void require(String program) {
    require(
        Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
            .anyMatch(directory -> Files.isExecutable(Path.of(directory).resolve(program))),
        program);
  }

  /** The same for something that is not a program. */
  public static void require(boolean isInstalled, String name) {
    if ("true".equals(System.getenv("CI"))) {
      assertTrue(isInstalled, name + " is not installed");
    }
    assumeTrue(isInstalled, name + " is not installed");
  }
}
