package heartwood.tools.backup;

import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.Deployment;
import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.disk.directory.NodeFile;
import heartwood.server.disk.directory.OldFolder;
import heartwood.server.disk.directory.Replacement;
import heartwood.server.disk.recovery.OldFiles;
import heartwood.server.disk.recovery.OtherPeers;
import heartwood.server.disk.recovery.Restore;
import heartwood.tools.cluster.ClusterFiles;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
import heartwood.tools.console.ShellWord;
import heartwood.tools.console.Stdio;
import heartwood.tools.console.Waiting;
import heartwood.tools.help.Page;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code heartwood restore}: builds the first node of a new cluster from a backup, an archive or a
 * dump. Each way has the same sequence: check, build the new files, swap them in, report.
 */
@Command(
    name = "restore",
    description =
        "Creates the data of a new cluster's first node from a backup, an archive or a dump of Redis.",
    mixinStandardHelpOptions = true,
    footer = {
      "Then start the node with heartwood server, or with heartwood redis-server if it ran that way. Other nodes join it with empty directories.",
      "HEARTWOOD_ variables count as part of the node's configuration."
    })
@Page(
    examples = {
      "heartwood restore monday.backup --dir data",
      "heartwood restore /backups/heartwood --at -15m --replace --dir data"
    },
    groups = {
      "What and where: --dir --at --replace --config",
      "If something cannot be restored: --allow-missing --skip-entry --skip-unsupported"
    })
