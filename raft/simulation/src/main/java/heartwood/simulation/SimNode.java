package heartwood.simulation;

import heartwood.raft.core.Effect.ProposalRejected.Reason;
import heartwood.raft.core.MembershipChange;
import heartwood.raft.core.RaftCore;
import heartwood.raft.core.Role;
import heartwood.raft.log.HardState;
import heartwood.raft.log.MemoryLog;
import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.LogEntry;
import heartwood.raft.message.Message;
import heartwood.raft.message.NodeId;
import heartwood.raft.message.SnapshotId;
import heartwood.raft.node.ChangeRequest;
import heartwood.raft.node.LeaderLease;
import heartwood.raft.node.NodeClock;
import heartwood.raft.node.NodeExecutors;
import heartwood.raft.node.NodeListener;
import heartwood.raft.node.NodeOptions;
import heartwood.raft.node.RaftNode;
import heartwood.raft.node.ReadRequest;
import heartwood.raft.node.Ticker;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A machine with a disk and one process at a time. Each process runs a real {@link RaftNode} on
 * simulated threads. Confined to the simulation.
 */
public final class SimNode implements SimDisk.Observer, NodeListener {
  private static final long TICK_MICROS = 10_000;
  private static final long EPOCH_MILLIS = 1_700_000_000_000L;

  private final Simulation simulation;
  private final NodeId id;
  private final NodeOptions options;
  private final FaultPlan plan;
  private final SimRandom random;
  private final EventQueue events;
  private final SimDisk disk;
  private final FullDisk fullDisk;
  private final SimServer server;
  private final long tickMicros;

  /** The number of the current process. Tasks of earlier processes never finish. */
  private int incarnation;

  private @Nullable RaftNode raft;
  private @Nullable SimExecutor loop;
  private long pausedUntilMicros;

  /** How far the machine's wall clock is from the time of the simulation. */
  private long clockOffsetMillis;

  private long stalledUntilMicros;

  /** How much longer than usual each fsync of the log takes. It survives the process. */
  private long slowSyncMicros;

  /** The read counters of the running process, as of the last check. */
  private long seenLeaseReads;

  private long seenFollowerReads;

  /** Whether the state was lost and no snapshot has replaced it yet. */
  private boolean lacksState;

  SimNode(Simulation simulation, NodeId id, Configuration configuration, NodeOptions options) {
    this.simulation = simulation;
    this.id = id;
    this.options = options;
    this.plan = simulation.plan();
    this.random = simulation.random();
    this.events = simulation.events();
    this.disk = new SimDisk(new MemoryLog(new NodeIdentity(1, id, 1)), this);
    this.fullDisk = new FullDisk(this, simulation);
    this.server = simulation.workload().server(this, configuration);
    this.clockOffsetMillis = random.between(0, plan.further().clockSkewMillis());
    int drift = plan.driftPercent();
    this.tickMicros = TICK_MICROS * (100 + random.between(-drift, drift)) / 100;
  }

  public NodeId id() {
    return id;
  }

  public SimDisk disk() {
    return disk;
  }

  /** The core of the running process; null if the node is down. */
  @Nullable RaftCore core() {
    RaftNode node = raft;
    return node == null ? null : node.core();
  }

  /** The number of messages that this process rejected as impossible. */
  long refusedMessages() {
    RaftNode node = raft;
    return node == null ? 0 : node.refusedMessages();
  }

  public boolean isLeader() {
    RaftNode node = raft;
    return node != null && node.isLeader();
  }

  boolean isIncarnation(int number) {
    return raft != null && incarnation == number;
  }

  SimServer server() {
    return server;
  }

  String describe() {
    RaftCore core = core();
    return (core == null ? id + " is down" : core.describe())
        + " | disk "
        + disk.hardState()
        + " log="
        + disk.baseIndex()
        + ".."
        + disk.lastIndex()
        + " | state "
        + server.describe()
        + (isPaused() ? " paused" : "");
  }

  // ---- The process ----

