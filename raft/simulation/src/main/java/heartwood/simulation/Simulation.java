package heartwood.simulation;

import static heartwood.simulation.SimulationFailure.require;

import heartwood.raft.core.CoreOptions;
import heartwood.raft.core.MembershipChange;
import heartwood.raft.core.RaftCore;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.LogEntry;
import heartwood.raft.message.Member;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.NodeOptions;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A run of a cluster with one seed. In the first phase there are faults, and no invariant may
 * break. In the second phase there are none, and the cluster must serve its clients again.
 *
 * <p>Not thread-safe; different seeds may run in different threads.
 */
public final class Simulation implements SeededRun {
  /**
   * The result of a run.
   *
   * @param traceHash equal for two runs of one seed
   */
  public record Result(
      long seed, long steps, long traceHash, long acknowledgedWrites, long completedReads) {}

  private static final int DIGEST_TICKS = 20;
  private static final int FULL_CHECK_STEPS = 5_000;

  private final long seed;
  private final Workload.Mode mode;
  private final SimRandom random;
  private final FaultPlan plan;
  private final EventQueue events = new EventQueue();
  private final Trace trace;
  private final Coverage coverage = new Coverage();
  private final Workload workload;
  private final List<SimNode> nodes = new ArrayList<>();
  private final List<Workload.User> users = new ArrayList<>();
  private final Set<SimNode> deadForGood = new HashSet<>();

  /** The nodes that run but stay cut off, in one way or another, until the end. */
  private final Set<SimNode> broken = new HashSet<>();

  private final SimNetwork network;
  private final ClusterInvariants invariants;
  private final AimedFaults aimed;
  private final LogLosses logLosses;
  private final Refusals refusals;
  private boolean isCalm;
  private boolean mayBreakMinority = true;
  private long steps;
  private long lastOperationId;

  public Simulation(long seed, Workload.Mode mode) {
    this(seed, mode, null);
  }

  /**
   * @param out receives every line of the trace; null for none
   */
  public Simulation(long seed, Workload.Mode mode, @Nullable PrintStream out) {
    this(seed, mode, null, null, out);
  }

  /**
   * A cluster with the default timeouts, for a {@link #run(Runnable) script} that brings its own
   * faults.
   */
  public static Simulation withoutFaults(
      long seed, Workload.Mode mode, int voterCount, @Nullable PrintStream out) {
    return withoutFaults(seed, mode, voterCount, 0, out);
  }

  /** The same with learners, which have the highest numbers. */
  public static Simulation withoutFaults(
      long seed, Workload.Mode mode, int voterCount, int learnerCount, @Nullable PrintStream out) {
    FaultPlan plan = FaultPlan.none(voterCount, learnerCount);
    return new Simulation(seed, mode, plan, NodeOptions.DEFAULT, out);
  }

  /**
   * @param calmPlan null if the seed draws the faults
   * @param fixedOptions null if the seed draws the options
   */
  Simulation(
      long seed,
      Workload.Mode mode,
      @Nullable FaultPlan calmPlan,
      @Nullable NodeOptions fixedOptions,
      @Nullable PrintStream out) {
    this.isCalm = calmPlan != null;
    this.seed = seed;
    this.mode = mode;
    this.random = new SimRandom(seed);
    this.workload = mode.workload(this, random);
    this.plan = calmPlan != null ? calmPlan : FaultPlan.draw(random);
    this.trace = new Trace(events, out);
    this.logLosses = new LogLosses(this);
    this.refusals = new Refusals(this);
    Configuration configuration = configuration();
    int memberCount = configuration.members().size();
    this.network = new SimNetwork(this, memberCount + plan.spareCount());
    this.invariants = new ClusterInvariants(nodes, configuration);
    NodeOptions options = fixedOptions != null ? fixedOptions : options();
    this.aimed =
        new AimedFaults(this, configuration.voters(), options.core().electionTimeoutTicks());
    for (Member member : configuration.members()) {
      nodes.add(new SimNode(this, member.id(), configuration, options));
    }
    for (int i = 1; i <= plan.spareCount(); i++) {
      nodes.add(new SimNode(this, new NodeId(memberCount + i), Configuration.NONE, options));
    }
    for (int i = 0; i < plan.clientCount(); i++) {
      users.add(workload.any());
    }
  }

  private Configuration configuration() {
    List<Member> members = new ArrayList<>();
    Set<NodeId> voters = new HashSet<>();
    Set<NodeId> learners = new HashSet<>();
    for (int number = 1; number <= plan.voterCount() + plan.learnerCount(); number++) {
      NodeId id = new NodeId(number);
      members.add(member(id));
      (number <= plan.voterCount() ? voters : learners).add(id);
    }
    return new Configuration(members, voters, Set.of(), learners);
  }

