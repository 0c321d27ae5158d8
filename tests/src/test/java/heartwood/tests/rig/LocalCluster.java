package heartwood.tests.rig;

import heartwood.resp.Reply;
import heartwood.server.AdjustableClock;
import heartwood.server.CampaignTurns;
import heartwood.server.NodeControl;
import heartwood.server.ServerNode;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.MemberAddress;
import heartwood.server.version.ClusterVersion;
import heartwood.tests.process.ClusterLayout;
import heartwood.tests.process.RawConnection;
import heartwood.testsupport.Await;
import heartwood.testsupport.TestLog;
import heartwood.tools.client.Words;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Nodes 1 to N in this JVM, over real TCP and LMDB, each by a clock of its own. One thread starts
 * and stops nodes; any thread may send commands.
 *
 * <p>The election timeout is long, and the cluster starts the elections that it needs: at its
 * start, and when a node has stopped or started. Any other election fails the test, unless it calls
 * {@link #allowElections}. So does an error in a node's log, see {@link TestLog#allowErrors}.
 */
public final class LocalCluster implements AutoCloseable {
  private static final Duration BOUND = Duration.ofMinutes(2);

  /** No pause of a busy machine may look like a dead leader or a stalled disk. */
  private static final List<String> PATIENT_FLAGS =
      List.of("--election-timeout-ms", "10000", "--disk-stall-max-ms", "60000");

  /** These may write and then return any error, even one that says "not executed". */
  private static final Set<String> SCRIPTS = Set.of("EVAL", "EVALSHA", "FCALL");

  private static final long NO_LEADER = -1;

  private final ClusterLayout layout;
  private final List<AdjustableClock> clocks = new ArrayList<>();
  private final NavigableMap<Integer, ServerNode> nodes = new ConcurrentSkipListMap<>();

  /** The term of the leader that this cluster has elected, while it has a majority. */
  private volatile long electedTerm = NO_LEADER;

  private volatile boolean allowsElections;

  private LocalCluster(ClusterLayout layout) {
    this.layout = layout;
  }

  public static LocalCluster of(int nodeCount, String... moreFlags) {
    return started(laidOut(nodeCount, moreFlags), nodeCount);
  }

  public static LocalCluster withAdminPorts(int nodeCount, String... moreFlags) {
    return started(
        new LocalCluster(ClusterLayout.withAdminPorts(nodeCount, flags(moreFlags))), nodeCount);
  }

  private static LocalCluster started(LocalCluster cluster, int nodeCount) {
    try {
      for (int node = 1; node <= nodeCount; node++) {
        cluster.clocks.add(new AdjustableClock());
        cluster.launch(node);
      }
      cluster.elect(NodeControl::isServingUnder);
      return cluster;
    } catch (RuntimeException | Error e) {
      cluster.close();
      throw e;
    }
  }

  /** Node 1 of a new cluster whose other nodes do not run. */
  public static LocalCluster firstOf(int nodeCount, String... moreFlags) {
    LocalCluster cluster = laidOut(nodeCount, moreFlags);
    cluster.clocks.add(new AdjustableClock());
    cluster.start(1);
    return cluster;
  }

  private static LocalCluster laidOut(int nodeCount, String... moreFlags) {
    return new LocalCluster(ClusterLayout.create(nodeCount, flags(moreFlags)));
  }

  /** Of two values for a directive, the later one counts. */
  private static String[] flags(String... moreFlags) {
    return SteadyFlags.with(
        Stream.concat(PATIENT_FLAGS.stream(), Stream.of(moreFlags)).toArray(String[]::new));
  }

  /**
   * Starts a node. If it completes a majority, returns when there is a leader.
   *
   * @param ownFlags flags for this node and this start only
   */
  public void start(int node, String... ownFlags) {
    launch(node, ownFlags);
    if (electedTerm == NO_LEADER && hasMajority()) {
      elect(NodeControl::isLedBy);
    }
  }

  private void launch(int node, String... ownFlags) {
    List<String> flags = new ArrayList<>(layout.flags(address(node)));
    flags.addAll(List.of(ownFlags));
    try {
      nodes.put(node, ServerNode.start(ConfigReader.read(flags), null, clocks.get(node - 1)));
    } catch (ConfigException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Stops a node in good order; a leader hands over first. A majority then has a leader. */
  public void stop(int node) {
    end(node, ServerNode::close);
  }

  /**
   * Like {@link #stop}, but as a crash: without waiting for a successor, and without a checkpoint.
   */
  public void kill(int node) {
    TestLog.current().allowErrors("it was killed on request");
    end(node, ServerNode::crash);
  }

  private void end(int node, Consumer<ServerNode> how) {
    requireNoElection();
    ServerNode ending = nodes.remove(node);
    if (ending == null) {
      return;
    }
    if (ending.isLeader() || !hasMajority()) {
      electedTerm = NO_LEADER;
    }
    how.accept(ending);
    if (electedTerm == NO_LEADER && hasMajority()) {
      elect(NodeControl::isLedBy);
    }
  }

  private boolean hasMajority() {
    return nodes.size() > layout.members().size() / 2;
  }

  /** Returns when all running nodes are ready under one leader. */
  private void elect(BiPredicate<NodeControl, ServerNode> isReady) {
    List<NodeControl> running = controls();
    Await.until("all running nodes are connected", BOUND, () -> areConnected(running));
    // The last node campaigns first. Many tests send commands to node 1, which then forwards them.
    CampaignTurns turns = new CampaignTurns(running);
    Await.until(
        "all running nodes follow one leader",
        BOUND,
        () -> {
          ServerNode leader = nodes.get(leader());
          if (leader == null) {
            turns.maybeCampaign();
            return false;
          }
          running.forEach(NodeControl::sendGossip); // It carries their versions.
          return running.stream().allMatch(node -> isReady.test(node, leader));
        });
    electedTerm = highestTerm();
  }

  private static boolean areConnected(List<NodeControl> running) {
    for (NodeControl from : running) {
      if (!running.stream().allMatch(to -> to.equals(from) || from.isConnectedTo(to.node()))) {
        return false;
      }
    }
    return true;
  }

  /** Of the running nodes, the last one first. */
  private List<NodeControl> controls() {
    return nodes.descendingMap().values().stream().map(NodeControl::new).toList();
  }

  private long highestTerm() {
    return controls().stream().mapToLong(NodeControl::term).max().orElse(0);
  }

  /** For a test that causes elections by other means, such as {@code RAFT TRANSFER}. */
  public void allowElections() {
    allowsElections = true;
  }

  private void requireNoElection() {
    long expected = electedTerm;
    long term = highestTerm();
    // Another thread may have begun to stop the leader since the first read.
    if (!allowsElections && expected != NO_LEADER && term > expected && expected == electedTerm) {
      electedTerm = term; // The next test of the class is not to blame.
      throw new AssertionError(
          "an election that the test did not cause: term "
              + term
              + " (expected: "
              + expected
              + ")");
    }
  }

  public AdjustableClock clock(int node) {
    return clocks.get(node - 1);
  }

  public Path directory(int node) {
    return layout.dataDirectory(address(node));
  }

  public MemberAddress address(int node) {
    return layout.members().get(node - 1);
  }

  int leader() {
    return nodes.entrySet().stream()
        .filter(entry -> entry.getValue().isLeader())
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse(0);
  }

  public int awaitLeader() {
    int leader = Await.value("a leader", BOUND, this::leader, node -> node != 0);
    requireNoElection();
    return leader;
  }

  /** A node that is not the leader. */
  public int follower() {
    return awaitLeader() % clocks.size() + 1;
  }

  /** Waits until the nodes have agreed on the latest version of the cluster. */
  public void awaitVersion() {
    String latest = Integer.toString(ClusterVersion.LATEST);
    Await.until(
        "cluster version " + latest,
        BOUND,
        () ->
            nodes.keySet().stream()
                .allMatch(node -> latest.equals(info(node, "raft").get("raft_cluster_version"))));
  }

  public NodeControl control(int node) {
    return new NodeControl(Objects.requireNonNull(nodes.get(node)));
  }

  /** Waits for this many Raft ticks of a node. A pause of the machine counts as one. */
  public void awaitTicks(int node, int count) {
    NodeControl control = control(node);
    long last = control.tickCount() + count;
    Await.until(count + " ticks of node " + node, BOUND, () -> control.tickCount() >= last);
  }

  /** Stops and starts nodes until the one that is wanted leads. */
  public void makeLeader(int wanted) {
    Await.until(
        "node " + wanted + " leads",
        BOUND,
        () -> {
          int leader = awaitLeader();
          if (leader != wanted) {
            stop(leader);
            start(leader);
          }
          return leader == wanted;
        });
  }

  /**
   * Sends a command through a node's proxy port, and returns its reply. Sends it again only if it
   * was certainly not executed: the connection could not be opened, or the error says so. Any other
   * error fails the test, and so does a connection that breaks.
   */
  public Reply call(int node, String... words) {
    return call(node, words, reply -> false);
  }

  /** Like {@link #call}, but also sends the command again after an error that begins like this. */
  public Reply callAgainAfter(String error, int node, String... words) {
    return call(
        node,
        words,
        reply -> reply instanceof Reply.SimpleError got && got.message().startsWith(error));
  }

  private Reply call(int node, String[] words, Predicate<Reply> isAlsoRepeated) {
    String command = String.join(" ", words);
    Reply reply =
        Await.value(
            command,
            BOUND,
            () -> callOnce(node, words),
            last -> !mayRepeat(words, last) && !isAlsoRepeated.test(last));
    requireNoElection();
    String error = RawConnection.errorOf(reply);
    if (error != null) {
      throw new AssertionError(command + ": " + error);
    }
    return reply;
  }

  private static boolean mayRepeat(String[] words, Reply reply) {
    return RawConnection.isNotExecuted(reply)
        && !SCRIPTS.contains(words[0].toUpperCase(Locale.ROOT));
  }

  private Reply callOnce(int node, String... words) {
    try (RawConnection connection = awaitConnection(node)) {
      return connection.call(words);
    } catch (IOException e) {
      throw new AssertionError(String.join(" ", words) + ": no reply", e);
    }
  }

  private RawConnection awaitConnection(int node) {
    return Await.value(
            "a connection to node " + node, BOUND, () -> tryConnect(node), Optional::isPresent)
        .orElseThrow();
  }

  private Optional<RawConnection> tryConnect(int node) {
    try {
      return Optional.of(connect(node));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  public long integer(int node, String... words) {
    return ((Reply.IntegerReply) call(node, words)).value();
  }

  /** A connection to a node's proxy port. */
  public RawConnection connect(int node) throws IOException {
    return RawConnection.open(address(node).proxyPort(), BOUND);
  }

  /** The fields of a section of INFO. */
  public Map<String, String> info(int node, String section) {
    return Words.infoFields(call(node, "INFO", section));
  }

  @Override
  public void close() {
    try {
      requireNoElection();
    } finally {
      electedTerm = NO_LEADER;
      controls().forEach(NodeControl::closeWithCluster);
      layout.delete();
    }
  }
}