  void start() {
    if (raft != null) {
      return;
    }
    incarnation++;
    seenLeaseReads = 0;
    seenFollowerReads = 0;
    simulation.trace().add(id.number(), "starts", incarnation, incarnation);
    int mine = incarnation;
    SimThreads threads = threads(mine);
    loop = threads.loop();
    threads.log().holdWhile(this::isSyncing);
    try {
      Configuration configuration = server.open(threads);
      raft =
          new RaftNode(
              id,
              options,
              random.nextLong(),
              disk,
              server,
              server,
              configuration,
              this::send,
              new NodeExecutors(
                  threads.loop(),
                  threads.log(),
                  threads.apply(),
                  threads.snapshot(),
                  threads.snapshot()), // As in a server, reads of the log may overtake its writes.
              this,
              lease());
      server.attach(raft);
    } catch (SimCrash crash) {
      die();
      return;
    }
    Ticker ticker = new Ticker(raft, 1000 * TICK_MICROS, new Ticks(raft, threads.loop()));
    threads.loop().afterEachTask(ticker::review);
    simulation.invariants().onStart(this);
    run(raft::start);
    if (simulation.refusals().drawEarlyVotes()) {
      onLoop(RaftNode::allowEarlyVotes);
    }
    ticker.start();
    scheduleCheckpoint(mine);
  }

  /** Creates a lease on this node's clock, which drifts at the same rate as its ticks. */
  private LeaderLease lease() {
    NodeClock clock = NodeClock.of(this::monotonicNanos, () -> 0);
    long lengthNanos = LeaderLease.lengthNanos(options.core(), 1000 * TICK_MICROS);
    return new LeaderLease(clock, lengthNanos, simulation::hasLeases);
  }

  private SimThreads threads(int mine) {
    SimExecutor raftLoop = new SimExecutor(this, mine, events, () -> random.skewedUpTo(100));
    return new SimThreads(
        raftLoop,
        plan.hasClientLoop()
            ? new SimExecutor(this, mine, events, () -> random.skewedUpTo(100))
            : raftLoop,
        new SimExecutor(this, mine, events, this::diskMicros, random.chance(0.25)),
        new SimExecutor(this, mine, events, () -> random.skewedUpTo(2_000), random.chance(0.5))
            .preemptingWhen(() -> random.chance(0.25)),
        new SimExecutor(this, mine, events, () -> random.skewedUpTo(5_000)),
        new SimExecutor(this, mine, events, this::diskMicros),
        task -> new SimExecutor(this, mine, events, () -> random.skewedUpTo(10_000)).execute(task));
  }

  private long diskMicros() {
    long stall = Math.max(0, stalledUntilMicros - events.nowMicros());
    return stall + random.skewedUpTo(plan.maxDiskMicros());
  }

  /** Whether a write to a slow disk goes on. A new term or vote takes three fsyncs. */
  private boolean isSyncing(long waitedMicros) {
    RaftCore core = core();
    if (slowSyncMicros == 0 || core == null) {
      return false;
    }
    HardState stored = disk.hardState();
    boolean isVote =
        core.currentTerm() != stored.currentTerm()
            || !Objects.equals(core.votedFor(), stored.votedFor());
    return waitedMicros < (isVote ? 3 : 1) * slowSyncMicros || random.chance(0.5);
  }

  /** Runs a task of this process and then checks the invariants. */
  void run(Runnable task) {
    try {
      task.run();
    } catch (SimCrash crash) {
      crash();
    }
    if (raft != null) {
      checkLeaseReads(raft);
      simulation.invariants().afterStep(this);
    }
  }

  private void checkLeaseReads(RaftNode node) {
    long leaseReads = node.readCounters().leaseReads();
    if (leaseReads > seenLeaseReads) {
      simulation.coverage().hit("read: by a lease", leaseReads - seenLeaseReads);
      seenLeaseReads = leaseReads;
      simulation.invariants().onLeaseRead(node.core());
    }
  }

  public void crash() {
    if (raft == null) {
      return;
    }
    raft = null;
    die();
    fullDisk.onCrash();
    if (random.chance(plan.further().stateLostChance())) {
      simulation.maybeLoseState(this);
    }
    simulation.logLosses().onCrash(this);
    simulation.refusals().onCrash(this);
  }

  private void die() {
    simulation.trace().add(id.number(), "crashes", incarnation, incarnation);
    simulation.coverage().hit("crash");
    loop = null;
    pausedUntilMicros = 0;
    stalledUntilMicros = 0;
    disk.restart();
    server.die();
    events.schedule(random.skewedUpTo(2_000_000), this::startAgain);
  }

  private void startAgain() {
    if (!simulation.isDeadForGood(this)) {
      start();
    }
  }

  public FullDisk fullDisk() {
    return fullDisk;
  }

  void loseState() {
    lacksState = true;
    server.loseState();
  }

