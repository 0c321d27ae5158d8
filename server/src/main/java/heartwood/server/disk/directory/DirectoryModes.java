package heartwood.server.disk.directory;

import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import heartwood.server.report.NodeReport.Warning.Severity;
import heartwood.server.report.StandingWarnings;
import heartwood.storage.Directories;
import heartwood.storage.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes other users' permissions on a node's files, which an earlier release or a copy may have
 * set. It changes only files that nodes create. A directory that also has other files, such as a
 * mount point or a home directory, keeps its mode. So does one with the Unix socket or the pid
 * file, which are meant for others. Stateless.
 */
public final class DirectoryModes {
  private static final Logger logger = LoggerFactory.getLogger(DirectoryModes.class);

  private static final int STICKY_BIT = 01000;
  private static final int OTHERS_WRITE = 022;
  private static final int OTHERS_ENTER = 011;

  private DirectoryModes() {}

  static void tighten(ServerConfig config) {
    Path directory = NodeData.directoryOf(config);
    if (!Files.isDirectory(directory)) {
      return;
    }
    List<Path> children = Directories.list(directory);
    List<Path> ours = NodeFile.list(directory, file -> file.mode() == NodeFile.Mode.ENFORCED);
    List<Path> changed = new ArrayList<>();
    boolean isShared =
        isSticky(directory)
            || holds(directory, config.get(Directives.UNIXSOCKET))
            || holds(directory, config.get(Directives.PIDFILE));
    if (!ours.isEmpty() && ours.size() == children.size() && !isShared) {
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

  /**
   * Warns if the directory's mode keeps the users of {@code unixsocketperm} away from the socket.
   * It does not change the mode, because the operator may rely on it.
   */
  public static void maybeWarnOfSocket(ServerConfig config, StandingWarnings warnings) {
    Path directory = NodeData.directoryOf(config);
    if (holds(directory, config.get(Directives.UNIXSOCKET))
        && (config.get(Directives.UNIXSOCKETPERM) & OTHERS_WRITE) != 0
        && (modeOf(directory) & OTHERS_ENTER) == 0) {
      warnings.put(
          "SocketUnreachable",
          Severity.WARNING,
          "Other users cannot reach the Unix socket, because they cannot enter its directory.",
          "Run chmod go+x '" + directory + "'. The node's files stay private.");
    }
  }

  private static boolean holds(Path directory, String file) {
    try {
      return !file.isEmpty() && Files.isSameFile(directory, Path.of(file).resolveSibling("."));
    } catch (IOException | InvalidPathException e) {
      return false;
    }
  }

  /** Such a directory is shared on purpose, as /tmp and the image's volume are. */
  private static boolean isSticky(Path directory) {
    return (modeOf(directory) & STICKY_BIT) != 0;
  }

  private static int modeOf(Path directory) {
    try {
      return (int) Files.getAttribute(directory, "unix:mode");
    } catch (IOException | UnsupportedOperationException e) {
      return 0;
    }
  }
}
