package heartwood.tools.importing;

import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.TargetOptions;
import heartwood.tools.client.ToolRights;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Stdio;
import heartwood.tools.help.Page;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code heartwood import}. Confined to the main thread. */
@Command(
    name = "import",
    description = {
      "Copies an RDB file, an append-only file or a running Redis into a cluster.",
      "Clients cannot write until it ends. After a crash, run the same command to resume."
    })
@Page(
    examples = {
      "heartwood import redis://old.example.org:6379 --check",
      "heartwood import redis://old.example.org:6379 -p 7101 --follow",
      "heartwood import dump.rdb -p 7101"
    },
    groups = {
      "The import: --check --follow --replace --skip-unsupported",
      "After an interruption: --restart --abort",
      "Connecting to the source: --source-cacert --source-cert --source-key --source-sni --source-master --sentinel-user --sentinel-pass"
    })
public final class ImportCommand implements Callable<Integer> {
  private static final int MAX_BATCH_BYTES = 512 << 10;

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "SOURCE",
      description =
          "An RDB file or an append-only file, also gzipped; - for standard input; the manifest or"
              + " the directory of append-only files; or redis://[[USER]:PASSWORD@]HOST[:PORT], with rediss:// for TLS; or unix:///PATH. The password may"
              + " also be in the environment variable "
              + SourceUrl.PASSWORD_VARIABLE
              + ".")
  private String source = "";

  @Parameters(
      index = "1..*",
      paramLabel = "FLAG",
      description = "With --check, after --: the flags of redis-server that the node will get.")
  private List<String> redisFlags = new ArrayList<>();

  @Mixin private TargetOptions connect = new TargetOptions.WithDir();

  @Option(
      names = "--check",
      description =
          "Only list what cannot be imported. Write nothing. Without a cluster, list what would not work after a switch.")
  private boolean onlyChecks;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "With --check: the redis.conf that the node will get; - for standard input. The check also"
              + " reads the files that it names.")
  private String configFile = "";

  @Option(
      names = "--follow",
      description = "Keep applying the source's writes. To finish, run again without this option.")
  private boolean follows;

  @Option(
      names = "--replace",
      description = "Import into a cluster that has data, and replace keys of the same name.")
  private boolean replaces;

  @Option(
      names = "--skip-unsupported",
      description =
          "Leave out the module data, commands and indexes that Heartwood cannot hold, and list them.")
  private boolean skipsUnsupported;

  @Option(names = "--scan", description = "Use SCAN and DUMP, not PSYNC. Stop the writers first.")
  private boolean scans;

  @Option(names = "--no-compare", description = "Do not compare the copy with the source.")
  private boolean skipsComparison;

  @Option(
      names = "--empty-json",
      paramLabel = "keep|delete",
      description =
          "What the source did with a key that JSON.DEL emptied. Default: delete for Redis 8 or"
              + " later, otherwise keep.")
  private String emptyJson = "";

  @Option(names = "--restart", description = "Start an unfinished import again, and do not resume.")
  private boolean restarts;

  @Option(names = "--abort", description = "End an unfinished import, and keep what it has copied.")
  private boolean aborts;

  @Option(
      names = "--spool",
      paramLabel = "DIR",
      description = "Where a server's snapshot and writes wait. Default: ${DEFAULT-VALUE}.")
  private Path spool = Path.of("heartwood-import");

  @Mixin private SourceOptions sourceOptions = new SourceOptions();

  @Option(
      names = "--batch-bytes",
      paramLabel = "N",
      description = "The size of one write to the cluster. Default: ${DEFAULT-VALUE}.")
  private int batchBytes = Settings.DEFAULT_BATCH_BYTES;

  @Override
  public Integer call() throws IOException {
    requireValidOptions();
    Path file = SourceUrl.isUrl(source) ? null : Path.of(source);
    PrintWriter out = Stdio.outWriter();
    Settings settings =
        new Settings(
            replaces,
            restarts,
            skipsUnsupported,
            follows,
            scans,
            !skipsComparison,
            emptyJson,
            batchBytes,
            spool,
            out);
    if (!connect.isNamed()) {
      return checkWithoutCluster(file, settings);
    }
    List<ClientOptions> nodes =
        connect.all().stream().map(each -> each.withName(Settings.NAME)).toList();
    (aborts ? ToolRights.IMPORT_ABORT : onlyChecks ? ToolRights.IMPORT_CHECK : ToolRights.IMPORT)
        .require(nodes);
    try (RetryingClient cluster = RetryingClient.connectToCluster(nodes)) {
      if (aborts) {
        abort(cluster, settings);
        return ExitCode.OK;
      }
      PrintWriter err = Stdio.errWriter();
      try (WayOut wayOut = new WayOut(cluster, connect.arguments(), follows, err)) {
        try (Source opened = open(file, cluster.toString(), settings)) {
          run(opened, cluster, settings, wayOut);
        } catch (IOException | RuntimeException | Error e) {
          throw wayOut.explain(e);
        }
      }
    }
    return ExitCode.OK;
  }

  private int checkWithoutCluster(@Nullable Path file, Settings settings) {
    try (Source opened = open(file, "check", settings)) {
      return SwitchCheck.run(opened, redisArguments(), settings);
    } catch (IOException | RuntimeException | Error e) {
      throw WayOut.describe(e);
    }
  }

  private List<String> redisArguments() {
    List<String> arguments =
        new ArrayList<>(configFile.isEmpty() ? List.of() : List.of(configFile));
    arguments.addAll(redisFlags);
    return arguments;
  }

  private Source open(@Nullable Path file, String destination, Settings settings)
      throws IOException {
    if (file != null) {
      return new FileSource(file, false, destination, settings);
    }
    Shards shards = Shards.connect(source, sourceOptions);
    return new LiveSource(shards, settings);
  }

  private void requireValidOptions() {
    if (!redisArguments().isEmpty() && (!onlyChecks || connect.isNamed())) {
      throw Failure.usage(
          "name only one source. --config and Redis' flags need --check without a cluster");
    }
    if (!onlyChecks) {
      connect.requireNamed();
    }
    if (source.isEmpty() != aborts) {
      throw Failure.usage(aborts ? "--abort takes no source" : "name a file or a redis:// URL");
    }
    if ((follows || scans) && !SourceUrl.isUrl(source)) {
      throw Failure.usage("--follow and --scan need a redis:// URL");
    }
    if (follows && scans) {
      throw Failure.usage("--follow needs PSYNC, so it excludes --scan");
    }
    if (aborts && onlyChecks) {
      throw Failure.usage("--abort excludes --check");
    }
    if (!emptyJson.matches("|keep|delete")) {
      throw Failure.usage("--empty-json " + emptyJson + " (expected: keep or delete)");
    }
    if (batchBytes < 1 || batchBytes > MAX_BATCH_BYTES) {
      throw Failure.usage(
          "--batch-bytes " + batchBytes + " (expected: 1 to " + MAX_BATCH_BYTES + ")");
    }
  }

  private void run(Source opened, RetryingClient cluster, Settings settings, WayOut wayOut)
      throws IOException {
    if (opened.shardCount() == 1 && "1".equals(cluster.info("cluster").get("cluster_enabled"))) {
      settings.report(
          "Note: this port presents a Redis Cluster. Some applications of a plain Redis then use other key names or databases, and miss their data. For those, start the server with cluster-enabled no, or use a proxy-port.");
    }
    if (onlyChecks || opened.isCheckedFirst()) {
      SourceCheck check = new SourceCheck(settings, cluster);
      opened.check(check);
      check.requireImportable();
      if (onlyChecks) {
        check.report(opened.name());
        return;
      }
    }
    BatchWriter writer = wayOut.open(opened, settings);
    Unsupported unsupported = new Unsupported(settings, writer);
    try {
      opened.copy(writer, unsupported);
      writer.end();
    } catch (IOException | RuntimeException | Error e) {
      endIfUnused(e, writer, opened);
      throw e;
    }
    wayOut.onEnded();
    opened.onEnded();
    unsupported.reportCount();
    settings.report("The import is complete. Clients can write now.");
  }

  /** Ends an import that has written nothing. Any other stays open, so that it can resume. */
  private static void endIfUnused(Throwable cause, BatchWriter writer, Source opened)
      throws IOException {
    boolean isUnhealthy = WayOut.describe(cause).exitCode() == ExitCode.UNHEALTHY;
    if (!isUnhealthy && !writer.isTakenOver() && writer.tryEndUnused()) {
      opened.onEnded();
    }
  }

  private static void abort(RetryingClient cluster, Settings settings) {
    if (BatchWriter.storedPosition(cluster) == null) {
      settings.report("No import is running.");
      return;
    }
    BatchWriter.abort(cluster);
    settings.report(
        "The import has ended. The keys that it has copied stay; FLUSHALL removes them.");
  }
}
