package heartwood.tools.backup;

import heartwood.server.command.CommandException;
import heartwood.server.command.Moment;
import heartwood.server.command.Timeline;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.Deployment;
import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import heartwood.server.directory.NodeData;
import heartwood.server.recovery.OtherPeers;
import heartwood.server.recovery.Restore;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
import heartwood.tools.console.ShellWord;
import heartwood.tools.console.Stdio;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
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
 * {@code heartwood restore}: builds the first node of a new cluster from a backup or an archive.
 */
@Command(
    name = "restore",
    description = "Creates the data of a new cluster's first node from a backup or an archive.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Then start the node with heartwood server, or a drop-in as before. Other nodes join it with empty directories.",
      "HEARTWOOD_ variables count as part of the node's configuration."
    })
public final class RestoreCommand implements Callable<Integer> {
  private static final long MAX_SKEW_MILLIS = 60_000;

  @Parameters(
      paramLabel = "SOURCE",
      description = "A backup or an archive: a path, s3://BUCKET/KEY, or - for standard input.")
  private String source = "";

  @Option(
      names = "--dir",
      paramLabel = "DATA-DIR",
      description = "The node's directory: new or empty.")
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

  @Mixin private S3Options s3 = new S3Options();

  @Override
  public Integer call() throws IOException, InterruptedException {
    Moment moment = moment();
    List<String> arguments = serverArguments();
    ServerConfig config = config(arguments);
    if (isConditional && !isNeeded(config)) {
      return ExitCode.OK;
    }
    try (Storage storage = s3.storage(source)) {
      Restorer restorer =
          new Restorer(
              storage,
              config,
              moment,
              skippedIndexes,
              Stdio.errWriter(),
              restore -> restore.found(System.currentTimeMillis(), mayMissKeys));
      print(restore(restorer, storage), config, arguments);
    }
    return ExitCode.OK;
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

  private Restore.Result restore(Restorer restorer, Storage storage) throws IOException {
    if (source.equals("-")) {
      return restorer.fromBackup("standard input", Stdio.in());
    }
    if (!Restorer.isFile(storage)) {
      return restorer.fromArchive();
    }
    try (InputStream in = storage.open("")) {
      return restorer.fromBackup(source, in);
    }
  }

  private Moment moment() {
    Moment moment;
    try {
      moment = Moment.parsePlausible(at);
    } catch (CommandException e) {
      throw Failure.usage("--at: " + e.reply().replaceFirst("^ERR ", ""));
    }
    if (moment instanceof Moment.Pin) {
      throw Failure.usage("--at takes no pin. Give its revision, which TIMELINE PINS shows");
    }
    return moment instanceof Moment.Ago ago
        ? new Moment.Time(System.currentTimeMillis() - ago.millis())
        : moment;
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

  private void print(Restore.Result result, ServerConfig config, List<String> arguments) {
    PrintWriter out = Stdio.outWriter();
    out.printf(
        "restored @%d (%s) into %s: %d keys%n",
        result.moment().revision(),
        Timeline.iso(result.moment().stampMillis()),
        config.get(Directives.DIR),
        result.keys());
    if (result.isRewound()) {
      out.println(
          "The backup begins after this moment, so its keys were rewound. Users, settings, scripts and ONCE tokens"
              + " have no history, and stay as in the backup. Function libraries that were deleted in between stay deleted.");
    }
    if (result.isImporting()) {
      out.println(
          "An import had not finished, so this may be only a part of the keys. The node refuses writes until"
              + " you finish the import, or run heartwood import --abort.");
    }
    if (result.expiredKeys() > 0) {
      out.printf(
          "%d of them have expired since, and the node will delete them.%n", result.expiredKeys());
    }
    if (result.isPinned()) {
      out.printf(
          "The pin #%s keeps this moment readable for %d days.%n", Restore.PIN, Restore.PIN_DAYS);
    }
    if (!result.omissions().isEmpty()) {
      out.println("Left out, because the history does not have them:");
      result.omissions().forEach(line -> out.println("  " + line));
    }
    if (!result.skipped().isEmpty()) {
      result.skipped().forEach(out::println);
      out.println("The later entries were applied, but their digests could not be compared.");
    }
    String node =
        arguments.stream().map(word -> " " + ShellWord.of(word)).collect(Collectors.joining());
    if (result.stampMillis() > System.currentTimeMillis() + MAX_SKEW_MILLIS) {
      out.println(
          "Its log time is ahead of this machine's clock. To set it back, read about --reset-time in: heartwood recover --help");
    }
    out.println(Deployment.CURRENT.startAdvice(node));
  }
}
