package heartwood.tests.simulation;

import static heartwood.simulation.SimulationFailure.require;

import heartwood.engine.keyspace.KeyspaceLifecycle;
import heartwood.engine.keyspace.job.Jobs;
import heartwood.engine.version.ClusterVersion;
import heartwood.engine.version.Feature;
import heartwood.engine.version.NodeLimits;
import heartwood.engine.version.NodeLimits.OldData;
import heartwood.raft.core.Role;
import heartwood.raft.log.LogException;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.ConfigurationCodec;
import heartwood.raft.message.LogEntry;
import heartwood.raft.message.Message;
import heartwood.raft.message.NodeId;
import heartwood.raft.message.SnapshotId;
import heartwood.raft.node.DigestRing;
import heartwood.raft.node.Proposal;
import heartwood.raft.node.RaftNode;
import heartwood.server.dispatch.CommandEngine;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.simulation.FaultPlan;
import heartwood.simulation.SimCrash;
import heartwood.simulation.SimNode;
import heartwood.simulation.SimRandom;
import heartwood.simulation.SimServer;
import heartwood.simulation.SimSnapshots;
import heartwood.simulation.SimThreads;
import heartwood.simulation.Simulation;
import heartwood.storage.Applied;
import heartwood.storage.StorageException;
import heartwood.storage.memory.MemoryTables;
import heartwood.storage.memory.MemoryTables.Fault;
import heartwood.storage.snapshot.LogVerdict;
import heartwood.storage.version.VersionedStore;
import org.jspecify.annotations.Nullable;

/**
 * A node that runs commands. The tables of its state survive its processes. It also sends these
 * tables to peers as snapshots, and installs their snapshots. Confined to the simulation.
 */
final class KeyspaceServer extends SimSnapshots implements SimServer {
  /**
   * Large enough that the overlay never fills up. A full overlay blocks threads, and simulated
   * threads must not block.
   */
  private static final long OVERLAY_BYTES = 1 << 26;

  /** About as long as three elections. */
  private static final long LEADER_WAIT_MILLIS = 1000;

  private static final int MAX_BUDGET_MB = 4;

  private final SimNode node;
  private final KeyspaceHistory history;
  private final Simulation simulation;
  private final KeyspaceWorkload workload;
  private final SimRandom random;
  private final FaultPlan.Further plan;

  /** The tables survive a process. */
  private MemoryTables tables;

  private @Nullable KeyspaceProcess process;
  private @Nullable SimThreads threads;
  private boolean isWriting;
  private boolean isStateLost;

  /** The largest command budget that the process accepts. Each start has another heap. */
  private long maxBudgetBytes;

  /** The fault of the next commit; null if it will succeed. */
  private @Nullable Fault nextFault;

  KeyspaceServer(
      SimNode node,
      Configuration configuration,
      KeyspaceHistory history,
      Simulation simulation,
      KeyspaceWorkload workload) {
    super(node.id());
    this.node = node;
    this.history = history;
    this.simulation = simulation;
    this.workload = workload;
    this.random = simulation.random();
    workload.versions().draw(node.id(), random);
    this.plan = simulation.plan().further();
    this.tables = new MemoryTables();
    VersionedStore.initialize(
        tables, new Applied(0, 0, 0, 0, 0, ConfigurationCodec.encode(configuration)));
  }

  /** The running process; null if the node is down. */
  @Nullable KeyspaceProcess process() {
    return process;
  }

  private KeyspaceProcess running() {
    KeyspaceProcess present = process;
    if (present == null) {
      throw new IllegalStateException(node.id() + " is down");
    }
    return present;
  }

  ReplicatedKeyspace state() {
    return running().state();
  }

  private VersionedStore openStore() {
    VersionedStore store =
        VersionedStore.openStepped(
            tables, KeyspaceLifecycle.rowKinds(), OVERLAY_BYTES, () -> node.disk().lastIndex());
    if (Jobs.lowestPinned(store.read(), store.applied().stamp()) != Long.MAX_VALUE) {
      simulation.coverage().hit("rewind: job in an opened state");
    }
    return store;
  }

  // ---- The process ----

  @Override
  public Configuration open(SimThreads newThreads) {
    threads = newThreads;
    VersionedStore store = openStore();
    Applied applied = store.applied();
    if (!applied.isLost() && LogVerdict.reconcile(applied, node.disk()) == LogVerdict.DISCARD) {
      simulation.coverage().hit("log discarded at the start");
    }
    long leaderWaitMillis =
        random.chance(0.3) && simulation.plan().hasFaults() ? 0 : LEADER_WAIT_MILLIS;
    maxBudgetBytes = (1L + random.below(MAX_BUDGET_MB)) << 20;
    process =
        new KeyspaceProcess(
            simulation,
            peer -> workload.server(peer).process(),
            node,
            workload.wrongDate(),
            newThreads,
            store,
            random.nextLong(),
            leaderWaitMillis,
            () -> workload.versions().maxVersionOf(node.id()),
            maxBudgetBytes,
            workload.firstValues(node.id()));
    return ConfigurationCodec.decode(store.applied().configuration());
  }

