package heartwood.server.directory;

import heartwood.storage.Directories;
import heartwood.storage.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes other users' permissions on a node's files, which an earlier release or a copy may have
 * set. It changes only files that nodes create. A directory that also has other files, such as a
 * mount point or a home directory, keeps its mode. Stateless.
 */
final class DirectoryModes {
  private static final Logger logger = LoggerFactory.getLogger(DirectoryModes.class);

  private static final int STICKY_BIT = 01000;

  private static final Pattern OURS =
      Pattern.compile(
          "(log|state)(\\.new)?|log\\.recovered|log-before-recovery.*|recoveries\\.txt|RUNNING|METERED|(PASSWORD|FOUNDING).*");

  private DirectoryModes() {}

  static void tighten(Path directory) {
    if (!Files.isDirectory(directory)) {
      return;
    }
    List<Path> children = Directories.list(directory);
    List<Path> ours = children.stream().filter(DirectoryModes::isOurs).toList();
    List<Path> changed = new ArrayList<>();
    if (!ours.isEmpty() && ours.size() == children.size() && !isSticky(directory)) {
      changed.addAll(PrivateFiles.tighten(directory));
    }
    ours.forEach(child -> changed.addAll(PrivateFiles.tighten(child))); // The file may be a link.
    if (!changed.isEmpty()) {
      logger.warn(
          "data was readable by other users, restricted it to its owner dir={} files={}",
          directory,
          changed.size());
    }
  }

  /** Such a directory is shared on purpose, as /tmp and the image's volume are. */
  private static boolean isSticky(Path directory) {
    try {
      return ((int) Files.getAttribute(directory, "unix:mode") & STICKY_BIT) != 0;
    } catch (IOException | UnsupportedOperationException e) {
      return false;
    }
  }

  private static boolean isOurs(Path child) {
    return OURS.matcher(String.valueOf(child.getFileName())).matches();
  }
}