  public void maybeCrash(String where) {
    if (!simulation.isCalm() && random.chance(plan.crashAtWriteChance() > 0 ? 0.2 : 0)) {
      simulation.coverage().hit("crash " + where);
      throw new SimCrash();
    }
  }

  public void pause(long micros) {
    pausedUntilMicros = events.nowMicros() + micros;
  }

  void stallDisk(long micros) {
    stalledUntilMicros = events.nowMicros() + micros;
  }

  public void slowDisk(long syncMicros) {
    slowSyncMicros = syncMicros;
  }

  public long monotonicNanos() {
    return 1000 * events.nowMicros() * TICK_MICROS / tickMicros;
  }

  /**
   * The wall clock. It differs from those of other nodes, runs at its own speed, and can be set.
   */
  public long clockMillis() {
    return EPOCH_MILLIS + clockOffsetMillis + events.nowMicros() / 1000 * TICK_MICROS / tickMicros;
  }

  void setClock(long aheadMillis) {
    clockOffsetMillis += aheadMillis;
  }

  /** Ends all faults of this node. */
  void recover() {
    slowSyncMicros = 0;
    pausedUntilMicros = 0;
    stalledUntilMicros = 0;
  }

  public boolean isPaused() {
    return pausedUntilMicros > events.nowMicros();
  }

  long pauseLeftMicros() {
    return pausedUntilMicros - events.nowMicros();
  }

  private void scheduleCheckpoint(int mine) {
    events.schedule(
        random.between(10_000, plan.maxCheckpointMicros()),
        () -> {
          if (isIncarnation(mine)) {
            server.requestDurable();
            scheduleCheckpoint(mine);
          }
        });
  }

  private final class Ticks implements Ticker.Host {
    private final RaftNode node;
    private final SimExecutor thread;

    Ticks(RaftNode node, SimExecutor thread) {
      this.node = node;
      this.thread = thread;
    }

    @Override
    public long monotonicNanos() {
      return SimNode.this.monotonicNanos();
    }

    @Override
    public Runnable schedule(long delayNanos, Runnable task) {
      int mine = incarnation;
      Runnable[] due = {task};
      long roundedUpMicros = -Math.floorDiv(-delayNanos * tickMicros, 1000 * TICK_MICROS);
      events.schedule(
          roundedUpMicros,
          () -> {
            if (isIncarnation(mine)) {
              thread.executeNow(() -> due[0].run());
            }
          });
      return () -> due[0] = () -> {};
    }

    @Override
    public int idleTicks() {
      return server.idleTicks();
    }

    @Override
    public void tick(int count) {
      if (count > 1) {
        simulation.coverage().hit("ticks skipped", count - 1);
      }
      long followerReads = node.readCounters().followerReads();
      if (followerReads > seenFollowerReads) {
        simulation.coverage().hit("read: at a follower", followerReads - seenFollowerReads);
        seenFollowerReads = followerReads;
      }
      server.onTick(count);
    }
  }

  // ---- Input of the process ----

  private interface LoopTask {
    void run(RaftNode node);
  }

  private void onLoop(LoopTask task) {
    RaftNode node = raft;
    SimExecutor executor = loop;
    if (node != null && executor != null) {
      executor.executeNow(() -> task.run(node));
    }
  }

  void receive(NodeId from, Message message) {
    onLoop(
        node -> {
          // Node status travels on the same connections as Raft messages, and at least as often.
          server.heardClock(from, simulation.node(from).clockMillis());
          node.receive(from, message);
        });
  }

  void unreachable(NodeId peer) {
    onLoop(node -> node.unreachable(peer));
  }

  void connectionRefused(NodeId peer) {
    simulation.trace().add(id.number(), "is refused by", peer, peer.number());
    onLoop(node -> node.connectionRefused(peer));
  }

  void read(ReadRequest request) {
    onLoop(node -> node.readIndex(request));
  }

  void transferLeadership() {
    onLoop(node -> node.transferLeadership(null));
  }

  /**
   * Asks this node for a membership change. A paused node may not see the request until the faults
   * have ended, and then drops it. By then the permanently broken nodes have been chosen without
   * regard to this change, so the new configuration might have no healthy majority.
   */
  void changeMembership(MembershipChange change) {
    onLoop(
        node -> {
          if (simulation.isCalm() && plan.hasFaults()) {
            simulation.coverage().hit("membership: read too late");
          } else {
            node.changeMembership(change, request(change));
          }
        });
  }

