package heartwood.tools.backup;

import heartwood.server.config.Deployment;
import heartwood.server.config.Directives;
import heartwood.server.config.ListenAddress;
import heartwood.server.config.PeerAddress;
import heartwood.server.config.ServerConfig;
import heartwood.server.directory.NodeData;
import heartwood.server.directory.NodeFile;
import heartwood.server.directory.Replacement;
import heartwood.server.recovery.OldFiles;
import heartwood.server.recovery.OtherPeers;
import heartwood.tools.cluster.ClusterFiles;
import heartwood.tools.console.Failure;
import heartwood.tools.console.ShellWord;
import heartwood.tools.console.Stdio;
import heartwood.tools.console.Waiting;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The checks and the advice of {@code heartwood restore --replace}. Confined to one thread. */
final class InPlace {
  final OldFiles old;

  private final ServerConfig config;
  private final String flags;
  private final PrintWriter out = Stdio.outWriter();

  /**
   * @param flags those that name the node, each after a space
   */
  InPlace(ServerConfig config, String flags) {
    this.config = config;
    this.flags = flags;
    Path directory = NodeData.directoryOf(config);
    if (ClusterFiles.exists(directory)) {
      throw Failure.failed(
          directory
              + " holds a local cluster, not one node's data. Nothing was changed. Restore into a new directory.");
    }
    old = new OldFiles(config);
  }

  /** The files may name members that the settings lack, as with an outdated Compose file. */
  void requirePeersStopped() throws InterruptedException {
    requireStopped(readMembers(), adviceForOthers());
  }

  private List<PeerAddress> readMembers() {
    return Waiting.during("reading the old files", old::readMembers);
  }

  private void requireStopped(List<PeerAddress> members, String advice)
      throws InterruptedException {
    List<String> running = new OtherPeers(config, members, line -> {}).running();
    if (!running.isEmpty()) {
      throw Failure.failed(
          "other nodes are running with data: %s. Nothing was changed. To restore the whole cluster, stop all its nodes, and repeat this command. %s"
              .formatted(String.join(", ", running), advice));
    }
  }

  private String adviceForOthers() {
    return config.get(Directives.CLUSTER_MEMBERS).isEmpty()
        ? "Before the other nodes start, run this on each, with its own settings: heartwood restore --from-peers --replace"
            + (Deployment.CURRENT == Deployment.IMAGE ? flags : " --config FILE")
        : "Move the data of the other nodes away, and add each with RAFT ADD.";
  }

  void fromPeers() {
    if (config.get(Directives.CLUSTER_PEERS).size() < 2) {
      throw Failure.usage(
          "--from-peers needs the node's cluster-peers, from --config or its HEARTWOOD_ variables");
    }
    if (old.exist()) {
      old.moveAway();
    }
    out.println("The node has no data now. Its next start copies the data of its peers.");
    printWayBack();
  }

  void returnTo(Path earlier) throws IOException, InterruptedException {
    if (!Files.isDirectory(earlier)) {
      throw Failure.failed(earlier + " does not exist. The node may have returned to it already.");
    }
    List<PeerAddress> members = readMembers();
    if (!members.isEmpty() && OldFiles.areIn(earlier)) {
      requireStopped(members, "Each node must return to its own old files.");
    }
    old.returnTo(earlier);
    out.println(
        "The node has the files of " + earlier + " again. In a cluster, return on every node.");
    printWayBack();
  }

  /** Under its present name, the node would go on to warn that it has not loaded the file. */
  void renameIfPutBack(Path source) {
    Path directory = NodeData.directoryOf(config);
    String name = String.valueOf(source.getFileName());
    String keptName = name.replaceFirst("\\.put-back(-\\d+)?$", ".kept");
    if (directory.equals(source.getParent()) && !keptName.equals(name)) {
      Path kept = Replacement.freeName(directory, keptName);
      if (source.toFile().renameTo(kept.toFile())) {
        out.println("The dump is now named " + kept + ".");
      }
    }
  }

  void printResult(boolean isOfDump) {
    if (!isOfDump) {
      out.println(
          "The users and passwords are now those of the backup. If it has no requirepass, the present one stays.");
    } else if (old.kept() != null) {
      out.println("The users, passwords and settings stay. History begins again.");
    } else {
      out.println("A dump has no users, so the node has only those of its configuration.");
    }
    printWayBack();
    if (!old.otherMembers().isEmpty() && ListenAddress.isUnnamed(config)) {
      out.println(
          "The old files belong to a cluster, but these settings name none. So this is now a single node, and the other nodes must stay stopped. To restore the cluster instead, repeat this command with this node's cluster settings.");
    } else if (!old.otherMembers().isEmpty() || config.get(Directives.CLUSTER_PEERS).size() > 1) {
      out.println("This node begins a new cluster. " + adviceForOthers());
    }
  }

  private void printWayBack() {
    Path kept = old.kept();
    if (kept == null) {
      return;
    }
    out.printf("The old files are in %s. Delete that folder when you no longer need it.%n", kept);
    out.printf(
        "To return to them, stop the node and run: heartwood restore %s --replace%s%n",
        ShellWord.of(kept), flags);
    for (NodeFile part : List.of(NodeFile.LOG, NodeFile.STATE)) {
      if (Files.isSymbolicLink(part.in(kept))) {
        out.printf(
            "%s was a link, and is no longer one. The link's target has its old files.%n",
            kept.resolveSibling(part.fileName()));
      }
    }
    OldFiles.keptIn(NodeData.directoryOf(config)).stream()
        .filter(other -> !other.equals(kept))
        .forEach(
            other -> out.println("The files from before an earlier restore are in " + other + "."));
  }
}
