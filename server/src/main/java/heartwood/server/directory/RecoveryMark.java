package heartwood.server.directory;

import heartwood.storage.Directories;
import heartwood.storage.PrivateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A file in the log's directory that describes the recovery that wrote the log. Immutable.
 *
 * <pre>
 *   log/RECOVERY   UTF-8: the new cluster's name, and below it the line for recoveries.txt
 * </pre>
 *
 * @param clusterName the name of the new cluster, because it cannot be computed from the cluster's
 *     id
 * @param line a description of the recovery
 */
public record RecoveryMark(String clusterName, String line) {

  private static final String FILE = "RECOVERY";

  /** Reads the mark. Returns null unless a recovery has written this log completely. */
  public static @Nullable RecoveryMark read(Path log) {
    Path file = log.resolve(FILE);
    if (!Files.exists(file)) {
      return null;
    }
    try {
      String text = Files.readString(file);
      String[] lines = text.split("\n", -1);
      return lines.length == 3 && lines[2].isEmpty() ? new RecoveryMark(lines[0], lines[1]) : null;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Writes the mark. It is durable on return. */
  public void write(Path log) {
    Path file = log.resolve(FILE);
    try {
      PrivateFiles.write(file, clusterName + "\n" + line + "\n");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Directories.sync(file);
    Directories.sync(log);
  }

  /**
   * Explains why a log belongs to a different cluster from the configured one. Empty if the reason
   * is unknown.
   */
  static String renamed(Path directory) {
    RecoveryMark mark = RecoveryMark.read(NodeFile.LOG.in(directory));
    return mark == null
        ? ""
        : " A recovery has made cluster "
            + mark.clusterName()
            + " of it; run heartwood recover again to finish the recovery.";
  }
}
