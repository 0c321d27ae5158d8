package heartwood.tools.node;

import heartwood.resp.Reply;
import heartwood.server.ServerNode;
import heartwood.server.config.Directives;
import heartwood.server.config.HeapShare;
import heartwood.server.config.ServerConfig;
import heartwood.server.config.Sizing;
import heartwood.storage.Directories;
import heartwood.storage.FileFault;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.DefaultPorts;
import heartwood.tools.client.RedisClient;
import heartwood.tools.client.Words;
import heartwood.tools.cluster.ClusterFiles;
import heartwood.tools.cluster.NodeFiles;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Stdio;
import heartwood.tools.console.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Several nodes in this JVM, with real TCP connections and LMDB. One thread starts it; the shutdown
 * hook may close it from another.
 */
final class DemoCluster implements AutoCloseable {

  private static final Duration SERVICE_TIMEOUT = Duration.ofSeconds(20);
  private static final int LOADING_POLL_MILLIS = 20;
  private static final int MAX_OFFSET_MILLIS = 1000;
  private static final int POLL_MILLIS = 20;

  private final Jvm jvm;
  private final Path directory;
  private final boolean isTemporary;
  private final boolean isDev;
  private final List<ServerNode> nodes = new ArrayList<>();

  /** The function that restarts each node, in node order. */
  private final List<Supplier<ServerNode>> starters = new ArrayList<>();

  private boolean isClosed;

  /**
   * @param isDev whether users may inject faults through the admin ports
   */
  DemoCluster(Jvm jvm, Path directory, boolean isTemporary, boolean isDev) {
    this.jvm = jvm;
    this.directory = directory;
    this.isTemporary = isTemporary;
    this.isDev = isDev;
  }

  /**
   * Starts the nodes, and returns when there is a leader that serves clients.
   *
   * @param clock the nodes' wall clock
   */
  void start(ClusterFiles files, Clock clock) {
    boolean isBootstrap = !files.isFormed();
    for (NodeFiles node : files.nodes()) {
      ServerConfig config = config(files, node);
      synchronized (this) {
        if (isClosed) {
          return;
        }
        nodes.add(start(config.with(Directives.CLUSTER_BOOTSTRAP, isBootstrap), node, clock));
        starters.add(() -> start(config, node, clock));
      }
    }
    awaitService();
    if (isBootstrap) {
      files.markFormed();
    }
  }

  private ServerConfig config(ClusterFiles files, NodeFiles node) {
    ServerConfig config = shared(files.config(node), files.nodes().size());
    return isDev
        ? config
            .with(Directives.DEV, true)
            .with(Directives.LOG_MAX_BYTES, ClusterFiles.DEV_LOG_BYTES)
        : config;
  }

  /** The nodes share one heap, so each gets a part of what one node may use. */
  static ServerConfig shared(ServerConfig config, int nodeCount) {
    return HeapShare.within(config, Runtime.getRuntime().maxMemory() / nodeCount);
  }

  private ServerNode start(ServerConfig config, NodeFiles files, Clock clock) {
    Sizing.of(config).log();
    ServerNode started = ServerNode.start(config, files.config(), clock);
    started.onConfigChange(jvm::applyLogLevel);
    started.offerFaults(Map.of("kill", this::kill, "restart", this::restart));
    return started;
  }

  /** Crashes a node; numbers start at 1. All nodes share this process, so none can be paused. */
  void kill(int number) {
    if (!isRunning(node(number))) {
      throw Failure.failed("node " + number + " is not running.");
    }
    node(number).crash();
  }

  synchronized void restart(int number) {
    if (isRunning(node(number))) {
      throw Failure.failed("node " + number + " is running.");
    }
    if (!isClosed) {
      node(number).close(); // After SHUTDOWN, it may still hold its directory.
      nodes.set(number - 1, starters.get(number - 1).get());
    }
  }

  private synchronized ServerNode node(int number) {
    if (number < 1 || number > nodes.size()) {
      throw Failure.usage("there is no node " + number);
    }
    return nodes.get(number - 1);
  }

