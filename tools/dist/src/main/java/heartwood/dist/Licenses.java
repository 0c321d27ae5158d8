package heartwood.dist;

import heartwood.tools.console.Failure;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Lists the licences of the libraries as their poms name them, and copies the licence files out of
 * their jars. Texts that a jar lacks are kept in {@code tree/licenses}. Stateless.
 */
final class Licenses {
  private static final Pattern LICENSE_FILE =
      Pattern.compile("(META-INF/(license/)?)?[^/]*(LICENSE|NOTICE|COPYING)[^/]*");

  private static final String HEADER =
      """
      Heartwood is under the MIT licence. It comes with the libraries below, unchanged.
      The other files in this directory have the texts of their licences, and their notices.

      The jars of netty-tcnative hold BoringSSL, whose licence is in their directories.
      Some jars hold other works: native has LMDB (LMDB.txt), jffi has libffi (libffi.txt),
      lz4-java has LZ4 and xxHash as native code that is never loaded (LZ4.txt), and
      the JavaScript in simulator has parts of TeaVM's class library (Apache-2.0.txt).

      """;

  private Licenses() {}

  /**
   * @param jars in a Maven repository
   */
  static FileTree of(List<Path> jars) throws IOException {
    FileTree tree = new FileTree();
    StringBuilder list = new StringBuilder(HEADER);
    for (Path jar : jars) {
      String name = String.valueOf(jar.getFileName());
      list.append(name).append("\n    ");
      list.append(String.join("\n    ", namesOf(parent(jar)))).append('\n');
      try (ZipFile zip = new ZipFile(jar.toFile())) {
        for (ZipEntry entry : Collections.list(zip.entries())) {
          if (LICENSE_FILE.matcher(entry.getName()).matches()) {
            try (InputStream in = zip.getInputStream(entry)) {
              tree.addFile(
                  name.replace(".jar", "/") + entry.getName().replace("META-INF/", ""),
                  in.readAllBytes());
            }
          }
        }
      }
    }
    return tree.addText("THIRD-PARTY.txt", list.toString());
  }

  /**
   * The licences in an artifact's pom, or in the nearest parent that names any.
   *
   * @param directory REPOSITORY/GROUP…/ARTIFACT/VERSION
   */
  private static List<String> namesOf(Path directory) throws IOException {
    Path file =
        directory.resolve(parent(directory).getFileName() + "-" + directory.getFileName() + ".pom");
    Pom pom = Pom.read(file);
    List<String> names = pom.texts("licenses/license/name");
    if (!names.isEmpty()) {
      return names;
    }
    String parentGroup = pom.text("parent/groupId");
    if (parentGroup.isEmpty()) {
      throw Failure.failed(file + " names no licence, so its jar cannot be passed on.");
    }
    String group = pom.text("groupId").isEmpty() ? parentGroup : pom.text("groupId");
    Path repository = parent(parent(directory));
    for (int i = group.split("\\.", -1).length; i > 0; i--) {
      repository = parent(repository);
    }
    return namesOf(
        repository
            .resolve(parentGroup.replace('.', '/'))
            .resolve(pom.text("parent/artifactId"))
            .resolve(pom.text("parent/version")));
  }

  private static Path parent(Path path) {
    return Objects.requireNonNull(path.getParent());
  }
}
