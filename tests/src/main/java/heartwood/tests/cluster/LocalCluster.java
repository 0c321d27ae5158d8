package heartwood.tests.cluster;

import static heartwood.testsupport.Await.BOUND;
import static java.util.Objects.requireNonNull;

import heartwood.engine.version.ClusterVersion;
import heartwood.resp.Reply;
import heartwood.server.NodeControl;
import heartwood.server.clock.AdjustableClock;
import heartwood.server.cluster.leadership.CampaignTurns;
import heartwood.server.config.MemberAddress;
import heartwood.server.threads.Daemons;
import heartwood.server.threads.Stall;
import heartwood.tests.cluster.ClusterLayout.Elections;
import heartwood.tests.cluster.ClusterNode.State;
import heartwood.testsupport.Await;
import heartwood.testsupport.TestLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;

/**
 * Nodes 1 to N over real TCP and LMDB. They run in this JVM, unless their {@link ClusterLayout} or
 * {@code -Dtest.processes} makes them processes. One thread starts and stops nodes; any thread may
 * observe them and send commands.
 *
 * <p>The election timeout is long, and the cluster starts the elections that it needs: at its
 * start, and when a node has stopped or started. These fail the test, unless it declares them:
 *
 * <ul>
 *   <li>any other election: {@link #allowElections}, {@link ClusterLayout#withOwnElections}
 *   <li>an error in a node's log: {@link TestLog#allowErrors}
 *   <li>a node that fails: {@link #awaitExit}
 * </ul>
 */
public final class LocalCluster implements AutoCloseable {

  /**
   * Commands that are never repeated: a script may write and then return any error, even one that
   * says "not executed".
   */
  private static final Set<String> SCRIPTS = Set.of("EVAL", "EVALSHA", "FCALL");

  private static final long NO_LEADER = -1;
  private static final int LOG_TAIL_LINES = 60;

  private final ClusterLayout layout;
  private final List<ClusterNode> nodes = new CopyOnWriteArrayList<>();
  private final List<Integer> members = new CopyOnWriteArrayList<>();

  /** Kills the nodes at exit. A paused process, or one of another build, would outlive this JVM. */
  private final Thread atExit = new Thread(() -> nodes.forEach(ClusterNode::kill), "cluster");

  /** The term of the leader that this cluster has elected, while it has a majority. */
  private volatile long electedTerm = NO_LEADER;

  private volatile int electedLeader;
  private volatile boolean allowsElections;

  LocalCluster(ClusterLayout layout) {
    this.layout = layout;
    allowsElections = layout.elections() != Elections.PLANNED;
    TestLog.current().failOnErrors();
    layout.members().forEach(member -> addNode());
    if (node(1) instanceof NodeProcess) {
      Runtime.getRuntime().addShutdownHook(atExit);
    }
  }

  /** Starts a cluster. {@link ClusterLayout} has more options. */
  public static LocalCluster of(int nodeCount, String... moreFlags) {
    return ClusterLayout.of(nodeCount, moreFlags).start();
  }

  public static LocalCluster withAdminPorts(int nodeCount, String... moreFlags) {
    return ClusterLayout.of(nodeCount, moreFlags).withAdminPorts().start();
  }

  /** Node 1 of a new cluster whose other nodes do not run. */
  public static LocalCluster firstOf(int nodeCount, String... moreFlags) {
    LocalCluster cluster = new LocalCluster(ClusterLayout.of(nodeCount, moreFlags));
    cluster.start(1);
    return cluster;
  }

  LocalCluster startAll() {
    try {
      // A new cluster would refuse an older build that starts after its founding.
      List<Integer> first = members.stream().filter(layout::runsOtherBuild).toList();
      first.forEach(node -> node(node).start(flags(node)));
      first.forEach(this::awaitAnswering);
      members.stream()
          .filter(node -> !first.contains(node))
          .forEach(node -> node(node).start(flags(node)));
      awaitAllAnswering();
      if (layout.elections() != Elections.DEFAULT) {
        elect(State::hasVersion);
      }
      awaitLeader();
      return this;
    } catch (RuntimeException | Error e) {
      killAll();
      close();
      throw e;
    }
  }

  // ---- Starts and stops ----

  /**
   * Starts a node with its data, and waits until it answers. If it completes a majority, returns
   * when there is a leader.
   *
   * @param ownFlags flags for this node and this start only
   */
  public synchronized void start(int node, String... ownFlags) {
    node(node).start(flags(node, ownFlags));
    awaitAnswering(node);
    maybeElect();
  }

