package heartwood.server.directory;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import heartwood.storage.FileFault;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node's files with their owner while root runs a tool, and says what to do about a file
 * that the node may not use. Stateless.
 */
public final class FileOwner {
  private static final Logger logger = LoggerFactory.getLogger(FileOwner.class);

  private FileOwner() {}

  /**
   * Gives root's files to the owner of the old log or state, or else of a restore's directory. Even
   * a lock or a new journal file of root would keep the node from starting.
   */
  public static void keep(Path directory) {
    boolean isRestore = NodeFile.RESTORE_WORK.isIn(directory);
    Stream.of(NodeFile.LOG.in(directory), NodeFile.STATE.in(directory), directory)
        .limit(isRestore ? 3 : 2)
        .filter(model -> isRoot() && Files.exists(model) && !ownerOf(model).startsWith("0:"))
        .findFirst()
        .ifPresent(
            model ->
                give(
                    NodeFile.list(directory, file -> file.mode() != NodeFile.Mode.SHARED).stream()
                        .flatMap(top -> FileTrees.list(top).stream()),
                    model));
  }

  /** A directory that root has just created belongs to the owner of the one above it. */
  static void inherit(Path directory) {
    if (isRoot()) {
      give(Stream.of(directory), directory.resolveSibling(""));
    }
  }

  private static void give(Stream<Path> paths, Path model) {
    try {
      PosixFileAttributes owner = Files.readAttributes(model, PosixFileAttributes.class);
      for (Path path : paths.toList()) {
        if (Files.getAttribute(path, "unix:uid", NOFOLLOW_LINKS).equals(0)) {
          PosixFileAttributeView file =
              Files.getFileAttributeView(path, PosixFileAttributeView.class, NOFOLLOW_LINKS);
          file.setGroup(owner.group());
          file.setOwner(owner.owner());
        }
      }
    } catch (IOException
        | UncheckedIOException
            e) { // A container may lack the capability. The start then gives advice.
      logger.warn("files cannot be given to their owner reason=\"{}\"", FileFault.describe(e));
    }
  }

  private static boolean isRoot() {
    return "root".equals(System.getProperty("user.name"));
  }

  /** Continues a sentence that ends with the file. It never advises running as root. */
  public static String advice(Path file) {
    String owner = ownerOf(file);
    String self = ownerOf(Path.of("/proc/self"));
    String remedy =
        "Give it to the node's user (chown -R " + self + ", on the host for a bind mount)";
    if (owner.equals(self)) {
      remedy = "Correct its mode";
    } else if (!owner.startsWith("0:")) {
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
