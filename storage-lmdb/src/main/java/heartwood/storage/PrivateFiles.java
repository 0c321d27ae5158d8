package heartwood.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Creates files and directories that only their owner can read, because they hold clients' data,
 * passwords and logs. Everything that a node or a tool writes is created here with mode 0700 or
 * 0600, whatever the umask says. File systems without such permissions get the files without them.
 * Stateless.
 */
public final class PrivateFiles {
  /** The mode of a file, for LMDB, which creates its own files. */
  public static final int FILE_MODE = 0600;

  private static final Set<PosixFilePermission> OTHERS =
      EnumSet.complementOf(
          EnumSet.of(
              PosixFilePermission.OWNER_READ,
              PosixFilePermission.OWNER_WRITE,
              PosixFilePermission.OWNER_EXECUTE));

  private PrivateFiles() {}

  /** Creates a directory and its missing parents. A directory that exists keeps its permissions. */
  public static void createDirectories(Path directory) throws IOException {
    if (Files.isDirectory(directory)) {
      return; // Some versions of Java refuse a link to a directory.
    }
    Files.createDirectories(directory, mode(directory, "rwx------"));
  }

  /** Opens a file. If the call creates the file, it is private. */
  public static FileChannel open(Path file, OpenOption... options) throws IOException {
    return FileChannel.open(file, Set.of(options), mode(file, "rw-------"));
  }

  /** Creates an empty private file if there is none, for code that opens files only by name. */
  public static void createIfMissing(Path file) throws IOException {
    try {
      Files.createFile(file, mode(file, "rw-------"));
    } catch (FileAlreadyExistsException e) {
      return; // Its owner chose its permissions.
    }
  }

  /** Appends text to a file; creates the file if it is missing. */
  public static void append(Path file, String text) throws IOException {
    write(file, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  /** Replaces the contents of a file; creates the file if it is missing. */
  public static void write(Path file, String text) throws IOException {
    write(
        file,
        text,
        StandardOpenOption.CREATE,
        StandardOpenOption.WRITE,
        StandardOpenOption.TRUNCATE_EXISTING);
  }

  private static void write(Path file, String text, OpenOption... options) throws IOException {
    try (FileChannel channel = open(file, options)) {
      ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
    }
  }

  /** Gives a draft the owner of the file that it replaces, who could not read it otherwise. */
  public static void keepOwner(Path file, Path draft) {
    try {
      if (isPosix(draft)) {
        Files.setAttribute(draft, "posix:owner", Files.getOwner(file), LinkOption.NOFOLLOW_LINKS);
      }
    } catch (IOException e) {
      return; // The file is new, or this user is not root.
    }
  }

  /**
   * Removes the permissions of everyone but the owner from a file, or from a directory and
   * everything in it. Does not follow links inside. Skips files that belong to another user or
   * cannot be changed.
   *
   * @return the paths that were changed
   */
  public static List<Path> tighten(Path path) {
    List<Path> changed = new ArrayList<>();
    try {
      if (isPosix(path) && Files.exists(path)) {
        tighten(path.toRealPath(), changed);
      }
    } catch (IOException e) {
      return changed; // The path was removed in the meantime.
    }
    return changed;
  }

  private static void tighten(Path path, List<Path> changed) {
    try {
      PosixFileAttributes found =
          Files.readAttributes(path, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
      if (found.isSymbolicLink()) {
        return;
      }
      Set<PosixFilePermission> wanted = EnumSet.noneOf(PosixFilePermission.class);
      wanted.addAll(found.permissions());
      if (wanted.removeAll(OTHERS) && isOurs(found)) {
        Files.setPosixFilePermissions(path, wanted);
        changed.add(path);
      }
      if (found.isDirectory()) {
        try (Stream<Path> children = Files.list(path)) {
          children.forEach(child -> tighten(child, changed));
        }
      }
    } catch (IOException | UncheckedIOException | UnsupportedOperationException e) {
      return; // The file belongs to another user or is gone, or the file system has no permissions.
      // None of these prevents the node from starting.
    }
  }

  /**
   * Checks ownership when running as root. For other users, the system itself refuses to change
   * files they do not own.
   */
  private static boolean isOurs(PosixFileAttributes found) {
    return !"root".equals(System.getProperty("user.name"))
        || found.owner().getName().equals("root");
  }

  private static FileAttribute<?>[] mode(Path path, String permissions) {
    return isPosix(path)
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
        }
        : new FileAttribute<?>[0];
  }

  private static boolean isPosix(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }
}