  /** Like {@link #start}, but waits for nothing. For a node that may fail, or find no leader. */
  public void launch(int node, String... ownFlags) {
    try {
      node(node).start(flags(node, ownFlags));
    } catch (RuntimeException e) {
      if (!(node(node) instanceof JvmNode inJvm)) {
        throw e;
      }
      inJvm.onFailedStart(e);
    }
  }

  private List<String> flags(int node, String... ownFlags) {
    return Stream.concat(layout.flags(node).stream(), Stream.of(ownFlags)).toList();
  }

  /** Kills a node if it runs, and starts it again. */
  public void restart(int node, String... ownFlags) {
    kill(node);
    start(node, ownFlags);
  }

  /** Stops a node in good order; a leader hands over first. A majority then has a leader. */
  public void stop(int node) {
    end(node, ClusterNode::stop);
  }

  /**
   * Kills a process, or halts a node in this JVM, which tears no write. A majority then has a
   * leader.
   */
  public void kill(int node) {
    end(node, ClusterNode::kill);
  }

  /** Kills all nodes at once. It forgets the exit codes of those that have ended. */
  public synchronized void killAll() {
    requireNoElection();
    electedTerm = NO_LEADER;
    nodes.stream()
        .map(node -> CompletableFuture.runAsync(node::kill, task -> Daemons.start("kill", task)))
        .toList()
        .forEach(CompletableFuture::join);
  }

  /** Waits until a node has ended by itself, and returns its exit code. */
  public int awaitExit(int node) {
    Await.until("node " + node + " ends", BOUND, () -> exitCode(node) != null);
    int code = Objects.requireNonNull(exitCode(node));
    node(node).kill();
    if (node == electedLeader || !hasMajority()) {
      electedTerm = NO_LEADER;
    }
    return code;
  }

  /** Pauses a node, as SIGSTOP does. Its connections stay open. */
  public void pause(int node) {
    end(node, paused -> paused.setPaused(true));
  }

  public void resume(int node) {
    node(node).setPaused(false);
  }

  /** Delays each pass of a process through a place. 0 ends the delay. */
  public void stall(int node, Stall place, long millis) {
    ((NodeProcess) node(node)).ask("stall " + place + " " + millis);
  }

  private synchronized void end(int node, Consumer<ClusterNode> how) {
    requireNoElection();
    if (layout.elections() != Elections.DEFAULT) { // Chaos judges the exits by itself.
      requireNoFailure(node);
    }
    if (electedTerm != NO_LEADER
        && (node == electedLeader || node(node).state().leader() == node)) {
      electedTerm = NO_LEADER;
    }
    how.accept(node(node));
    if (!hasMajority()) {
      electedTerm = NO_LEADER;
    }
    maybeElect();
  }

  /** Launches another node, which waits for {@code RAFT ADD}. Returns its number. */
  public int startJoining() {
    addNode();
    launch(size());
    return size();
  }

  private void addNode() {
    nodes.add(layout.newNode(size() + 1));
    members.add(size());
  }

  /** Stops a node that is no longer a member. */
  public void retire(int node) {
    members.remove((Integer) node);
    stop(node);
  }

  // ---- Elections ----

  private void maybeElect() {
    if (electedTerm == NO_LEADER && layout.elections() == Elections.PLANNED) {
      elect(state -> true);
    }
  }

  /** Returns when all running nodes are ready under one leader, or are no majority. */
  private synchronized void elect(Predicate<State> isReady) {
    // The last node campaigns first. Many tests send commands to node 1, which then forwards them.
    CampaignTurns turns =
        new CampaignTurns(
            turn -> {
              List<Integer> running = running();
              node(running.get(Math.floorMod(-1 - turn, running.size()))).ask("campaign");
            });
    Await.until("all running nodes are connected", BOUND, () -> !hasMajority() || areConnected());
    Await.until(
        "all running nodes follow one leader",
        BOUND,
        () -> !hasMajority() || tryElect(turns, isReady));
  }

  private boolean tryElect(CampaignTurns turns, Predicate<State> isReady) {
    int leader = leader();
    if (leader == 0) {
      turns.maybeCampaign();
      return false;
    }
    nodes.forEach(node -> node.ask("gossip")); // It carries their versions.
    long term = term(leader);
    if (node(leader).ask("may-hand-over").equals("true")) {
      return false; // That transfer would be a part of this election.
    }
    boolean isElected =
        running().stream()
            .map(node -> node(node).state())
            .allMatch(
                state -> state.leader() == leader && state.term() == term && isReady.test(state));
    if (isElected) {
      electedLeader = leader;
      electedTerm = term;
    }
    return isElected;
  }

  private boolean areConnected() {
    List<Integer> running = running();
    for (int from : running) {
      if (!running.stream()
          .allMatch(to -> to == from || node(from).ask("reaches " + to).equals("true"))) {
        return false;
      }
    }
    return true;
  }

