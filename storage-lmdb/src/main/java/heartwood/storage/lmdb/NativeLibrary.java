package heartwood.storage.lmdb;

import heartwood.storage.Directories;
import heartwood.storage.StorageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.lmdbjava.Meta;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads LMDB's native library and leaves no file behind. The binding unpacks the library into a
 * temporary file, and deletes it only when the JVM exits normally. Each crash would therefore leave
 * a file behind.
 *
 * <p>Thread-safe.
 */
public final class NativeLibrary {
  private static final Logger logger = LoggerFactory.getLogger(NativeLibrary.class);

  /** Where the binding unpacks the library. */
  private static final String PROPERTY = "lmdbjava.extract.dir";

  private static boolean isLoaded;

  private NativeLibrary() {}

  /**
   * Loads the library once. Does nothing if the user has chosen a directory to unpack it in.
   *
   * @throws StorageException.Unsupported if this system cannot load it
   */
  public static synchronized void load() {

    UnsafeAccess.configureJffi();
    if (isLoaded || System.getProperty(PROPERTY) != null) {
      return;
    }
    try {
      loadThrough(Files.createTempDirectory("heartwood-lmdb-"));
    } catch (IOException | UncheckedIOException e) {
      logger.debug("cannot create or delete the temporary directory for the LMDB library", e);
    } catch (LinkageError e) {
      throw cannotLoad(e);
    }
    isLoaded = true;
  }

  private static StorageException cannotLoad(LinkageError cause) {
    return new StorageException.Unsupported(
        "LMDB's native library cannot be loaded. It needs macOS or Linux with glibc, and the temporary directory "
            + System.getProperty("java.io.tmpdir")
            + " must allow executables. If that is mounted noexec, name another one with"
            + " -Djava.io.tmpdir=DIR, which the heartwood command takes from HEARTWOOD_OPTS.",
        cause);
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