  /** Asks this node to remove a member, if that is dead or cut off for good. */
  public void removeIfLost(NodeId member) {
    if (!simulation.isHealthyForGood(simulation.node(member))) {
      MembershipChange change = new MembershipChange.Remove(member);
      onLoop(node -> node.changeMembership(change, request(change)));
    }
  }

  private ChangeRequest request(MembershipChange change) {
    String what = change.getClass().getSimpleName().toLowerCase(Locale.ROOT);
    return new ChangeRequest() {
      @Override
      public void done() {
        simulation.coverage().hit("membership: " + what + " done");
      }

      @Override
      public void refused(Reason reason) {
        simulation.coverage().hit("membership: refused, " + reason);
      }

      @Override
      public void unknown() {
        simulation.coverage().hit("membership: " + what + " unknown");
      }
    };
  }

  // ---- Output of the process ----

  private void send(NodeId to, Message message) {
    simulation.invariants().onSend(this, to, message);
    if (!server.maySend(to, message)) {
      simulation.coverage().hit("message kept from a peer");
      return;
    }
    simulation.network().send(id, to, message);
    simulation.aimed().onSend(this, message);
  }

  @Override
  public SimDisk.Fate fateOfWrite() {
    if (simulation.isCalm()) {
      return SimDisk.Fate.DONE;
    }
    if (random.chance(plan.writeFailureChance())) {
      simulation.coverage().hit("write failure");
      return SimDisk.Fate.FAILURE;
    }
    if (!random.chance(plan.crashAtWriteChance())) {
      return SimDisk.Fate.DONE;
    }
    SimDisk.Fate[] fates = SimDisk.Fate.values();
    SimDisk.Fate fate = fates[1 + random.below(3)];
    simulation.coverage().hit("crash at write: " + fate);
    return fate;
  }

  @Override
  public void onDurable(LogEntry entry, long prevTerm) {
    simulation.invariants().onEntry(this, entry, prevTerm);
  }

  @Override
  public void onHardState(HardState hardState) {
    simulation.trace().add(id.number(), "has durable", hardState, hardState.commitIndex());
  }

  public void onInstalled(SnapshotId snapshot) {
    simulation.trace().add(id.number(), "installed", snapshot, snapshot.toString().hashCode());
    simulation.coverage().hit("snapshot installed");
    if (lacksState) {
      lacksState = false;
      simulation.coverage().hit("state lost and given anew");
    }
  }

  @Override
  public void onRoleChanged(Role role, long term, @Nullable NodeId leader) {
    simulation.trace().add(id.number(), "is now " + role + " of term", term, term);
    simulation.coverage().hit("became " + role);
    server.onRoleChanged(role, term, leader);
    if (role == Role.LEADER) {
      simulation.aimed().onLeader(this);
      simulation.refusals().onLeader(this);
    }
  }

  @Override
  public void onConfigurationChanged(Configuration configuration) {
    simulation.trace().add(id.number(), "has", configuration, hashOf(configuration));
    if (configuration.isJoint()) {
      simulation.coverage().hit("membership: joint");
      simulation.logLosses().onJoint(this);
    }
    if (raft != null) {
      server.onConfigurationChanged(configuration);
    }
    if (isLeader()) {
      simulation.aimed().onConfiguration(this, configuration);
    }
  }

  /**
   * A hash of the members and their roles. It must not depend on the order in the sets, which
   * differs between JVMs.
   */
  private static long hashOf(Configuration configuration) {
    long hash = 0;
    for (Set<NodeId> nodes :
        List.of(
            configuration.voters(),
            configuration.outgoing(),
            configuration.learners(),
            configuration.joining())) {
      hash = hash * 31 + nodes.stream().mapToLong(node -> 1L << node.number()).sum();
    }
    return hash;
  }

  @Override
  public void onProposalSlot() {
    server.onProposalSlot();
  }

  /** Every second node applies late even while clients wait, which may only delay them. */
  @Override
  public boolean awaitsEntries() {
    return id.number() % 2 == 1;
  }

  @Override
  public void schedule(long delayNanos, Runnable task) {
    SimExecutor executor = loop;
    if (executor != null) {
      events.schedule(delayNanos / 1000, () -> executor.executeNow(task));
    }
  }

  @Override
  public void onTimeRequest() {
    simulation.coverage().hit("time requested");
    server.onTimeRequest();
  }

  @Override
  public void onFailure(Throwable failure) {
    if (simulation.isDiskFailure(failure)) {
      throw new SimCrash();
    }
    throw new SimulationFailure(id + " stops: " + failure.getMessage(), failure);
  }
}
