package heartwood.server.dispatch;

import heartwood.engine.command.ClientPause;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.acl.Logins;
import heartwood.engine.command.settings.SharedSetting;
import heartwood.engine.history.DiskLimit;
import heartwood.engine.keyspace.job.JobLimits;
import heartwood.engine.keyspace.limit.KeptMemory;
import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.engine.keyspace.statistics.KeyspaceCounters;
import heartwood.engine.pubsub.MessageExchange;
import heartwood.engine.tracking.TrackingTable;
import heartwood.engine.version.NodeLimits;
import heartwood.raft.core.RaftCore;
import heartwood.raft.core.Role;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.ConfigurationCodec;
import heartwood.raft.message.Member;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.Cadence;
import heartwood.raft.node.NodeClock;
import heartwood.raft.node.NodeStatus;
import heartwood.raft.node.RaftNode;
import heartwood.server.cluster.leadership.LeaderWait;
import heartwood.server.cluster.leadership.Leadership;
import heartwood.server.cluster.leadership.LeadershipView;
import heartwood.server.command.ClientRegistry;
import heartwood.server.dispatch.blocking.BlockedClients;
import heartwood.server.dispatch.blocking.QueueChecks;
import heartwood.server.dispatch.blocking.Waiters;
import heartwood.server.dispatch.client.PendingBytes;
import heartwood.server.dispatch.consensus.AddressSetting;
import heartwood.server.dispatch.consensus.BatchCompletion;
import heartwood.server.dispatch.consensus.CacheBackpressure;
import heartwood.server.dispatch.consensus.ClusterUpgrade;
import heartwood.server.dispatch.consensus.EngineThreads;
import heartwood.server.dispatch.consensus.EntryStamps;
import heartwood.server.dispatch.consensus.Evictor;
import heartwood.server.dispatch.consensus.LogTimeAdvancer;
import heartwood.server.dispatch.consensus.LogTimeKeeper;
import heartwood.server.dispatch.consensus.MemberLimits;
import heartwood.server.dispatch.consensus.PeerAdmission;
import heartwood.server.dispatch.consensus.SubscriberSync;
import heartwood.server.dispatch.consensus.SweepThrottle;
import heartwood.server.dispatch.consensus.WritePath;
import heartwood.server.dispatch.turns.TrialHost;
import heartwood.server.replication.LogClock;
import heartwood.server.replication.StepBudget;
import heartwood.server.replication.apply.HistoryFactor;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.server.replication.apply.SpaceLimiter;
import heartwood.server.report.CommandObserver;
import heartwood.server.report.NodeStatistics.Blocking;
import heartwood.server.report.NodeStatistics.CacheQueue;
import heartwood.server.threads.IdleRounds;
import heartwood.server.threads.Relay;
import heartwood.storage.Applied;
import heartwood.storage.version.VersionedStore;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Wires everything between a node's clients and its data. The server, the simulation and the tests
 * all use this class: they supply threads, clock, store and settings, and report what Raft does.
 *
 * <p>It is built after the {@link EngineState} and the Raft node. Confined to the raft loop, except
 * for the getters, which any thread may call.
 */
public final class CommandEngine {
  /** The length of a Raft tick. */
  public static final int TICK_MILLIS = 10;

  private static final int SWEEP_TICKS = 10;

  /** The time between two checks for a due sweep while nothing is written, and nothing expires. */
  private static final int IDLE_SWEEP_TICKS = 100;

  /** The most tracked keys that one tick evicts. */
  private static final int MAX_EVICTED_KEYS = 1000;

  private final EngineState local;
  private final RaftNode node;
  private final NodeId self;
  private final NodeClock clock;
  private final EngineThreads threads;
  private final FreeSpace freeSpace;
  private final LeadershipView leadership;
  private final LeaderWait leaderWait;
  private final LogClock logClock;
  private final LogTimeKeeper timeKeeper;
  private final ClientPause pause;
  private final ReplicatedKeyspace state;
  private final Logins logins;
  private final TrackingTable trackingTable;
  private final WritePath writes;
  private final SweepThrottle sweepThrottle;
  private final Evictor evictor;