public final class RestoreCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "SOURCE",
      arity = "0..1",
      description =
          "A backup, an archive, an RDB file or an append-only file: a path, s3://BUCKET/KEY, or - for standard input. With --replace, also the node's before-load folder.")
  private String source = "";

  @Option(
      names = "--dir",
      paramLabel = "DATA-DIR",
      description = "The node's directory: new or empty, unless you give --replace.")
  private @Nullable Path directory;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "The node's configuration, if it will be part of a cluster of several.")
  private @Nullable Path configFile;

  @Option(
      names = "--at",
      paramLabel = "MOMENT",
      description =
          "The last revision or time to restore: @48213, -15m, 2026-01-31T12:00:00Z. Default: the end.")
  private String at = "now";

  @Option(
      names = "--allow-missing",
      description =
          "Accept a moment before the first backup, even if its history lacks keys or functions. They are left out and named.")
  private boolean mayMissKeys;

  @Option(
      names = "--skip-entry",
      paramLabel = "INDEX",
      description =
          "Leave out a log entry that cannot be applied. Its commands are named. May be repeated.")
  private Set<Long> skippedIndexes = new TreeSet<>();

  @Option(
      names = "--if-needed",
      description =
          "For every start of a container. Do nothing if this node, or another of the cluster-peers, has data. Waits for their answers.")
  private boolean isConditional;

  @Option(
      names = "--replace",
      description =
          "Replace the data of a stopped node, and keep its old files in before-load. Refuses while other nodes of its cluster run.")
  private boolean replaces;

  @Option(
      names = "--from-peers",
      description =
          "With --replace, in place of SOURCE: the node's next start copies the data of its cluster-peers. They may be running.")
  private boolean isFromPeers;

  @Option(
      names = "--skip-unsupported",
      description =
          "Restore a dump without the data that Heartwood cannot hold, and name that data.")
  private boolean skipsUnsupported;

  @Mixin private S3Options s3 = new S3Options();

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (source.isEmpty() != isFromPeers) {
      throw Failure.usage(
          isFromPeers
              ? "--from-peers takes no SOURCE"
              : "Missing required parameter: 'SOURCE'\nTry: heartwood restore --help");
    } else if (replaces ? isConditional : isFromPeers) {
      throw Failure.usage(
          replaces ? "give either --replace or --if-needed" : "--from-peers needs --replace");
    }
    RestoreSource from =
        new RestoreSource(
            source, s3, RestoreSource.momentOf(at), mayMissKeys, skippedIndexes, skipsUnsupported);
    List<String> arguments = serverArguments();
    ServerConfig config = config(arguments);
    if (isConditional && !isNeeded(config)) {
      return ExitCode.OK;
    }
    RestoreReport report =
        new RestoreReport(config, (configFile == null ? "" : " --config") + quoted(arguments));
    if (!replaces) {
      restoreIntoEmpty(from, config, report);
    } else if (isFromPeers) {
      from.requireNoMoment();
      moveAway(config, report);
    } else if (isOldFolder()) {
      from.requireNoMoment();
      returnTo(sourcePath(), config, report);
    } else {
      restoreInPlace(from, config, report);
    }
    Stdio.outWriter().println(Deployment.CURRENT.startAdvice(quoted(arguments)));
    return ExitCode.OK;
  }

  private void restoreIntoEmpty(RestoreSource from, ServerConfig config, RestoreReport report)
      throws IOException, InterruptedException {
    if (!isConditional) {
      new OtherPeers(config, line -> {}).warning().ifPresent(Stdio.err()::println);
    }

    try (NewFiles built = from.build(Restore.Target.empty(config))) {
      NodeData.explained(config, () -> built.restore().files().commit());

      report.restored(built.result());
    }
  }

  private void restoreInPlace(RestoreSource from, ServerConfig config, RestoreReport report)
      throws IOException, InterruptedException {
    OldFiles old = openOldFiles(config);
    OldFiles.Cluster former = Waiting.during("reading the old files", old::readCluster);
    requireStopped(former, config, report.adviceForOthers());

    try (NewFiles built = from.build(Restore.Target.inPlace(config, former.id()))) {
      boolean isOfDump = built.result().isOfDump();
      Path kept =
          NodeData.explained(config, () -> old.replaceWith(built.restore().files(), isOfDump));

      report.restored(built.result());
      renameIfPutBack(NodeData.directoryOf(config));
      report.replaced(isOfDump, former, kept);
    }
  }

  private static void moveAway(ServerConfig config, RestoreReport report) {
    OldFiles old = openOldFiles(config);
    if (config.get(Directives.CLUSTER_PEERS).size() < 2) {
      throw Failure.usage(
          "--from-peers needs the node's cluster-peers, from --config or its HEARTWOOD_ variables");
    }

    report.movedAway(old.moveAway());
  }

  private static void returnTo(Path earlier, ServerConfig config, RestoreReport report)
      throws IOException, InterruptedException {
    OldFiles old = openOldFiles(config);
    if (!Files.isDirectory(earlier)) {
      throw Failure.failed(report.missing(earlier));
    }
    OldFiles.Cluster former = Waiting.during("reading the old files", old::readCluster);
    if (!former.otherMembers().isEmpty() && OldFolder.hasData(earlier)) {
      requireStopped(former, config, "Each node must return to its own old files.");
    }

    report.returned(earlier, old.returnTo(earlier));
  }

  private static OldFiles openOldFiles(ServerConfig config) {
    Path directory = NodeData.directoryOf(config);
    if (ClusterFiles.exists(directory)) {
      throw Failure.failed(
          directory
              + " holds a local cluster, not one node's data. Nothing was changed. Restore into a new directory.");
    }
    return OldFiles.open(config);
  }

  /** The files may name members that the settings lack, as with an outdated Compose file. */
  private static void requireStopped(OldFiles.Cluster former, ServerConfig config, String advice)
      throws InterruptedException {
    List<String> running = new OtherPeers(config, former.otherMembers(), line -> {}).running();
    if (!running.isEmpty()) {
      throw Failure.failed(
          "other nodes are running with data: %s. Nothing was changed. To restore the whole cluster, stop all its nodes, and repeat this command. %s"
              .formatted(String.join(", ", running), advice));
    }
  }

  /**
   * Renames a .put-back dump in the node's directory to .kept. Under its old name, the node would
   * go on to warn that it has not loaded the file.
   */
  private void renameIfPutBack(Path nodeDirectory) {
    Path dump = sourcePath();
    String name = String.valueOf(dump.getFileName());
    String keptName = name.replaceFirst("\\.put-back(-\\d+)?$", ".kept");
    if (nodeDirectory.equals(dump.getParent()) && !keptName.equals(name)) {
      Path kept = Replacement.freeName(nodeDirectory, keptName);
      if (dump.toFile().renameTo(kept.toFile())) {
        Stdio.outWriter().println("The dump is now named " + kept + ".");
      }
    }
  }

  private boolean isOldFolder() {
    return NodeFile.of(sourcePath()) == NodeFile.BEFORE_LOAD
        && !source.contains("://")
        && !Files.isRegularFile(sourcePath());
  }

  private Path sourcePath() {
    return Path.of(source).toAbsolutePath().normalize();
  }

  private static String quoted(List<String> words) {
    return words.stream().map(word -> " " + ShellWord.of(word)).collect(Collectors.joining());
  }

  private boolean isNeeded(ServerConfig config) throws InterruptedException {
    PrintWriter out = Stdio.outWriter();
    List<String> holders =
        NodeData.exists(config)
            ? List.of("this node")
            : new OtherPeers(config, out::println).awaitThoseWithData();
    if (!holders.isEmpty()) {
      out.println("Nothing is restored, because there is data on " + String.join(", ", holders));
    }
    return holders.isEmpty();
  }

  private List<String> serverArguments() {
    List<String> arguments = new ArrayList<>();
    if (configFile != null) {
      arguments.add(configFile.toString());
    }
    if (directory != null) {
      arguments.addAll(List.of("--dir", directory.toString()));
    }
    return arguments;
  }

  private static ServerConfig config(List<String> arguments) {
    try {
      ServerConfig config = ConfigReader.read(arguments, System.getenv(), remark -> {});
      if (!config.isGiven(Directives.DIR)) {
        throw Failure.usage("name the node's directory with --dir, or in the file of --config");
      }
      return config;
    } catch (ConfigException e) {
      throw Failure.usage(e.reason());
    }
  }
}
