package heartwood.tools.cluster;

import heartwood.raft.log.LogException;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.Directives;
import heartwood.server.config.ListenAddress;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.DiskSpace;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.disk.directory.Replacement;
import heartwood.server.disk.directory.UnusableDirectoryException;
import heartwood.server.disk.recovery.OtherPeers;
import heartwood.server.disk.recovery.Recovery;
import heartwood.server.disk.recovery.Salvage;
import heartwood.server.disk.recovery.SelfRepair;
import heartwood.storage.DiskFault;
import heartwood.storage.FileFault;
import heartwood.storage.StorageException;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
import heartwood.tools.console.ShellWord;
import heartwood.tools.console.Stdio;
import heartwood.tools.help.Page;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code heartwood recover}: creates a new cluster from one surviving node. */
@Command(
    name = "recover",
    description =
        "Creates a new cluster from one surviving node, if the majority of the old cluster is lost"
            + " for good, an entry stops all nodes, or its time is ahead.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "For a node without peers, use --salvage, --copy, --reset-time or --skip-entry with --dir or CONFIG.",
      "For a cluster on this machine, use --dir and --node.",
      "To make a single node of a cluster's last volume, use --dir and --new-cluster-id.",
      "Otherwise use the node's CONFIG file, or its HEARTWOOD_ variables, and --new-cluster-id.",
      "Stop all nodes of the cluster first. Choose the surviving node with the longest log.",
      "Other nodes can join the new cluster only with empty data directories.",
      "If a run is interrupted, repeat it."
    })
@Page(
    examples = {
      "heartwood recover --dir cluster --node 2",
      "heartwood recover --dir data --salvage"
    },
    groups = {
      "The surviving node: --dir --node --new-cluster-id --yes",
      "Damaged files: --salvage --drop-history",
      "Other faults: --skip-entry --reset-time --copy"
    })
