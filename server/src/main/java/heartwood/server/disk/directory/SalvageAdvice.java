package heartwood.server.disk.directory;

import heartwood.raft.log.NodeIdentity;
import heartwood.server.cluster.founding.ClusterIds;
import heartwood.server.report.NodeReport.Warning.Severity;
import heartwood.server.report.StandingWarnings;
import java.nio.file.Path;
import java.util.Set;

/** The advice that leads to a salvage, and the warning after one. Stateless. */
public final class SalvageAdvice {
  private SalvageAdvice() {}

  /** Advises a salvage. The sentence ends with the command, so that it can be copied. */
  public static String of(Path directory) {
    return "To see what can be kept, run: " + command("--salvage", directory);
  }

  /**
   * Advises how to make a single node from the data of a cluster's member. It ends with the
   * command.
   */
  public static String ofLastVolume(Path directory, NodeIdentity member) {
    String name = "single-" + ClusterIds.text(member.clusterId()).substring(0, 8);
    return "If the other members are gone for good, this command makes it a single node, without any writes that only they had: "
        + command("--new-cluster-id " + name + " --yes", directory);
  }

  /** A command line of {@code heartwood recover} for a node without peers. */
  public static String command(String flags, Path directory) {
    String path = directory.toString();
    return "heartwood recover "
        + flags
        + " --dir "
        + (path.matches("[\\w./-]+") ? path : "'" + path.replace("'", "'\\''") + "'");
  }

  /** Warns of a salvage or rebuild for as long as its old files exist. Returns whether they do. */
  static boolean updateWarning(Path directory, StandingWarnings warnings) {
    Path kept =
        NodeFile.list(directory, Set.of(NodeFile.BEFORE_REBUILD, NodeFile.BEFORE_SALVAGE)::contains)
            .stream()
            .reduce((first, second) -> second)
            .orElse(null);
    if (kept == null) {
      warnings.remove("Salvaged");
    } else if (NodeFile.of(kept) == NodeFile.BEFORE_REBUILD) {
      warnings.put(
          "Salvaged",
          Severity.WARNING,
          "The state was damaged, and was rebuilt without loss.",
          "Check the disk. Then delete " + kept + ".");
    } else {
      warnings.put(
          "Salvaged",
          Severity.WARNING,
          "The data was salvaged from damaged or copied files, so writes may be missing.",
          "Read "
              + kept.resolve(Replacement.REPORT)
              + ". Then delete its folder, which has the old files.");
    }
    return kept != null;
  }
}