  private final AddressSetting addressSetting;
  private final ExpiryListeners expiryListeners;
  private final Destinations destinations;
  private final WriteDrain drain;
  private final LogTimeAdvancer logTimeAdvancer;
  private final MemberLimits memberLimits;
  private final PeerAdmission peerAdmission;
  private final ClusterUpgrade upgrade;
  private final SubscriberSync subscribers;
  private final KeptMemory transactionMemory;
  private final KeptMemory blockedMemory;
  private final boolean isHistorySizeConfigured;

  private volatile JobLimits jobLimits = JobLimits.DEFAULT;

  private final Cadence sweeps = new Cadence(SWEEP_TICKS);
  private final Cadence idleSweeps = new Cadence(IDLE_SWEEP_TICKS);

  // The time and the applied index at the last tick.
  private long tickNanos;
  private long tickIndex = -1;

  /** The applied index at the last check for a sweep; -1 if a sweep was due then, or nearly. */
  private volatile long sweptIndex = -1;

  /** Whether the node was idle and skipped ticks before its last one. */
  private volatile boolean hasSlept;

  // Confined to the apply thread.
  private final IdleRounds stateSamples = new IdleRounds(5);
  private final IdleRounds sweepChecks = new IdleRounds(5);

  private boolean wasLeaderKnown;

  /** The apply thread has been asked whether a sweep is due, and has not answered yet. */
  private volatile boolean asksForSweep;

  /** The {@link #progress} at the last {@link #measureSpace}. Confined to the apply thread. */
  private long measuredProgress;

  /**
   * @param node the Raft node whose state machine is {@code local.keyspace()}
   * @param seed for the random choices of commands
   */
  public CommandEngine(EngineState local, RaftNode node, FreeSpace freeSpace, long seed) {
    this.local = local;
    this.node = node;
    this.freeSpace = freeSpace;
    self = node.core().self();
    clock = local.clock;
    threads = local.threads;
    leadership = local.leadership();
    logClock = local.logClock;
    state = local.keyspace();
    DispatchSettings settings = local.settings;
    SharedSetting size = SharedSetting.HISTORY_MAX_BYTES;
    isHistorySizeConfigured = size.defaultText().equals(settings.firstValues().get(size));
    leaderWait = new LeaderWait(clock, settings.leaderWaitMillis());
    pause = new ClientPause(clock::monotonicNanos);
    logins = new Logins(state.users());
    sweepThrottle = new SweepThrottle(state);
    transactionMemory = local.kept.share(MemoryBounds.MAX_TRANSACTIONS_BYTES);
    blockedMemory = local.kept.share(MemoryBounds.MAX_BLOCKED_BYTES);
    trackingTable = new TrackingTable(settings.maxTrackedKeys(), clock::monotonicNanos, local.kept);
    expiryListeners = new ExpiryListeners(state, local.exchange.registry(), trackingTable, clock);
    state.listeners().onChangedKeys(trackingTable);
    leadership.onChange(this::maybeInvalidateAll);
    follow(node.core().configuration());

    Executor raftLoop = threads.raftLoop();
    Executor apply = threads.apply();
    BatchCompletion completion = local.completion;
    Relay<WritePath> toWrites = new Relay<>();
    CacheBackpressure backpressure = new CacheBackpressure(clock::monotonicNanos);
    timeKeeper = new LogTimeKeeper(logClock, clock, state.applied());
    addressSetting =
        new AddressSetting(
            node, state, local.table, settings.firstValues(), timeKeeper::stampMillis);
    EntryStamps stamps =
        new EntryStamps(state.applied(), addressSetting, timeKeeper, clock::wallMicros, seed);
    TrialHost trials = new TrialRunner(local, freeSpace, pause, toWrites, seed);
    writes = new WritePath(node, state, threads, completion, stamps, trials, backpressure);
    toWrites.connect(writes);
    evictor =
        new Evictor(
            state,
            leadership,
            backpressure,
            apply,
            clock::monotonicNanos,
            () -> pause.mode() == ClientPause.Mode.NONE && hasSpaceToDelete(),
            (victims, onEnd) -> raftLoop.execute(() -> writes.proposeEviction(victims, onEnd)));

    state.applied().onProgress(state.spaceLimiter()::sample);
    state.applied().onProgress(evictor::maybeStart);
    QueueChecks checks =
        new QueueChecks(
            threads,
            state,
            logClock::millis,
            () -> freeSpace.refusal() == null,
            local.counters().missedWakeUps,
            writes::maybePropose);
    Waiters waiters = new Waiters(node, threads, completion, blockedMemory, checks);
    BlockedClients blocked =
        new BlockedClients(node, threads, completion, writes, state, local.table, waiters);
    writes.carryRetriesOf(blocked);
    subscribers =
        new SubscriberSync(
            node, writes, state.applied(), local.exchange.registry(), raftLoop, seed);
    logTimeAdvancer =
        new LogTimeAdvancer(
            node, writes, apply, completion, state.reads()::isTimeWanted, leaderWait);
    local.timeAdvancer.connect(logTimeAdvancer);
    memberLimits =
        new MemberLimits(
            node,
            state.applied(),
            settings.maxClusterVersion(),
            settings.maxBudgetBytes(),
            clock::monotonicNanos);
    peerAdmission = new PeerAdmission(memberLimits, state.applied(), clock::monotonicNanos);
    upgrade =
        new ClusterUpgrade(
            node,
            stamps,
            state,
            memberLimits,
            local.table,
            settings.firstValues(),
            settings.firstTraits());
    state.applied().onProgress(this::maybeHastenUpgrade);
    destinations = new Destinations(node, local, freeSpace, leaderWait, writes, blocked);
    drain = new WriteDrain(pause, destinations, apply, clock::monotonicNanos);
  }

