package heartwood.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Makes directory entries as durable as the contents of the files. Stateless. */
public final class Directories {
  private static final int MAX_DELETE_TRIES = 100;

  private Directories() {}

  /** Makes the entries of a directory, or the bytes of a file, durable. */
  public static void sync(Path path) {
    boolean isReadOnly = Files.isDirectory(path) || !Files.isWritable(path);
    StandardOpenOption mode = isReadOnly ? StandardOpenOption.READ : StandardOpenOption.WRITE;
    try (FileChannel channel = FileChannel.open(path, mode)) {
      channel.force(true);
    } catch (IOException e) {
      boolean isUnsupported =
          String.valueOf(e.getMessage()).matches("Invalid argument|.* not (supported|implemented)");
      throw new UncheckedIOException(
          isUnsupported ? new IOException(path + ": cannot fsync: " + e.getMessage(), e) : e);
    }
  }

  /**
   * Renames within one directory, atomically and durably. Replaces a file that has the new name.
   */
  public static void rename(Path from, Path to) {
    try {
      Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    syncParent(to);
  }

  /** Creates a directory and its missing parents. They are durable on return. */
  public static void create(Path directory) {
    Path absolute = directory.toAbsolutePath();
    Path above = absolute.getParent();
    if (above != null && !Files.exists(above)) {
      create(above);
    }
    try {
      PrivateFiles.createDirectories(absolute);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    syncParent(absolute);
  }

  private static void syncParent(Path path) {
    sync(Objects.requireNonNull(path.toAbsolutePath().getParent()));
  }

  /**
   * Removes a file, or a directory with everything in it. Does nothing if the path does not exist.
   * It removes a link, and not its target.
   */
  public static void delete(Path path) {
    try {
      if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
        for (Path child : list(path)) {
          delete(child);
        }
      }
      deleteEmptied(path);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * FUSE and NFS learn late that a file is closed. Until then, they keep it under a hidden name.
   */
  private static void deleteEmptied(Path path) throws IOException {
    for (int tries = 1; ; tries++) {
      try {
        Files.deleteIfExists(path);
        return;
      } catch (DirectoryNotEmptyException e) {
        if (tries == MAX_DELETE_TRIES) {
          throw e;
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
      }
    }
  }

  /** Whether a file is known to be gone. False if its directory is away, or cannot be searched. */
  public static boolean isDeleted(Path file) {
    return Files.isDirectory(file.resolveSibling(".")) && Files.notExists(file);
  }

  /**
   * The attributes of a file that must exist.
   *
   * @throws StorageException.Corrupt when it {@link #isDeleted}
   */
  public static BasicFileAttributes attributes(Path file) {
    try {
      return Files.readAttributes(file, BasicFileAttributes.class);
    } catch (IOException e) {
      throw isDeleted(file)
          ? new StorageException.Corrupt(file + ": missing")
          : new UncheckedIOException(e);
    }
  }

  public static List<Path> list(Path directory) {
    try (Stream<Path> children = Files.list(directory)) {
      return children.sorted().collect(Collectors.toList());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
