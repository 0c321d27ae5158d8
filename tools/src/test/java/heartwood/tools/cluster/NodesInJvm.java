package heartwood.tools.cluster;

import heartwood.server.NodeControl;
import heartwood.server.ServerNode;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.testsupport.Await;
import heartwood.testsupport.NewThread;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * Runs nodes of a local cluster's directory in this JVM, which is far cheaper than a process. The
 * other nodes of the directory may run as processes. Confined to one thread.
 */
final class NodesInJvm implements AutoCloseable {
  private final Path directory;
  private final Map<Integer, ServerNode> running = new ConcurrentHashMap<>();

  NodesInJvm(Path directory) {
    this.directory = directory;
  }

  /** Starts all nodes, and returns when the cluster is healthy. */
  void startAll() {
    ClusterFiles files = ClusterFiles.open(directory);
    start(files.nodes().stream().mapToInt(NodeFiles::number).toArray());
    awaitHealth(files);
    files.markFormed();
  }

  /** Starts nodes side by side, because those of a new cluster wait for each other. */
  void start(int... numbers) {
    ClusterFiles files = ClusterFiles.open(directory);
    CompletableFuture.allOf(
            IntStream.of(numbers)
                .mapToObj(files::node)
                .map(node -> NewThread.run(() -> start(node, !files.isFormed())))
                .toArray(CompletableFuture<?>[]::new))
        .join();
  }

  private void start(NodeFiles node, boolean isBootstrap) {
    List<String> words = new ArrayList<>(List.of(node.config().toString()));
    if (isBootstrap) {
      words.addAll(List.of("--cluster-bootstrap", "yes"));
    }
    try {
      running.put(node.number(), ServerNode.start(ConfigReader.read(words), node.config()));
    } catch (ConfigException e) {
      throw new AssertionError(e);
    }
  }

  /** Adds a node. Returns its number once it is a voter. */
  int add() {
    NodeFiles node = ClusterFiles.open(directory).createJoining();
    start(node, false);
    ClusterFiles grown = ClusterFiles.open(directory);
    Membership membership = new Membership(grown);
    String address = grown.address(node).toString();
    Await.until(
        membership::lastError,
        () -> membership.tryChange(node.number(), true, "RAFT", "ADD", address));
    Await.until("a new voter", () -> membership.isVoterForGood(node.number()));
    return node.number();
  }

  /** Starts a node, and waits until it ends by itself. Returns whether it has failed. */
  boolean fails(int number) throws InterruptedException {
    start(number);
    ServerNode node = Objects.requireNonNull(running.get(number));
    node.awaitEnd();
    running.remove(number);
    node.close();
    return node.hasFailed();
  }

  /** Ends a node without a last checkpoint. */
  void crash(int number) {
    new NodeControl(Objects.requireNonNull(running.remove(number))).halt();
  }

  void stopAll() {
    running.values().forEach(ServerNode::close);
    running.clear();
  }

  /** On a busy machine a member may reply late once. */
  static void awaitHealth(ClusterFiles files) {
    Await.until(() -> ClusterStatus.of(files).table(), () -> ClusterStatus.of(files).isHealthy());
  }

  @Override
  public void close() {
    List.copyOf(running.keySet()).forEach(this::crash);
  }
}
