package heartwood.testsupport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/** The modules of the checkout, for tests that read sources. Stateless. */
public final class Modules {
  private static final Pattern MODULE = Pattern.compile("<module>(.*)</module>");

  private Modules() {}

  /** The top of the checkout in which the test runs. */
  public static Path root() {
    Path folder = Path.of("").toAbsolutePath();
    while (!Files.exists(folder.resolve(".mvn"))) {
      folder = Objects.requireNonNull(folder.getParent(), "the test runs outside a checkout");
    }
    return folder;
  }

  /** The folders that the root pom lists. */
  public static List<Path> folders() {
    return folders(root());
  }

  static List<Path> folders(Path root) {
    try {
      String pom = Files.readString(root.resolve("pom.xml"));
      return MODULE.matcher(pom).results().map(found -> root.resolve(found.group(1))).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static Path folderOf(String artifact) {
    return folders().stream().filter(folder -> folder.endsWith(artifact)).findFirst().orElseThrow();
  }
}
