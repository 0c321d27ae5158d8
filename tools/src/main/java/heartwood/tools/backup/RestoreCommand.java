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
import heartwood.server.directory.NodeFile;
import heartwood.server.recovery.OldFiles;
import heartwood.server.recovery.OtherPeers;
import heartwood.server.recovery.Restore;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
import heartwood.tools.console.PackedInput;
import heartwood.tools.console.ShellWord;
import heartwood.tools.console.Stdio;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.PushbackInputStream;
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
 * dump.
 */
@Command(
    name = "restore",
    description =
        "Creates the data of a new cluster's first node from a backup, an archive or a dump of Redis.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Then start the node with heartwood server, or a drop-in as before. Other nodes join it with empty directories.",
      "HEARTWOOD_ variables count as part of the node's configuration.",
      "",
      "Example: heartwood restore monday.backup --replace --dir data"
    })
public final class RestoreCommand implements Callable<Integer> {
  private static final long MAX_SKEW_MILLIS = 60_000;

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

  private boolean isOfDump;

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
    Moment moment = moment();
    List<String> arguments = serverArguments();
    ServerConfig config = config(arguments);
    if (isConditional && !isNeeded(config)) {
      return ExitCode.OK;
    }
    if (replaces) {
      replace(config, moment);
    } else {
      if (!isConditional) {
        new OtherPeers(config, line -> {}).warning().ifPresent(Stdio.err()::println);
      }
      print(restore(config, moment, null), config);
    }
    Stdio.outWriter().println(Deployment.CURRENT.startAdvice(quoted(arguments)));
    return ExitCode.OK;
  }

  private void replace(ServerConfig config, Moment moment)
      throws IOException, InterruptedException {
    InPlace node =
        new InPlace(config, (configFile == null ? "" : " --config") + quoted(serverArguments()));
    Path path = Path.of(source).toAbsolutePath().normalize();
    if (isFromPeers) {
      requireNoMoment();
      node.fromPeers();
    } else if (NodeFile.of(path) == NodeFile.BEFORE_LOAD
        && !source.contains("://")
        && !Files.isRegularFile(path)) {
      requireNoMoment();
      node.returnTo(path);
    } else {
      node.requirePeersStopped();
      print(restore(config, moment, node.old), config);
      node.renameIfPutBack(path);
      node.printResult(isOfDump);
    }
  }

  private void requireNoMoment() {
    if (!at.equals("now") || mayMissKeys || !skippedIndexes.isEmpty()) {
      throw Failure.usage("--at, --allow-missing and --skip-entry need a backup or an archive");
    }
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

  private Restore.Result restore(ServerConfig config, Moment moment, @Nullable OldFiles old)
      throws IOException {
    DumpRestore dump = new DumpRestore(config, old, skipsUnsupported);
    try (Storage storage = s3.storage(source)) {
      Restorer restorer =
          new Restorer(
              storage,
              config,
              moment,
              skippedIndexes,
              Stdio.errWriter(),
              restore -> restore.found(System.currentTimeMillis(), mayMissKeys));
      restorer.old = old;
      boolean isLocal = storage instanceof FolderStorage;
      if (source.equals("-")) {
        return fromFile(restorer, dump, "standard input", Stdio.in(), false);
      } else if (isLocal && DumpRestore.hasManifest(Path.of(source)) && !isArchive(storage)) {
        return fromDump(dump, source, null);
      } else if (!Restorer.isFile(storage)) {
        return restorer.fromArchive();
      }
      try (InputStream in = storage.open("")) {
        return fromFile(
            restorer, dump, source, in, isLocal && Files.isRegularFile(Path.of(source)));
      }
    }
  }

  private static boolean isArchive(Storage storage) throws IOException {
    return !Restorer.isFile(storage) && !Catalog.of(storage).isEmpty();
  }

  /** The first bytes tell a backup from a dump. */
  private Restore.Result fromFile(
      Restorer restorer, DumpRestore dump, String name, InputStream packed, boolean canReopen)
      throws IOException {
    PushbackInputStream in = new PushbackInputStream(PackedInput.unpack(name, packed), Long.BYTES);
    byte[] start = in.readNBytes(Long.BYTES);
    in.unread(start);
    return DumpRestore.beginsLikeDump(start)
        ? fromDump(dump, name, canReopen ? null : in)
        : restorer.fromBackup(name, in);
  }

  private Restore.Result fromDump(DumpRestore dump, String name, @Nullable InputStream in)
      throws IOException {
    requireNoMoment();
    isOfDump = true;
    return dump.run(name, in);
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

  private void print(Restore.Result result, ServerConfig config) {
    PrintWriter out = Stdio.outWriter();
    out.printf(
        "restored %s into %s: %d keys%n",
        isOfDump
            ? "a dump"
            : "@%d (%s)"
                .formatted(result.moment().revision(), Timeline.iso(result.moment().stampMillis())),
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
    if (result.stampMillis() > System.currentTimeMillis() + MAX_SKEW_MILLIS) {
      out.println(
          "Its log time is ahead of this machine's clock. To set it back, read about --reset-time in: heartwood recover --help");
    }
  }
}
