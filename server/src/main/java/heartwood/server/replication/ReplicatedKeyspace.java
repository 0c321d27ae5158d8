package heartwood.server.replication;

import static java.util.Objects.requireNonNull;

import heartwood.raft.core.SplitMix64;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.raft.message.MalformedException;
import heartwood.raft.node.DigestRing;
import heartwood.raft.node.Proposal;
import heartwood.raft.node.StateMachine;
import heartwood.resp.ReplySink;
import heartwood.server.command.Arguments;
import heartwood.server.command.BlockedRetry;
import heartwood.server.command.BlockingRequest;
import heartwood.server.command.CommandSpec;
import heartwood.server.command.CommandTable;
import heartwood.server.command.KeyspaceCommand;
import heartwood.server.command.RevisionCauses;
import heartwood.server.keyspace.CommandContext;
import heartwood.server.keyspace.ExpirySweep;
import heartwood.server.keyspace.HistorySettings;
import heartwood.server.keyspace.Jobs;
import heartwood.server.keyspace.KeyEventFlags;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.keyspace.KeyspaceChanges;
import heartwood.server.keyspace.KeyspaceCounters;
import heartwood.server.keyspace.KeyspaceEvent;
import heartwood.server.keyspace.KeyspaceEvents;
import heartwood.server.keyspace.KeyspaceSizes;
import heartwood.server.keyspace.TtlSampler;
import heartwood.server.keyspace.WrittenKeys;
import heartwood.server.pubsub.MessageExchange;
import heartwood.server.report.CommandMeter;
import heartwood.storage.Applied;
import heartwood.storage.Past;
import heartwood.storage.WriteTxn;
import heartwood.storage.version.VersionedStore;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state machine: runs the commands of each entry on the keyspace, and the reads between them.
 * Confined to the apply thread, except {@link #durableIndex} and the methods that say "any thread".
 *
 * <p>Every command in the log gets one revision, even if it changes nothing. So revisions are the
 * same on every node. Time is the stamp of the last entry, never the clock; {@link WaitingReads}
 * explains the consequences for reads.
 */
public final class ReplicatedKeyspace implements StateMachine {
  private static final Logger logger = LoggerFactory.getLogger(ReplicatedKeyspace.class);

  /** The most rows of deleted values that an entry removes. */
  private static final int SWEEP_ROWS = 256;

  /** The most rows of deleted values that a sweep entry removes. */
  private static final int SWEEP_ENTRY_ROWS = 2048;

  /** The most expired keys and fields that an entry removes. */
  private static final int SWEEP_ITEMS = 1000;

  private static final long ROOM_CHECK_NANOS = 1_000_000;
  private static final int SECRET_BYTES = 16;

  private final CommandTable table;
  private final BatchReplies replies;
  private final LongSupplier clockMillis;
  private final KeyspaceCounters counters;
  private final LongReads longReads;
  private final CurrentState state;
  private final BatchReads reads;
  private final WaitingReads waitingReads;
  private final Arguments arguments = new Arguments();
  private final ReplySink nobody = new SilentSink();
  private final DigestRing digests = new DigestRing();
  private final AppliedView applied = new AppliedView();

  private final BlockedRetry retry;
  private final WaitOutcomes waitOutcomes = new WaitOutcomes();
  private final WrittenKeys writtenKeys = new WrittenKeys();

  /** How many writes of clients the present entry has applied. */
  private int writeCount;

  /** The blocked clients that the present entry has answered. */
  private final Set<ScheduledRetry> served = new HashSet<>();

  private Retention retention;
  private byte[] configuration;

  /** The listener for events of committed revisions; null until this node has caught up. */
  private KeyspaceEvent.@Nullable Listener events;

  /** Tells clients which of their cached keys have changed; null until it is attached. */
  private KeyspaceChanges.@Nullable Listener copies;

  private KeyEventFlags flags = KeyEventFlags.NONE;
  private Consumer<KeyEventFlags> onFlags = shared -> {};

  private volatile List<KeyspaceSizes> sizes = List.of();

  private final TtlSampler ttlSampler = new TtlSampler();
  private volatile Map<Integer, Long> averageTtls = Map.of();

  private volatile HorizonPoint horizon = HorizonPoint.BEGINNING;
  private volatile HistorySettings historySettings = HistorySettings.DEFAULT;

  private volatile boolean isSweepUnfinished;

  /**
   * @param timeIsWanted requests an entry with this stamp or a later one; called on the apply
   *     thread
   * @param longReads runs the reads of very many rows
   */
  public ReplicatedKeyspace(
      VersionedStore store,
      CommandTable table,
      Replies replies,
      LongSupplier clockMillis,
      CommandMeter meter,
      KeyspaceCounters counters,
      LongConsumer timeIsWanted,
      LongReads longReads) {
    this.table = table;
    this.retry = new BlockedRetry(table);
    this.replies = new BatchReplies(replies, meter);
    this.clockMillis = clockMillis;
    this.counters = counters;
    this.longReads = longReads;
    this.state = new CurrentState(store);
    this.reads = new BatchReads(state, this.replies, counters, longReads, clockMillis);
    this.waitingReads = new WaitingReads(state, reads, this.replies, clockMillis, timeIsWanted);
    this.retention = new Retention(store);
    this.configuration = new byte[0];
    load(store);
  }

  /** Loads the state of a store: at the start, and after a snapshot was installed. */
  public void load(VersionedStore newStore) {
    Applied stored = state.load(newStore);
    state.keyspace().writer().countIn(counters.busiestKeys());
    state.keyspace().events().listener(events);
    state.keyspace().changes().listener(copies);
    state.keyspace().changes().recordIn(writtenKeys);
    if (copies != null) {
      copies.onAllChanged(); // A snapshot does not say what has changed.
    }
    followFlags();
    retention = new Retention(newStore);
    historySettings = retention.settings();
    isSweepUnfinished = false;
    configuration = stored.configuration();
    digests.put(stored.index(), stored.digest());
    applied.setClusterVersion(newStore.rules());
    applied.setBudgetBytes(state.keyspace().meter().budgetBytes());
    if (state.isInitialized()) {
      applied.setIncarnation(state.keyspace().incarnation());
    }
    applied.set(stored.revision(), stored.stamp());
    reads.onLoaded();
    waitOutcomes.onSnapshot();
    countKeys();
  }

  /**
   * Connects the state with pub/sub. To be called before it applies or reads anything.
   *
   * @param notLeading the error for a command that only the leader can answer
   */
  public void attachTo(MessageExchange exchange, String notLeading) {
    reads.attachTo(new PubSubRequests(state, replies, exchange, notLeading));
    applied.onProgress(() -> exchange.advanceTo(state.revision()));
    exchange.advanceTo(state.revision());
  }

  /**
   * Sets the listener for changed keys. Must be called before any entry is applied.
   *
   * @param listener stays when the state is replaced by a snapshot
   */
  public void attachTo(KeyspaceChanges.Listener listener) {
    copies = listener;
    state.keyspace().changes().listener(listener);
  }

  /**
   * Sets the listener for events of revisions that are committed from now on. Called on the apply
   * thread.
   *
   * @param listener stays when the state is replaced by a snapshot
   */
  public void tellTo(KeyspaceEvent.Listener listener) {
    events = listener;
    state.keyspace().events().listener(listener);
  }

  /**
   * Sets which key events are collected. Apply thread.
   *
   * @param initial the flags to use until CONFIG SET has set a value for all nodes
   * @param listener gets the value that all nodes share, now and whenever it changes
   */
  public void onKeyEventFlags(KeyEventFlags initial, Consumer<KeyEventFlags> listener) {
    flags = initial;
    onFlags = listener;
    followFlags();
  }

  private void followFlags() {
    KeyspaceEvents present = state.keyspace().events();
    KeyEventFlags shared = present.shared();
    if (shared != null && !shared.equals(flags)) {
      flags = shared;
      onFlags.accept(shared);
    }
    present.want(flags.published());
  }

  /** Ends the reads on other threads, before the store is closed. */
  public void endLongReads() {
    longReads.endAll();
  }

  @Override
  public long appliedIndex() {
    return state.store().applied().index();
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

  /** What became of the blocking commands that this node has forwarded. Any thread. */
  public WaitOutcomes waitOutcomes() {
    return waitOutcomes;
  }

  /** The keys that entries write, for waking blocked clients. Any thread. */
  public WrittenKeys writtenKeys() {
    return writtenKeys;
  }

  /** The number of keys in each database after the last entry. Any thread. */
  public List<KeyspaceSizes> sizes() {
    return sizes;
  }

  /** The estimated average remaining time of the expiring keys of a database. Any thread. */
  public long averageTtlMillis(int database) {
    return averageTtls.getOrDefault(database, 0L);
  }

  @Override
  public void apply(LogEntry entry, @Nullable Proposal proposal) {
    awaitRoom();
    if (entry.kind() == EntryKind.COMMANDS) {
      applyCommands(entry, (EntryProposal) proposal);
    } else if (entry.kind() == EntryKind.CONFIGURATION) {
      configuration = entry.payload();
    }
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
    reads.forgetPast();
    countKeys(); // Count before the replies are sent, so INFO shows a client its own writes.
    applied.set(state.revision(), state.stampMillis());
    waitingReads.onApplied();
    waitOutcomes.onApplied(entry.term());
    replies.flush();
    if (proposal != null) {
      ((EntryProposal) proposal).blocked().forEach(each -> each.tried(served.contains(each)));
      ((EntryProposal) proposal).followUps().forEach(Runnable::run);
    }
  }

  /**
   * Whether the blocking command in a batch would do something now.
   *
   * @param isFirst whether its client has just sent it
   */
  public boolean isReady(CommandBatch blocked, boolean isFirst) {
    if (!state.isInitialized()) {
      return false;
    }
    boolean[] isReady = {false};
    lookAt(
        blocked,
        (args, keyspace, reply) ->
            isReady[0] =
                BlockedRetry.isReady(
                    blocked.spec(0), args, keyspace.databases().selected(), keyspace, isFirst));
    return isReady[0];
  }

  /** Runs something on the present state with the arguments of a blocking command. */
  private void lookAt(CommandBatch blocked, KeyspaceCommand look) {
    byte[] bytes = blocked.commandBytesOf(0);
    int offset = blocked.sideOffset(0);
    arguments.decode(bytes, offset + EntryFormat.COMMAND_HEADER_BYTES);
    state
        .executor()
        .read(
            look,
            arguments,
            EntryFormat.database(bytes, offset),
            state.store().read(),
            new CommandContext(state.stampMillis(), 0, state.revision()),
            nobody);
  }

  /**
   * Answers a blocking read if a reply is available now, and returns null. Otherwise returns the
   * batch with which the client keeps waiting.
   *
   * @param isFirst whether its client has just sent it
   */
  public @Nullable CommandBatch readBlocked(CommandBatch blocked, boolean isFirst) {
    if (isReady(blocked, isFirst)) {
      reads.read(blocked, 0, false);
      replies.flush();
      return null;
    }
    if (!isFirst || !state.isInitialized()) {
      return blocked;
    }
    CommandBatch[] begun = {blocked};
    lookAt(
        blocked,
        (args, keyspace, reply) -> {
          BlockingRequest asked = requireNonNull(blocked.spec(0).blocking()).read(args);
          if (asked != null && asked.beginning() != null) {
            begun[0] = blocked.withRead(asked.beginning().resolve(args, keyspace));
          }
        });
    return begun[0];
  }

  @Override
  public boolean isUnburdened() {
    return !state.store().isFull() && !waitingReads.isTimeWanted() && !reads.hasLateReads();
  }

  /** Blocks until the running checkpoint has made room. */
  private void awaitRoom() {
    VersionedStore store = state.store();
    store.refresh(); // A checkpoint that has ended frees its overlay, and the next one may begin.
    if (!store.isFull()) {
      return;
    }
    long began = System.nanoTime();
    while (store.isFull()) {
      LockSupport.parkNanos(ROOM_CHECK_NANOS);
      if (!store.isFull()) {
        store.refresh();
      }
    }
    counters.onCheckpointWait(System.nanoTime() - began);
  }

  /** The oldest moment that could be read at the last {@link #sample}. Any thread. */
  public HorizonPoint horizon() {
    return horizon;
  }

  /** The history settings after the last entry. Any thread. */
  public HistorySettings historySettings() {
    return historySettings;
  }

  private void countKeys() {
    sizes = state.isInitialized() ? KeyspaceSizes.of(state.reading(), sizes) : List.of();
  }

  /** Updates {@link #averageTtlMillis} and {@link #horizon}. Called regularly. */
  public void sample() {
    VersionedStore store = state.store();
    store.refresh();
    Past past = store.past();
    horizon =
        new HorizonPoint(
            past.horizon(),
            past.stampOf(past.horizon()),
            past.writtenBytes(store.applied().revision()) - past.writtenBytes(past.horizon()));
    if (!state.isInitialized()) {
      return;
    }
    Keyspace keyspace = state.reading();
    long nowMillis = Math.max(state.stampMillis(), clockMillis.getAsLong());
    Map<Integer, Long> averages = new HashMap<>();
    for (KeyspaceSizes each : sizes) {
      averages.put(each.database(), ttlSampler.sample(keyspace, each.database(), nowMillis));
    }
    averageTtls = Map.copyOf(averages);
  }

  private void applyCommands(LogEntry entry, @Nullable EntryProposal proposal) {
    byte[] payload = entry.payload();
    EntryFormat.requireIntact(payload);
    long stampMillis = state.moveTo(EntryFormat.stampMillis(payload));
    long seed = EntryFormat.seed(payload);
    raiseVersion(EntryFormat.version(payload));
    if (!state.isInitialized()) {
      initialize(seed);
    } else if (EntryFormat.renewsIncarnation(payload)) {
      renewIncarnation(seed);
    }
    Keyspace keyspace = state.keyspace();
    long expiredBefore = keyspace.writer().expiredKeyCount();
    long expiredFieldsBefore = keyspace.writer().expiredFieldCount();
    int offset = EntryFormat.HEADER_BYTES;
    if (EntryFormat.setsBudget(payload)) {
      setBudget(EntryFormat.budgetBytes(payload));
      offset += Long.BYTES;
    }
    retry.beginEntry();
    if (proposal == null) {
      int count = EntryFormat.commandCount(payload);
      for (int i = 0; i < count; i++) {
        offset = write(payload, offset, seed, nobody);
      }
    } else {
      writeCount = 0;
      served.clear();
      offset = tryBlocked(proposal, payload, offset, seed);
      for (CommandBatch batch : proposal.batches()) {
        offset = applyBatch(proposal, batch, payload, offset, seed);
      }
    }
    if (offset != payload.length) {
      throw new MalformedException(
          "entry " + entry + ": commands end at " + offset + " (expected: " + payload.length + ")");
    }
    boolean isSweep = EntryFormat.isSweep(payload);
    boolean usedAllItems = isSweep && sweepExpired(seed) == SWEEP_ITEMS;
    counters.onExpired(
        keyspace.writer().expiredKeyCount() - expiredBefore,
        keyspace.writer().expiredFieldCount() - expiredFieldsBefore);
    historySettings = retention.settings();
    boolean isForgetful = historySettings.isOff();
    if (isSweep || isForgetful) {
      retention.apply(stampMillis);
    }
    // Counts and cleaning at the end of an entry get a revision of their own.
    WriteTxn txn = state.store().write(state.nextRevision());
    if (isSweep) {
      Jobs.sweep(txn, stampMillis);
    }
    keyspace.endEntry(txn, isSweep ? SWEEP_ENTRY_ROWS : SWEEP_ROWS, forgotten());
    txn.commit();
    txn.close();
    if (isForgetful) {
      retention.apply(stampMillis);
    }
    if (isSweep) {
      isSweepUnfinished = usedAllItems || hasDead();
    }
  }

  private void setBudget(long bytes) {
    WriteTxn txn = state.store().write(state.nextRevision());
    state.keyspace().meter().writeBudget(txn, bytes);
    txn.commit();
    txn.close();
    applied.setBudgetBytes(bytes);
    logger.info("command budget set budgetMb={}", bytes >> 20);
  }

  private void raiseVersion(int version) {
    if (version > state.store().rules()) {
      state.store().takeRules(version);
      applied.setClusterVersion(version);
      logger.info("cluster version raised clusterVersion={}", version);
    }
  }

  /**
   * Creates the state. The seed of the cluster's first entry determines the secret with which keys
   * are hashed.
   */
  private void initialize(long seed) {
    SplitMix64 random = new SplitMix64(seed);
    byte[] secret =
        ByteBuffer.allocate(SECRET_BYTES)
            .putLong(random.nextLong())
            .putLong(random.nextLong())
            .array();
    WriteTxn txn = state.store().write(state.nextRevision());
    Keyspace.initialize(txn, secret, Keyspace.DEFAULT_DATABASES);
    txn.commit();
    txn.close();
    state.loadKeyspace();
    applied.setIncarnation(state.keyspace().incarnation());
  }

  /** After a recovery, later revisions may differ from those that the lost cluster had. */
  private void renewIncarnation(long seed) {
    WriteTxn txn = state.store().write(state.nextRevision());
    state.keyspace().writeNewIncarnation(txn, seed);
    txn.commit();
    txn.close();
    state.loadKeyspace();
    applied.setIncarnation(state.keyspace().incarnation());
  }

  private int sweepExpired(long seed) {
    long revision = state.nextRevision();
    Keyspace keyspace = state.keyspace();
    keyspace.begin(
        state.store().write(revision, RevisionCauses.EXPIRED),
        new CommandContext(state.stampMillis(), seed, revision));
    int swept = new ExpirySweep(keyspace).run(SWEEP_ITEMS);
    keyspace.commit();
    return swept;
  }

  /**
   * Whether an entry would have something to sweep: rows of deleted values that the horizon has
   * passed, keys or fields that have expired by the clock, abandoned jobs, or versions that are
   * older than the retention.
   */
  public boolean wantsSweep() {
    long now = clockMillis.getAsLong();
    return state.isInitialized()
        && (hasDead()
            || state.reading().databases().nextExpiry() <= now
            || Jobs.hasAbandoned(state.store().read(), now)
            || retention.wantsEntry(now));
  }

  private boolean hasDead() {
    return state.reading().hasDead(forgotten());
  }

  /** No readable moment contains a value that was deleted before this revision. */
  private long forgotten() {
    return state.store().past().horizon() + 1;
  }

  /** Whether the last sweep has left work for another one. Any thread. */
  public boolean isSweepUnfinished() {
    return isSweepUnfinished;
  }

  private int applyBatch(
      EntryProposal proposal, CommandBatch batch, byte[] payload, int start, long seed) {
    int offset = start;
    for (int i = 0; i < batch.count(); i++) {
      if (!batch.isWrite(i)) {
        if (batch.isRead(i)) {
          reads.read(batch, i, false);
        } else {
          replies.ready(batch, i);
        }
      } else {
        reads.beforeWriteOf(batch.client(i));
        long begin = System.nanoTime();
        ReplySink reply = replies.begin(batch, i);
        offset = write(payload, offset, seed, reply);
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
      ReplySink reply = replies.begin(blocked.batch(), 0);
      offset = write(payload, offset, seed, reply);
      if (retry.isDone()) {
        replies.endWaiting(blocked.batch(), 0);
        served.add(blocked);
      } else {
        replies.cancel();
      }
    }
    return offset;
  }

  private int write(byte[] payload, int offset, long seed, ReplySink reply) {
    int id = EntryFormat.commandId(payload, offset);
    int end = arguments.decode(payload, offset + EntryFormat.COMMAND_HEADER_BYTES);
    CommandSpec spec = table.byId(id);
    if (spec == null) {
      throw new MalformedException("command id " + id + " is unknown to this version");
    }
    boolean isRetry = BlockedRetry.is(spec);
    ReplySink sink = isRetry && reply == nobody ? waitOutcomes.replyTo(arguments, nobody) : reply;
    long revision = state.nextRevision();
    state
        .executor()
        .write(
            isRetry ? retry::run : spec.keyspaceCommand(),
            arguments,
            EntryFormat.database(payload, offset),
            state.store().write(revision, spec.id()),
            new CommandContext(state.stampMillis(), seed, revision),
            sink);
    if (isRetry) {
      waitOutcomes.onTried(arguments, retry.isDone(), sink);
    }
    followFlags();
    reads.forgetPast();
    return end;
  }

  // ---- Reads ----

  /** Runs a batch of reads at a moment that is known to be linearizable. */
  public void executeReads(CommandBatch batch) {
    waitingReads.execute(batch, false);
    replies.flush();
  }

  /** Like {@link #executeReads}, but on a follower. */
  public void executeReadsAtFollower(CommandBatch batch) {
    waitingReads.execute(batch, true);
    replies.flush();
  }

  /** Answers a batch of reads without running it, after the reads that were already waiting. */
  public void refuseReads(CommandBatch batch, Runnable refusal) {
    waitingReads.refuse(batch, refusal);
  }

  /** Runs a batch of reads on this node's state, even if that is out of date. */
  public void executeStale(CommandBatch batch) {
    for (int i = 0; i < batch.count(); i++) {
      if (batch.isRead(i)) {
        reads.read(batch, i, true);
      } else {
        replies.ready(batch, i);
      }
    }
    replies.flush();
  }

  /** Whether reads wait for an entry that moves the log's time forward. Any thread. */
  public boolean isTimeWanted() {
    return waitingReads.isTimeWanted();
  }

  /**
   * Takes the next waiting batch, to be answered with an error because the time could not be moved.
   * Called until the queue is empty.
   */
  public @Nullable CommandBatch pollWaiting() {
    return waitingReads.poll();
  }

  /** The number of operations in the first waiting batch that are already answered. */
  public int answeredOfFirstWaiting() {
    return waitingReads.answeredOfFirst();
  }
}