  @Override
  public void attach(RaftNode raft) {
    running().attach(raft);
    workload.onStarted(running());
    if (state().isCut()) {
      simulation.coverage().hit("cut: at a start");
    }
    workload.wrongDate().classify(running());
  }

  @Override
  public void die() {
    KeyspaceProcess dead = process;
    process = null;
    threads = null;
    workload.versions().release(node.id());
    isWriting = false;
    nextFault = null;
    maybeLoseSnapshots(random);
    tables = survivors();
    if (dead != null) {
      dead.die();
    }
  }

  @Override
  public boolean makeRoom(SnapshotId snapshot) {
    return node.fullDisk().fits(snapshot);
  }

  @Override
  public void discardState() {
    node.fullDisk().discardState();
  }

  @Override
  public void loseState() {
    tables = new MemoryTables();
    VersionedStore.initialize(tables, Applied.lost(ConfigurationCodec.encode(Configuration.NONE)));
    isStateLost = true;
  }

  @Override
  public boolean isStateLost() {
    return isStateLost;
  }

  /**
   * The tables as the next process finds them. Sometimes the last commit is lost, if the log still
   * has the entries to redo it.
   */
  private MemoryTables survivors() {
    if (random.chance(plan.stateLossChance())) {
      MemoryTables before = tables.restartWithoutLastCommit();
      Long index = before.names().contains("meta") ? VersionedStore.appliedIndexOf(before) : null;
      if (index != null && index >= node.disk().baseIndex()) {
        simulation.coverage().hit("state without its last commit");
        return before.restart();
      }
    }
    return tables.restart();
  }

  @Override
  public int idleTicks() {
    return running().idleTicks();
  }

  @Override
  public void onTick(int count) {
    running().onTick(count);
    maybeWrite();
  }

  @Override
  public void onRoleChanged(Role role, long term, @Nullable NodeId leader) {
    KeyspaceProcess present = process;
    if (present != null) {
      if (role == Role.LEADER) {
        long millis = present.engine().logClock().millis();
        workload.versions().onElected(present.raft(), state().applied(), millis);
      }
      present.onRoleChanged(role, term, leader);
    }
  }

  @Override
  public void onConfigurationChanged(Configuration configuration) {
    KeyspaceProcess present = process;
    if (present != null) {
      present.onConfigurationChanged(configuration);
      workload.wrongDate().classify(present);
    }
  }

  @Override
  public void onTimeRequest() {
    running().engine().onTimeRequest();
  }

  @Override
  public void heardClock(NodeId peer, long wallMillis) {
    KeyspaceServer sender = workload.server(peer);
    WrongDate wrongDate = workload.wrongDate();
    CommandEngine engine = running().engine();
    if (sender.process != null) {
      engine.logClock().heardLogTime(sender.process.engine().logClock().establishedMillis());
      engine.expiryListeners().heard(sender.process.engine().expiryListeners().areLocal());
      engine.state().spaceLimiter().heard(peer, sender.process.state().spaceLimiter().offer());
      engine.onCacheReport(peer, sender.process.state().spaceLimiter().cacheReport());
    }
    engine.onGossip(peer, wallMillis + wrongDate.aheadMillis(), sender.limits());
    wrongDate.onHeard(running(), sender.process);
    workload.versions().onGossip(node, running().raft(), state().applied());
  }

  /** What the node reports. The last message of a dead process promises nothing. */
  private NodeLimits limits() {
    int version = workload.versions().maxVersionOf(node.id());
    KeyspaceProcess present = process;
    if (version < ClusterVersion.FLOOR) {
      return new NodeLimits(version, maxBudgetBytes, Long.MAX_VALUE, OldData.SERVES);
    }
    return present == null
        ? new NodeLimits(version, maxBudgetBytes, Long.MAX_VALUE, OldData.WAITS)
        : present.engine().limits();
  }

  @Override
  public boolean maySend(NodeId peer, Message message) {
    KeyspaceProcess present = process;
    return present == null || present.engine().peerAdmission().maySend(peer, message);
  }

  @Override
  public void onProposalSlot() {
    KeyspaceProcess present = process;
    if (present != null) {
      present.engine().onProposalSlot();
    }
  }

