package heartwood.raft.node;

import heartwood.raft.core.Effect;
import heartwood.raft.core.Effect.ProposalRejected;
import heartwood.raft.core.Input;
import heartwood.raft.core.MembershipChange;
import heartwood.raft.core.RaftCore;
import heartwood.raft.core.Role;
import heartwood.raft.log.LogException;
import heartwood.raft.log.LogStore;
import heartwood.raft.log.SnapshotStore;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.Message;
import heartwood.raft.message.NodeId;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link RaftCore}: passes events to it and carries out its effects.
 *
 * <p>Confined to the raft loop, except for {@link #status()}: every other public method must be
 * called there. Executors give access to the disk, the state machine and the snapshots. Each runs
 * one task at a time, in order, and returns results as tasks of the loop.
 *
 * <p>This class handles time and the steps of the core, and assigns each {@link Effect} to a
 * collaborator. Collaborators report back through {@link #step}. {@link #fail} stops everything.
 */
public final class RaftNode {
  /** The obstacle to {@link #dropLog} that ends by itself. */
  public static final String COMPACTING = "its log is not compacted yet";

  private static final Logger logger = LoggerFactory.getLogger(RaftNode.class);

  private final NodeId self;
  private final LogStore log;
  private final Transport transport;
  private final NodeListener listener;
  private final Executor loop;
  private final RaftCore core;
  private final EntryCache cache;
  private final EntrySender sender;
  private final LogWriter writer;
  private final LogCompaction compaction;
  private final LogRepair repair;
  private final SnapshotSource snapshotSource;
  private final SnapshotPull snapshotPull;
  private final SnapshotWork snapshotWork;
  private final StateDiscard stateDiscard;
  private final SnapshotRequester snapshotRequester;
  private final DivergenceCheck divergence;
  private final RefusedMessages refused;
  private final Applier applier;
  private final OpenProposals proposals;
  private final OpenChange change;
  private final PlannedTransfer plannedTransfer;
  private final DiskFailure diskFailure;
  private final LinearizableReads reads;
  private final RoundTrips roundTrips;
  private final Pacer entryPacer;
  private final Pacer readPacer;

  /** Entries of the log that were unreadable when the node was created. */
  private final List<Long> damagedAtStart;

  /** Effects of the core that are not carried out yet. */
  private final ArrayDeque<Effect> effects = new ArrayDeque<>();

  private Runnable beforeStep = () -> {};

  /** Whether an input since the last tick may have changed the status. */
  private boolean hasNews;

  private boolean isPerforming;
  private long ticks;
  private long lastProposalTick;
  private boolean hasFailed;

  private volatile NodeStatus status;

  /** Creates a node without a lease, which needs a round for every read. */
  public RaftNode(
      NodeId self,
      NodeOptions options,
      long seed,
      LogStore log,
      SnapshotStore snapshotStore,
      StateMachine stateMachine,
      Configuration configuration,
      Transport transport,
      NodeExecutors executors,
      NodeListener listener) {
    this(
        self,
        options,
        seed,
        log,
        snapshotStore,
        stateMachine,
        configuration,
        transport,
        executors,
        listener,
        LeaderLease.none());
  }

  /**
   * @param configuration the one at the state machine's applied index
   * @param seed for the core's random numbers; must differ between nodes
   */
  public RaftNode(
      NodeId self,
      NodeOptions options,
      long seed,
      LogStore log,
      SnapshotStore snapshotStore,
      StateMachine stateMachine,
      Configuration configuration,
      Transport transport,
      NodeExecutors executors,
      NodeListener listener,
      LeaderLease lease) {
    this.self = self;
    this.log = log;
    this.transport = transport;
    this.listener = listener;
    this.loop = executors.loop();
    CoreStart start = CoreStart.of(self, options.core(), seed, log, stateMachine, configuration);
    this.core = start.core();
    this.damagedAtStart = start.damaged();
    int maxAppendBytes = options.core().maxAppendBytes();
    this.cache = new EntryCache(log.lastIndex() + 1, options.cacheBytes());
    this.sender = new EntrySender(this, log, cache, transport, executors, maxAppendBytes);
    this.writer = new LogWriter(this, log, transport, executors, options.maxWriteTicks());
    this.refused = new RefusedMessages(core);
    this.snapshotWork = new SnapshotWork(this, executors);
    this.stateDiscard = new StateDiscard(this, snapshotStore, transport, snapshotWork, seed);
    this.snapshotSource =
        new SnapshotSource(this, snapshotStore, stateMachine, transport, snapshotWork, options);
    this.snapshotPull =
        new SnapshotPull(
            this, snapshotStore, transport, executors, snapshotWork, stateDiscard, options);
    this.snapshotRequester = new SnapshotRequester(this);
    this.compaction =
        new LogCompaction(
            this, log, stateMachine, snapshotSource, executors, options.maxLogBytes());
    this.divergence =
        new DivergenceCheck(
            this, listener, stateMachine.digests(), transport, options.digestIntervalTicks());
    this.repair = new LogRepair(this, transport, executors, maxAppendBytes);
    this.applier =
        new Applier(
            stateMachine,
            sender::entries,
            executors,
            repair::onDamage,
            this::fail,
            this::mayApplyLate,
            this::isDiskQuick);
    if (start.isStateLost()) {
      applier.onStateLost();
    }
    this.proposals = new OpenProposals(core, applier, options.unknownAfterTicks());
    this.change = new OpenChange(core);
    this.plannedTransfer = new PlannedTransfer(this, options.core().electionTimeoutTicks());
    this.diskFailure = new DiskFailure(this, proposals, options.core().electionTimeoutTicks());
    this.reads = new LinearizableReads(this, applier, lease);
    this.roundTrips = new RoundTrips(core, lease.clock());
    this.entryPacer = new Pacer(roundTrips, listener, this::maybeOfferProposalSlot);
    this.readPacer = new Pacer(roundTrips, listener, () -> step(new Input.ReadSlot()));
    this.status = currentStatus();
  }

  /**
   * Starts the node. First applies the entries that are known to be committed; the apply thread
   * does so before any other work.
   */
  public void start() {
    if (!damagedAtStart.isEmpty()) {
      logger.warn("log damaged, starting repair node={} entries=\"{}\"", self, damagedAtStart);
      repair.found(damagedAtStart);
    }
    if (applier.isStateLost()) {
      logger.warn("state lost, waiting for a snapshot node={}", self);
      step(new Input.StateLost());
    }
    if (log.suspectTerm() > 0) {
      step(new Input.LogSuspect(log.suspectTerm()));
    }
    step(new Input.Start());
    snapshotSource.start();
  }

  /**
   * Reports that {@code count} calls to {@link #tick} were missed. Call it before the next tick.
   */
  public void ticksMissed(int count) {
    step(new Input.TicksMissed(count));
  }

  /** Counts a tick. */
  public void tick() {
    tick(1);
  }

  /** Also counts the ticks that a {@link Ticker} has skipped, which the core knows already. */
  void tick(int count) {
    ticks++;
    writer.tick();
    step(new Input.Tick());
    refused.tick(count);
    roundTrips.tick(count);
    if (!hasFailed) {
      snapshotSource.tick();
      snapshotPull.tick();
      snapshotWork.tick();
      stateDiscard.tick();
      tickSnapshotRequester();
      divergence.tick(count);
      plannedTransfer.tick();
    }
    proposals.tick();
    compaction.tick(count);
    diskFailure.maybeStop();
    if (!hasFailed) {
      repair.tick();
    }
    long blocked = applier.blockedIndex();
    if (blocked > 0 && repair.isSound(blocked)) {
      applier.retryBlocked();
    }
    applier.tick();
    status = currentStatus();
    hasNews = false;
  }

  /** How many of the next ticks may be skipped. */
  int idleTicks() {
    boolean isBusy =
        hasNews
            || hasFailed
            || status.commitIndex() != core.commitIndex()
            || !writer.isIdle()
            || isReceivingSnapshot()
            || snapshotObstacle() != null
            || snapshotSource.needsTicks()
            || stateDiscard.needsTicks()
            || divergence.needsTicks()
            || proposals.needsTicks()
            || plannedTransfer.isWaiting()
            || repair.needsTicks()
            || applier.needsTicks();
    return isBusy ? 0 : core.idleTicks();
  }

  void beforeEachStep(Runnable action) {
    beforeStep = action;
  }

  /**
   * Whether the node accepts entries now. False while a snapshot is being installed, because the
   * snapshot may replace the log, too. Also false while the state is lost: see {@link
   * heartwood.raft.core.Input.StateLost}.
   */
  private boolean takesEntries() {
    return !snapshotPull.isInstalling() && !applier.isStateLost();
  }

  /** A snapshot may replace the log, so no entry may still be needed then. */
  private boolean mayApplyLate() {
    return core.role() == Role.FOLLOWER && !isReceivingSnapshot() && !listener.awaitsEntries();
  }

  /** A quick write to the log may span one tick. */
  private boolean isDiskQuick() {
    return logWriteTicks() <= 1;
  }

  private void tickSnapshotRequester() {
    snapshotRequester.tick();
    if (applier.isStateLost() && !snapshotPull.isInProgress()) {
      snapshotRequester.request(core.baseIndex());
    }
  }

  public void receive(NodeId from, Message message) {
    repair.maybeSuspect(from, message);
    if (hasFailed || refused.refuses(from, message) || repair.receive(from, message)) {
      return;
    }
    roundTrips.onReceived(from, message);
    if (message instanceof Message.ReadIndexReply reply) {
      stateDiscard.onReply(reply);
    }
    if (message instanceof Message.PullSnapshot pull) {
      snapshotSource.onPull(from, pull);
    } else if (message instanceof Message.SnapshotChunk chunk) {
      applier.applyLateEntries();
      snapshotPull.onChunk(chunk);
    } else if (message instanceof Message.StateDigest told) {
      divergence.onDigest(from, told);
    } else if (message instanceof Message.TimeRequest) {
      if (core.isLeader()) {
        listener.onTimeRequest();
      }
    } else if (!(message instanceof Message.AppendEntries) || takesEntries()) {
      // The sender may be a member in a later configuration, which this log does not have yet.
      step(new Input.Receive(from, message));
      if (message instanceof Message.InstallSnapshot install && applier.isBlocked()) {
        // The core does not ask for this snapshot: it counts all committed entries as applied.
        snapshotPull.onOffered(install.snapshot());
      }
    }
  }

  /**
   * Reports that part of a long message has arrived. {@link #receive} will get the whole message.
   */
  public void receivePart(NodeId from) {
    step(new Input.PartReceived(from));
  }

  /** Reports a broken connection to a peer. Messages in flight may be lost. */
  public void unreachable(NodeId peer) {
    step(new Input.Unreachable(peer));
  }

  /**
   * Reports that the connection to a peer has closed, and that a new one was refused. If a majority
   * reports that of the leader, it elects another as soon as its promises allow. A wrong report is
   * safe.
   */
  public void connectionRefused(NodeId peer) {
    step(new Input.ConnectionRefused(peer));
  }

  /**
   * From now on, this node asks its followers for promises only when a lease needs them. So they
   * can replace it at once after {@link #connectionRefused}. Call it only if all members run
   * release 0.4.0 or later.
   */
  public void allowEarlyVotes() {
    step(new Input.AllowEarlyVotes());
  }

  /**
   * Whether to propose an entry now. If not, let more commands join it; {@link
   * NodeListener#onProposalSlot} reports the next chance. Normally there is only one uncommitted
   * entry. Commands that arrive in the meantime form the next one, so a busy node writes larger
   * entries. If a round trip takes long, one more entry per tick is allowed, and so is one after a
   * {@link Pacer}'s gap. During a leadership transfer nothing is proposed, because waiting commands
   * may still have to go to the new leader.
   */
  public boolean hasProposalSlot() {
    return !hasFailed
        && !core.isTransferring()
        && !writer.hasWaiting()
        && (core.lastIndex() == core.commitIndex()
            || lastProposalTick != ticks
            || (entryPacer.isGapOver() && writer.isIdle()));
  }

  public void propose(Proposal proposal) {
    if (hasFailed) {
      proposal.notExecuted();
      return;
    }
    lastProposalTick = ticks;
    entryPacer.onSent();
    for (Effect effect : stepCore(new Input.Propose(EntryKind.COMMANDS, proposal.payload()))) {
      if (effect instanceof Effect.Proposed proposed) {
        proposals.add(proposed, proposal);
      } else if (effect instanceof ProposalRejected) {
        proposal.notExecuted();
      } else {
        effects.addLast(effect);
      }
    }
    if (hasFailed) {
      proposal.unknown(); // The step failed, so the outcome is unknown.
    }
    performAll();
  }

  public void readIndex(ReadRequest request) {
    ThreadCheck.requireOn(loop);
    if (hasFailed) {
      request.failed();
      return;
    }
    reads.add(request);
  }

  /**
   * The same for reads that a peer has forwarded. They need no round if the peer and this leader
   * are a majority, so they may overtake other reads.
   *
   * @param term the peer's term at some time after the reads had reached it; 0 if it is unknown
   */
  public void readIndex(ReadRequest request, NodeId peer, long term) {
    ThreadCheck.requireOn(loop);
    if (hasFailed) {
      request.failed();
      return;
    }
    reads.add(request, peer, term);
  }

  /**
   * Runs a quick task that reads the state, in place of the apply thread. Returns false without
   * running it if that thread is busy, or the disk is slow.
   */
  public boolean tryRunOnState(Runnable task) {
    ThreadCheck.requireOn(loop);
    applier.applyLateEntries();
    return applier.tryStandIn(task);
  }

  /**
   * The shortest recent round trip from a leader to a majority, or from a follower that serves
   * reads to its leader; 0 if it is unknown. Any thread.
   */
  public long distanceNanos() {
    return roundTrips.distanceNanos();
  }

  /** The last round trip to a peer; -1 if none was measured in this role. Any thread. */
  public long roundTripNanos(NodeId peer) {
    return roundTrips.lastNanos(peer);
  }

  /** Sends all followers the entries that the leader would hold back until the next tick. */
  public void replicateNow() {
    step(new Input.ReplicateNow());
  }

  public ReadCounters readCounters() {
    return reads.counters();
  }

  /** Asks the leader, if there is one, to advance the log's time. There is no reply. */
  public void requestTime() {
    NodeId leader = core.leader();
    if (leader != null && !core.isLeader() && !hasFailed) {
      transport.send(leader, new Message.TimeRequest(core.currentTerm()));
      transport.flush();
    }
  }

  /**
   * Hands the leadership to a voter, or to the most up-to-date one. Does nothing if this node is
   * not the leader.
   */
  public void transferLeadership(@Nullable NodeId target) {
    step(new Input.TransferLeadership(target));
  }

  /**
   * Like {@link #transferLeadership}, but first waits until the successor can serve at once. The
   * leader accepts proposals meanwhile. This replaces a transfer that waits already.
   *
   * @param isForced whether to transfer after {@code patienceTicks} anyway, instead of giving up
   */
  public void planTransfer(@Nullable NodeId target, int patienceTicks, boolean isForced) {
    plannedTransfer.begin(target, patienceTicks, isForced);
  }

  /** Makes {@link #planTransfer} also wait while this leader has work that no other can finish. */
  public void delayPlannedTransfersWhile(BooleanSupplier isBusy) {
    plannedTransfer.delayWhile(isBusy);
  }

  /** Whether a transfer of {@link #planTransfer} has yet to begin. */
  public boolean isTransferPlanned() {
    return plannedTransfer.isWaiting();
  }

  public void cancelPlannedTransfer() {
    plannedTransfer.cancel();
  }

  /** Handles damage found by a read of the log. */
  public void foundDamage(LogException.Corrupt damage) {
    repair.onDamage(damage);
  }

  /** Replaces {@link NodeOptions#snapshotBytesPerTick}, also for a pull in progress. */
  public void setSnapshotBytesPerTick(long bytes) {
    snapshotSource.setBytesPerTick(bytes);
  }

  /**
   * Reports how much more of the disk may be used. That limits the log which is kept for a peer
   * that catches up by a snapshot.
   */
  public void setDiskHeadroomBytes(long bytes) {
    compaction.setHeadroomBytes(bytes);
  }

  /** What has recently kept a snapshot from being completed, or null. */
  public @Nullable SnapshotObstacle snapshotObstacle() {
    return snapshotWork.obstacle();
  }

  /** Sets what keeps entries in the log beyond its size limit. */
  public void setLogHold(LogHold hold) {
    compaction.setHold(hold);
  }

  /**
   * Begins to delete the log up to an applied entry, whatever its size. Returns null once that is
   * done, and otherwise the obstacle.
   *
   * @param isForced whether to ignore the {@link LogHold}, and peers that pull a snapshot
   */
  public @Nullable String dropLog(long index, boolean isForced) {
    return compaction.drop(index, isForced);
  }

  /** Stops offering the staged snapshot. A follower that needs one gets a new one. */
  public void deleteSnapshot() {
    snapshotSource.delete();
  }

  /** Replaces {@link NodeOptions#maxLogBytes}, for a log that grows with the state. */
  public void setMaxLogBytes(long bytes) {
    compaction.setMaxLogBytes(bytes);
  }

  /**
   * Lets the log shrink to a size below its limit; {@code Long.MAX_VALUE} ends that. Entries stay
   * if a {@link LogHold} wants them, or if this node leads and a member may lack them.
   */
  public void setTrimmedLogBytes(long bytes) {
    compaction.setTrimmedLogBytes(bytes);
  }

  /** Sets whether the disk is nearly full. While it is, this node declines leadership transfers. */
  public void setDiskLow(boolean isLow) {
    step(new Input.DiskLow(isLow));
  }

  /**
   * Sets the members that are slow or stuck. They are not chosen as successors. If this node is
   * one, it declines transfers and stands late for election, but it votes.
   */
  public void setLimping(Set<NodeId> members) {
    step(new Input.Limping(members));
  }

  /**
   * Sets the members that would not serve at once as the leader, which may include this node.
   * Transfers and early elections prefer other voters.
   */
  public void setBehind(Set<NodeId> members) {
    step(new Input.Behind(members));
  }

  /** Sets the voters that lack a link which this node has. Transfers prefer other successors. */
  public void setPoorlyLinked(Set<NodeId> voters) {
    step(new Input.PoorlyLinked(voters));
  }

  /**
   * The age of the running write to the log, less the time that its size explains; or 0. A vote
   * counts as 0: nodes write theirs one after another, so each would look slower than the others.
   */
  public long logWriteTicks() {
    return core.isWritingVote() && !writer.isWritingEntries() ? 0 : writer.writeTicks();
  }

  /** Whether a snapshot is being pulled or installed. */
  public boolean isReceivingSnapshot() {
    return snapshotPull.isInProgress() || snapshotPull.isInstalling();
  }

  public void changeMembership(MembershipChange wantedChange, ChangeRequest request) {
    if (hasFailed) {
      request.refused(ProposalRejected.Reason.NOT_LEADER);
      return;
    }
    for (Effect effect : stepCore(new Input.ChangeMembership(wantedChange))) {
      if (effect instanceof Effect.Proposed proposed) {
        change.begin(proposed, request);
      } else if (effect instanceof ProposalRejected rejected) {
        request.refused(rejected.reason());
      } else {
        effects.addLast(effect);
      }
    }
    if (hasFailed) {
      request.unknown(); // The step failed, so the outcome is unknown.
    }
    performAll();
  }

  public boolean isLeader() {
    return core.isLeader();
  }

  /** The most recent status. May be called from any thread. */
  public NodeStatus status() {
    return status;
  }

  /** The last index that is durable in this node's log. */
  public long durableIndex() {
    return core.durableIndex();
  }

  /** The number of messages dropped because no correct node could have sent them. */
  public long refusedMessages() {
    return refused.count();
  }

  public String describe() {
    return core.describe();
  }

  /** The core, for queries only. Never step it: this node would miss the effects. */
  public RaftCore core() {
    return core;
  }

  /**
   * Whether effects are being carried out. If so, the applier may not have received all of them
   * yet.
   */
  boolean isPerforming() {
    return isPerforming;
  }

  void step(Input input) {
    effects.addAll(stepCore(input));
    performAll();
  }

  private List<Effect> stepCore(Input input) {
    ThreadCheck.requireOn(loop);
    if (hasFailed) {
      return List.of();
    }
    try {
      beforeStep.run();
      hasNews |= !isRoutine(input);
      List<Effect> stepped = core.step(input);
      for (Effect effect : stepped) {
        if (effect instanceof Effect.Persist persist) {
          persist.entries().forEach(cache::put); // They must be in the cache before they are sent.
        }
      }
      return stepped;
    } catch (RuntimeException | VirtualMachineError | LinkageError | AssertionError failure) {
      fail(failure);
      return List.of();
    }
  }

  private static boolean isRoutine(Input input) {
    return input instanceof Input.Receive received
        ? received.message() instanceof Message.Heartbeat
            || received.message() instanceof Message.HeartbeatReply
        : input instanceof Input.ReadIndex || input instanceof Input.ReadSlot;
  }

  /** Carries out all effects. This may step the core again, which adds effects at the end. */
  private void performAll() {
    if (isPerforming) {
      return;
    }
    isPerforming = true;
    for (Effect next = effects.pollFirst(); next != null; next = effects.pollFirst()) {
      try {
        perform(next);
      } catch (RuntimeException | VirtualMachineError | LinkageError | AssertionError failure) {
        fail(failure);
      }
    }
    isPerforming = false;
    change.maybeEnd(hasFailed);
    transport.flush();
    maybeOfferProposalSlot();
  }

  private void maybeOfferProposalSlot() {
    if (hasProposalSlot()) {
      listener.onProposalSlot();
    }
  }

  private void perform(Effect effect) {
    if (effect instanceof Effect.Send send) {
      send(send.to(), send.message());
    } else if (effect instanceof Effect.SendEntries send) {
      sender.send(send);
    } else if (effect instanceof Effect.Persist persist) {
      writer.persist(persist);
    } else if (effect instanceof Effect.Apply apply) {
      proposals.apply(apply);
    } else if (effect instanceof Effect.ReadReady ready) {
      reads.onReady(ready.readId(), ready.index());
    } else if (effect instanceof Effect.ReadFailed failed) {
      reads.onFailed(failed.readId());
    } else if (effect instanceof Effect.RoleChanged changed) {
      onRoleChanged(changed);
    } else if (effect instanceof Effect.ConfigurationChanged changed) {
      logger.info(
          "configuration changed node={} configuration=\"{}\"", self, changed.configuration());
      status = currentStatus();
      reads.onConfigurationChanged();
      listener.onConfigurationChanged(changed.configuration());
    } else if (effect instanceof Effect.StageSnapshot) {
      snapshotSource.stage();
    } else if (effect instanceof Effect.PullSnapshot pull) {
      snapshotPull.onOffered(pull.snapshot());
    } else {
      throw new AssertionError(effect);
    }
  }

  private void send(NodeId to, Message message) {
    if (message instanceof Message.Heartbeat heartbeat) {
      roundTrips.onSent(to, heartbeat.round());
      readPacer.onSent();
    } else if (message instanceof Message.ReadIndexRequest request) {
      roundTrips.onSent(to, request.requestId());
      readPacer.onSent();
    }
    transport.send(to, message);
  }

  // ---- For collaborators ----

  /** Handles a failed write to the log. */
  void onDiskFailure(LogException failure) {
    diskFailure.onFailure(failure);
  }

  /** The persists up to this sequence are durable. */
  void onPersisted(long sequence) {
    step(new Input.Persisted(sequence));
    cache.evict(core.durableIndex());
  }

  /** Runs work on the log thread after all pending persists are durable, and before later ones. */
  void afterWrites(Runnable work) {
    writer.afterWrites(work);
  }

  /**
   * Starts to delete the log up to an entry, unless a deletion is running. Returns false, and
   * requests a checkpoint instead, if the entry is not yet committed, durable and in a checkpoint.
   */
  boolean forgetLog(long index) {
    return compaction.forget(index);
  }

  boolean hasApplied(long index) {
    return applier.hasApplied(index);
  }

  /** Whether this node needs a snapshot taken at this index. */
  boolean wantsSnapshot(long index) {
    if (applier.isStateLost()) {
      return index >= core.baseIndex(); // The log must have the entries after it.
    }
    long blocked = applier.blockedIndex();
    return index > core.commitIndex() || (blocked > 0 && blocked <= index);
  }

  /** Asks the leader for a snapshot of this index or a later one. */
  void requestSnapshot(long fromIndex) {
    if (!snapshotPull.isInProgress()) {
      snapshotRequester.request(fromIndex);
    }
  }

  /** A snapshot has replaced the state, and the log matches it. */
  void onSnapshotInstalled(Input.SnapshotInstalled installed) {
    applier.onStateInstalled(installed.snapshot().lastIncludedIndex());
    step(installed);
  }

  /** Clears the cache after a snapshot has replaced the log. */
  void clearCache(long nextIndex) {
    cache.clear(nextIndex);
  }

  LogStore log() {
    return log;
  }

  boolean hasFailed() {
    return hasFailed;
  }

  // ---- Roles, status, failure ----

  private void onRoleChanged(Effect.RoleChanged changed) {
    hasNews = true;
    roundTrips.clear();
    applier.applyLateEntries();
    if (changed.role() != Role.LEADER) {
      proposals.onLeadershipLost();
    }
    logger.info(
        "role changed node={} role={} term={} leader={} lastIndex={} reason=\"{}\"",
        self,
        changed.role(),
        changed.term(),
        changed.leader(),
        core.lastIndex(),
        changed.why());
    status = currentStatus();
    listener.onRoleChanged(changed.role(), changed.term(), changed.leader());
  }

  private NodeStatus currentStatus() {
    return NodeStatus.of(core, writer.stalledTicks(), repair.damagedCount(), applier.isStateLost());
  }

  /**
   * Stops the node: its disk failed, an invariant was violated, or memory ran out. The other nodes
   * have everything that this node acknowledged. If it kept running in a half-working state, they
   * could not replace it.
   */
  public void fail(Throwable failure) {
    ThreadCheck.requireOn(loop);
    if (hasFailed) {
      return;
    }
    hasFailed = true;
    try {
      logger.error("node failed, stopping node={} state=\"{}\"", self, core.describe(), failure);
      if (failure instanceof RuntimeException) {
        handOverBeforeStop();
      }
      proposals.abandonAll();
      reads.failAll();
      change.maybeEnd(hasFailed);
    } finally { // Without memory or descriptors, even logging can throw.
      listener.onFailure(failure);
    }
  }

  /** Asks another voter to take over, so that the others need not wait for an election timeout. */
  private void handOverBeforeStop() {
    try {
      for (Effect effect : core.step(new Input.TransferLeadership(null))) {
        if (effect instanceof Effect.Send send) {
          transport.send(send.to(), send.message());
        }
      }
      transport.flush();
    } catch (RuntimeException e) {
      logger.warn("leadership transfer before stopping failed node={}", self, e);
    }
  }
}
