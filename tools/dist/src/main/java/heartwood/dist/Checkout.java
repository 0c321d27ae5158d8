package heartwood.dist;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.tools.console.Failure;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * The sources, and what Maven has built from them. Immutable.
 *
 * @param time the time of all files in the packages. It comes from the pom, so that two builds of
 *     the same sources are equal
 */
record Checkout(Path root, String version, Instant time) {
  private static final String FILES = "tools/dist/src/main";

  /** The checkout in which this class was built. */
  static Checkout ofThisClass() throws IOException {
    Path path =
        Path.of(
            URI.create("" + Checkout.class.getProtectionDomain().getCodeSource().getLocation()));
    while (path != null && !Files.isDirectory(path.resolve(FILES))) {
      path = path.getParent();
    }
    if (path == null) {
      throw Failure.failed("heartwood dist runs only in a checkout of the sources.");
    }
    Pom pom = Pom.read(path.resolve("pom.xml"));
    return new Checkout(
        path,
        pom.text("version"),
        Instant.parse(pom.text("properties/project.build.outputTimestamp")));
  }

  /** A file or directory that the packages take as it is. */
  Path file(String name) {
    return root.resolve(FILES).resolve(name);
  }

  /** The content of such a file, with the version in place of {@code @version@}. */
  byte[] template(String name) throws IOException {
    return Files.readString(file(name)).replace("@version@", version).getBytes(UTF_8);
  }

  /** The jars of {@code tools} and of the other modules that its pom needs. */
  List<Path> moduleJars() throws IOException {
    Map<String, Path> built = builtJars();
    List<Path> jars = new ArrayList<>(List.of(jarOf("tools")));
    dependencies().stream()
        .map(jar -> built.get(nameOf(jar)))
        .filter(Objects::nonNull)
        .forEach(jars::add);
    return jars;
  }

  /** The other jars that it needs. They are in Maven's local repository, beside their poms. */
  List<Path> libraryJars() throws IOException {
    Map<String, Path> built = builtJars();
    List<Path> jars =
        dependencies().stream().filter(jar -> !built.containsKey(nameOf(jar))).toList();
    for (Path jar : jars) {
      if (!Files.isRegularFile(jar)) {
        throw Failure.failed(jar + " is missing. To get it again: mvn package -DskipTests");
      }
    }
    return jars;
  }

  private List<Path> dependencies() throws IOException {
    String list = Files.readString(root.resolve("tools/target/classpath.txt")).strip();
    return List.of(list.split(File.pathSeparator, -1)).stream().map(Path::of).toList();
  }

  /** The jars of all modules, by file name. */
  private Map<String, Path> builtJars() throws IOException {
    return Pom.read(root.resolve("pom.xml")).texts("modules/module").stream()
        .map(this::jarOf)
        .collect(Collectors.toMap(Checkout::nameOf, jar -> jar));
  }

  private Path jarOf(String module) {
    Path folder = root.resolve(module);
    return folder.resolve("target").resolve(nameOf(folder) + "-" + version + ".jar");
  }

  private static String nameOf(Path file) {
    return String.valueOf(file.getFileName());
  }
}