  @Override
  public @Nullable String unanswered() {
    KeyspaceProcess present = process;
    String unanswered = present == null ? null : present.unanswered();
    return unanswered == null ? null : node.id() + "'s " + unanswered;
  }

  @Override
  public void requireAgrees() {
    if (process != null) {
      history.requireAgrees(node, state());
    }
  }

  // ---- The state ----

  @Override
  public long appliedIndex() {
    KeyspaceProcess present = process;
    return present == null ? 0 : present.state().appliedIndex();
  }

  @Override
  public long appliedTerm() {
    return state().appliedTerm();
  }

  @Override
  public long durableIndex() {
    KeyspaceProcess present = process;
    return present == null ? 0 : present.state().durableIndex();
  }

  @Override
  public DigestRing digests() {
    return state().digests();
  }

  @Override
  public void requestDurable() {
    state().requestDurable();
  }

  @Override
  public void apply(LogEntry entry, @Nullable Proposal proposal) {
    require(
        entry.index() == appliedIndex() + 1,
        () -> node.id() + " applies " + entry + " after " + appliedIndex());
    boolean hadAbandoned = hasAbandonedJob();
    int versionBefore = state().applied().clusterVersion();
    long stampBefore = state().stampMillis();
    try {
      state().apply(entry, proposal);
    } finally {
      history.onExecuted(entry, state().executedCount());
    }
    if (state().isCut()) {
      simulation.coverage().hit("cut: after an entry");
    }
    if (hadAbandoned && !hasAbandonedJob()) {
      simulation.coverage().hit("rewind: abandoned job swept");
    }
    history.onApplied(node, entry, state());
    workload.versions().onApplied(node.id(), entry, versionBefore, state().applied());
    workload.onApplied(state());
    workload.wrongDate().onApplied(node, state().stampMillis());
    if (Feature.RUNNING_TIME.isIn(versionBefore)) {
      workload.wrongDate().requireGap(state().store().read(), stampBefore, state().stampMillis());
    }
  }

  private boolean hasAbandonedJob() {
    return Jobs.hasAbandoned(state().store().read(), state().stampMillis());
  }

  // ---- The checkpoint thread ----

  private void maybeWrite() {
    SimThreads present = threads;
    VersionedStore store = state().store();
    if (present != null && !isWriting && (store.isCheckpointPending() || store.wantsMerge())) {
      isWriting = true;
      present.checkpoint().execute(this::write);
    }
  }

  /** Writes a slice of a checkpoint or a step of a merge: a single commit, which may fail. */
  private void write() {
    isWriting = false;
    VersionedStore store = state().store();
    Fault fault = drawFault();
    boolean isMerge = !store.isCheckpointPending();
    try {
      boolean wrote = isMerge ? store.maybeMerge() : store.maybeCheckpoint();
      if (wrote) {
        simulation.coverage().hit(isMerge ? "history merged" : "checkpoint slice");
        maybeWrite();
      }
    } catch (StorageException injected) {
      simulation.coverage().hit("state write: " + fault);
      if (fault != Fault.FULL) {
        throw new SimCrash();
      }
      // The store remembers the failure, and the node stops when it applies the next entry.
    }
  }

  private @Nullable Fault drawFault() {
    if (nextFault == null && !simulation.isCalm() && random.chance(plan.stateFaultChance())) {
      Fault[] faults = Fault.values();
      Fault drawn = faults[random.below(faults.length)];
      nextFault = drawn;
      tables.failNextCommit(drawn);
    }
    return nextFault;
  }

  // ---- Snapshots ----

  @Override
  public SnapshotId stage() {
    if (random.chance(0.05)) {
      throw new LogException("injected: no room to stage");
    }
    byte[] bytes = TablesFile.encode(tables);
    Applied applied = VersionedStore.appliedOf(tables);
    return offer(applied.index(), applied.term(), bytes);
  }

  @Override
  public Configuration install(SnapshotId snapshot) {
    require(
        snapshot.lastIncludedIndex() > appliedIndex(),
        () -> node.id() + " does not go back to " + snapshot + " from " + appliedIndex());
    node.maybeCrash("before install");
    byte[] bytes = take(snapshot);
    state().reads().stopReaders();
    state().store().close();
    tables = TablesFile.decode(bytes);
    isStateLost = false;
    nextFault = null;
    VersionedStore store = openStore();
    state().load(store);
    if (state().isCut()) {
      simulation.coverage().hit("cut: in a snapshot");
    }
    running().links().onSnapshot();
    history.requireAgrees(node, state());
    node.onInstalled(snapshot);
    node.maybeCrash("after install");
    return ConfigurationCodec.decode(store.applied().configuration());
  }
}