  static Member member(NodeId id) {
    return new Member(id, id.toString(), 0, 0, 0, 0);
  }

  private NodeOptions options() {
    int heartbeatTicks = (int) random.between(1, 4);
    CoreOptions core =
        new CoreOptions(
            (int)
                random.between(Math.max(3L * heartbeatTicks, plan.aimed().minElectionTicks()), 25),
            heartbeatTicks,
            (int) random.between(1, random.chance(0.5) ? 1 << 20 : 2_000),
            (int) random.between(1_000, 1 << 20),
            random.between(500, 1 << 20),
            /* maxHeldBytes= */ 0);
    // The leader holds back no entries, a few, or as many as it can, each in a third of the runs.
    int[] heldBytes = {0, 300, 1 << 20};
    return new NodeOptions(
        core.withMaxHeldBytes(heldBytes[core.maxWindowBytes() % heldBytes.length]),
        plan.cacheBytes(),
        plan.maxLogBytes(),
        (int) random.between(20, 150),
        (int) random.between(100, 3_000),
        random.chance(0.5) ? 0 : random.between(100, 1_000),
        DIGEST_TICKS,
        (int) random.between(20, 300));
  }

  @Override
  public Result run(long faultySteps) {
    return run(
        () -> {
          events.schedule(disturbanceMicros(), this::disturb);
          aimed.begin();
          // Steps in which the random faults wait do not count.
          for (long left = faultySteps; left > 0; left -= aimed.isAlone() ? 0 : 1) {
            step();
          }
        });
  }

  /** Runs a script as the first phase. */
  public Result run(Runnable script) {
    try {
      nodes.forEach(SimNode::start);
      users.forEach(Workload.User::begin);
      script.run();
      serveAgain();
    } catch (Throwable failure) {
      throw explained(failure);
    }
    return new Result(
        seed, steps, trace.hash(), workload.acknowledgedWrites(), workload.completedReads());
  }

  /** Whether leaders use leases now. They must not if the clocks differ too much. */
  boolean hasLeases() {
    return ((seed & 1) == 1 || plan.aimed().hasLeases()) != refusals.isReadModeSwitched()
        && plan.driftPercent() <= FaultPlan.MAX_LEASE_DRIFT_PERCENT;
  }

  /** Lets time pass in a script. */
  public void runFor(long micros) {
    long end = events.nowMicros() + micros;
    while (events.nowMicros() < end) {
      step();
    }
  }

  /** Delays every message in a script. */
  public void slowLinks(long oneWayMicros) {
    network.slowLinks(oneWayMicros);
  }

  public long oneWayMicros() {
    return network.oneWayMicros();
  }

  /** Partitions the nodes in a script. */
  public void split(Set<NodeId> side) {
    network.split(side);
  }

  /** Repairs all links in a script. */
  public void rejoin() {
    network.heal();
  }

  /** Lets a script end with all nodes healthy. */
  void breakNoMinority() {
    mayBreakMinority = false;
  }

  void step() {
    Runnable next = events.next();
    if (next == null) {
      throw new SimulationFailure("something always happens next");
    }
    next.run();
    if (++steps % FULL_CHECK_STEPS == 0) {
      invariants.checkAll();
    }
  }

  // ---- The first phase ----

  private long disturbanceMicros() {
    return random.between(20_000, plan.further().maxIntervalMicros());
  }

  private void disturb() {
    if (isCalm) {
      return;
    }
    if (aimed.isAlone()) {
      events.schedule(disturbanceMicros(), this::disturb);
      return;
    }
    if (!aimed.isUnderWay() && random.chance(0.4)) {
      network.heal();
    }
    if (random.chance(plan.partitionChance())) {
      coverage.hit("partition");
      network.partition();
    }
    if (random.chance(plan.further().bridgeChance())) {
      coverage.hit("bridge");
      network.bridge();
    }
    while (random.chance(plan.further().clogChance())) {
      coverage.hit("clog");
      network.clog(random.skewedUpTo(3_000_000));
    }
    if (random.chance(plan.further().wipeChance())) {
      wipe();
    }
    if (random.chance(plan.leaderFaultChance())) {
      disturbLeader(someLeader());
    }
    aimed.disturb(someLeader());
    refusals.disturb();
    if (random.chance(plan.transferChance())) {
      someLeader().transferLeadership();
    }
    if (random.chance(plan.changeChance())) {
      for (int left = plan.further().changesAtOnce(); left > 0; left--) {
        someLeader().changeMembership(someChange());
      }
    }
    for (SimNode node : nodes) {
      if (random.chance(plan.crashChance())) {
        node.crash();
      }
      if (random.chance(plan.pauseChance())) {
        coverage.hit("pause");
        node.pause(random.skewedUpTo(2_000_000));
      }
      if (random.chance(plan.stallChance())) {
        coverage.hit("disk stall");
        node.stallDisk(random.skewedUpTo(2_000_000));
      }
      if (random.chance(plan.further().clockJumpChance())) {
        coverage.hit("clock set");
        long most = plan.further().clockJumpMillis();
        node.setClock(random.between(-most, most));
      }
    }
    events.schedule(disturbanceMicros(), this::disturb);
  }

