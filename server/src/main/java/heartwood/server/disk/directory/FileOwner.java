package heartwood.server.disk.directory;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import heartwood.storage.Directories;
import heartwood.storage.FileFault;
import heartwood.storage.lmdb.NativeLibrary;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import jnr.ffi.LibraryLoader;
import jnr.ffi.Platform;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node's files with their owner while root runs a tool, and says what to do about a file
 * that the node may not use. Stateless.
 *
 * <p>Root does not change the owner of a file that has a second hard link, or that it reaches
 * through a symbolic link. The exception is a link from log or state to a folder of that same
 * owner.
 */
public final class FileOwner {
  private static final Logger logger = LoggerFactory.getLogger(FileOwner.class);

  /** The flag of open(2) for a descriptor that only names a file. Closing it releases no lock. */
  private static final int O_PATH = 0x200000;

  private static final Path DESCRIPTORS = Path.of("/proc/self/fd");

  private FileOwner() {}

  /** Public only so that JNR can bind it. */
  public interface Libc {
    int open(String path, int flags);

    int close(int descriptor);
  }

  /**
   * Gives root's files to the owner of the old log or state, or else of a restore's directory. Even
   * a lock or a new journal file of root would keep the node from starting.
   */
  public static void keep(Path directory) {
    if (!isRoot() || !Files.isDirectory(directory)) {
      return;
    }
    Path real = realPath(directory);
    // A user's link counts only if it leads to a folder of that user.
    List<Path> folders =
        Stream.of(NodeFile.LOG.in(real), NodeFile.STATE.in(real))
            .filter(Files::isDirectory)
            .map(FileOwner::realPath)
            .filter(folder -> !isOfRoot(folder))
            .filter(
                folder ->
                    folder.startsWith(real) || isOfRoot(real) || uidOf(folder).equals(uidOf(real)))
            .toList();
    if (!folders.isEmpty() || (NodeFile.RESTORE_WORK.isIn(real) && !isOfRoot(real))) {
      Path model = folders.isEmpty() ? real : folders.get(0);
      Set<Path> tops =
          new TreeSet<>(NodeFile.list(real, row -> row.mode() != NodeFile.Mode.SHARED));
      folders.stream().filter(folder -> uidOf(folder).equals(uidOf(model))).forEach(tops::add);
      give(tops.stream().flatMap(FileOwner::tree), model);
    }
  }

  /** A directory that root has just created belongs to the owner of the one above it. */
  static void inherit(Path directory) {
    Path parent = realPath(directory.resolveSibling(""));
    if (isRoot() && !isOfRoot(parent)) {
      give(Stream.of(parent.resolve(directory.getFileName())), parent);
    }
  }

  private static Stream<Path> tree(Path top) {
    List<Path> children =
        Files.isDirectory(top, NOFOLLOW_LINKS) ? Directories.list(top) : List.of();
    return Stream.concat(children.stream().flatMap(FileOwner::tree), Stream.of(top));
  }

  /**
   * Gives root's files among these to the owner of {@code model}. That user could replace a name by
   * a link at any time, so on Linux each file is opened first, and changed through its descriptor.
   */
  static void give(Stream<Path> realPaths, Path model) {
    try {
      NativeLibrary.load();
      Libc libc =
          LibraryLoader.create(Libc.class)
              .load(Platform.getNativePlatform().getStandardCLibraryName());
      for (Path path : realPaths.filter(FileOwner::isOfRoot).toList()) {
        if (Files.isDirectory(DESCRIPTORS)) {
          int descriptor = libc.open(path.toString(), O_PATH);
          try {
            giveIfOnlyAt(path, DESCRIPTORS.resolve("" + descriptor), model);
          } finally {
            libc.close(descriptor);
          }
        } else {
          giveIfOnlyAt(path, path, model);
        }
      }
    } catch (IOException | UncheckedIOException e) {
      // A container may lack the capability. The start then gives advice.
      logger.warn("files cannot be given to their owner reason=\"{}\"", FileFault.describe(e));
    }
  }

  /**
   * Changes a file's owner, unless it has a second hard link or was reached through a symbolic
   * link. Such a file could be any file of root.
   *
   * @param held the path of its open descriptor, or else {@code path}
   */
  private static void giveIfOnlyAt(Path path, Path held, Path model) throws IOException {
    if (isOfRoot(held)
        && (Files.isDirectory(held) || Files.getAttribute(held, "unix:nlink").equals(1))
        && path.equals(held.equals(path) ? path.toRealPath() : Files.readSymbolicLink(held))) {
      Files.setAttribute(held, "unix:gid", Files.getAttribute(model, "unix:gid"));
      Files.setAttribute(held, "unix:uid", Files.getAttribute(model, "unix:uid"));
    }
  }

  private static Path realPath(Path path) {
    try {
      return path.toRealPath();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean isOfRoot(Path file) {
    return uidOf(file).equals("0");
  }

  private static String uidOf(Path file) {
    return ownerOf(file).split(":", -1)[0];
  }

  private static boolean isRoot() {
    return "root".equals(System.getProperty("user.name"));
  }

  /**
   * Says how to make a file usable, as the rest of a sentence that ends with the file's name. It
   * never advises running as root.
   */
  public static String advice(Path file) {
    String owner = ownerOf(file);
    String self = ownerOf(Path.of("/proc/self"));
    String remedy =
        "Give it to the node's user (chown -R " + self + ", on the host for a bind mount)";
    if (owner.equals(self)) {
      remedy = "Correct its mode";
    } else if (!isOfRoot(file)) {
      remedy = "Run the node as that user (in Compose: user: \"" + owner + "\")";
    }
    return ", which belongs to "
        + owner
        + ". "
        + remedy
        + ", and check that the volume is not read-only.";
  }

  private static String ownerOf(Path file) {
    try {
      return Files.getAttribute(file, "unix:uid") + ":" + Files.getAttribute(file, "unix:gid");
    } catch (IOException | UnsupportedOperationException e) {
      return "USER";
    }
  }
}
