package heartwood.tools.console;

import static java.nio.file.FileVisitResult.CONTINUE;
import static java.nio.file.FileVisitResult.SKIP_SUBTREE;
import static java.nio.file.FileVisitResult.TERMINATE;

import heartwood.server.disk.directory.NodeFile;
import heartwood.storage.DiskAccount;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import org.jspecify.annotations.Nullable;

/**
 * Proves that no node runs on a disk, such as the volume of one stopped node, or of backups. It
 * looks at all files of the disk, so it gives up if there are many, or if some are hidden from this
 * process, as beside a container's bind mount. Confined to one thread.
 */
final class UnsharedDisk extends SimpleFileVisitor<Path> {
  private static final int MAX_FILES = 20_000;

  private final Object device;
  private final @Nullable Path ownNode;
  private int fileCount;
  private long seenBytes;
  private boolean isInDoubt;

  private UnsharedDisk(Object device, @Nullable Path ownNode) {
    this.device = device;
    this.ownNode = ownNode;
  }

  /**
   * @param ownNode the directory of a stopped node, which a crash may have left with its mark
   */
  static boolean isProvedAt(Path place, @Nullable Path ownNode) {
    try {
      Path root = place.toRealPath();
      UnsharedDisk search =
          new UnsharedDisk(deviceOf(root), ownNode == null ? null : ownNode.toRealPath());
      while (root.getParent() != null && deviceOf(root.getParent()).equals(search.device)) {
        root = root.getParent();
      }
      Files.walkFileTree(root, search);
      FileStore disk = Files.getFileStore(root);
      long hiddenBytes = disk.getTotalSpace() - disk.getUnallocatedSpace() - search.seenBytes;
      // A file system uses some space for itself.
      return !search.isInDoubt && hiddenBytes <= 2 * DiskAccount.marginBytes(root);
    } catch (IOException | UnsupportedOperationException e) {
      return false;
    }
  }

  private static Object deviceOf(Path path) throws IOException {
    return Files.getAttribute(path, "unix:dev");
  }

  @Override
  public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes)
      throws IOException {
    if (!deviceOf(directory).equals(device)) {
      return SKIP_SUBTREE;
    }
    boolean isOwn = ownNode != null && directory.startsWith(ownNode);
    return count(!isOwn && NodeFile.RUNNING.isIn(directory));
  }

  @Override
  public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
    seenBytes += attributes.isRegularFile() ? attributes.size() : 0;
    return count(false);
  }

  @Override
  public FileVisitResult visitFileFailed(Path file, IOException e) {
    return count(!file.endsWith("lost+found") && Files.exists(file));
  }

  private FileVisitResult count(boolean mayBeNode) {
    isInDoubt = mayBeNode || ++fileCount > MAX_FILES;
    return isInDoubt ? TERMINATE : CONTINUE;
  }
}
