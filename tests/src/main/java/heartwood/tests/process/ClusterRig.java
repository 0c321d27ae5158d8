package heartwood.tests.process;

import heartwood.server.config.MemberAddress;
import heartwood.server.threads.Daemons;
import heartwood.server.threads.Stall;
import heartwood.server.version.ClusterVersion;
import heartwood.testsupport.Await;
import heartwood.tools.client.Words;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of processes in its own directory, with nodes 1 to N. When it is closed, or when this
 * JVM ends, it kills its processes and deletes its files.
 *
 * <p>Confined to one thread, except {@link #connect} and {@link #info}.
 */
public final class ClusterRig implements AutoCloseable {
  private static final Duration START = Duration.ofMinutes(2);
  private static final Duration ANSWER = Duration.ofSeconds(10);
  private static final Duration REPLY = Duration.ofMinutes(1);
  private static final int LOG_TAIL_LINES = 60;

  private ClusterLayout layout;
  private final List<NodeProcess> nodes = new CopyOnWriteArrayList<>();

  /** The former members. */
  private final Set<Integer> gone = ConcurrentHashMap.newKeySet();

  private final Thread atExit = new Thread(this::killAll, "rig");

  private ClusterRig(ClusterLayout layout) {
    this.layout = layout;
    for (MemberAddress member : layout.members()) {
      nodes.add(new NodeProcess(member, layout.logFile(member), layout.flags(member)));
    }
  }

  /**
   * Starts a new cluster with this number of nodes. Returns when there is a leader.
   *
   * @param moreFlags extra flags for the server, or for its JVM if they begin with {@code -X}
   */
  public static ClusterRig start(int nodeCount, String... moreFlags) {
    return start(ClusterLayout.create(nodeCount, moreFlags));
  }

  /** Starts the nodes of a layout as a new cluster. Returns when there is a leader. */
  public static ClusterRig start(ClusterLayout layout) {
    return start(layout, Map.of());
  }

  /**
   * @param builds the heartwood commands of the nodes that run another build, by node number
   */
  public static ClusterRig start(ClusterLayout layout, Map<Integer, Path> builds) {
    ClusterRig rig = new ClusterRig(layout);
    builds.forEach((node, launcher) -> rig.process(node).useBuild(launcher));
    Runtime.getRuntime().addShutdownHook(rig.atExit);
    try {
      rig.nodes.forEach(NodeProcess::start);
      rig.awaitAllAnswering();
      rig.awaitLeader();
      return rig;
    } catch (RuntimeException | Error e) {
      System.err.println(rig.describe());
      rig.close();
      throw e;
    }
  }

  /** The number of all nodes so far, including removed ones. */
  public int size() {
    return nodes.size();
  }

  /** Whether a node is a member, as far as this rig knows. */
  public boolean isMember(int node) {
    return !gone.contains(node);
  }

  /** The numbers of the members, as far as this rig knows. Any thread. */
  public List<Integer> members() {
    return nodes.stream().map(node -> node.address().id()).filter(this::isMember).toList();
  }

  /** The addresses of the members. Any thread. */
  public List<MemberAddress> memberAddresses() {
    return nodes.stream().map(NodeProcess::address).filter(node -> isMember(node.id())).toList();
  }

  /**
   * The port on which a node listens for its peers. It differs from the announced one if there is a
   * proxy.
   */
  public int peerPort(int node) {
    return layout.peerPort(address(node));
  }

  /** Starts another node, which waits until it is added. Returns its number. */
  public int startJoining() {
    layout = layout.withOneMore();
    MemberAddress member = layout.members().get(nodes.size());
    NodeProcess node = new NodeProcess(member, layout.logFile(member), layout.joiningFlags(member));
    nodes.add(node);
    node.start();
    return member.id();
  }

  /** Stops a node that is no longer a member. */
  public void retire(int node) {
    gone.add(node);
    process(node).terminate();
  }

  public MemberAddress address(int node) {
    return process(node).address();
  }

  // ---- Faults ----

  /** Kills a node, as {@code kill -9} does. */
  public void kill(int node) {
    process(node).kill();
  }

  /** Kills all nodes, one immediately after the other. */
  public void killAll() {
    nodes.parallelStream().forEach(NodeProcess::kill);
  }

  /** Stops a node in an orderly way, as an operator does, and waits until its process has ended. */
  public void terminate(int node) {
    process(node).terminate();
  }

  /** Pauses a node's process. It does not answer, and it does not notice the pause. */
  public void pause(int node) {
    process(node).pause();
  }

  /** Delays each pass of a running node through a place. 0 ends the delay. */
  public void stall(int node, Stall place, long millis) throws IOException {
    process(node).stall(place, millis);
  }

  public void resume(int node) {
    process(node).resume();
  }

  /** Starts a killed or stopped node with its data. Does not wait for it. */
  public void restart(int node) {
    process(node).start();
  }

  /**
   * Starts a killed or stopped node with its data and more flags, such as another heap. They stay
   * for its later starts. Does not wait for it.
   */
  public void restartWith(int node, String... moreFlags) {
    process(node).addFlags(List.of(moreFlags));
    restart(node);
  }

  // ---- Observation ----

  /** The data directory of a node, which may be running or not. */
  public Path dataDirectory(int node) {
    return layout.dataDirectory(address(node));
  }

  /** Connects to a node's redirect port. */
  public RawConnection connect(int node) throws IOException {
    return RawConnection.open(address(node).redirectPort(), REPLY);
  }

  /** Connects to a node's proxy port. */
  public RawConnection connectProxy(int node) throws IOException {
    return RawConnection.open(address(node).proxyPort(), REPLY);
  }

  /** The fields of a section of INFO; empty if the node does not answer. */
  public Map<String, String> info(int node, String section) {
    if (!process(node).shouldAnswer()) {
      return Map.of();
    }
    try (RawConnection connection = RawConnection.open(address(node).redirectPort(), ANSWER)) {
      return Words.infoFields(connection.call("INFO", section));
    } catch (IOException e) {
      return Map.of();
    }
  }

  /** The node that reports itself as leader, with the highest term; 0 if there is none. */
  public int leader() {
    int leader = 0;
    long leaderTerm = 0;
    for (NodeProcess node : nodes) {
      int id = node.address().id();
      Map<String, String> raft = info(id, "raft");
      if ("leader".equals(raft.get("raft_role"))) {
        long term = number(raft, "raft_term");
        if (term > leaderTerm) {
          leaderTerm = term;
          leader = id;
        }
      }
    }
    return leader;
  }

  /** Waits for a leader of any term. */
  public int awaitLeader() {
    return awaitLeaderAfter(0);
  }

  /** Waits for a leader of a later term and returns its number. */
  public int awaitLeaderAfter(long term) {
    int[] leader = new int[1];
    Await.until(
        "a leader of a term above " + term,
        START,
        () -> {
          leader[0] = leader();
          return leader[0] != 0 && term(leader[0]) > term;
        });
    return leader[0];
  }

  /** A running node that is not the leader. */
  public int follower() {
    int leader = awaitLeader();
    return nodes.stream()
        .filter(node -> node.shouldAnswer() && node.address().id() != leader)
        .findFirst()
        .orElseThrow()
        .address()
        .id();
  }

  public long term(int node) {
    return number(info(node, "raft"), "raft_term");
  }

  public long appliedIndex(int node) {
    return number(info(node, "raft"), "raft_applied_index");
  }

  /** The index of the first entry in a node's log, or where the first one would be. */
  public long firstLogIndex(int node) {
    return number(info(node, "raft"), "raft_first_log_index");
  }

  public long lastLogIndex(int node) {
    return number(info(node, "raft"), "raft_last_log_index");
  }

  private static long number(Map<String, String> lines, String name) {
    return Long.parseLong(lines.getOrDefault(name, "0"));
  }

  /** Waits until all running nodes answer. */
  public void awaitAllAnswering() {
    for (NodeProcess node : nodes) {
      int id = node.address().id();
      Await.until(
          () -> "node " + id + " answers\n" + tail(node),
          START,
          () -> {
            requireRunning(node);
            return !node.shouldAnswer() || !info(id, "raft").isEmpty();
          });
    }
  }

  /** Waits until the node of a connection knows a leader that answers. */
  public void awaitServing(RawConnection connection) {
    Await.until(
        "a read is answered",
        START,
        () -> {
          try {
            return RawConnection.hasSucceeded(connection.call("GET", "-"));
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  /** Waits until the nodes have agreed on the latest version of the cluster. */
  public void awaitVersion() {
    String latest = Integer.toString(ClusterVersion.LATEST);
    Await.until(
        "cluster version " + latest,
        START,
        () ->
            members().stream()
                .allMatch(node -> latest.equals(info(node, "raft").get("raft_cluster_version"))));
  }

  /** Waits until all nodes have applied the same index. Fails if their states differ. */
  public void requireEqualDigests() {
    List<String> seen = new ArrayList<>();
    Await.until(
        () -> "all nodes at one applied index: " + seen,
        START,
        () -> {
          seen.clear();
          nodes.stream()
              .map(node -> node.address().id())
              .filter(this::isMember)
              .forEach(node -> seen.add(state(node)));
          return seen.stream()
                  .map(state -> state.substring(0, state.indexOf(' ')))
                  .distinct()
                  .count()
              == 1;
        });
    if (seen.stream().distinct().count() != 1) {
      throw new AssertionError("states differ at equal index: " + seen);
    }
  }

  /** The applied index and the digest of the state at that index. */
  private String state(int node) {
    Map<String, String> raft = info(node, "raft");
    return raft.isEmpty()
        ? "-" + node + " does not answer"
        : raft.get("raft_applied_index") + " " + raft.get("raft_state_digest");
  }

  /** Fails if a node ended unexpectedly or logged an error. */
  public void requireHealthy() {
    nodes.forEach(ClusterRig::requireRunning);
    for (NodeProcess node : nodes) {
      int id = node.address().id();
      for (String error : errors(id)) {
        throw new AssertionError("node " + id + " logged: " + error);
      }
    }
  }

  /** The exit code of a node that ended unexpectedly, or null. */
  public @Nullable Integer unexpectedExit(int node) {
    return process(node).unexpectedExit();
  }

  /** Whether this rig started the node and has neither ended nor paused it. */
  public boolean shouldAnswer(int node) {
    return process(node).shouldAnswer();
  }

  /** The lines of a node's log with errors. */
  public List<String> errors(int node) {
    return process(node).log().lines().filter(line -> line.contains(" ERROR ")).toList();
  }

  private static void requireRunning(NodeProcess node) {
    Integer code = node.unexpectedExit();
    if (code != null) {
      throw new AssertionError(
          "node " + node.address().id() + " ended by itself, code " + code + "\n" + tail(node));
    }
  }

  /** The log of a node, from all its processes. */
  public String log(int node) {
    return process(node).log();
  }

  /** Waits for text in the log of a running node. A line is written after its event is visible. */
  public void awaitLog(int node, String text) {
    Await.until(
        () -> text + " in\n" + log(node),
        START,
        () -> {
          requireRunning(process(node));
          return log(node).contains(text);
        });
  }

  /** Facts that explain a failure: the state of Raft and the last lines of each log. */
  public String describe() {
    return nodes.stream()
        .map(
            node ->
                "==== node "
                    + node.address()
                    + "\n"
                    + new TreeMap<>(info(node.address().id(), "raft"))
                    + "\n"
                    + tail(node))
        .collect(Collectors.joining("\n"));
  }

  private static String tail(NodeProcess node) {
    List<String> lines = node.log().lines().toList();
    return String.join(
        "\n", lines.subList(Math.max(0, lines.size() - LOG_TAIL_LINES), lines.size()));
  }

  private NodeProcess process(int node) {
    return nodes.get(node - 1);
  }

  /** Kills all processes and deletes all files. */
  @Override
  public void close() {
    killAll();
    layout.delete();
    Daemons.tryRemoveHook(atExit);
  }
}
