package heartwood.tools.cluster;

import heartwood.resp.Reply;
import heartwood.server.cluster.health.Problem;
import heartwood.server.config.Directives;
import heartwood.server.config.MemberAddress;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RedisClient;
import heartwood.tools.client.ServerError;
import heartwood.tools.client.ToolRights;
import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Stdio;
import heartwood.tools.console.Waiting;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Starts, stops, kills and pauses the nodes of one directory. Confined to one thread. */
final class ProcessCluster {
  private static final Duration READY_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration QUIET_TIME = Duration.ofSeconds(5);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration ASK_TIMEOUT = Duration.ofSeconds(2);
  private static final int POLL_MILLIS = 50;
  private static final int LAST_LINE_COUNT = 8;

  private final ClusterFiles files;

  /** The warm-up of the nodes that {@link #start} starts; null: as their files say. */
  private final @Nullable Integer warmUpSeconds;

  ProcessCluster(ClusterFiles files) {
    this(files, null);
  }

  ProcessCluster(ClusterFiles files, @Nullable Integer warmUpSeconds) {
    this.files = files;
    this.warmUpSeconds = warmUpSeconds;
  }

  /** Starts all stopped nodes, and returns when there is a leader that serves clients. */
  MemberStatus start() {
    files.tighten();
    List<NodeFiles> idle =
        files.nodes().stream().filter(node -> NodeProcess.of(node).isEmpty()).toList();
    idle.forEach(this::requireFreePorts);
    boolean isBootstrap = !files.isFormed();
    List<NodeFiles> started = new ArrayList<>();
    MemberStatus leader;
    try {
      for (NodeFiles node : idle) {
        NodeProcess.start(files, node, isBootstrap, warmUpFlags());
        started.add(node);
      }
      leader = awaitLeader(started);
      if (isBootstrap) {
        files.markFormed();
      }

    } catch (Failure e) {
      // Otherwise the nodes may be fine, and only the password is missing.
      if (!ClusterStatus.of(files).isLocked()) {
        started.forEach(node -> NodeProcess.of(node).ifPresent(ProcessHandle::destroyForcibly));
      }
      throw e;
    }
    started.forEach(this::awaitListening);
    return leader;
  }

  /**
   * Makes a new cluster predictable for a tutorial or a script: the first node leads. The cluster
   * is usable without that, so this gives up after a while. Returns the leader.
   */
  MemberStatus settle(MemberStatus elected) {
    NodeFiles first = files.nodes().get(0);
    ClientOptions options = files.client(first).withTimeout(SETTLE_TIMEOUT);
    long deadline = System.nanoTime() + SETTLE_TIMEOUT.toNanos();
    MemberStatus leader = elected;
    while (leader.port() != options.port() && System.nanoTime() < deadline) {
      try (RedisClient client = new RedisClient(options.at(leader.host(), leader.port()))) {
        client.call("RAFT", "TRANSFER", String.valueOf(first.number()));
      } catch (IOException e) {
        // Look for the leader again.
      }
      Waiting.pause(POLL_MILLIS);
      leader = awaitLeader(List.of());
    }
    return leader;
  }

  private String[] warmUpFlags() {
    return warmUpSeconds == null
        ? new String[0]
        : new String[] {"--warm-up-seconds", warmUpSeconds.toString()};
  }

  private int warmUpSeconds(NodeFiles node) {
    return warmUpSeconds != null
        ? warmUpSeconds
        : files.config(node).get(Directives.WARM_UP_SECONDS);
  }

  /**
   * Waits until a node listens. A majority may elect a leader while this node is still replaying
   * its log.
   */
  private void awaitListening(NodeFiles node) {
    ClientOptions address = files.client(node).withTimeout(ASK_TIMEOUT);
    await(
        List.of(node),
        () -> "node " + node.number() + " does not answer",
        () -> MemberStatus.ask(address).isReachable());
    awaitFit(node);
  }

  private void requireFreePorts(NodeFiles node) {
    for (MemberAddress member : files.members()) {
      if (member.id() == node.number()) {
        FreePorts.require(member, ".");
      }
    }
  }

  /** Restarts one node, and returns when it knows a leader. */
  void restart(int number) {
    NodeFiles node = files.node(number);
    ToolRights.STATUS.require(files.clients());
    NodeProcess.of(node).ifPresent(process -> stop(node, process));
    requireFreePorts(node);
    NodeProcess.start(files, node, !files.isFormed());
    ClientOptions address = files.client(node);
    await(
        List.of(node),
        () -> "node " + number + " has not found a leader",
        () -> {
          MemberStatus status = MemberStatus.ask(address.withTimeout(ASK_TIMEOUT));
          if (status.isLocked()) {
            throw startedButLocked(number, status);
          }
          return status.hasLeader();
        });
    awaitFit(node);
  }