public final class RecoverCommand implements Callable<Integer> {
  private static final String USAGE =
      "either --dir DIR --node N, or CONFIG --new-cluster-id NAME [--if-needed], or --salvage --dir DIR, or --new-cluster-id NAME --dir DATA-DIR";

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "The directory of a local cluster, or of a single node.")
  private @Nullable Path directory;

  @Option(names = "--node", paramLabel = "N", description = "The surviving node.")
  private int number;

  @Option(
      names = "--new-cluster-id",
      paramLabel = "NAME",
      description = "Name of the new cluster. Generated for a local cluster.")
  private @Nullable String newClusterId;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean isSure;

  @Option(
      names = "--salvage",
      description = "Keep what is intact of a damaged log, or of a single node's damaged state.")
  private boolean maySalvage;

  @Option(
      names = "--drop-history",
      description = "With --salvage of a single node: leave out history and pins, to save space.")
  private boolean dropsHistory;

  @Option(
      names = "--copy",
      description =
          "Declare that a single node's directory is a restored copy. Its next start skips revisions, so that no fencing token repeats.")
  private boolean isCopy;

  @Option(
      names = "--skip-entry",
      paramLabel = "INDEX",
      description =
          "Leave out a log entry that cannot be applied. Its commands are named. May be repeated.")
  private Set<Long> skippedIndexes = new TreeSet<>();

  @Option(
      names = "--reset-time",
      description =
          "Set the cluster's time back to this machine's clock. Drops all history and pins.")
  private boolean resetsTime;

  @Option(
      names = "--if-needed",
      description =
          "For every start of a container. Do nothing if the node has no data, or belongs to the"
              + " new cluster. Otherwise wait until no other of the cluster-peers runs with data.")
  private boolean isConditional;

  @Parameters(arity = "0..1", paramLabel = "CONFIG", description = "Configuration file of a node.")
  private @Nullable Path configFile;

  private final BufferedReader answers =
      new BufferedReader(new InputStreamReader(Stdio.in(), StandardCharsets.UTF_8));

  @Override
  public Integer call() throws IOException, InterruptedException {
    Path local = directory;
    Path file = configFile;
    String name = newClusterId;
    if (dropsHistory && (!maySalvage || name != null || number > 0)) {
      throw Failure.usage("--drop-history needs --salvage, and a node without peers");
    }
    try {
      if (isCopy
          && (name != null
              || number > 0
              || isConditional
              || maySalvage
              || resetsTime
              || !skippedIndexes.isEmpty())) {
        throw Failure.usage("--copy takes only --dir or CONFIG");
      } else if (local != null && file == null && number > 0 && !isConditional) {
        recoverLocal(ClusterFiles.open(local), name);
      } else if (name != null && (local == null || number == 0)) {
        recoverConfigured(file, name);
      } else if (name == null
          && number == 0
          && !isConditional
          && (isCopy || maySalvage || resetsTime || !skippedIndexes.isEmpty())) {
        salvage();
      } else {
        throw Failure.usage(USAGE);
      }
      return ExitCode.OK;
    } catch (ConfigException e) {
      throw Failure.usage(e.reason());
    } catch (UnusableDirectoryException e) {
      throw Failure.failed(String.valueOf(e.getMessage()));
    }
  }

  private ServerConfig nodeConfig() throws ConfigException {
    List<String> arguments = new ArrayList<>();
    if (configFile != null) {
      arguments.add(configFile.toString());
    }
    if (directory != null) {
      arguments.addAll(List.of("--dir", directory.toString()));
    }
    ServerConfig config = ConfigReader.read(arguments, System.getenv(), remark -> {});
    if (configFile == null && !config.isGiven(Directives.DIR)) {
      throw Failure.usage(USAGE);
    }
    return config;
  }

  private void salvage() throws ConfigException, IOException {
    ServerConfig config = nodeConfig();
    try {
      Replacement.Finished finished = NodeData.finishInterrupted(config);
      if (isCopy) {
        SelfRepair.declareCopy(config);
        Stdio.out()
            .println(
                "Done. Start the node as before. It checks its files as a copy, and skips the revisions that its source may have used.");
        return;
      }
      Path kept =
          finished != null && finished.kind() == Replacement.Kind.SALVAGE
              ? finished.oldFiles()
              : null;
      if (kept == null) {
        Salvage salvage = new Salvage(config, Stdio.err()::println);
        try (salvage) {
          if (dropsHistory) {
            salvage.dropHistory();
          }
          salvage
              .prepare(new Recovery.Options(maySalvage, skippedIndexes, resetsTime))
              .forEach(Stdio.out()::println);
          if (!isSure && !confirms("yes", "yes")) {
            throw Failure.failed("cancelled. Nothing was changed. Without a terminal, add --yes.");
          }
          kept = salvage.commit();
        }
      }
      Stdio.out()
          .println(
              "Done. Start the node as before. The old files, and the full report of any loss, are in "
                  + kept
                  + ".");
      long freeBytes = DiskFault.freeBytes(kept);
      if (freeBytes / 2 < DiskSpace.minFreeBytes(config, kept)) {
        Stdio.out()
            .printf(
                "Only %d MB are free, so the node may refuse writes. Copy what you need of that folder, and run: rm -r %s%n",
                freeBytes >> 20, ShellWord.of(kept));
      }
    } catch (LogException | StorageException e) {
      throw Failure.failed(FileFault.describe(e));
    }
  }

  private void recoverConfigured(@Nullable Path file, String name)
      throws ConfigException, InterruptedException {
    ServerConfig config = nodeConfig();
    if (isConditional) {
      maybeRecover(config, name);
      return;
    }
    if (directory != null
        && !NodeData.exists(config)
        && !Replacement.Kind.RECOVERY.isCommittedIn(directory)) {
      throw Failure.usage(USAGE); // It may be the folder of a local cluster.
    }
    recover(config, name);
    if (makesSingle(config)) {
      Stdio.out().println("Done. Start the node with the settings of a single node.");
    } else if (ListenAddress.hasPeers(config)) {
      Stdio.out()
          .printf(
              "Now set cluster-id to %s on all nodes, remove any cluster-expect-id, and start the other nodes with empty directories. They join by themselves.%n",
              name);
    } else {
      Stdio.out()
          .printf(
              "Now change %s: set cluster-id to %s, remove any cluster-expect-id, and list only this node in cluster-members.%n",
              file == null ? "the environment" : file, name);
      Stdio.out()
          .println(
              "Never start the other nodes on their old data. This node cannot detect them, and both clusters could accept writes.");
    }
  }

  /** Whether this is the form {@code --new-cluster-id NAME --dir DATA-DIR}. */
  private boolean namesVolume() {
    return directory != null && number == 0 && !isConditional;
  }

  private boolean makesSingle(ServerConfig config) {
    return namesVolume() && ListenAddress.isUnnamed(config);
  }

  /**
   * A single node has no peer port, so no later check would find a rival. The other forms only
   * warn, because drills and standbys use them beside a running cluster.
   */
  private void checkOtherNodes(ServerConfig config, Recovery recovery) throws InterruptedException {
    OtherPeers others = new OtherPeers(config, recovery.otherMembers(), reason -> {});
    if (!namesVolume()) {
      others.warning().ifPresent(Stdio.err()::println);
      return;
    }
    List<String> running = others.running();
    if (!running.isEmpty()) {
      throw Failure.failed(
          "other nodes still run: "
              + String.join(", ", running)
              + ". Nothing was changed. They may have later writes: to keep those, start this node with their cluster's settings. Otherwise stop them, and repeat this command.");
    }
  }

  /** The node starts next, with this configuration. So that has the new name already. */
  private void maybeRecover(ServerConfig config, String name) throws InterruptedException {
    if (!config.get(Directives.CLUSTER_ID).equals(name)) {
      throw Failure.usage("--if-needed: set the node's cluster-id to the new name, " + name);
    }
    if (!Recovery.isNeeded(config, name)) {
      String reason = NodeData.exists(config) ? "belongs to " + name : "has no data";
      Stdio.out().println("Nothing to recover: this node " + reason + ".");
      return;
    }
    new OtherPeers(config, Stdio.out()::println).awaitStopped();
    recover(config.with(Directives.CLUSTER_ID, ""), name);
    Stdio.out().println("Recovered. The other nodes join with empty directories.");
  }

  private static String generatedName() {
    return "local-" + UUID.randomUUID().toString().substring(0, 8);
  }

  private void recoverLocal(ClusterFiles files, @Nullable String wanted)
      throws InterruptedException {
    NodeFiles survivor = files.node(number);
    for (NodeFiles node : files.nodes()) {
      if (NodeProcess.of(node).isPresent()) {
        throw Failure.failed(
            "node "
                + node.number()
                + " is running. Stop it first. If a majority of the nodes still works, use"
                + " heartwood cluster remove instead.");
      }
    }
    String name = recover(files.config(survivor), wanted);
    files.makeSingle(survivor, name);
    Stdio.out()
        .printf(
            "node %d is now the only node of cluster %s. The files of the lost nodes are kept in the same directory.%n"
                + "To start it: heartwood cluster start --dir %3$s%n"
                + "To add a node: heartwood cluster add --dir %3$s%n",
            number, name, ShellWord.of(files.directory()));
  }

  /**
   * Recovers the node, or finishes an interrupted recovery.
   *
   * @param wanted the name of the new cluster; if null, that of the interrupted run, or a generated
   *     one
   * @return the name of the new cluster
   */
  private String recover(ServerConfig config, @Nullable String wanted) throws InterruptedException {
    Recovery recovery =
        Recovery.of(config, new Recovery.Options(maySalvage, skippedIndexes, resetsTime));
    String begun = recovery.begunAs();
    String unasked = begun == null ? generatedName() : begun;
    String name = wanted == null ? unasked : wanted;
    if (begun == null && config.get(Directives.CLUSTER_ID).equals(name)) {
      throw Failure.usage("--new-cluster-id " + name + " is the name of the old cluster");
    }
    if (makesSingle(config)) {
      boolean changesData = maySalvage || resetsTime || !skippedIndexes.isEmpty();
      if (!changesData && recovery.hasNoAddress() && !Recovery.isNeeded(config, name)) {
        return name; // The command was repeated.
      }
      recovery.dropAddress();
    }
    if (!isConditional) {
      checkOtherNodes(config, recovery);
    }
    recovery.plan(name).forEach(Stdio.out()::println);
    if (!isSure && !confirms("the name of the new cluster", name)) {
      throw Failure.failed("cancelled. Nothing was changed.");
    }
    recovery.carryOut(name).forEach(Stdio.out()::println);
    return name;
  }

  private boolean confirms(String what, String name) {
    Stdio.out().print("Type " + what + " to continue: ");
    Stdio.out().flush();
    try {
      return name.equals(answers.readLine());
    } catch (IOException e) {
      return false;
    }
  }
}
