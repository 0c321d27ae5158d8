package heartwood.storage.lmdb;

import heartwood.storage.Directories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.lmdbjava.Meta;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads LMDB's native library and leaves no file behind. The binding unpacks the library into a
 * temporary file, and deletes that only when the JVM ends in order. So each crash would leave one.
 *
 * <p>Thread-safe.
 */
final class NativeLibrary {
  private static final Logger logger = LoggerFactory.getLogger(NativeLibrary.class);

  /** Where the binding unpacks the library. */
  private static final String PROPERTY = "lmdbjava.extract.dir";

  private static boolean isLoaded;

  private NativeLibrary() {}

  /** Does nothing if the user has chosen a directory. */
  static synchronized void load() {
    if (isLoaded || System.getProperty(PROPERTY) != null) {
      return;
    }
    isLoaded = true;
    try {
      loadThrough(Files.createTempDirectory("heartwood-lmdb-"));
    } catch (IOException | UncheckedIOException e) {
      logger.debug("the binding of LMDB must manage its temporary file itself", e);
    }
  }

  private static void loadThrough(Path directory) {
    System.setProperty(PROPERTY, directory.toString());
    try {
      Meta.version(); // The first call loads the library. It stays mapped without its file.
    } finally {
      System.clearProperty(PROPERTY);
      Directories.delete(directory);
    }
  }
}
