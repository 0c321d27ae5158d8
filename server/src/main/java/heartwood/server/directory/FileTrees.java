package heartwood.server.directory;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import heartwood.storage.Directories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Lists, moves and deletes folders. It follows no link, because root may work in another user's
 * folder. Stateless.
 */
final class FileTrees {
  private FileTrees() {}

  /** Children come first. Empty if the path does not exist. */
  static List<Path> list(Path top) {
    try (Stream<Path> paths =
        Files.exists(top, NOFOLLOW_LINKS) ? Files.walk(top) : Stream.empty()) {
      return paths.sorted(Comparator.reverseOrder()).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static void delete(Path top) {
    try {
      for (Path path : list(top)) {
        Files.delete(path);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Durable on return. Overlayfs cannot rename a folder of its lower layer, so such a folder moves
   * file by file. A second call finishes that.
   */
  static void move(Path from, Path to) {
    try {
      Directories.rename(from, to);
    } catch (UncheckedIOException e) {
      if (!(e.getCause() instanceof AtomicMoveNotSupportedException)
          || !Files.isDirectory(from, NOFOLLOW_LINKS)) {
        throw e;
      }
      Directories.create(to);
      Directories.list(from).forEach(child -> move(child, to.resolve(child.getFileName())));
      delete(from);
    }
    Directories.sync(from.resolveSibling(""));
  }

  /**
   * The kernel refuses a rename across mounts before it looks for the file. So renaming a missing
   * file changes nothing, and also finds a bind mount of the same device.
   */
  static boolean isLinkOrMount(Path folder) {
    String missing = UUID.randomUUID().toString();
    try {
      Files.move(folder.resolve(missing), folder.resolveSibling(missing), ATOMIC_MOVE);
      throw new AssertionError(missing);
    } catch (IOException e) {
      return e instanceof AtomicMoveNotSupportedException || Files.isSymbolicLink(folder);
    }
  }
}
