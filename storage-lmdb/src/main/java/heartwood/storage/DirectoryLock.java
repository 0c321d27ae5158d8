package heartwood.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Makes sure that only one process uses a directory: it locks the file {@code LOCK} inside. The
 * kernel releases the lock when the process dies.
 *
 * <p>Thread-safe.
 */
public final class DirectoryLock implements AutoCloseable {
  public static final String FILE_NAME = "LOCK";

  /**
   * The directories that this process has locked. POSIX drops a file's locks when the process
   * closes any descriptor of that file. So a second attempt in this process must fail before it
   * opens the file.
   */
  private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

  private final Path directory;
  private final FileChannel channel;

  private DirectoryLock(Path directory, FileChannel channel) {
    this.directory = directory;
    this.channel = channel;
  }

  /**
   * Takes the lock of an existing directory.
   *
   * @throws StorageException.WrongDirectory when it is missing or already locked
   */
  public static DirectoryLock acquire(Path directory) {
    if (!Files.isDirectory(directory)) {
      throw new StorageException.WrongDirectory(directory + ": no such directory");
    }
    try {
      Path real = directory.toRealPath();
      if (!HELD.add(real)) {
        throw inUse(directory);
      }
      boolean locked = false;
      try {
        FileChannel channel =
            PrivateFiles.open(
                real.resolve(FILE_NAME), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
          locked = channel.tryLock() != null;
        } catch (IOException e) {
          channel.close();
          throw new IOException(real + ": cannot lock: " + e.getMessage(), e);
        }
        if (!locked) {
          channel.close();
          throw inUse(directory);
        }
        return new DirectoryLock(real, channel);
      } finally {
        if (!locked) {
          HELD.remove(real);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static StorageException inUse(Path directory) {
    return new StorageException.WrongDirectory(directory + ": in use by another node");
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      HELD.remove(directory);
    }
  }
}
