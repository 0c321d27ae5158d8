package heartwood.server.replication.apply;

import heartwood.engine.cache.Cache;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.acl.Users;
import heartwood.engine.command.script.ScriptFlags;
import heartwood.engine.keyspace.KeyIndexes;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.RecentScripts;
import heartwood.engine.keyspace.script.ScriptBodies;
import heartwood.engine.keyspace.settings.DataTraits;
import heartwood.engine.keyspace.settings.SharedLimit;
import heartwood.engine.keyspace.statistics.KeyspaceCounters;
import heartwood.engine.pubsub.MessageExchange;
import heartwood.engine.pubsub.SubscriberTable;
import heartwood.engine.search.vector.VectorCopy;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.raft.node.DigestRing;
import heartwood.raft.node.Proposal;
import heartwood.raft.node.StateMachine;
import heartwood.raft.node.ThreadCheck;
import heartwood.server.replication.BatchReplies;
import heartwood.server.replication.CurrentState;
import heartwood.server.replication.DecodedEntry;
import heartwood.server.replication.EntryHeader;
import heartwood.server.replication.EntryProposal;
import heartwood.server.replication.Replies;
import heartwood.server.replication.read.ReadClock;
import heartwood.server.replication.read.Readers;
import heartwood.server.replication.read.Reads;
import heartwood.server.report.CommandObserver;
import heartwood.server.report.Incidents;
import heartwood.storage.Applied;
import heartwood.storage.StorageException;
import heartwood.storage.version.VersionedStore;
import java.lang.management.ManagementFactory;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The state machine: runs the commands of each entry on the keyspace, and the reads between them.
 * Confined to the apply thread, except {@link #durableIndex} and the methods that say "any thread".
 *
 * <p>Every logged command gets one revision, even if it changes nothing. So revisions are the same
 * on every node. Time is the stamp of the last entry, never the clock.
 *
 * <p>{@link #apply} decodes an entry, and passes it through three stages: {@link EntryActions},
 * {@link CommandLoop}, which gives each command to {@link CommandApplier}, and the {@link Sweeper}.
 */
public final class ReplicatedKeyspace implements StateMachine {

  private static final long ROOM_CHECK_NANOS = 1_000_000;
  private static final LongSupplier CPU_CLOCK =
      ManagementFactory.getThreadMXBean()::getCurrentThreadCpuTime;

  private final Executor applyThread;
  private final BatchReplies replies;
  private final Incidents incidents;
  private final KeyspaceCounters counters;
  private final CurrentState state;
  private final RecentScripts recentScripts;
  private final Reads reads;
  private final Sweeper sweeper;
  private final SpaceLimiter spaceLimiter;
  private final Cache cache = new Cache();
  private final KeyspaceStatistics statistics;
  private final BlockedExecution blocking;
  private final FeedReaders feeds;
  private final CommitListeners listeners;
  private final DigestRing digests = new DigestRing();
  private final AppliedView applied = new AppliedView();
  private final ForwardOutcomes forwardOutcomes;
  private final ClockChecks clockChecks;
  private final EntryActions actions;
  private final CommandApplier commandApplier;
  private final CommandLoop commandLoop;

  /** The payload of the last applied configuration entry. */
  private byte[] configuration;

  private int executedCount;
  private volatile @Nullable FailedEntry failedEntry;

  public ReplicatedKeyspace(
      VersionedStore store,
      CommandTable table,
      Replies replies,
      ReadClock clock,
      CommandObserver observer,
      KeyspaceCounters counters,
      Readers readers) {
    LongSupplier clockMillis = clock.millis();
    this.applyThread = readers.apply();
    this.incidents = observer.incidents();
    this.replies = new BatchReplies(replies, observer, table);
    this.counters = counters;
    this.recentScripts = new RecentScripts(counters.evictedScripts);
    this.state = new CurrentState(store, new Users(table), recentScripts, counters.internalErrors);
    this.reads = new Reads(state, table, this.replies, counters, clock, readers);
    this.forwardOutcomes = new ForwardOutcomes(state, reads);
    this.sweeper = new Sweeper(state, clockMillis);
    this.spaceLimiter = new SpaceLimiter(state, sweeper, cache);
    this.statistics = new KeyspaceStatistics(state, clockMillis);
    this.blocking = new BlockedExecution(state, reads, this.replies, clockMillis);
    this.feeds = new FeedReaders(state, this.replies, table, clockMillis);
    this.listeners = new CommitListeners(state, observer.slowLog(), table);
    this.clockChecks = new ClockChecks(state, applied);
    this.actions = new EntryActions(state, applied, sweeper, clockChecks, listeners, counters);
    this.commandApplier =
        new CommandApplier(
            state, table, this.replies.calls(), forwardOutcomes, listeners, reads, counters);
    this.commandLoop = new CommandLoop(state, commandApplier, reads, this.replies);
    this.configuration = new byte[0];
    load(store);
  }

  /** Loads the state of a store: at the start, and after a snapshot was installed. */
  public void load(VersionedStore newStore) {
    Applied stored = state.load(newStore);
    state.lifecycle().listenToCalls(replies.calls());
    state.keyspace().writer().countIn(counters.busiestKeys());
    listeners.onLoaded();
    sweeper.onLoaded();
    clockChecks.onLoaded();
    spaceLimiter.onLoaded();
    cache.attachTo(state.keyspace());
    configuration = stored.configuration();
    digests.put(stored.index(), stored.digest());
    applied.setClusterVersion(newStore.rules());
    applied.setBudgetBytes(state.keyspace().meter().budgetBytes());
    followSharedLimits();
    applied.setTraits(DataTraits.read(newStore.read()));
    applied.setSubscriberNodes(SubscriberTable.nodes(newStore.read()));
    if (state.isInitialized()) {
      cache.endEntry(stored.revision());
      applied.setIncarnation(
          state.keyspace().history().incarnation(), state.keyspace().history().gaps());
    }
    applied.set(stored.revision(), stored.stamp());
    reads.onLoaded();
    forwardOutcomes.onSnapshot(stored.term());
    state.keyspace().participants().changes().onLibraryChange();
    statistics.countKeys();
    statistics.sampleHistory();
  }

  /** Connects the state with pub/sub. To be called before it applies or reads anything. */
  public void attachTo(MessageExchange exchange) {
    reads.attachTo(exchange);
    applied.onProgress(() -> exchange.advanceTo(state.revision()));
    exchange.advanceTo(state.revision());
  }

  @Override
  public long appliedIndex() {
    return state.appliedIndex();
  }

  @Override
  public long appliedTerm() {
    return state.store().applied().term();
  }

  @Override
  public long durableIndex() {
    return state.store().durable().index();
  }

  @Override
  public DigestRing digests() {
    return digests;
  }

  @Override
  public void requestDurable() {
    state.store().requestCheckpoint();
  }

  public VersionedStore store() {
    return state.store();
  }

  /** Any thread. */
  public Users users() {
    return state.users();
  }

  /** Any thread. */
  public RecentScripts recentScripts() {
    return recentScripts;
  }

  /** Caches the stored scripts that forwarded reads have named. */
  public void cacheWantedScripts() {
    recentScripts.takeLookups().forEach(new ScriptBodies(state.keyspace())::cache);
  }

  /** Any thread. */
  public VectorCopy vectors() {
    return state.vectors();
  }

  public Reads reads() {
    return reads;
  }

  public Sweeper sweeper() {
    return sweeper;
  }

  public Cache cache() {
    return cache;
  }

  public SpaceLimiter spaceLimiter() {
    return spaceLimiter;
  }

  public KeyspaceStatistics statistics() {
    return statistics;
  }

  public BlockedExecution blocking() {
    return blocking;
  }

  public FeedReaders feeds() {
    return feeds;
  }

  public CommitListeners listeners() {
    return listeners;
  }

  public long digest() {
    return state.store().digest();
  }

  public long stampMillis() {
    return state.stampMillis();
  }

  public long revision() {
    return state.revision();
  }

  /** How far this node has applied the log. Any thread. */
  public AppliedView applied() {
    return applied;
  }

  /** What became of the writes that this node has forwarded. Any thread. */
  public ForwardOutcomes forwardOutcomes() {
    return forwardOutcomes;
  }

  /**
   * The entry that could not be applied, unless the disk or the node's stop was the cause. Any
   * thread.
   */
  public @Nullable FailedEntry failedEntry() {
    return failedEntry;
  }

  /** Whether an import is running. */
  public boolean isImporting() {
    return state.keyspace().participants().importMode().isOn();
  }

  /** Whether commands are skipped until the leader resumes. */
  public boolean isCut() {
    return state.isCut();
  }

  /**
   * How many commands of the last entry were executed, counted from its start. The rest were
   * skipped.
   */
  public int executedCount() {
    return executedCount;
  }

  /** See {@link ScriptFlags#find}. */
  public ScriptFlags scriptFlags(CommandSpec command, byte[] subject) {
    return ScriptFlags.find(command, subject, state.reading());
  }

  CommandApplier commandApplier() {
    return commandApplier;
  }

  @Override
  public boolean isUnburdened() {
    return !mustWait(0) && !reads.hasWaiting();
  }

  /**
   * False if a search index may have to read a large document: for one of the entry's writes, or
   * for the sweep that ends it.
   */
  @Override
  public boolean appliesQuickly(Proposal proposal) {
    KeyIndexes indexes = state.keyspace().participants().indexes();
    return !state.isInitialized()
        || indexes.isEmpty()
        || (proposal instanceof EntryProposal entry
            && !entry.mayWrite(indexes::mayCover)
            && !sweeper.hasExpired());
  }

  @Override
  public void runInline(Runnable task) {
    reads.runInline(task);
  }

  // ---- Applying an entry ----

  @Override
  public void apply(LogEntry entry, @Nullable Proposal proposal) {
    applyEntry(entry, proposal instanceof EntryProposal own ? own : null, Long.MAX_VALUE);
  }

  /** Applies an entry of a backup without the commands and expiries that follow a revision. */
  public void applyUpTo(LogEntry entry, long lastRevision) {
    applyEntry(entry, null, lastRevision);
  }

  /**
   * @param own null unless this node has proposed the entry and holds its clients
   */
  private void applyEntry(LogEntry entry, @Nullable EntryProposal own, long lastRevision) {
    ThreadCheck.requireOn(applyThread);
    try {
      executedCount = 0;
      awaitRoom();
      LongSupplier replayClock = replayClock();
      long began = replayClock.getAsLong();
      if (entry.kind() == EntryKind.COMMANDS) {
        DecodedEntry decoded = new DecodedEntry(entry.payload());
        if (own == null) {
          reads.beforeUnknownWrites();
        }
        reads.withReadAhead(
            entry.payload(), own, () -> applyDecoded(entry, decoded, own, lastRevision));
      } else if (entry.kind() == EntryKind.CONFIGURATION) {
        configuration = entry.payload();
      }
      // This time decides only when this node takes its checkpoints.
      state.store().addReplayNanos(replayClock.getAsLong() - began);
      publish(entry, own);
    } catch (RuntimeException | Error e) {
      if (!(e instanceof StorageException || e instanceof RejectedExecutionException)) {
        failedEntry = FailedEntry.of(entry.index(), commandApplier.running(), e);
      }
      throw e;
    }
  }

  private void applyDecoded(
      LogEntry entry, DecodedEntry decoded, @Nullable EntryProposal own, long lastRevision) {
    Keyspace keyspace = state.keyspace();
    long storedBefore = keyspace.writer().rows().storedItemCount();
    long expiredBefore = keyspace.writer().expiredKeyCount();
    long expiredFieldsBefore = keyspace.writer().expiredFieldCount();
    EntryHeader header = decoded.header();

    actions.apply(header, decoded.action(), lastRevision);
    commandLoop.run(entry, decoded, own, lastRevision);
    executedCount = commandApplier.executedCount();

    boolean isStopped = state.revision() >= lastRevision;
    if (decoded.backfills() && !isStopped) {
      sweeper.backfill(header.budgetSteps(), header.seed());
    }
    long storedItems = keyspace.writer().rows().storedItemCount() - storedBefore;
    sweeper.endEntry(header.isSweep() && !isStopped, storedItems, header.seed(), lastRevision);

    followSharedLimits();
    cache.endEntry(state.revision());
    applied.largeEntries().add(entry.index(), keyspace.meter().takePeakBytes());
    statistics.countWrites(executedCount, storedItems);
    counters.onExpired(
        keyspace.writer().expiredKeyCount() - expiredBefore,
        keyspace.writer().expiredFieldCount() - expiredFieldsBefore);
  }

  private void followSharedLimits() {
    applied.setSharedLimits(SharedLimit.Values.read(state.store().read()));
    sweeper.expectQuota(applied.sharedLimits().get(SharedLimit.MAX_DATA_BYTES));
  }

  /** Marks the entry as applied, notifies whatever waits for it, and sends its replies. */
  private void publish(LogEntry entry, @Nullable EntryProposal own) {
    VersionedStore store = state.store();
    store.applied(
        new Applied(
            entry.index(),
            entry.term(),
            state.revision(),
            state.stampMillis(),
            store.digest(),
            configuration));
    digests.put(entry.index(), store.digest());
    reads.onChanged();
    statistics.countKeys(); // Before the replies, so that INFO shows a client its own writes.
    applied.set(state.revision(), state.stampMillis());
    listeners.onApplied(); // Before anything else looks at the state: see QueueChecks.
    reads.onApplied();
    feeds.onApplied();
    forwardOutcomes.onApplied(entry.term());
    replies.flush();
    if (own != null) {
      commandLoop.complete(own);
    }
  }

  /** Blocks while the overlays are full, or too far ahead of the running checkpoint. */
  private void awaitRoom() {
    VersionedStore store = state.store();
    store.refresh(); // A checkpoint that has ended frees its overlay, and the next one may begin.
    if (!mustWait(0)) {
      return;
    }
    long began = System.nanoTime();
    long waitedNanos;
    do {
      LockSupport.parkNanos(
          store.isFull() ? ROOM_CHECK_NANOS : Math.min(ROOM_CHECK_NANOS, store.writeDelayNanos()));
      store.refresh();
      waitedNanos = System.nanoTime() - began;
    } while (mustWait(waitedNanos));
    counters.onCheckpointWait(waitedNanos);
    incidents.onCheckpointWait(waitedNanos);
  }

  private boolean mustWait(long waitedNanos) {
    if (Thread.currentThread().isInterrupted()) {
      throw new StorageException("the node stops before it has applied all entries");
    }
    VersionedStore store = state.store();
    return store.isFull() || store.writeDelayNanos() > waitedNanos;
  }

  /**
   * The clock that estimates how long an entry would take in a replay after a restart. If the state
   * can be preloaded, a replay competes with no client and waits for few pages, so CPU time is
   * used. Counting this run's waits would make checkpoints small, which writes more pages for each
   * row.
   */
  private LongSupplier replayClock() {
    return state.store().preloader().isPossible() ? CPU_CLOCK : System::nanoTime;
  }
}
