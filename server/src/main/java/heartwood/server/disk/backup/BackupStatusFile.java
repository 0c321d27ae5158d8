package heartwood.server.disk.backup;

import heartwood.server.cluster.founding.ClusterIds;
import heartwood.server.config.ConfigFile;
import heartwood.server.report.BackupStatus;
import heartwood.storage.FileFault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code BACKUP} in a node's directory, which keeps the {@link BackupStatus} over a
 * restart of all nodes. A failure is only logged, because the next report or gossip brings the
 * status back. Confined to one thread at a time.
 *
 * <pre>
 *   cluster backupMillis reportMillis archivedIndex
 * </pre>
 */
final class BackupStatusFile {
  private static final Logger logger = LoggerFactory.getLogger(BackupStatusFile.class);

  private final Path file;
  private final String cluster;

  BackupStatusFile(Path directory, long clusterId) {
    this.file = directory.resolve("BACKUP");
    this.cluster = ClusterIds.text(clusterId);
  }

  /** Ignores the status of the cluster that the directory belonged to before a recovery. */
  BackupStatus read() {
    try {
      String[] words = Files.exists(file) ? Files.readString(file).strip().split(" ", -1) : null;
      if (words != null && words.length == 4 && words[0].equals(cluster)) {
        return new BackupStatus(
            Long.parseLong(words[1]), Long.parseLong(words[2]), Long.parseLong(words[3]));
      }
    } catch (IOException | NumberFormatException e) {
      logger.warn("backup status not read file={} reason=\"{}\"", file, FileFault.describe(e));
    }
    return BackupStatus.NONE;
  }

  void write(BackupStatus status) {
    String line =
        cluster
            + " "
            + status.backupMillis()
            + " "
            + status.reportMillis()
            + " "
            + status.archivedIndex();
    try {
      ConfigFile.replace(file, List.of(line));
    } catch (IOException e) {
      logger.warn("backup status not written file={} reason=\"{}\"", file, FileFault.describe(e));
    }
  }
}