  /**
   * Runs the upgrade to the oldest supported cluster version at once, so that a new cluster's first
   * clients need not wait for a tick. Apply thread.
   */
  private void maybeHastenUpgrade() {
    if (!state.applied().isAtFloor() && leadership.present().isSelf()) {
      threads.raftLoop().execute(upgrade::tick);
    }
  }

  /**
   * Invalidates all client-side caches when the leader is lost, because this node then receives no
   * changes.
   */
  private void maybeInvalidateAll() {
    boolean isKnown = leadership.present().isKnown();
    if (wasLeaderKnown && !isKnown) {
      threads.apply().execute(trackingTable::onOutOfTouch);
    }
    wasLeaderKnown = isKnown;
  }

  /** Sets the limits of the jobs that this node begins as the leader. Any thread. */
  public void limitJobs(JobLimits limits) {
    jobLimits = limits;
  }

  /** Sets the step budget of this node's entries. No command may be pending. */
  public void limitSteps(StepBudget budget) {
    writes.limitSteps(budget);
  }

  /** Makes the dispatcher for an event loop. */
  public LoopDispatcher dispatcher(
      Executor loop,
      ObjLongConsumer<Runnable> timer,
      Forwarding forwarding,
      ReplyScratch scratch,
      PendingBytes pendingBytes) {
    drain.addLoop(loop, forwarding);
    return new LoopDispatcher(
        this, new LoopThreads(loop, timer, threads.apply()), forwarding, scratch, pendingBytes);
  }

  /**
   * Runs an action on the apply thread once this node has applied everything that is committed now.
   * If no leader answers in time, the node invalidates all client-side caches instead of waiting
   * longer. Any thread.
   */
  public void afterCatchUp(Runnable action) {
    Runnable giveUp =
        () -> {
          trackingTable.onOutOfTouch();
          action.run();
        };
    threads.raftLoop().execute(() -> destinations.reads.catchUp(action, giveUp));
  }

  /** See {@link ReplicatedKeyspace#cacheWantedScripts}. Any thread. */
  public void cacheWantedScripts() {
    threads.apply().execute(state::cacheWantedScripts);
  }

  // ---- Periodic work ----

