package heartwood.tools.node;

import heartwood.server.NodeControl;
import heartwood.server.ServerNode;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.Container;
import heartwood.server.config.Directives;
import heartwood.server.config.ListenAddress;
import heartwood.server.config.ServerConfig;
import heartwood.server.config.Sizing;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.start.StartCheck;
import heartwood.tools.cluster.ProcessFaults;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
import heartwood.tools.console.HelpOptions;
import heartwood.tools.console.Stdio;
import heartwood.tools.help.HelpPage;
import heartwood.tools.help.Page;
import heartwood.tools.launch.SmallLimit;
import heartwood.tools.trace.OtlpExporter;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;

/** {@code heartwood server}: runs one node until a signal or a failure ends it. */
@Command(
    name = "server",
    description = "Runs one node in the foreground, until Ctrl-C or SIGTERM stops it.",
    footer = {
      "Without arguments, the node listens on 127.0.0.1:6379 and keeps its data in ./data. Without cluster-peers or cluster-members, the node is a cluster of its own.",
      "",
      "CONFIG is a file in the syntax of redis.conf. Each directive is also a variable, such as HEARTWOOD_PORT, and a flag, such as --port. A variable overrides the file, and a flag both."
    },
    customSynopsis = "heartwood server [CONFIG] [--directive value …]…")
