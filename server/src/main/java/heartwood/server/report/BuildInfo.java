package heartwood.server.report;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the build that is running. Immutable.
 *
 * @param version the version in the pom
 * @param commit the Git commit, with {@code -dirty} if tracked files had changes; null if the build
 *     did not record it
 */
public record BuildInfo(String version, @Nullable String commit) {
  public static final BuildInfo CURRENT =
      read(requireNonNull(BuildInfo.class.getResource("build.properties")));

  static BuildInfo read(URL resource) {
    try (InputStream in = resource.openStream()) {
      Properties properties = new Properties();
      properties.load(in);
      String version = filledIn(properties, "version");
      return new BuildInfo(
          version == null ? versionInPomAbove(resource) : version, filledIn(properties, "commit"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static @Nullable String filledIn(Properties properties, String name) {
    String value = properties.getProperty(name, "");
    return value.isEmpty() || value.startsWith("${") ? null : value;
  }

  /** A build without Maven, as in an IDE, leaves the placeholders and runs inside the sources. */
  private static String versionInPomAbove(URL resource) throws IOException {
    Path path = resource.getProtocol().equals("file") ? Path.of(URI.create("" + resource)) : null;
    for (; path != null; path = path.getParent()) {
      Path pom = path.resolve("pom.xml");
      if (Files.isRegularFile(pom)) {
        Matcher first = Pattern.compile("<version>(.+?)</version>").matcher(Files.readString(pom));
        if (first.find()) {
          return first.group(1);
        }
      }
    }
    return "unknown";
  }

  /** For example {@code 1.2.3 (commit 0123abcd)}. */
  public String describe() {
    return commit == null ? version : version + " (commit " + commit + ")";
  }
}