  /** Must be called once a tick, after the Raft node's tick. The count includes skipped ticks. */
  public void tick(int count) {
    tickNanos = clock.monotonicNanos();
    tickIndex = state.appliedIndex();
    hasSlept = count > 1;
    destinations.reads.tick();
    logTimeAdvancer.tick();
    upgrade.tick();

    addressSetting.tick();
    subscribers.tick(count);
    destinations.waits.check();
    destinations.blocked.tick(tickNanos);
    destinations.feeds.tick(tickNanos);
    writes.tick();
    drain.tick();
    if (trackingTable.isOverfull()) { // CONFIG SET has lowered the limit.
      threads.apply().execute(() -> trackingTable.evict(MAX_EVICTED_KEYS));
    }
    boolean isIdleSweepDue = idleSweeps.advance(count);
    boolean isIdle = hasSlept && sweptIndex == tickIndex;
    boolean isSweepDue =
        (sweeps.advance(count) && !isIdle) || isIdleSweepDue || state.sweeper().isSweepUnfinished();
    if (isSweepDue && node.isLeader() && !asksForSweep && !writes.isSweeping()) {
      asksForSweep = true;
      List<NodeId> others =
          node.core().configuration().voters().stream().filter(id -> !id.equals(self)).toList();
      threads.apply().execute(() -> maybeSweep(others));
    }
  }

  /** How many of the next ticks may be skipped, because {@link #tick} has no work. */
  public int idleTicks() {
    if (tickIndex != node.core().lastIndex()
        || destinations.reads.needsTicks()
        || logTimeAdvancer.needsTicks()
        || subscribers.needsTicks()
        || writes.needsTicks()
        || drain.needsTicks()
        || trackingTable.isOverfull()
        || (node.isLeader() && state.sweeper().isSweepUnfinished())) {
      return 0;
    }
    Cadence next = node.isLeader() && sweptIndex != tickIndex ? sweeps : idleSweeps;
    long idleNanos =
        Math.min(
            destinations.blocked.idleNanos(tickNanos),
            Math.min(
                destinations.waits.idleNanos(tickNanos), destinations.feeds.idleNanos(tickNanos)));
    return (int) Math.min(next.idleTicks(), idleNanos / (TICK_MILLIS * 1_000_000L));
  }

  /** Whether a client of this node gets messages, invalidations or the feed as entries apply. */
  public boolean hasListeners() {
    return local.exchange.registry().hasNames() || expiryListeners.areLocal();
  }

  /** Wakes the raft loop, so that it computes again how long it may sleep. Any thread. */
  public void wakeRaftLoop() {
    threads.raftLoop().execute(() -> {});
  }

  /**
   * Records how large a cache a peer's disk can hold ({@link SpaceLimiter#cacheReport}). Only a
   * voter's limit causes evictions. Raft loop.
   */
  public void onCacheReport(NodeId from, long limitBytes) {
    boolean isVoter = node.core().configuration().isVoter(from);
    state.spaceLimiter().heardOfCache(from, isVoter ? limitBytes : 0, clock.monotonicNanos());
  }

  FreeSpace freeSpace() {
    return freeSpace;
  }

  /**
   * Decides whether the leader proposes a sweep, and of which kind. It runs on the apply thread, so
   * it sees the effects of the previous sweep.
   */
  private void maybeSweep(List<NodeId> otherVoters) {
    boolean isTight = freeSpace.isTight().getAsBoolean();
    boolean expiresSoon = state.sweeper().expiresWithin(2L * IDLE_SWEEP_TICKS * TICK_MILLIS);
    if (!sweepChecks.isDue(state.appliedIndex())
        && hasSlept
        && sweptIndex >= 0
        && !isTight
        && !expiresSoon) {
      asksForSweep = false; // Only old history and tokens can have become due, and they can wait.
      return;
    }
    timeKeeper.limitSilence(state.sweeper().maxSilenceMillis());
    if (measuredProgress != progress()) {
      measureSpace();
    }
    List<DiskLimit> limits = state.spaceLimiter().wanted(otherVoters, isHistorySizeConfigured);
    boolean hasSpace = freeSpace.refusal() == null;
    boolean backfills = state.sweeper().wantsBackfill() && hasSpace;
    HistoryFactor factor = state.sweeper().wantedFactor(hasSpace && !isTight);
    boolean wantsSweep =
        hasSpaceToDelete()
            && (backfills || factor != null || !limits.isEmpty() || state.sweeper().wantsSweep());
    // A blocked XREADGROUP gets an error when its stream is swept.
    boolean hasListeners = expiryListeners.exist() || destinations.blocked.groupKeyCount() > 0;
    boolean mayWait = sweepThrottle.mayWait(clock.monotonicNanos()) && hasSpace && !hasListeners;

    boolean isNear =
        wantsSweep || (isTight && (backfills || state.sweeper().wantsSweep())) || expiresSoon;
    sweptIndex = isNear ? -1 : state.appliedIndex();
    threads
        .raftLoop()
        .execute(
            () -> {
              asksForSweep = false;
              if (hasSpace && !isTight && timeKeeper.delaysSweeps(memberLimits.maxVersion())) {
                return;
              }
              writes.setSweepWaiting(wantsSweep && mayWait);
              if (wantsSweep && !limits.isEmpty()) {
                limits.forEach(writes::proposeDiskLimit);
              } else if (wantsSweep && factor != null) {
                writes.proposeHistoryFactor(factor.percent());
              } else if (wantsSweep && backfills) {
                writes.proposeBackfill();
              } else if (wantsSweep && !mayWait) {
                writes.proposeSweep();
              }
            });
  }