@Page(examples = {"heartwood server --port 6380 --dir data", "heartwood server node.conf"})
public sealed class ServerCommand implements Callable<Integer>, HelpPage.OwnSections
    permits RedisServerCommand {
  private static final Logger logger = LoggerFactory.getLogger(ServerCommand.class);
  private static final long END_OF_START_SECONDS = 3;
  private static final long MAX_FAILED_STOP_MILLIS = 30_000;

  /** Directives are not picocli options, because the server has the only list of them. */
  @Parameters(arity = "0..*")
  private List<String> arguments;

  final Jvm jvm;

  /**
   * @param arguments of the command line, after the word {@code server}
   */
  public ServerCommand(Jvm jvm, List<String> arguments) {
    this.jvm = jvm;
    this.arguments = arguments;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    return run(() -> {});
  }

  /** Like {@link #call}, but halts the JVM if it is still there long after a failure. */
  public int runAsProcess() throws IOException, InterruptedException {
    Runnable beginDeadline =
        StopDeadline.prepare(MAX_FAILED_STOP_MILLIS, () -> jvm.halt(ExitCode.FAILED));
    try {
      return run(beginDeadline);
    } finally {
      beginDeadline
          .run(); // After an error on this thread, the event loops would keep the JVM alive.
    }
  }

  private int run(Runnable beforeFailedStop) throws IOException, InterruptedException {
    if (asksForHelp(arguments)) {
      Stdio.out().print(HelpPage.of(this));
      return ExitCode.OK;
    }
    jvm.onHangUp(() -> {}); // The JVM would exit.
    jvm.prepareNetwork();
    List<String> remarks = new ArrayList<>();
    ServerConfig config = config(remarks);
    jvm.configureLog(config);
    remarks.forEach(ServerCommand::logRemark);
    Sizing.of(config).log();
    List<SmallLimit> limits = SmallLimit.detect();
    for (SmallLimit limit : limits) { // The node may not live until it has a status.
      logger.warn("limit is small text=\"{}\" remedy=\"{}\"", limit.text(), limit.remedy());
    }
    prepare();
    WarmUp.before(jvm, config, Path.of(System.getProperty("java.io.tmpdir")));
    SystemdNotifier systemd =
        SystemdNotifier.of(config.get(Directives.SUPERVISED), System.getenv("NOTIFY_SOCKET"));
    if (systemd.isOn() && ListenAddress.hasPeers(config)) {
      ServerNode.requireStartable(config); // A wrong setting must still fail systemctl start.
      if (!NodeData.exists(config)) {
        systemd.waitingForPeers();
      }
    }
    CompletableFuture<Runnable> onSignal = new CompletableFuture<>();
    jvm.atExit(() -> runWhenKnown(onSignal));
    ServerNode node;
    try {
      node = start(config, beforeFailedStop);
    } catch (RuntimeException | Error e) {
      onSignal.complete(() -> {});
      throw e;
    }
    for (SmallLimit limit : limits) {
      new NodeControl(node)
          .warnings()
          .put(limit.name(), limit.severity(), limit.text(), limit.remedy());
    }
    warningsAbout(node).forEach(ServerCommand::logRemark);
    jvm.onHangUp(
        () -> {
          logger.info("SIGHUP received, reloading any TLS files");
          node.reloadCertificates();
        });
    ProcessFaults.offerOn(node);
    Runnable endTracing = maybeTrace(jvm, node, config);
    PidFile pidFile = new PidFile(config.get(Directives.PIDFILE));
    pidFile.write(); // Only now: a second start that fails must not replace the first one's id.
    onSignal.complete(() -> stop(node, pidFile, systemd, endTracing));
    systemd.ready();
    jvm.setNode(node);
    jvm.trimHeap(node::isAtRest, node::vectorCopyBytes);
    node.awaitEnd();
    return node.hasFailed() || new NodeControl(node).hasShutdownSaveFailed()
        ? ExitCode.FAILED
        : ExitCode.OK;
  }

  /**
   * Does to the data directory all that the command does, and returns the running node. Signals,
   * systemd and the end of the process are left to the caller, such as a test.
   */
  public ServerNode startInThisJvm() throws IOException {
    ServerConfig config = config(new ArrayList<>());
    prepare();
    return start(config, () -> {});
  }

  private void prepare() throws IOException {
    try {
      prepareData();
    } finally {
      LogSettings.flush(); // The reason for a failure must come after the log lines.
    }
  }

  /** The ports open just before the start ends, and a signal in between must stop it in order. */
  private static void runWhenKnown(CompletableFuture<Runnable> stop) {
    stop.completeOnTimeout(() -> {}, END_OF_START_SECONDS, TimeUnit.SECONDS).join().run();
  }

  ServerConfig read(List<String> words, Consumer<String> onRemark) throws ConfigException {
    return ConfigReader.read(words, System.getenv(), onRemark)
        .withContainer(Container.find(System.getenv()));
  }

  @Nullable Path configFile() {
    return ConfigReader.fileOf(arguments);
  }

  /** Runs before the node opens its directory. */
  void prepareData() throws IOException {}

  /** The remarks about the configuration that depend on the node's data. */
  List<String> warningsAbout(ServerNode node) {
    return List.of();
  }

  private static void logRemark(String remark) {
    logger.warn("configuration warning text=\"{}\"", remark);
  }

  /** Whether --help or -h is given. Picocli would not find them among the unparsed directives. */
  static boolean asksForHelp(List<String> arguments) {
    if (HelpOptions.namesHost(arguments)) {
      throw Failure.usage(HelpOptions.NO_HOST);
    }
    return arguments.contains("--help") || arguments.contains("-h");
  }

  /**
   * Starts a node with the log settings of its configuration, including later changes of the level.
   */
  private ServerNode start(ServerConfig config, Runnable beforeFailedStop) {
    jvm.configureLog(config);
    try {
      ServerNode node = ServerNode.start(config, configFile(), Clock.systemUTC(), beforeFailedStop);
      node.onConfigChange(jvm::applyLogLevel);
      return node;
    } finally {
      LogSettings.flush(); // The reason for a refused start must come after the log lines.
    }
  }

  /** Starts to export spans if an endpoint is set. The result sends the last ones. */
  static Runnable maybeTrace(Jvm jvm, ServerNode node, ServerConfig config) {
    String endpoint = config.get(Directives.TRACE_OTLP_ENDPOINT);
    if (endpoint.isEmpty()) {
      return () -> {};
    }
    jvm.silenceOpenTelemetry();
    OtlpExporter exporter =
        OtlpExporter.start(endpoint, config.get(Directives.CLUSTER_ID), node.name());
    node.traceTo(exporter);
    return exporter::close;
  }

  private ServerConfig config(List<String> remarks) {
    try {
      ServerConfig config = read(arguments, remarks::add);
      if (LogSettings.problemOf(config) != null) {
        throw Failure.failed(String.join("\n", problemsOf(config, Set.of())));
      }
      return config;
    } catch (ConfigException e) {
      if (e.getCause() != null) { // A failed read. After a usage error, systemd would not restart.
        throw Failure.failed(e.reason());
      }
      List<String> lines = new ArrayList<>(List.of("*** FATAL CONFIG ERROR ***", e.reason()));
      ConfigException.Partial partial = e.partial();
      if (partial != null) {
        lines.addAll(problemsOf(partial.config(), partial.wrong()));
      }
      throw Failure.usage(String.join("\n", lines));
    }
  }

  /**
   * The further problems of a configuration, so that one run shows all that a start would refuse.
   */
  private static List<String> problemsOf(ServerConfig config, Set<String> wrong) {
    List<String> problems = new ArrayList<>(StartCheck.furtherProblems(config, wrong));
    String logfile = LogSettings.problemOf(config);
    if (logfile != null) {
      problems.add(0, logfile);
    }
    return problems;
  }

  /**
   * Stops the node. An orderly stop after a signal exits with 0, where the JVM would exit with 143.
   */
  private void stop(
      ServerNode node, PidFile pidFile, SystemdNotifier systemd, Runnable endTracing) {
    boolean wasFailing = node.hasFailed();
    systemd.stopping();
    node.close();
    endTracing.run();
    pidFile.delete();
    LogSettings.flush();
    if (!wasFailing) {
      jvm.halt(new NodeControl(node).hasShutdownSaveFailed() ? ExitCode.FAILED : ExitCode.OK);
    }
  }

  @Override
  public String helpSections(CommandSpec command) {
    return DirectiveHelp.important();
  }
}
