package heartwood.tools.launch;

import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Points the JVM to the native libraries of an installation, in {@code lib/native/SYSTEM}. Without
 * them, each library copies itself to the temporary directory, which fails if that is read-only or
 * mounted {@code noexec}. Stateless.
 */
public final class NativeLibraries {
  /** The name of LMDB's library in that directory. */
  public static final String LMDB = "liblmdb.so";

  private NativeLibraries() {}

  /** The flags for this installation. None in a checkout, or on another system. */
  static List<String> flags() {
    Path directory =
        ownJar()
            .resolveSibling("native")
            .resolve(System.getProperty("os.name") + "-" + System.getProperty("os.arch"));
    return Files.isDirectory(directory)
        ? List.of(
            "-Djava.library.path=" + directory, // Netty and JLine
            "-Djffi.boot.library.path=" + directory,
            "-Dlmdbjava.native.lib=" + directory.resolve(LMDB))
        : List.of();
  }

  private static Path ownJar() {
    try {
      return Path.of(
          NativeLibraries.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }
}
