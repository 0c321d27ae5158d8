package heartwood.server.replication.apply;

import heartwood.engine.cache.Cache;
import heartwood.engine.command.Arguments;
import heartwood.engine.command.BlockedRetry;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.KeyspaceCommand;
import heartwood.engine.command.SilentSink;
import heartwood.engine.command.acl.UserWrites;
import heartwood.engine.command.acl.Users;
import heartwood.engine.command.once.OnceExecutor;
import heartwood.engine.command.script.ScriptFlags;
import heartwood.engine.history.DiskLimit;
import heartwood.engine.keyspace.CommandContext;
import heartwood.engine.keyspace.KeyIndexes;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.OnceToken;
import heartwood.engine.keyspace.RecentScripts;
import heartwood.engine.keyspace.RevisionGaps;
import heartwood.engine.keyspace.Rights;
import heartwood.engine.keyspace.author.Author;
import heartwood.engine.keyspace.limit.StoppedWriteException;
import heartwood.engine.keyspace.script.ScriptBodies;
import heartwood.engine.keyspace.settings.DataTraits;
import heartwood.engine.keyspace.settings.SettingRow;
import heartwood.engine.keyspace.settings.SharedLimit;
import heartwood.engine.keyspace.statistics.KeyspaceCounters;
import heartwood.engine.pubsub.MessageExchange;
import heartwood.engine.pubsub.SubscriberReport;
import heartwood.engine.pubsub.SubscriberTable;
import heartwood.engine.search.vector.VectorCopy;
import heartwood.engine.version.Feature;
import heartwood.raft.core.SplitMix64;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.raft.message.MalformedException;
import heartwood.raft.node.DigestRing;
import heartwood.raft.node.Proposal;
import heartwood.raft.node.StateMachine;
import heartwood.raft.node.ThreadCheck;
import heartwood.resp.ReplySink;
import heartwood.resp.RespVersion;
import heartwood.server.replication.BatchReplies;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.CommandHeader;
import heartwood.server.replication.CurrentState;
import heartwood.server.replication.Cut;
import heartwood.server.replication.EntryFormat;
import heartwood.server.replication.EntryNames;
import heartwood.server.replication.EntryProposal;
import heartwood.server.replication.Replies;
import heartwood.server.replication.ScheduledRetry;
import heartwood.server.replication.SlicedWrite;
import heartwood.server.replication.StepBudget;
import heartwood.server.replication.read.Readers;
import heartwood.server.replication.read.Reads;
import heartwood.server.report.CommandObserver;
import heartwood.server.report.Incidents;
import heartwood.storage.Applied;
import heartwood.storage.StorageException;
import heartwood.storage.WriteTxn;
import heartwood.storage.version.VersionedStore;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state machine: runs the commands of each entry on the keyspace, and the reads between them.
 * Confined to the apply thread, except {@link #durableIndex} and the methods that say "any thread".
 *
 * <p>Every logged command gets one revision, even if it changes nothing. So revisions are the same
 * on every node. Time is the stamp of the last entry, never the clock.
 *
 * <p>While the log is cut (see {@code EntrySteps}), commands are skipped and leave no trace. The
 * retries that follow a write still run with it. A command that passes its cap counts as skipped
 * too, and so do its retries.
 */
public final class ReplicatedKeyspace implements StateMachine {
  private static final Logger logger = LoggerFactory.getLogger(ReplicatedKeyspace.class);

  private static final long ROOM_CHECK_NANOS = 1_000_000;
  private static final int SECRET_BYTES = 16;
  private static final LongSupplier CPU_CLOCK =
      ManagementFactory.getThreadMXBean()::getCurrentThreadCpuTime;

  private final CommandTable table;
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
  private final Arguments arguments = new Arguments();
  private ReplySink silent = new SilentSink();
  private ReplySink silentResp3 = new SilentSink(RespVersion.RESP3);
  private final DigestRing digests = new DigestRing();
  private final AppliedView applied = new AppliedView();

  private final OnceExecutor once = new OnceExecutor();
  private final BlockedRetry retry;
  private final ForwardOutcomes forwardOutcomes;

  /** How many writes of clients the present entry has applied. */
  private int writeCount;

  /** How many logged commands the present entry has executed, with the retries. */
  private int executedCount;

  /** How many operations of its batches the present entry has answered. */
  private int operationCount;

  /** Whether a command of the present entry has passed its cap. */
  private boolean isOverCap;

  /** What all logged commands have cost since this node started. */
  private long totalSteps;

  /** Whether a limit or a bug has discarded the revision of the last logged command. */
  private boolean isUndone;

  /** The names of the present entry's clients. */
  private final EntryNames names = new EntryNames();

  /** The blocked clients that the present entry has answered. */
  private final Set<ScheduledRetry> served = new HashSet<>();

  private byte[] configuration;

  /** The logged command that is running, or null. */
  private @Nullable CommandSpec running;

  private volatile @Nullable FailedEntry failedEntry;
  private Replay.@Nullable Observer replayObserver;

  /** No command gets a later revision: see {@link #applyUpTo}. */
  private long lastRevision = Long.MAX_VALUE;

  /**
   * @param timeIsWanted requests an entry with this stamp or a later one; called on the apply
   *     thread
   */
  public ReplicatedKeyspace(
      VersionedStore store,
      CommandTable table,
      Replies replies,
      LongSupplier clockMillis,
      CommandObserver observer,
      KeyspaceCounters counters,
      LongConsumer timeIsWanted,
      Readers readers) {
    this.table = table;
    this.applyThread = readers.apply();
    this.retry = new BlockedRetry(table);
    this.incidents = observer.incidents();
    this.replies = new BatchReplies(replies, observer, table);
    this.counters = counters;
    this.recentScripts = new RecentScripts(counters.evictedScripts);
    this.state = new CurrentState(store, new Users(table), recentScripts, counters.internalErrors);
    this.reads =
        new Reads(state, table, this.replies, counters, clockMillis, timeIsWanted, readers);
    this.forwardOutcomes = new ForwardOutcomes(state, reads);
    this.sweeper = new Sweeper(state, clockMillis);
    this.spaceLimiter = new SpaceLimiter(state, sweeper, cache);
    this.statistics = new KeyspaceStatistics(state, clockMillis);
    this.blocking = new BlockedExecution(state, reads, this.replies, clockMillis);
    this.feeds = new FeedReaders(state, this.replies, table, clockMillis);
    this.listeners = new CommitListeners(state, observer.slowLog(), table);
    this.configuration = new byte[0];
    load(store);
  }

  /** Loads the state of a store: at the start, and after a snapshot was installed. */
  public void load(VersionedStore newStore) {
    Applied stored = state.load(newStore);
    state.keyspace().calls(replies.calls());
    state.keyspace().writer().countIn(counters.busiestKeys());
    listeners.onLoaded();
    sweeper.onLoaded();
    spaceLimiter.onLoaded();
    cache.attachTo(state.keyspace());
    configuration = stored.configuration();
    digests.put(stored.index(), stored.digest());
    applied.setClusterVersion(newStore.rules());
    applied.setBudgetBytes(state.keyspace().meter().budgetBytes());
    applied.setSharedLimits(SharedLimit.Values.read(newStore.read()));
    applied.setTraits(DataTraits.read(newStore.read()));
    applied.setSubscriberNodes(SubscriberTable.nodes(newStore.read()));
    if (state.isInitialized()) {
      cache.endEntry(stored.revision());
      applied.setIncarnation(state.keyspace().incarnation(), state.keyspace().gaps());
    }
    applied.set(stored.revision(), stored.stamp());
    reads.onLoaded();
    forwardOutcomes.onSnapshot(stored.term());
    state.keyspace().changes().onLibraryChange();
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

  @Override
  public void apply(LogEntry entry, @Nullable Proposal proposal) {
    ThreadCheck.requireOn(applyThread);
    try {
      applyEntry(entry, proposal instanceof EntryProposal own ? own : null);
    } catch (RuntimeException | Error e) {
      if (!(e instanceof StorageException || e instanceof RejectedExecutionException)) {
        failedEntry = FailedEntry.of(entry.index(), running, e);
      }
      throw e;
    }
  }

  private void applyEntry(LogEntry entry, @Nullable EntryProposal own) {
    executedCount = 0;
    isOverCap = false;
    awaitRoom();
    LongSupplier replayClock = replayClock();
    long began = replayClock.getAsLong();
    if (entry.kind() == EntryKind.COMMANDS) {

      EntryFormat.requireIntact(entry.payload());
      if (own == null) {
        reads.beforeUnknownWrites();
      }
      reads.withReadAhead(entry.payload(), own, () -> applyCommands(entry, own));
    } else if (entry.kind() == EntryKind.CONFIGURATION) {
      configuration = entry.payload();
    }
    VersionedStore store = state.store();
    store.addReplayNanos(replayClock.getAsLong() - began); // It moves only this node's checkpoints.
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
      handBack(own);
    }
  }

  private void handBack(EntryProposal proposal) {
    Cut cut =
        isCut() && proposal.hasClients()
            ? Cut.after(operationCount, proposal, served, isOverCap)
            : null;
    for (ScheduledRetry each : proposal.blocked()) {
      if (cut == null || served.contains(each)) {
        each.tried(served.contains(each));
      }
    }
    proposal.followUps().forEach(Runnable::run);
    proposal.applied(cut);
  }

  /** Whether an import is running. */
  public boolean isImporting() {
    return state.keyspace().importMode().isOn();
  }

  /** Whether commands are skipped until the leader resumes. */
  public boolean isCut() {
    return state.keyspace().steps().isCut();
  }

  /** How many of the last entry's commands were executed. They are its first ones. */
  public int executedCount() {
    return executedCount;
  }

  /**
   * Measures what an entry would take in a replay. That shares the processors with no client, and
   * waits for few pages if the state can be preloaded. Counting these waits would make checkpoints
   * small, which writes more pages for each row.
   */
  private LongSupplier replayClock() {
    return state.store().preloader().isPossible() ? CPU_CLOCK : System::nanoTime;
  }

  void observe(Replay.Observer observer) {
    replayObserver = observer;
    state.keyspace().observe(observer);
  }

  /** See {@link Replay#captureReplies}. */
  void captureReplies(ReplySink resp2, ReplySink resp3) {
    silent = resp2;
    silentResp3 = resp3;
  }

  /** Applies an entry of a backup without the commands and expiries that follow a revision. */
  public void applyUpTo(LogEntry entry, long revision) {
    lastRevision = revision;
    apply(entry, null);
    lastRevision = Long.MAX_VALUE;
  }

  @Override
  public boolean isUnburdened() {
    return !mustWait(0) && !reads.hasWaiting();
  }

  /**
   * An index may have to read a large document: for a write, or for the sweep that ends its entry.
   */
  @Override
  public boolean appliesQuickly(Proposal proposal) {
    KeyIndexes indexes = state.keyspace().indexes();
    return !state.isInitialized()
        || indexes.isEmpty()
        || (proposal instanceof EntryProposal entry
            && !entry.mayWrite(indexes::mayCover)
            && !sweeper.hasExpired());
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

  private void applyCommands(LogEntry entry, @Nullable EntryProposal proposal) {
    byte[] payload = entry.payload();
    state.moveTo(EntryFormat.stampMillis(payload));
    long seed = EntryFormat.seed(payload);
    raiseVersion(EntryFormat.version(payload));
    if (!state.isInitialized()) {
      initialize(seed, EntryFormat.traits(payload));
    } else if (EntryFormat.renewsIncarnation(payload)) {
      skipRevisions(payload, seed);
    }
    if (EntryFormat.skipsRevisions(payload)) {
      skipRevisions(payload, seed);
    }
    Keyspace keyspace = state.keyspace();
    long storedBefore = keyspace.writer().storedItemCount();
    long expiredBefore = keyspace.writer().expiredKeyCount();
    long expiredFieldsBefore = keyspace.writer().expiredFieldCount();
    int offset = EntryFormat.commandsOffset(payload);
    if (EntryFormat.setsBudget(payload)) {
      setBudget(EntryFormat.budgetBytes(payload));
    } else if (EntryFormat.hasSubscribers(payload)) {
      countSubscribers(ByteBuffer.wrap(payload).position(offset));
      offset = payload.length;
    } else if (EntryFormat.evicts(payload)) {
      if (state.revision() < lastRevision) {
        counters.evictedKeys.add(sweeper.evict(ByteBuffer.wrap(payload).position(offset), seed));
      }
      offset = payload.length;
    } else if (EntryFormat.setsDiskLimit(payload)) {
      sweeper.setDiskLimit(new DiskLimit(EntryFormat.diskLimit(payload)));
      offset = payload.length;
    } else if (EntryFormat.setsHistoryFactor(payload)) {
      sweeper.setFactor(new HistoryFactor(EntryFormat.historyPercent(payload)));
      offset = payload.length;
    }
    int commandsEnd = names.beginEntry(payload);
    retry.beginEntry();
    once.beginEntry();
    keyspace
        .steps()
        .beginEntry(entry.term(), EntryFormat.budgetSteps(payload), EntryFormat.resumes(payload));
    if (proposal == null) {
      int count = EntryFormat.commandCount(payload);
      for (int i = 0; i < count && state.revision() < lastRevision; i++) {
        if (isCut() && (i == 0 || isOverCap || !isRetry(payload, offset))) {
          break;
        }
        offset = write(payload, offset, seed, silent);
      }
    } else {
      writeCount = 0;
      operationCount = 0;
      served.clear();
      if (!isCut()) {
        offset = tryBlocked(proposal, payload, offset, seed);
      }
      for (CommandBatch batch : proposal.batches()) {
        offset = applyBatch(proposal, batch, payload, offset, seed);
      }
    }
    arguments.clear();
    boolean isStopped = state.revision() >= lastRevision;
    if (offset != commandsEnd && !isStopped && !isCut()) {
      throw new MalformedException(
          "entry " + entry + ": commands end at " + offset + " (expected: " + commandsEnd + ")");
    }
    if (EntryFormat.backfills(payload) && !isStopped) {
      sweeper.backfill(EntryFormat.budgetSteps(payload), seed);
    }
    long storedItems = keyspace.writer().storedItemCount() - storedBefore;
    sweeper.endEntry(EntryFormat.isSweep(payload) && !isStopped, storedItems, seed, lastRevision);
    applied.setSharedLimits(SharedLimit.Values.read(state.store().read()));
    cache.endEntry(state.revision());
    applied.largeEntries().add(entry.index(), keyspace.meter().takePeakBytes());
    statistics.countWrites(executedCount, storedItems);
    counters.onExpired(
        keyspace.writer().expiredKeyCount() - expiredBefore,
        keyspace.writer().expiredFieldCount() - expiredFieldsBefore);
  }

  private boolean isRetry(byte[] payload, int offset) {
    CommandHeader.decodeArguments(payload, offset, arguments);
    return BlockedRetry.is(table.requireId(CommandHeader.commandId(payload, offset)))
        && !BlockedRetry.isFence(arguments);
  }

  private void setBudget(long bytes) {
    WriteTxn txn = state.store().write(state.nextRevision());
    state.keyspace().meter().writeBudget(txn, bytes);
    txn.commit();
    txn.close();
    applied.setBudgetBytes(bytes);
    logger.info("command budget set budgetMb={}", bytes >> 20);
  }

  private void countSubscribers(ByteBuffer reports) {
    WriteTxn txn = state.store().write(state.nextRevision());
    while (reports.hasRemaining()) {
      SubscriberTable.apply(txn, SubscriberReport.decode(reports));
    }
    txn.commit();
    txn.close();
    applied.setSubscriberNodes(SubscriberTable.nodes(state.store().read()));
  }

  private void raiseVersion(int version) {
    if (version > state.store().rules()) {
      state.store().takeRules(version);
      applied.setClusterVersion(version);
      listeners.onVersionRaised();
      logger.info("cluster version raised clusterVersion={}", version);
    }
  }

  /**
   * Creates the state. The seed of the cluster's first entry determines the secret with which keys
   * are hashed.
   */
  private void initialize(long seed, DataTraits traits) {
    SplitMix64 random = new SplitMix64(seed);
    byte[] secret =
        ByteBuffer.allocate(SECRET_BYTES)
            .putLong(random.nextLong())
            .putLong(random.nextLong())
            .array();
    WriteTxn txn = state.store().write(state.nextRevision());
    Keyspace.initialize(txn, secret, Keyspace.DEFAULT_DATABASES);
    if (!traits.equals(DataTraits.NONE)) {
      txn.put(SettingRow.TRAITS.rawKey(), traits.encode());
    }
    txn.commit();
    txn.close();
    state.loadKeyspace();

    applied.setTraits(traits);
    applied.setIncarnation(state.keyspace().incarnation(), state.keyspace().gaps());
  }

  /**
   * After a recovery or a copy, the cluster must not reuse the numbers of revisions that were lost.
   */
  private void skipRevisions(byte[] payload, long seed) {
    RevisionGaps.Gap gap =
        Feature.ORDERED_RESTORES.isIn(EntryFormat.version(payload))
            ? RevisionGaps.until(state.revision(), seed)
            : RevisionGaps.draw(state.revision(), seed);
    WriteTxn txn = state.store().write(state.nextRevisionAfter(gap));
    state.keyspace().writeGap(txn, gap, EntryFormat.renewsIncarnation(payload), seed);
    SubscriberTable.nodes(txn)
        .forEach(node -> SubscriberTable.apply(txn, SubscriberReport.none(node)));
    applied.setSubscriberNodes(List.of());
    txn.commit();
    txn.close();
    state.loadKeyspace();
    applied.setIncarnation(state.keyspace().incarnation(), state.keyspace().gaps());
  }

  private int applyBatch(
      EntryProposal proposal, CommandBatch batch, byte[] payload, int start, long seed) {
    int offset = start;
    for (int i = 0; i < batch.count() && !isCut(); i++) {
      operationCount++;
      if (!batch.isWrite(i)) {
        reads.executeOne(batch, i);
      } else {
        reads.beforeWriteOf(batch.client(i));
        long begin = System.nanoTime();
        ReplySink reply = replies.begin(batch, i);
        long stepsBefore = totalSteps;
        if (batch.isTried(i)) {
          replies.calls().onFinalRun();
        }
        offset = write(payload, offset, seed, reply);
        batch.onExecuted(i, totalSteps - stepsBefore);
        if (isOverCap) {
          replies.cancel();
          operationCount--;
          break;
        }
        if (isUndone) {
          batch.onUndone(i);
        } else {
          batch.onTookEffect(i);
        }
        SlicedWrite sliced = batch.sliced();
        if (sliced == null) {
          replies.end(batch, i, arguments, begin);
        } else {
          sliced.onApplied(state, replies, begin);
        }
        writeCount++;
        offset = tryBlocked(proposal, payload, offset, seed);
      }
    }
    return offset;
  }

  /** Runs the commands of blocked clients that follow the last write in the entry. */
  private int tryBlocked(EntryProposal proposal, byte[] payload, int start, long seed) {
    int offset = start;
    for (ScheduledRetry blocked : proposal.triesAfter(writeCount)) {
      long begin = System.nanoTime();
      ReplySink reply = replies.begin(blocked.batch(), 0);
      offset = write(payload, offset, seed, reply);
      if (retry.isDone()) {
        replies.endWaiting(blocked.batch(), begin);
        served.add(blocked);
      } else {
        replies.cancel();
      }
    }
    return offset;
  }

  private int write(byte[] payload, int offset, long seed, ReplySink reply) {
    int id = CommandHeader.commandId(payload, offset);
    int end = CommandHeader.decodeArguments(payload, offset, arguments);
    CommandSpec spec = table.byId(id);
    if (spec == null) {
      throw new MalformedException("command id " + id + " is unknown to this version");
    }
    running = spec;
    int cap = CommandHeader.cap(payload, offset);
    replies.calls().beginLogged(spec);
    if (cap == StepBudget.UNCAPPED) {
      replies.calls().onFinalRun();
    }
    boolean isRetry = BlockedRetry.is(spec);
    ReplySink kept = null;
    if (isRetry && BlockedRetry.isFence(arguments)) {
      forwardOutcomes.onFence(BlockedRetry.ticket(arguments));
    } else if (reply == silent) {
      long ticket =
          isRetry ? BlockedRetry.ticket(arguments) : CommandHeader.origin(payload, offset);
      kept = forwardOutcomes.beginWrite(ticket);
    }
    int user = CommandHeader.user(payload, offset);
    Rights rights = users().rightsOf(user, replies.calls().caller(), state.store().rules());
    Author author = new Author(users().numbered(user).name(), names.next());
    long revision = state.nextRevision();
    replies.calls().onRevision(revision);
    KeyspaceCommand command = isRetry ? retry::run : spec.keyspaceCommand();
    OnceToken token = CommandHeader.token(payload, offset);
    boolean isResp3 = CommandHeader.protocol(payload, offset) == RespVersion.RESP3;
    ReplySink sink = reply == silent && isResp3 ? silentResp3 : reply;
    boolean wasCut = isCut();
    state.keyspace().steps().cap(StepBudget.capSteps(EntryFormat.budgetSteps(payload), cap));
    try {
      boolean isCommitted =
          state
              .executor()
              .write(
                  token == null ? command : once.guard(spec, command, user, token),
                  arguments,
                  CommandHeader.database(payload, offset),
                  state.store().write(revision, spec.id()),
                  new CommandContext(state.stampMillis(), seed, revision)
                      .as(rights)
                      .by(author, names.sender()),
                  kept == null ? sink : kept);
      executedCount++;
      boolean isRolledBack = state.executor().isRolledBack();
      isUndone = !isCommitted && !isRolledBack;
      if (isRolledBack) {
        counters.rollbacks.increment();
      }
    } catch (StoppedWriteException e) {
      isOverCap = true;
      state.dropRevision();
      state.keyspace().steps().cut();
    }
    if (replayObserver != null) {
      replayObserver.onCommandEnd(spec, arguments, CommandHeader.database(payload, offset));
    }
    totalSteps += state.keyspace().chargeSteps();
    if (isCut() && !wasCut) {
      counters.cuts.increment();
    }
    if (kept != null) {
      forwardOutcomes.endWrite(spec, isRetry ? retry.isDone() : !isOverCap);
    }
    if (UserWrites.is(spec)) {
      state.loadUsers();
    }
    listeners.followFlags();
    listeners.reportDestructiveWrites(user);
    reads.onChanged();
    replies.calls().endLogged();
    running = null;
    return end;
  }

  /** See {@link ScriptFlags#find}. */
  public ScriptFlags scriptFlags(CommandSpec command, byte[] subject) {
    return ScriptFlags.find(command, subject, state.reading());
  }
}