  private boolean hasSpaceToDelete() {
    return !freeSpace.isTight().getAsBoolean()
        || sweepThrottle.tryFit(
            freeSpace.refusal() == null ? freeSpace.headroomBytes().getAsLong() : 0);
  }

  /** A number that grows with each applied entry and each checkpoint. */
  private long progress() {
    return state.appliedIndex() + state.store().checkpointCount();
  }

  private void measureSpace() {
    measuredProgress = progress();
    state.spaceLimiter().measure(freeSpace.disk(), self, clock.monotonicNanos());
    evictor.maybeStart();
  }

  /** To be called about once a second, on any thread. */
  public void sample() {
    logClock.refresh();
    threads.apply().execute(this::sampleState);
  }

  private void sampleState() {
    VersionedStore store = state.store();
    if (stateSamples.isDue(progress()) || !hasSlept || freeSpace.isTight().getAsBoolean()) {
      state.statistics().sample();
      measureSpace();
    } else {
      store.refresh();
    }
    state.listeners().maybeReportPastFlushes();
    state.listeners().updateMassDeletions();
    state.reads().dropExpiredCursors();
    state.feeds().hidden().sample();
    evictor.maybeStart();
  }

  // ---- What Raft reports ----

  /** Records a peer's wall-clock time and its limits. Called on the raft loop. */
  public void onGossip(NodeId from, long wallMillis, NodeLimits limits) {
    logClock.heard(from, wallMillis);
    memberLimits.heard(from, limits);
  }

  /** To be called after each message of a peer, since the peer may hold more entries now. */
  public void onPeerHeard() {
    destinations.waits.check();
  }

  public void onRoleChanged(Role role, long term, @Nullable NodeId leaderId) {
    subscribers.onRoleChanged();
    Leadership former = leadership.present();
    Member leader = leaderId == null ? null : node.core().configuration().member(leaderId);
    boolean isAsBefore = former.isKnown() == (leader != null);
    leadership.set(
        new Leadership(
            role == Role.LEADER,
            term,
            leader,
            leader != null ? leader : former.lastLeader(),
            isAsBefore ? former.sinceNanos() : clock.monotonicNanos()));
    if (role == Role.LEADER && !former.isSelf()) {
      writes.onElected();
      threads.apply().execute(local.exchange::poll); // So its first publisher need not wait.
    }
    if (former.isSelf() && role != Role.LEADER) {
      destinations.waits.onLeadershipLost();
      destinations.blocked.onLeadershipLost();
    }
  }

  /** The leader may have just become a member, or may have a new address. */
  public void onConfigurationChanged(Configuration configuration) {
    follow(configuration);
    RaftCore core = node.core();
    Leadership present = leadership.present();
    NodeId leaderId = core.leader();
    Member leader = leaderId == null ? null : configuration.member(leaderId);
    if (leader != null && !leader.equals(present.leader())) {
      leadership.set(
          new Leadership(
              present.isSelf(), core.currentTerm(), leader, leader, clock.monotonicNanos()));
    }
  }

  private void follow(Configuration configuration) {
    logClock.follow(configuration.voters());
    leadership.setMembership(configuration.isVoter(self), configuration.members().size());
    leadership.setMember(configuration.isMember(self));
    logClock.setAlone(leadership.isAlone());
  }

