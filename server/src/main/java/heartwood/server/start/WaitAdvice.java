package heartwood.server.start;

import heartwood.server.cluster.founding.Step;
import heartwood.server.disk.directory.NodeFile;
import heartwood.server.disk.directory.OldFolder;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Says why an empty node waits, and what to do. The files that the node has put aside may have
 * writes that no running node has. Confined to one thread.
 */
final class WaitAdvice {
  private final Path directory;

  /** A folder is read once, because the node asks in each round. */
  private final Map<Path, OldFolder> read = new HashMap<>();

  WaitAdvice(Path directory) {
    this.directory = directory;
  }

  /**
   * Null if the node may found a cluster. One with old files may not, because an empty cluster
   * would hide the loss. The operator may move the folders away while the node waits.
   */
  @Nullable String againstFounding() {
    List<OldFolder> old = oldFolders();
    return old.isEmpty()
        ? null
        : "no peer has data, and this node has put its own aside in %s. Stop the nodes, and restore a backup or return to the old files on each: %s. For an empty cluster, move the before-load folders away"
            .formatted(names(old), returnTo(old.get(0).path()));
  }

  /** For nodes that are all empty after {@code cluster-found-before}. */
  static String afterDeadline(Instant deadline, Instant now) {
    // A date changes rarely, so the node does not log a new reason in each round.
    LocalDate later = LocalDate.ofInstant(now, ZoneOffset.UTC).plusDays(2);
    return "no peer has data, and cluster-found-before %s has passed, so the nodes may have lost their volumes. Mount those again, or restore a backup. For a new, empty cluster, set cluster-found-before (in the Helm chart: foundBefore) to %s on all nodes, and restart them"
        .formatted(deadline, later);
  }

  String of(Step.Wait wait) {
    List<OldFolder> old = oldFolders();
    String reason =
        wait.reason() + (old.isEmpty() ? "" : ". This node's old files are in " + names(old));
    if (wait.leaderlessClusterId() == 0) {
      return reason;
    }
    // A return to the files of another cluster would start a rival.
    return reason
        + old.stream()
            .filter(each -> each.clusterId() == wait.leaderlessClusterId() || each.clusterId() == 0)
            .filter(each -> NodeFile.LOG.isIn(each.path()) && NodeFile.STATE.isIn(each.path()))
            .findFirst()
            .map(
                own ->
                    ". They may have writes that the running nodes lack. Start the missing nodes. If you cannot, stop this node, run "
                        + returnTo(own.path())
                        + " and start it again. Do not run heartwood recover before that, unless the node cannot start on those files")
            .orElse(". If a majority of the cluster's disks is lost, see heartwood recover");
  }

  private List<OldFolder> oldFolders() {
    List<Path> paths = OldFolder.returnableIn(directory);
    read.keySet().retainAll(paths);
    return paths.stream()
        .map(path -> read.computeIfAbsent(path, OldFolder::read))
        .sorted(OldFolder.LATEST_FIRST)
        .toList();
  }

  private static String names(List<OldFolder> folders) {
    return folders.stream().map(OldFolder::describe).collect(Collectors.joining(" and "));
  }

  private String returnTo(Path folder) {
    return "heartwood restore %s --replace --dir %s".formatted(folder, directory);
  }
}