  private static Failure startedButLocked(int number, MemberStatus status) {
    String reason =
        status.refusesLogin()
            ? " without a valid login. Give the password with -a or REDISCLI_AUTH, and the user with"
                + " --user unless it is the default user."
            : ": " + status.problem() + ".";
    return Failure.failed(
        "node " + number + " was started, but this command cannot check it" + reason);
  }

  /** Gives a node some time to catch up, so that a status which follows finds it healthy. */
  private void awaitFit(NodeFiles node) {
    ClientOptions address = files.client(node).withTimeout(ASK_TIMEOUT);
    long deadline = System.nanoTime() + SETTLE_TIMEOUT.toNanos();
    await(
        List.of(node),
        () -> "node " + node.number() + " is catching up",
        () ->
            (MemberStatus.ask(address).unfitness() == Problem.NONE && !isLoading(address))
                || System.nanoTime() - deadline > 0);
  }

  /** Whether a node still answers commands on data with LOADING. */
  private static boolean isLoading(ClientOptions node) {
    try (RedisClient client = new RedisClient(node)) {
      return "1".equals(Words.infoFields(client.call("INFO", "persistence")).get("loading"));
    } catch (IOException e) {
      return false; // The status shows that it does not answer.
    }
  }

  /** Adds a node. Returns its number once it is a voter, and has the data. */
  int add() {
    ToolRights.ADD.require(files.clients());
    requireLeader();
    NodeFiles node = files.createJoining();
    ClusterFiles grown = files.reopened();
    NodeProcess.start(grown, node, false);
    Membership membership = new Membership(grown);
    await(
        List.of(node),
        () -> "node " + node.number() + " could not be added yet: " + membership.lastError(),
        () ->
            membership.tryChange(
                node.number(), true, "RAFT", "ADD", grown.address(node).toString()));
    await(
        List.of(node),
        () ->
            "node "
                + node.number()
                + " was added but has not caught up with the log yet. It continues by itself; RAFT"
                + " MEMBERS shows its progress",
        () -> membership.isVoterForGood(node.number()));
    ProcessCluster cluster = new ProcessCluster(grown);
    cluster.awaitData(node, List.of(node));
    cluster.awaitFit(node);
    return node.number();
  }

  /**
   * Waits until a node has applied all that the leader has committed by now. A node can vote long
   * before that.
   */
  void awaitData(NodeFiles node, List<NodeFiles> started) {
    long index = awaitLeader(started).commitIndex();
    ClientOptions address = files.client(node).withTimeout(ASK_TIMEOUT);
    AtomicLong applied = new AtomicLong();
    await(
        started,
        () ->
            "node %d is a voter, but has applied only %d of %d log entries"
                .formatted(node.number(), applied.get(), index),
        () ->
            applied.accumulateAndGet(MemberStatus.ask(address).appliedIndex(), Math::max) >= index,
        applied::get);
  }

  /** Removes a node from the cluster and stops it. Renames its directory. */
  void remove(int number) {
    ToolRights.REMOVE.require(files.clients());
    NodeFiles node = files.node(number);
    requireLeader();
    Membership membership = new Membership(files);
    await(
        List.of(),
        () -> "node " + number + " could not be removed yet: " + membership.lastError(),
        () -> membership.tryChange(number, false, "RAFT", "REMOVE", String.valueOf(number)));
    NodeProcess.of(node).ifPresent(process -> stop(node, process));
    files.retire(node);
  }

  /** Waits for an election to end. Fails at once if the whole cluster is stopped. */
  private void requireLeader() {
    String complaint = "there is no leader, so the members cannot be changed";
    await(
        List.of(),
        () -> complaint,
        () -> {
          boolean hasLeader = ClusterStatus.of(files).requireLogin().leader() != null;
          if (!hasLeader
              && files.nodes().stream().allMatch(node -> NodeProcess.of(node).isEmpty())) {
            throw Failure.unhealthy(complaint + " now.");
          }
          return hasLeader;
        });
  }

  private MemberStatus awaitLeader(List<NodeFiles> started) {
    List<MemberStatus> found = new ArrayList<>();
    await(
        started,
        () -> "no leader",
        () -> {
          ClusterStatus status = ClusterStatus.of(files).requireLogin();
          if (!status
              .hasReachableMember()) { // Members that refuse the user look like they are down.
            ToolRights.STATUS.require(files.clients());
          }
          MemberStatus leader = status.leader();
          return leader != null && serves(leader) && found.add(leader);
        });
    return found.get(0);
  }

