package heartwood.server.cluster.health;

import heartwood.raft.core.RaftCore;
import heartwood.raft.core.Role;
import heartwood.raft.message.Member;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.Cadence;
import heartwood.raft.node.NodeStatus;
import heartwood.raft.node.RaftNode;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds this node's {@link Problem}, collects those of its peers, and transfers leadership while
 * this node limps. It also tells Raft which members could not serve at once as the leader. Confined
 * to the raft loop, except for {@link #vitals} and {@link #problems}.
 */
public final class Watchdog {
  private static final Logger logger = LoggerFactory.getLogger(Watchdog.class);

  /** Peers report once a second. An older report than this is no basis for a comparison. */
  private static final int FRESH_MILLIS = 1300;

  private static final int SILENT_SAMPLES = 50;
  private static final int UNHEARD_SAMPLES = 30;
  private static final int BEHIND_SAMPLES = 50;
  private static final int STANDSTILL_SAMPLES = 30;
  private static final int TRANSFER_SAMPLES = 10;
  private static final long MAX_UNAPPLIED = 10_000;

  private record Report(Vitals vitals, long tick) {}

  private final RaftNode node;
  private final NodeId self;
  private final NodeProgress work;
  private final LongSupplier clockNanos;
  private final int tickMillis;
  private final int sampleTicks;
  private final Cadence samples;
  private final Runnable gossip;
  private final LimpDetector detector;
  private final CatchUp catchUp;
  private final CatchUp backlog;
  private final VoterLinks links;
  private final Map<NodeId, Report> reports = new ConcurrentHashMap<>();

  private volatile long ticks;
  private volatile long sampledNanos;
  private volatile Vitals sampled;
  private volatile boolean isBehind = true;
  private volatile Readiness readiness = Readiness.READY;

  /** Whether all other voters that report have late work too. Then none could serve better. */
  private volatile boolean arePeersSlow;

  private Vitals announced;
  private long announcedTerm;
  private Set<NodeId> limping = Set.of();
  private Set<NodeId> behind = Set.of();
  private long nextTransferTick;
  private int transferCount;

  /**
   * @param sampleTicks the time between two samples. All limits are multiples of it
   * @param gossip sends {@link #vitals} to the peers now
   */
  public Watchdog(
      RaftNode node,
      NodeProgress work,
      LongSupplier clockNanos,
      int tickMillis,
      int sampleTicks,
      Runnable gossip) {
    this.node = node;
    this.work = work;
    this.clockNanos = clockNanos;
    this.tickMillis = tickMillis;
    this.sampleTicks = sampleTicks;
    this.gossip = gossip;
    samples = new Cadence(sampleTicks);
    self = node.core().self();
    detector = new LimpDetector(work, (long) sampleTicks * tickMillis);
    catchUp = new CatchUp(BEHIND_SAMPLES * sampleTicks);
    backlog = new CatchUp(sampleTicks);
    links = new VoterLinks(node, (long) UNHEARD_SAMPLES * sampleTicks, gossip);
    sampled = detector.vitals();
    announced = sampled;
  }

  public VoterLinks links() {
    return links;
  }

  public void heard(NodeId peer, Vitals vitals) {
    reports.put(peer, new Report(vitals, ticks));
  }

  /** Must be called once a tick, after the Raft node's tick. The count includes skipped ticks. */
  public void tick(int count) {
    long tick = ticks;
    links.tick(count);
    catchUp.tick(work.appliedIndex(), leaderIndex());
    isBehind = catchUp.isBehind() || node.isReceivingSnapshot();
    backlog.tick(work.appliedIndex(), node.core().commitIndex());
    if (readiness != Readiness.STOPPING) {
      readiness = backlog.isBehind() ? Readiness.BACKLOG : Readiness.READY;
    }
    if (samples.advance(count) || tick == 0) {
      sample((count - 1L) * tickMillis);
    }
    ticks = tick + count;
    Vitals now = vitals();
    maybeAnnounce(now);
    reportBehindToRaft(now);
    if (now.readiness() == Readiness.BACKLOG && hasInheritedBacklog(now.appliedIndex())) {
      Map<NodeId, Vitals> peers = reportingVoters();
      peers.values().removeIf(peer -> !peer.canServe() || !isFitOrUnlinked(peer));
      peers.values().removeIf(peer -> peer.appliedIndex() <= now.appliedIndex());
      maybeTransfer(peers.keySet(), Problem.BEHIND);
    }
  }

  /** Whether this node leads, and may still hand over because of the entries that it inherited. */
  public boolean mayHandOverBacklog() {
    return hasInheritedBacklog(work.appliedIndex()) || node.core().isTransferring();
  }

  /** Tells the peers that they should not choose this node as a successor. */
  public void onStopping() {
    readiness = Readiness.STOPPING;
    maybeAnnounce(vitals());
  }

  /** Whether a peer has reported that it is stopping. */
  public boolean isStopping(NodeId peer) {
    Report report = reports.get(peer);
    return report != null && report.vitals().readiness() == Readiness.STOPPING;
  }

  /** A new leader compares its progress with that of its peers, so each term needs a report. */
  private void maybeAnnounce(Vitals now) {
    long term = node.core().currentTerm();
    if (now.problem() != announced.problem()
        || now.isPrompt() != announced.isPrompt()
        || now.readiness() != announced.readiness()
        || term != announcedTerm) {
      announced = now;
      announcedTerm = term;
      gossip.run();
    }
  }

  /**
   * A long command gives all voters a backlog. Then no other would serve sooner than those that
   * have come furthest, so these are not behind. A member whose reports are late stays behind.
   */
  private void reportBehindToRaft(Vitals own) {
    Map<NodeId, Vitals> voters = reportingVoters();
    voters.put(self, own);
    boolean canAnyServe = false;
    long furthestIndex = 0;
    for (Vitals voter : voters.values()) {
      canAnyServe |= voter.canServe();
      furthestIndex = Math.max(furthestIndex, voter.appliedIndex());
    }
    reports.forEach((peer, report) -> voters.putIfAbsent(peer, report.vitals()));
    Set<NodeId> found = new TreeSet<>();
    for (Map.Entry<NodeId, Vitals> each : voters.entrySet()) {
      Vitals voter = each.getValue();
      boolean isOvertaken = canAnyServe || voter.appliedIndex() < furthestIndex;
      if (voter.readiness() == Readiness.STOPPING || (!voter.canServe() && isOvertaken)) {
        found.add(each.getKey());
      }
    }
    if (!found.equals(behind)) {
      behind = found;
      node.setBehind(found);
    }
  }

  /**
   * Whether this node leads, and has yet to apply entries of earlier leaders. It may have won with
   * the longest log, after an election timeout, or by a transfer that could not wait.
   */
  private boolean hasInheritedBacklog(long appliedIndex) {
    RaftCore core = node.core();
    long next = appliedIndex + 1;
    return core.isLeader() && core.holds(next) && core.termAt(next) < core.currentTerm();
  }

  /**
   * How many ticks after the last one may be skipped. Ages count samples, so old work needs all.
   */
  public int idleTicks() {
    if (catchUp.needsTicks() || backlog.needsTicks()) {
      return 0;
    }
    return detector.isIdle() && sampled.isPrompt() ? Integer.MAX_VALUE : samples.idleTicks();
  }

  private long leaderIndex() {
    if (node.isLeader()) {
      return work.appliedIndex();
    }
    NodeId leader = node.core().leader();
    Report report = leader == null ? null : reports.get(leader);
    return report == null || isSilent(report) ? CatchUp.UNKNOWN : report.vitals().appliedIndex();
  }

  private void sample(long sleptMillis) {
    Map<NodeId, Vitals> peers = reportingVoters();
    arePeersSlow = !peers.isEmpty() && peers.values().stream().noneMatch(Vitals::isPrompt);
    peers.values().removeIf(peer -> !isFitOrUnlinked(peer));
    Problem before = sampled.problem();
    detector.sample(
        millisSinceSample() - sleptMillis,
        node.logWriteTicks() * tickMillis,
        node.isReceivingSnapshot(),
        List.copyOf(peers.values()));
    sampledNanos = clockNanos.getAsLong();
    sampled = detector.vitals();
    Problem problem = sampled.problem();
    if (problem != before && problem.isLimping()) {
      logger.warn(
          "node limping node={} cause={} waitMs={}", self, problem.word(), sampled.waitMillis());
    } else if (problem != before) {
      logger.info("node no longer limping node={}", self);
    }
    reportLimpingToRaft();
    if (problem.isLimping() && node.isLeader()) {
      peers.values().removeIf(peer -> !peer.isPrompt());
      maybeTransfer(peers.keySet(), problem);
    } else if (!node.isLeader() || readiness != Readiness.BACKLOG) {
      transferCount = 0;
    }
  }

  private static boolean isFitOrUnlinked(Vitals peer) {
    return peer.problem() == Problem.NONE || peer.problem() == Problem.UNLINKED;
  }

  private Map<NodeId, Vitals> reportingVoters() {
    Map<NodeId, Vitals> voters = new TreeMap<>();
    reports.forEach(
        (peer, report) -> {
          if ((ticks - report.tick()) * tickMillis <= FRESH_MILLIS
              && node.core().configuration().isVoter(peer)) {
            voters.put(peer, report.vitals());
          }
        });
    return voters;
  }

  private void reportLimpingToRaft() {
    Map<NodeId, Problem> problems = problems();
    problems.values().removeIf(problem -> !problem.isLimping());
    if (!problems.keySet().equals(limping)) {
      limping = new TreeSet<>(problems.keySet());
      node.setLimping(limping);
    }
  }

  /**
   * A successor may decline without a reply, so each attempt goes to the next one. The first
   * attempts go to those that can serve at once, and have all links.
   */
  private void maybeTransfer(Set<NodeId> candidates, Problem cause) {
    RaftCore core = node.core();
    if (candidates.isEmpty() || ticks < nextTransferTick || core.isTransferring()) {
      return;
    }
    List<NodeId> successors =
        candidates.stream()
            .sorted(Comparator.comparing(core::isBehind).thenComparing(core::isPoorlyLinked))
            .toList();
    NodeId successor = successors.get(transferCount++ % successors.size());
    nextTransferTick = ticks + (long) TRANSFER_SAMPLES * sampleTicks;
    if (cause.isLimping()) {
      logger.warn("limping leader transfers leadership node={} successor={}", self, successor);
    } else {
      logger.info(
          "leader with a backlog transfers leadership node={} successor={}", self, successor);
    }
    node.transferLeadership(successor);
  }

  /** This node's report. It needs no help from the raft loop, which may be stuck. */
  public Vitals vitals() {
    long stoodMillis = millisSinceSample();
    if (stoodMillis > (long) STANDSTILL_SAMPLES * sampleTicks * tickMillis) {
      return new Vitals(work.loopProblem(), false, work.appliedIndex(), stoodMillis, 0, readiness);
    }
    Vitals last = sampled;
    return new Vitals(
        last.problem().isLimping() ? last.problem() : problemOf(node.status()),
        last.isPrompt(),
        work.appliedIndex(),
        last.waitMillis(),
        last.usualSliceWaitMillis(),
        readiness);
  }

  private long millisSinceSample() {
    return ticks == 0 ? 0 : TimeUnit.NANOSECONDS.toMillis(clockNanos.getAsLong() - sampledNanos);
  }

  private Problem problemOf(NodeStatus status) {
    if (status.diskStalledTicks() > 0 && !arePeersSlow) {
      return Problem.JOURNAL;
    } else if (status.isStateLost()) {
      return Problem.LOST_STATE;
    } else if (status.isSuspect() || status.damagedEntries() > 0) {
      return Problem.DAMAGED_LOG;
    } else if (work.hasUnreadableFiles()) {
      return Problem.UNREADABLE;
    }
    boolean lacksData =
        (isBehind && status.role() != Role.LEADER)
            || status.commitIndex() - work.appliedIndex() > MAX_UNAPPLIED;
    if (lacksData) {
      return Problem.BEHIND;
    }
    return links.isAwaitingLinks() ? Problem.UNLINKED : Problem.NONE;
  }

  /** Whether another voter has just reported that it has no problem. */
  public boolean isFit(NodeId voter) {
    Vitals vitals = reportingVoters().get(voter);
    return vitals != null && vitals.problem() == Problem.NONE;
  }

  /** The members that are not fit, in order. They may include this node. */
  public Map<NodeId, Problem> problems() {
    NodeStatus status = node.status();
    Map<NodeId, Problem> problems = new TreeMap<>();
    for (Member member : status.configuration().members()) {
      NodeId id = member.id();
      Problem problem = id.equals(self) ? vitals().problem() : problemOfPeer(id);
      if (problem != Problem.NONE) {
        problems.put(id, problem);
      }
    }
    return problems;
  }

  private Problem problemOfPeer(NodeId peer) {
    Report report = reports.get(peer);
    return report == null || isSilent(report) ? Problem.UNKNOWN : report.vitals().problem();
  }

  private boolean isSilent(Report report) {
    return ticks - report.tick() > (long) SILENT_SAMPLES * sampleTicks;
  }
}