  /**
   * Whether this node has a leader of a later term, and only needs time to apply what that has
   * committed. Any thread.
   */
  public boolean isApplyingBacklogAfter(long term) {
    NodeStatus status = node.status();
    return status.leader() != null
        && status.term() > term
        && status.commitIndex() > state.appliedIndex()
        && !status.isStateLost()
        && status.damagedEntries() == 0;
  }

  public void onProposalSlot() {
    writes.maybePropose();
  }

  public void onTimeRequest() {
    writes.proposeTime(0);
  }

  /** The node has stopped. */
  public void onFailure() {
    leadership.set(
        new Leadership(false, 0, null, leadership.present().lastLeader(), clock.monotonicNanos()));
  }

  /**
   * Restarts the timeout for clients that wait for a leader, so that it excludes the startup time.
   */
  public void beginLeaderWait() {
    Leadership present = leadership.present();
    if (!present.isKnown()) {
      leadership.set(
          new Leadership(
              false, present.term(), null, present.lastLeader(), clock.monotonicNanos()));
    }
  }

  // ---- The parts ----

  public ReplicatedKeyspace state() {
    return state;
  }

  /** The cluster version and command budget that this node reports to its peers. Raft loop. */
  public NodeLimits limits() {
    return memberLimits.own();
  }

  public PeerAdmission peerAdmission() {
    return peerAdmission;
  }

  public Evictor evictor() {
    return evictor;
  }

  public Logins logins() {
    return logins;
  }

  /** Pub/sub on this node. */
  public MessageExchange exchange() {
    return local.exchange;
  }

  public SubscriberSync subscribers() {
    return subscribers;
  }

  /** The table of keys that this node's clients have cached. */
  public TrackingTable trackingTable() {
    return trackingTable;
  }

  public ExpiryListeners expiryListeners() {
    return expiryListeners;
  }

  public ClientPause pause() {
    return pause;
  }

  public WriteDrain drain() {
    return drain;
  }

  public LeadershipView leadership() {
    return leadership;
  }

  public LogClock logClock() {
    return logClock;
  }

  /** The timestamp for an entry that this node proposes. */
  public long stampMillis() {
    return timeKeeper.stampMillis();
  }

  public KeyspaceCounters counters() {
    return local.counters();
  }

  /** How many followers a majority needs. At least that many store each acknowledged write. */
  int majorityFollowers() {
    Applied applied = state.store().applied();
    return applied.index() <= 0
        ? 0
        : ConfigurationCodec.decode(applied.configuration()).voters().size() / 2;
  }

  /** The number of clients that are blocked on this leader. */
  public int waitingCount() {
    return destinations.waits.count() + destinations.blocked.count();
  }

  /**
   * Counts the clients that wait on this leader, and this node's own that wait on another or are
   * paused.
   */
  public Blocking blocking(ClientRegistry own) {
    Blocking more = own.totals().notBlockedHere();
    return new Blocking(
        waitingCount() + state.feeds().blockedCount() + more.clients(),
        destinations.blocked.keyCount() + more.keys(),
        destinations.blocked.groupKeyCount() + more.groupKeys());
  }

  /** The cache key that a client has last blocked on, if any. Any thread. */
  public @Nullable CacheQueue cacheQueue() {
    return destinations.blocked.cacheQueue();
  }

  /** How many reads after READONLY were refused because the state was too old. */
  public long refusedStaleReads() {
    return destinations.staleReads.refusedCount();
  }

  public CommandTable table() {
    return local.table;
  }

  public CommandObserver observer() {
    return local.observer;
  }

  DispatchSettings settings() {
    return local.settings;
  }

  KeptMemory transactionMemory() {
    return transactionMemory;
  }

  KeptMemory blockedMemory() {
    return blockedMemory;
  }

  JobLimits jobLimits() {
    return jobLimits;
  }

  public LeaderWait leaderWait() {
    return leaderWait;
  }

  LeaderAvailability leader() {
    return new LeaderAvailability(leadership, leaderWait, state.applied());
  }

  ScriptExemptions exemptions() {
    return new ScriptExemptions(state, freeSpace, threads.apply());
  }

  Destinations destinations() {
    return destinations;
  }
}
