package heartwood.tools.node;

import heartwood.server.ServerNode;
import heartwood.server.clock.AdjustableClock;
import heartwood.server.threads.Daemons;
import heartwood.tools.cli.LineEditor;
import heartwood.tools.cli.PipedCommands;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.DefaultPorts;
import heartwood.tools.client.RedisClient;
import heartwood.tools.cluster.ClusterFiles;
import heartwood.tools.console.DurationText;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Stdio;
import heartwood.tools.console.Terminals;
import heartwood.tools.help.Page;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code heartwood demo}: a temporary cluster to try things out. */
@Command(
    name = "demo",
    description =
        "Runs three nodes with sample data, a shell and an incident to undo. They share one JVM,"
            + " and their data is deleted at the end.",
    footer = {
      "Besides Redis' commands, the shell takes kill leader, kill NUMBER, restart, and subcommands such as heartwood writers.",
      "If Redis' commands are piped into the demo, it runs them and ends."
    },
    mixinStandardHelpOptions = true)
@Page(
    examples = {"heartwood demo", "heartwood demo --with-load --dev"},
    groups = {
      "What it runs: --with-load --dev --nodes",
      "Where: --dir --base-port",
      "Without a prompt: --no-shell --for"
    })
public final class DemoCommand implements Callable<Integer> {
  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Number of nodes. Default: ${DEFAULT-VALUE}.")
  private int nodeCount = 3;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Keep the data in this directory. A later demo can continue with it.")
  private @Nullable Path givenDirectory;

  @Option(
      names = "--base-port",
      paramLabel = "PORT",
      description =
          "Node N listens on PORT+N, PORT+100+N, PORT+200+N, for the dashboard on PORT+300+N, and"
              + " for Sentinel clients on PORT+400+N."
              + " Default: 7000.")
  private int basePort = DefaultPorts.BASE;

  @Option(names = "--no-shell", description = "Run without a prompt, until Ctrl-C.")
  private boolean isWithoutShell;

  @Option(
      names = "--for",
      paramLabel = "TIME",
      converter = DurationText.class,
      description = "Run without a prompt for this time, for example 30s.")
  private @Nullable Duration duration;

  @Option(
      names = "--with-load",
      description = "Write and read about a hundred times a second, to have something to watch.")
  private boolean isWithLoad;

  @Option(
      names = "--dev",
      description = "Let the dashboard inject faults: kill, restart, partition or slow down nodes.")
  private boolean isDev;

  private final Jvm jvm;

  public DemoCommand(Jvm jvm) {
    this.jvm = jvm;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    boolean isTemporary = givenDirectory == null;
    if (givenDirectory == null || !ClusterFiles.exists(givenDirectory)) {
      ClusterFiles.requireFreePorts(nodeCount, basePort);
    }
    Path directory =
        givenDirectory == null ? Files.createTempDirectory("heartwood-demo-") : givenDirectory;
    try (DemoCluster cluster = new DemoCluster(jvm, directory, isTemporary, isDev)) {
      jvm.atExit(cluster::close); // For a signal.
      return run(cluster, directory, isTemporary);
    }
  }

  private int run(DemoCluster cluster, Path directory, boolean isTemporary)
      throws IOException, InterruptedException {
    boolean isNew = !ClusterFiles.exists(directory);
    ClusterFiles files =
        isNew ? ClusterFiles.create(directory, nodeCount, basePort) : ClusterFiles.open(directory);
    jvm.logToFile(directory.resolve("demo.log"));
    // The clock begins in the past, so that the sample data has a history of some minutes at once.
    AdjustableClock clock = new AdjustableClock();
    clock.set(isNew ? SampleData.AGE.negated() : Duration.ZERO);
    cluster.start(files, clock);
    jvm.trimHeap(
        () -> cluster.nodes().stream().allMatch(ServerNode::isAtRest),
        () -> cluster.nodes().stream().mapToLong(ServerNode::vectorCopyBytes).sum());
    int proxyPort = cluster.nodes().get(0).proxyPort();
    try (RedisClient client = new RedisClient(ClientOptions.of("127.0.0.1", proxyPort))) {
      int commandCount =
          isNew ? SampleData.write(client.options(), ago -> goTo(ago, clock, cluster)) : 0;
      if (isWithLoad) {
        startLoad(cluster);
      }
      if (duration == null && !isWithoutShell && Terminals.isInput() && Terminals.isOutput()) {
        return prompt(cluster, isNew);
      }
      files.plainAddresses().lines().forEach(Stdio.out()::println);
      welcome(cluster, directory, isTemporary, commandCount);
      return serve(client);
    }
  }

  private static void goTo(Duration ago, AdjustableClock clock, DemoCluster cluster)
      throws IOException, InterruptedException {
    clock.set(ago.negated());
    cluster.awaitClock();
  }

  private static void startLoad(DemoCluster cluster) {
    List<Integer> ports = cluster.nodes().stream().map(ServerNode::proxyPort).toList();
    Daemons.start("load", new SampleLoad(ports));
  }

  private int prompt(DemoCluster cluster, boolean isNew) throws IOException {
    ServerNode node = cluster.nodeForClients();
    Stdio.out().print(DemoScreen.of(node, cluster.nodes().size(), givenDirectory, isNew));
    try (RedisClient client = new RedisClient(ClientOptions.of("127.0.0.1", node.proxyPort()))) {
      return LineEditor.run(client, new DemoPrompt(cluster, client));
    }
  }

  /** Runs without a prompt. Returns the exit code when the demo is to end. */
  private int serve(RedisClient client) throws IOException, InterruptedException {
    CountDownLatch never = new CountDownLatch(1);
    if (duration != null) {
      never.await(duration.toMillis(), TimeUnit.MILLISECONDS);
    } else if (!isWithoutShell && PipedCommands.await()) {
      return PipedCommands.run(client);
    } else {
      Stdio.out().println("Press Ctrl-C to stop.");
      never.await();
    }
    return ExitCode.OK;
  }

  /** Scripts read these lines. */
  private static void welcome(
      DemoCluster cluster, Path directory, boolean isTemporary, int commandCount) {
    List<ServerNode> nodes = cluster.nodes();
    Stdio.out()
        .printf(
            """
        %d nodes are running, and node %d is the leader. Data directory: %s%s.

          redis-cli -c -p PORT   %s   redirect: for clients that know Redis Cluster
          redis-cli -p PORT      %s   proxy: for all other clients
        %s""",
            nodes.size(),
            cluster.leader(),
            directory,
            isTemporary ? " (deleted at the end)" : "",
            ports(nodes, ServerNode::port),
            ports(nodes, ServerNode::proxyPort),
            dashboard(nodes));
    if (commandCount > 0) {
      Stdio.out()
          .printf(
              "%n%d commands have written sample data, with a past of %d minutes. Try:%n",
              commandCount, SampleData.AGE.toMinutes());
      Stdio.out().println();
      SampleData.SUGGESTIONS.forEach(command -> Stdio.out().println("  " + command));
    }
    Stdio.out().println();
    Stdio.out().flush();
  }

  private static String dashboard(List<ServerNode> nodes) {
    int port = nodes.get(0).adminPort();
    return port == 0 ? "" : "%nWatch them at http://127.0.0.1:%d/%n".formatted(port);
  }

  private static String ports(List<ServerNode> nodes, ToIntFunction<ServerNode> port) {
    return String.join(
        " ", nodes.stream().map(node -> String.valueOf(port.applyAsInt(node))).toList());
  }
}