  /** Waits for the reply to a read, because a role alone does not prove that a majority agrees. */
  void awaitService() {
    int port = running().get(0).proxyPort();
    long deadline = System.nanoTime() + SERVICE_TIMEOUT.toNanos();
    try (RedisClient client = new RedisClient(ClientOptions.of("127.0.0.1", port))) {
      Reply reply = client.call("EXISTS", "greeting");
      while (!(reply instanceof Reply.IntegerReply)) {
        if (System.nanoTime() > deadline) {
          throw Failure.unhealthy(
              "no leader after "
                  + SERVICE_TIMEOUT.toSeconds()
                  + " s: "
                  + (reply instanceof Reply.SimpleError error ? error.message() : "no reply"));
        }
        Waiting.pause(LOADING_POLL_MILLIS); // A node replies LOADING at once.
        reply = client.call("EXISTS", "greeting");
      }
    } catch (IOException e) {
      throw Failure.failed("port " + port + " does not reply: " + FileFault.describe(e));
    }
  }

  /** Waits until the log's time has caught up with the nodes' clocks after a jump. */
  void awaitClock() throws IOException, InterruptedException {
    long deadline = System.nanoTime() + SERVICE_TIMEOUT.toNanos();
    for (ServerNode node : nodes()) {
      try (RedisClient client = new RedisClient(ClientOptions.of("127.0.0.1", node.proxyPort()))) {
        while (clockOffsetMillis(client) > MAX_OFFSET_MILLIS && System.nanoTime() < deadline) {
          TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
      }
    }
  }

  private static long clockOffsetMillis(RedisClient client) throws IOException {
    Map<String, String> raft = Words.infoFields(client.call("INFO", "raft"));
    return Math.abs(Words.infoNumber(raft, "raft_clock_offset_ms"));
  }

  /** The number of the leader, or 0. */
  synchronized int leader() {
    return running().stream()
        .filter(ServerNode::isLeader)
        .mapToInt(node -> nodes.indexOf(node) + 1)
        .findFirst()
        .orElse(0);
  }

  /** A follower if there is one, so that its clients stay connected when the leader is killed. */
  synchronized ServerNode nodeForClients() {
    return nodes.stream().filter(node -> !node.isLeader()).findFirst().orElse(nodes.get(0));
  }

  synchronized boolean hasMajority() {
    return running().size() > nodes.size() / 2;
  }

  List<ServerNode> running() {
    return nodes().stream().filter(DemoCluster::isRunning).toList();
  }

  /** The numbers of the nodes that do not run. */
  synchronized List<Integer> stopped() {
    return IntStream.rangeClosed(1, nodes.size()).filter(n -> !isRunning(node(n))).boxed().toList();
  }

  /** A node has not failed if a client has sent it SHUTDOWN. */
  private static boolean isRunning(ServerNode node) {
    return !node.hasFailed() && !DefaultPorts.refuses(node.proxyPort());
  }

  synchronized List<ServerNode> nodes() {
    return List.copyOf(nodes);
  }

  /** Stops the nodes, and deletes the directory if it is a temporary one. */
  @Override
  public synchronized void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    nodes.forEach(DemoCluster::close);
    jvm.silenceLog(); // A later line would create the log file again.
    LogSettings.flush();
    if (isTemporary) {
      delete(directory);
    }
  }

  /** Closes one node. If that fails, the others are still closed. */
  private static void close(ServerNode node) {
    try {
      node.close();
    } catch (RuntimeException e) {
      Stdio.err()
          .println(
              "the node on port "
                  + node.port()
                  + " did not stop cleanly: "
                  + FileFault.describe(e));
    }
  }

  private static void delete(Path directory) {
    try {
      Directories.delete(directory);
    } catch (UncheckedIOException e) {
      Stdio.err().println("cannot delete " + directory + ": " + FileFault.describe(e));
    }
  }
}
