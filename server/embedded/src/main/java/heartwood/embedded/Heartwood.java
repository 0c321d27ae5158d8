package heartwood.embedded;

import heartwood.server.ServerNode;
import heartwood.server.clock.AdjustableClock;
import heartwood.server.cluster.leadership.CampaignTurns;
import heartwood.server.config.MemberAddress;
import heartwood.server.net.socket.LoopbackPorts;
import heartwood.storage.Directories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.slf4j.LoggerFactory;

/**
 * A cluster inside this JVM, for tests. Thread-safe.
 *
 * <pre>{@code
 * try (Heartwood heartwood = Heartwood.builder().nodes(3).start();
 *     Jedis jedis = new Jedis(heartwood.uri())) {
 *   jedis.setex("session", 3600, "alice");
 *   heartwood.killLeader();
 *   heartwood.advanceTime(Duration.ofHours(2));
 *   assertNull(jedis.get("session"));
 * }
 * }</pre>
 *
 * <p>A method that waits for the cluster throws {@link IllegalStateException} after two minutes, if
 * a node has failed, or if its thread is interrupted.
 */
public final class Heartwood implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final int POLL_MILLIS = 5;

  private final AdjustableClock clock = new AdjustableClock();
  private final ClusterThreads threads = new ClusterThreads();
  private final Path directory;

  /** In the order of their numbers. The first one serves {@link #uri()}. Only start adds to it. */
  private final List<EmbeddedNode> nodes = new ArrayList<>();

  private boolean isClosed;

  private Heartwood(Path directory) {
    this.directory = directory;
  }

  public static Builder builder() {
    return new Builder();
  }

  private synchronized void start(int nodeCount, NodeConfigs configs) {
    List<MemberAddress> members =
        IntStream.rangeClosed(1, nodeCount).mapToObj(Heartwood::newAddress).toList();
    for (MemberAddress member : members) {
      nodes.add(new EmbeddedNode(member, configs.of(member, members, directory), clock));
    }
    // The user's logging backend must not start its threads in the cluster's group.
    LoggerFactory.getILoggerFactory();
    threads.forEach(nodes, EmbeddedNode::start);
    elect(killable());
    awaitMaster();
  }

  private static MemberAddress newAddress(int number) {
    return new MemberAddress(
        number,
        LoopbackPorts.HOST,
        LoopbackPorts.reserve(),
        LoopbackPorts.reserve(),
        LoopbackPorts.reserve(),
        0);
  }

  /**
   * The address for plain Redis clients: {@code redis://127.0.0.1:PORT}. It never changes. With
   * three or more nodes, its connections also stay open during {@link #killLeader()}.
   */
  public URI uri() {
    return uriOf(nodes.get(0).address().proxyPort());
  }

  /** The addresses for Redis Cluster clients, one for each node. They never change. */
  public List<URI> clusterUris() {
    return nodes.stream().map(node -> uriOf(node.address().redirectPort())).toList();
  }

  /**
   * The addresses for Sentinel clients, one for each node. They never change. The master's name is
   * {@code mymaster}, unless {@code sentinel-master-name} is set.
   */
  public List<URI> sentinelUris() {
    return nodes.stream()
        .map(EmbeddedNode::sentinelPort)
        .filter(port -> port != 0)
        .map(Heartwood::uriOf)
        .toList();
  }

  private static URI uriOf(int port) {
    return URI.create("redis://" + LoopbackPorts.HOST + ":" + port);
  }

  /**
   * Crashes the leader, lets the others elect a new one, and restarts the old one with its data.
   * Returns when all nodes serve again, so it may be called any number of times.
   *
   * <p>If the node behind {@link #uri()} leads, another one is elected first, and that one is
   * killed. A single node is crashed and restarted, which closes its connections.
   */
  public synchronized void killLeader() {
    requireOpen();
    kill(elect(killable()));
  }

  /**
   * Crashes the node that the Sentinels name as the master, and restarts it with its data once they
   * name another one. Returns when all nodes serve again, so it may be called any number of times.
   *
   * <p>That closes the connections of Sentinel clients. The master may also be the node behind
   * {@link #uri()}. A single node is crashed and restarted, and stays the master.
   */
  public synchronized void killMaster() {
    requireOpen();
    kill(awaitMaster());
  }

  private void kill(EmbeddedNode victim) {
    threads.forEach(List.of(victim), EmbeddedNode::crash);
    if (nodes.size() > 1) {
      elect(started());
      awaitMaster();
    }
    threads.forEach(List.of(victim), EmbeddedNode::start);
    elect(nodes);
    awaitMaster();
  }

  /**
   * Moves the cluster's time forward, and returns when all nodes have followed. That affects
   * expiry, {@code TIME}, stream ids and history, but not the timeouts of blocking commands.
   *
   * @throws IllegalArgumentException if the step is negative
   */
  public synchronized void advanceTime(Duration step) {
    requireOpen();
    if (step.isNegative()) {
      throw new IllegalArgumentException("step: " + step + " (expected: zero or more)");
    }
    long wantedMillis = Math.addExact(clock.millis(), step.toMillis());
    clock.advance(step);
    await(
        "the new time",
        () -> {
          nodes.forEach(node -> node.control().confirmTime());
          return nodes.stream().allMatch(node -> node.control().logMillis() >= wantedMillis);
        });
  }

  /** Stops the nodes, waits for their threads, and deletes their data. May be called again. */
  @Override
  public synchronized void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    try {
      threads.forEach(nodes, EmbeddedNode::close);
    } finally {
      threads.awaitEnd();
      Directories.delete(directory);
    }
  }

  private void requireOpen() {
    if (isClosed) {
      throw new IllegalStateException("the cluster is closed");
    }
  }

  private List<EmbeddedNode> killable() {
    return nodes.size() == 1 ? nodes : nodes.subList(1, nodes.size());
  }

  private List<EmbeddedNode> started() {
    return nodes.stream().filter(EmbeddedNode::isStarted).toList();
  }

  /** Returns one of the candidates when it leads and all started nodes serve. */
  private EmbeddedNode elect(List<EmbeddedNode> candidates) {
    long deadlineNanos = System.nanoTime() + PATIENCE.toNanos();
    CampaignTurns turns =
        new CampaignTurns(turn -> candidates.get(turn % candidates.size()).control().campaign());
    for (; ; pause("a leader", deadlineNanos)) {
      List<EmbeddedNode> leaders =
          candidates.stream().filter(each -> each.control().node().isLeader()).toList();
      if (!leaders.isEmpty()) {
        ServerNode leader = leaders.get(0).control().node();
        if (started().stream().allMatch(each -> each.control().isServingUnder(leader))) {
          return leaders.get(0);
        }
      } else {
        turns.maybeCampaign();
      }
    }
  }

  /** Returns a started node when all started nodes name it to Sentinel clients. */
  private EmbeddedNode awaitMaster() {
    long deadlineNanos = System.nanoTime() + PATIENCE.toNanos();
    for (; ; pause("a master", deadlineNanos)) {
      List<Integer> named =
          started().stream().map(node -> node.control().sentinelMaster()).distinct().toList();
      for (EmbeddedNode node : started()) {
        if (named.equals(List.of(node.address().id()))) {
          return node;
        }
      }
    }
  }

  private void await(String what, BooleanSupplier condition) {
    long deadlineNanos = System.nanoTime() + PATIENCE.toNanos();
    while (!condition.getAsBoolean()) {
      pause(what, deadlineNanos);
    }
  }

  /** Nodes learn each other's clocks and versions from gossip, so each pause asks for it. */
  private void pause(String awaited, long deadlineNanos) {
    if (System.nanoTime() - deadlineNanos > 0) {
      throw new IllegalStateException(
          "gave up waiting for " + awaited + " after " + PATIENCE.toSeconds() + " s");
    }
    started().forEach(node -> node.control().sendGossip());
    try {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for " + awaited, e);
    }
  }

  /** The settings of a cluster. It can start any number of clusters. Not thread-safe. */
  public static final class Builder {
    private static final int MAX_NODES = 7;
    private static final long MIN_MEMORY_BYTES = 16 << 20;
    private static final long DEFAULT_MEMORY_BYTES = 256 << 20;

    private final Map<String, List<String>> directives = new LinkedHashMap<>();
    private int nodeCount = 1;

    /** 0: not set. */
    private long memoryBytes;

    private Builder() {}

    /** Sets the number of nodes: 1, 3, 5 or 7. The default is 1. */
    public Builder nodes(int count) {
      if (count < 1 || count > MAX_NODES || count % 2 == 0) {
        throw new IllegalArgumentException("nodes: " + count + " (expected: 1, 3, 5 or 7)");
      }
      nodeCount = count;
      return this;
    }

    /**
     * Sets the part of the heap for which each node is sized: at least 16 MB. One command may have
     * a sixteenth of it. The default is 256 MB, or less, so that all nodes fit into half the heap.
     */
    public Builder memoryPerNode(long bytes) {
      if (bytes < MIN_MEMORY_BYTES) {
        throw new IllegalArgumentException(
            "memoryPerNode: " + bytes + " bytes (expected: at least " + MIN_MEMORY_BYTES + ")");
      }
      memoryBytes = bytes;
      return this;
    }

    /** Sets a directive on all nodes, as in {@code set("notify-keyspace-events", "Ex")}. */
    public Builder set(String directive, String... words) {
      directives.put(directive.toLowerCase(Locale.ROOT), List.of(words));
      return this;
    }

    /**
     * Starts an empty cluster, and returns when it serves every command.
     *
     * @throws IllegalArgumentException if a directive is wrong
     */
    public Heartwood start() {
      long shareBytes =
          Math.max(MIN_MEMORY_BYTES, Runtime.getRuntime().maxMemory() / 2 / nodeCount);
      long heapBytes = memoryBytes > 0 ? memoryBytes : Math.min(DEFAULT_MEMORY_BYTES, shareBytes);
      Heartwood cluster = new Heartwood(newDirectory());
      try {
        cluster.start(nodeCount, new NodeConfigs(directives, heapBytes));
        return cluster;
      } catch (RuntimeException | Error e) {
        try (cluster) {
          throw e;
        }
      }
    }

    private static Path newDirectory() {
      try {
        return Files.createTempDirectory("heartwood-embedded-");
      } catch (IOException e) {
        throw new UncheckedIOException("cannot create a directory in java.io.tmpdir", e);
      }
    }
  }
}