  /**
   * Lets a leader freeze when it sends a certain entry.
   *
   * @return for how many microseconds; 0 if the node does not lead, or no such fault may begin now
   */
  public long freezeAtEntry(SimNode node, Predicate<LogEntry> isAwaited) {
    return aimed.freezeAtEntry(node, isAwaited);
  }

  /** Picks a random membership change. Many of them will be refused. */
  private MembershipChange someChange() {
    NodeId node = someNode().id();
    return switch (random.below(5)) {
      case 0, 1 -> new MembershipChange.Add(member(node), random.chance(0.8));
      case 2, 3 -> new MembershipChange.Remove(node);
      default -> new MembershipChange.Promote(node);
    };
  }

  private void disturbLeader(SimNode leader) {
    int fault = random.below(4);
    coverage.hit("leader fault " + fault);
    if (fault == 0) {
      network.isolate(leader.id());
    } else if (fault == 1) {
      leader.crash();
    } else if (fault == 2) {
      leader.pause(random.skewedUpTo(1_000_000));
    } else {
      leader.stallDisk(random.skewedUpTo(1_000_000));
    }
  }

  // ---- The second phase ----

  void endFaults() {
    isCalm = true;
    network.heal();
    nodes.forEach(SimNode::recover);
  }

  /** Ends all faults. Now the cluster must recover, which shows whether anything is stuck. */
  private void serveAgain() {
    endFaults();
    if (!isMajorityHealthy()) {
      coverage.hit("no majority is left");
      endWithoutMajority();
      return;
    }
    breakMinority();
    for (SimNode node : nodes) {
      if (!isDeadForGood(node)) {
        node.start();
      }
    }
    users.forEach(Workload.User::end);
    Workload.User probe = workload.probe();
    probe.begin();
    LivenessDeadline deadline = new LivenessDeadline(events, nodes);
    while (probe.writes() == 0 || probe.reads() == 0) {
      require(deadline.isAhead(), "a healthy cluster writes and reads");
      step();
    }
    probe.end();
    while (!isSettled()) {
      require(deadline.isAhead(), "the membership comes to rest");
      step();
    }
    long index = workload.lastIndex();
    while (!isCaughtUp(index)) {
      require(deadline.isAhead(), () -> "every member catches up to " + index);
      step();
    }
    while (unanswered() != null) {
      require(deadline.isAhead(), () -> unanswered() + " is answered");
      step();
    }
    endWithoutMajority();
  }

  /**
   * Ends the run with the safety checks. These are the only checks possible if a disk lost during a
   * membership change has left the cluster without a majority.
   */
  private void endWithoutMajority() {
    users.forEach(Workload.User::end);
    LivenessDeadline deadline = new LivenessDeadline(events, nodes);
    while (workload.owesDelivery() && deadline.isAhead()) {
      step();
    }
    invariants.checkAll();
    nodes.forEach(node -> node.server().requireAgrees());
    workload.judge(nodes);
  }

  /**
   * A node loses its disk and never returns. A spare node with another number may replace it. The
   * remaining nodes must still have a majority.
   */
  private void wipe() {
    SimNode victim = someNode();
    deadForGood.add(victim);
    if (!isMajorityHealthy()) {
      deadForGood.remove(victim);
      return;
    }
    coverage.hit("disk wiped");
    victim.crash();
  }

  /**
   * A node loses its state but not its log. The other nodes must still have a majority and be able
   * to elect a leader.
   */
  void maybeLoseState(SimNode victim) {
    if (canSpare(victim) && !isCalm) {
      coverage.hit("state lost");
      victim.loseState();
    }
  }

  /** May inject faults that last until the end of the run. They always leave a majority intact. */
  private void breakMinority() {
    if (!mayBreakMinority || !random.chance(0.5)) {
      return;
    }
    for (int i = 0; i < nodes.size(); i++) {
      SimNode node = someNode();
      boolean isNew = isHealthyForGood(node);
      broken.add(node);
      if (!isMajorityHealthy()) {
        broken.remove(node);
      } else if (isNew) {
        breakForGood(node);
      }
    }
  }