  private boolean hasMajority() {
    return running().size() > members.size() / 2;
  }

  /**
   * Sends {@code RAFT TRANSFER} until a node leads. A leader abandons a transfer to a node that is
   * slow.
   */
  public synchronized void transferTo(int wanted) {
    awaitLeader();
    electedTerm = NO_LEADER;
    Await.until(
        "node " + wanted + " leads",
        BOUND,
        () -> {
          int leader = leader();
          if (leader != wanted && leader != 0) {
            callOnce(leader, "RAFT", "TRANSFER", "n" + wanted);
          }
          return leader == wanted;
        });
    maybeElect();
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

  /** For a test that causes elections by other means, or sets a short election timeout. */
  public void allowElections() {
    allowsElections = true;
  }

  private void requireNoElection() {
    long expected = electedTerm;
    long term = allowsElections ? 0 : members.stream().mapToLong(this::term).max().orElse(0);
    // Another thread may have begun to stop the leader since the first read.
    if (expected != NO_LEADER && term > expected && expected == electedTerm) {
      electedTerm = term; // The next test of the class is not to blame.
      throw new AssertionError(
          "an election that the test did not cause: term "
              + term
              + " (expected: "
              + expected
              + ")");
    }
  }

  /** The node that reports itself as leader, with the highest term; 0 if there is none. */
  public int leader() {
    return members.stream()
        .filter(node -> node(node).state().leader() == node)
        .max(Comparator.comparingLong(this::term))
        .orElse(0);
  }

  public int awaitLeader() {
    return awaitLeaderAfter(0);
  }

  /** Waits for the leader of a later term. */
  public int awaitLeaderAfter(long term) {
    maybeElect();
    int leader =
        Await.value(
            "a leader of a term above " + term,
            BOUND,
            this::leader,
            node -> node != 0 && term(node) > term);
    requireNoElection();
    return leader;
  }

  /** The next running node after the leader. In a cluster of one, that is the leader. */
  public int follower() {
    int leader = awaitLeader();
    return running().stream().filter(node -> node > leader).findFirst().orElse(running().get(0));
  }

  /** 0 for a node that is not up. */
  public long term(int node) {
    return node(node).state().term();
  }

  // ---- Nodes ----

  /** The number of all nodes so far, including retired ones. */
  public int size() {
    return nodes.size();
  }

  /** The numbers of the nodes that are not retired. */
  public List<Integer> members() {
    return List.copyOf(members);
  }

  private List<Integer> running() {
    return members.stream().filter(node -> node(node).isRunning()).toList();
  }

  public ClusterLayout layout() {
    return layout;
  }

  public MemberAddress address(int node) {
    return layout.address(node);
  }

  public List<MemberAddress> memberAddresses() {
    return members.stream().map(this::address).toList();
  }

  public Path directory(int node) {
    return layout.directory(node);
  }

  /** The node's wall clock. On processes, this skips the test. */
  public AdjustableClock clock(int node) {
    return inThisJvm(node).clock;
  }

  /**
   * Sets all clocks forward, by less than a day. The log's time follows only when a majority has
   * gossiped its clocks, so this waits for that.
   */
  public void passTime(Duration time) {
    members().forEach(node -> clock(node).advance(time));
    for (int node : members()) {
      await(
          node,
          "the new time",
          () ->
              Long.parseLong(requireNonNull(info(node, "raft").get("raft_clock_offset_ms")))
                  < 1000);
    }
  }

  /** On processes, this skips the test. */
  public NodeControl control(int node) {
    return inThisJvm(node).control();
  }

  private JvmNode inThisJvm(int node) {
    return node(node) instanceof JvmNode inJvm
        ? inJvm
        : Assumptions.abort("needs nodes in this JVM");
  }

  ClusterNode node(int node) {
    return nodes.get(node - 1);
  }

  /** The exit code of a node that has ended by itself, or null. In this JVM, a failure is 1. */
  public @Nullable Integer exitCode(int node) {
    return node(node).exitCode();
  }

  /** Throws if a node has ended by itself with an error. */
  public void requireNoFailure(int node) {
    Integer code = exitCode(node);
    if (code != null && code != 0) {
      throw new AssertionError(
          "node " + node + " ended by itself, code " + code + "\n" + tail(node));
    }
  }

  /** The log of a node, from all its runs. */
  public String log(int node) {
    return node(node).log();
  }

  /** The lines of a node's log with errors. */
  public List<String> errors(int node) {
    return log(node).lines().filter(line -> line.contains(" ERROR ")).toList();
  }

  /** Facts that explain a failure: the state of Raft and the last lines of each log. */
  public String describe() {
    return members.stream()
        .map(
            node -> "==== node " + address(node) + "\n" + tryInfo(node, "raft") + "\n" + tail(node))
        .collect(Collectors.joining("\n"));
  }

  private String tail(int node) {
    List<String> lines = log(node).lines().toList();
    return String.join(
        "\n", lines.subList(Math.max(0, lines.size() - LOG_TAIL_LINES), lines.size()));
  }

  // ---- Waiting ----

  /** Waits until all nodes that were launched answer. */
  public void awaitAllAnswering() {
    members.forEach(this::awaitAnswering);
  }

  private void awaitAnswering(int node) {
    await(node, "an answer", () -> !node(node).isRunning() || node(node).state().isUp());
  }

  /** Waits for text in the log of a running node. A line is written after its event is visible. */
  public void awaitLog(int node, String text) {
    await(node, text, () -> log(node).contains(text));
  }

  /** Waits until a field of INFO has a value. */
  public void awaitInfo(int node, String section, String field, Object value) {
    await(
        node,
        field + ":" + value,
        () -> value.toString().equals(tryInfo(node, section).get(field)));
  }

  /** Waits until the nodes have agreed on the latest version of the cluster. */
  public void awaitVersion() {
    awaitVersion(ClusterVersion.LATEST);
  }

  /** The same for a cluster that cluster-version-max holds at a version. */
  public void awaitVersion(int version) {
    maybeElect();
    running().forEach(node -> awaitInfo(node, "raft", "raft_cluster_version", version));
  }

  /** Waits for this many Raft ticks of a node. A pause of the machine counts as one. */
  public void awaitTicks(int node, int count) {
    long last = node(node).state().ticks() + count;
    await(node, count + " ticks", () -> node(node).state().ticks() >= last);
  }

  private void await(int node, String what, BooleanSupplier condition) {
    Await.until(
        () -> what + " of node " + node + "\n" + describe(),
        BOUND,
        () -> condition.getAsBoolean() || exitCode(node) != null);
    if (exitCode(node) != null) {
      throw new AssertionError(
          "node " + node + " ended by itself, code " + exitCode(node) + "\n" + tail(node));
    }
  }

  /** Waits until the node of a connection knows a leader that answers. */
  public void awaitServing(RawConnection connection) {
    maybeElect();
    Await.until(
        "a read is answered", BOUND, () -> RawConnection.hasSucceeded(connection.ask("GET", "-")));
  }

  /** Waits until all members have applied the same index. Fails if their states differ. */
  public void awaitEqualStates() {
    maybeElect();
    List<Applied> seen =
        Await.value(
            "all nodes at one applied index",
            BOUND,
            () -> members.stream().map(this::applied).toList(),
            all ->
                all.stream()
                    .allMatch(
                        each -> each.index() != null && each.index().equals(all.get(0).index())));
    if (Set.copyOf(seen).size() != 1) {
      throw new AssertionError("states differ at equal index: " + seen);
    }
  }

  private record Applied(@Nullable String index, @Nullable String digest) {}

  private Applied applied(int node) {
    Map<String, String> raft = tryInfo(node, "raft");
    return new Applied(raft.get("raft_applied_index"), raft.get("raft_state_digest"));
  }

  // ---- Commands ----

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

  public Map<String, String> info(int node, String section) {
    return Replied.fields(call(node, "INFO", section));
  }

  /** A connection to a node's redirect port. */
  public RawConnection connectRedirect(int node) throws IOException {
    return RawConnection.open(address(node).redirectPort(), BOUND);
  }

  /** Like {@link #info}, but empty if the node does not answer. */
  public Map<String, String> tryInfo(int node, String section) {
    return node(node).isRunning()
        ? RawConnection.tryInfo(address(node).redirectPort(), section)
        : Map.of();
  }

  /** A field of {@code INFO raft}, such as {@code applied_index}; 0 if the node does not answer. */
  public long raft(int node, String field) {
    return Long.parseLong(tryInfo(node, "raft").getOrDefault("raft_" + field, "0"));
  }

  /** The end of a node's log. INFO reports it as of the last tick, so this waits for a new one. */
  public long lastLogIndex(int node) {
    awaitTicks(node, 2);
    return raft(node, "last_log_index");
  }

  /** Ends all nodes, and deletes their files. */
  @Override
  public void close() {
    try {
      requireNoElection();
      members.forEach(this::requireNoFailure);
    } finally {
      electedTerm = NO_LEADER;
      for (ClusterNode node : nodes) {
        if (node instanceof JvmNode inJvm) {
          inJvm.end(NodeControl::closeWithCluster);
        } else {
          node.kill();
        }
      }
      layout.delete();
      Daemons.tryRemoveHook(atExit);
    }
  }
}