  /**
   * Whether the leader answers a linearizable read. Its role alone does not prove that it still
   * leads.
   */
  private boolean serves(MemberStatus leader) {
    ClientOptions options =
        files.clients().get(0).at(leader.host(), leader.port()).withTimeout(ASK_TIMEOUT);
    try (RedisClient client = new RedisClient(options)) {
      Reply reply = client.call("EXISTS", "heartwood");
      String error = Words.error(reply);
      return error == null || ServerError.of(error).is("NOPERM"); // This user cannot find out.
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Repeats an attempt until it succeeds, a started process ends, or the time is up. After a while
   * it prints once what it is waiting for.
   */
  private void await(List<NodeFiles> started, Supplier<String> complaint, BooleanSupplier attempt) {
    await(started, complaint, attempt, () -> 0);
  }

  /**
   * @param progress the time begins again whenever this number changes
   */
  private void await(
      List<NodeFiles> started,
      Supplier<String> complaint,
      BooleanSupplier attempt,
      LongSupplier progress) {
    long reached = progress.getAsLong();
    long start = System.nanoTime();
    int warmUp = started.stream().mapToInt(this::warmUpSeconds).max().orElse(0);
    Duration timeout = READY_TIMEOUT.plusSeconds(warmUp);
    long deadline = start + timeout.toNanos();
    boolean hasReported = false;
    while (true) {
      if (attempt.getAsBoolean()) {
        return;
      }
      if (!hasReported && System.nanoTime() - start > QUIET_TIME.toNanos()) {
        String hint = warmUp == 0 ? "" : " (the warm-up takes " + warmUp + " s)";
        Stdio.err().println("waiting: " + complaint.get() + hint);
        hasReported = true;
      }
      for (NodeFiles node : started) {
        if (NodeProcess.of(node).isEmpty()) {
          throw Failure.failed(
              "node "
                  + node.number()
                  + " has stopped. The end of its log, "
                  + node.log()
                  + ":\n"
                  + NodeProcess.lastLines(node, LAST_LINE_COUNT));
        }
      }
      if (progress.getAsLong() != reached) {
        reached = progress.getAsLong();
        deadline = System.nanoTime() + timeout.toNanos();
      } else if (System.nanoTime() > deadline) {
        throw Failure.unhealthy(
            complaint.get()
                + " after "
                + timeout.toSeconds()
                + " s; see "
                + files.directory()
                + "/node-*/node.log.");
      }
      Waiting.pause(POLL_MILLIS);
    }
  }

  /** Stops all running nodes. Returns their number. */
  int stop() {
    List<NodeFiles> running =
        files.nodes().stream().filter(node -> NodeProcess.of(node).isPresent()).toList();
    // Ask all nodes before waiting for any. Otherwise the last ones would try to hand over their
    // leadership without a majority.
    running.forEach(node -> NodeProcess.of(node).ifPresent(ProcessCluster::askToStop));
    running.forEach(node -> NodeProcess.of(node).ifPresent(process -> stop(node, process)));
    return running.size();
  }

  /** Asks a process to end. It is resumed first, because a paused process would not react. */
  private static void askToStop(ProcessHandle process) {
    NodeProcess.signal(process, "CONT");
    process.destroy();
  }

  private static void stop(NodeFiles node, ProcessHandle process) {
    askToStop(process);
    if (!ends(process, STOP_TIMEOUT)) {
      Stdio.err()
          .println(
              "node "
                  + node.number()
                  + " did not stop within "
                  + STOP_TIMEOUT.toSeconds()
                  + " s. Killing it.");
      kill(process);
    }
  }

  /** kill -9. */
  void kill(int number) {
    kill(running(number));
  }

  private static void kill(ProcessHandle process) {
    if (process.equals(ProcessHandle.current())) {
      NodeProcess.signal(process, "KILL"); // Java does not let a process destroy itself.
    }
    process.destroyForcibly();
    ends(process, STOP_TIMEOUT);
  }

  void pause(int number) {
    NodeProcess.signal(running(number), "STOP");
  }

  /** Makes a node work again, whether it was paused or has ended. */
  void revive(int number) {
    if (NodeProcess.of(files.node(number)).isPresent()) {
      resume(number);
    } else {
      restart(number);
    }
  }

  void resume(int number) {
    NodeProcess.signal(running(number), "CONT");
  }

  private ProcessHandle running(int number) {
    return NodeProcess.of(files.node(number))
        .orElseThrow(() -> Failure.failed("node " + number + " is not running."));
  }

  private static boolean ends(ProcessHandle process, Duration timeout) {
    CompletableFuture<ProcessHandle> end = process.onExit();
    try {
      end.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException | ExecutionException e) {
      return !process.isAlive();
    } catch (InterruptedException e) {
      throw Failure.interrupted();
    }
  }
}