  private void breakForGood(SimNode node) {
    int form = random.below(4);
    coverage.hit("broken for good, form " + form);
    switch (form) {
      case 0 -> killForGood(node);
      case 1 -> network.cutOff(node.id(), true, true);
      case 2 -> network.cutOff(node.id(), true, false);
      default -> network.cutOff(node.id(), false, true);
    }
  }

  void killForGood(SimNode node) {
    deadForGood.add(node);
    node.crash();
  }

  /** Whether the other nodes can elect a leader without this one. */
  boolean canSpare(SimNode victim) {
    return HealthyQuorum.remains(
        invariants.possibleConfigurations(), nodes, node -> node != victim && canLeadForGood(node));
  }

  private boolean isMajorityHealthy() {
    return HealthyQuorum.remains(invariants.possibleConfigurations(), nodes, this::canLeadForGood);
  }

  private boolean canLeadForGood(SimNode node) {
    return isHealthyForGood(node) && !node.server().isStateLost() && node.disk().suspectTerm() == 0;
  }

  boolean isHealthyForGood(SimNode node) {
    return !deadForGood.contains(node) && !broken.contains(node);
  }

  /** Whether no membership change is under way, and none is waiting. */
  private boolean isSettled() {
    RaftCore leader = someLeader().core();
    return leader != null
        && leader.knowsCommitted()
        && leader.isConfigurationSettled()
        && leader.configuration().joining().stream()
            .noneMatch(learner -> isHealthyForGood(node(learner)));
  }

  private boolean isCaughtUp(long index) {
    RaftCore leader = someLeader().core();
    if (leader == null) {
      return false;
    }
    for (SimNode node : nodes) {
      boolean isMember = leader.configuration().isMember(node.id());
      if (isMember
          && isHealthyForGood(node)
          && (node.server().appliedIndex() < index || node.disk().suspectTerm() > 0)) {
        return false;
      }
    }
    return true;
  }

  private @Nullable String unanswered() {
    for (SimNode node : nodes) {
      String operation = node.server().unanswered();
      if (operation != null) {
        return operation;
      }
    }
    return null;
  }

  private SimulationFailure explained(Throwable failure) {
    StringBuilder text = new StringBuilder();
    text.append(failure.getMessage()).append("\n\nseed ").append(seed);
    text.append(", step ").append(steps).append(", ").append(plan).append('\n');
    nodes.forEach(node -> text.append(node.describe()).append('\n'));
    text.append("committed ").append(invariants.committedIndex()).append("\n\n");
    trace.lastLines().forEach(line -> text.append(line).append('\n'));
    text.append("\nreplay: heartwood simulate --mode ").append(mode.word());
    text.append(" --seed ").append(seed).append(" --trace\n");
    return new SimulationFailure(text.toString(), failure);
  }

  /** Whether this failure was caused by a bad disk. */
  boolean isDiskFailure(Throwable failure) {
    return mode.isDiskFailure(failure);
  }

  // ---- Access for the other classes ----

  public FaultPlan plan() {
    return plan;
  }

  public long seed() {
    return seed;
  }

  public SimRandom random() {
    return random;
  }

  public EventQueue events() {
    return events;
  }

  public Trace trace() {
    return trace;
  }

  @Override
  public Coverage coverage() {
    return coverage;
  }

  public Workload workload() {
    return workload;
  }

  SimNetwork network() {
    return network;
  }

  ClusterInvariants invariants() {
    return invariants;
  }

  public boolean isCalm() {
    return isCalm;
  }

  /** Whether a link is cut or holds back its messages now. */
  public boolean isBlocked(NodeId from, NodeId to) {
    return network.isBlocked(from, to);
  }

  boolean isDeadForGood(SimNode node) {
    return deadForGood.contains(node);
  }

  public List<SimNode> nodes() {
    return nodes;
  }

  LogLosses logLosses() {
    return logLosses;
  }

  Refusals refusals() {
    return refusals;
  }

  AimedFaults aimed() {
    return aimed;
  }

  SimNode node(NodeId id) {
    return nodes.get(id.number() - 1);
  }

  public SimNode someNode() {
    return nodes.get(random.below(nodes.size()));
  }

  /** A node that considers itself the leader, or any node if none does. */
  public SimNode someLeader() {
    int first = random.below(nodes.size());
    for (int i = 0; i < nodes.size(); i++) {
      SimNode node = nodes.get((first + i) % nodes.size());
      if (node.isLeader() && !broken.contains(node)) {
        return node;
      }
    }
    return someNode();
  }

  long nextOperationId() {
    return ++lastOperationId;
  }
}
