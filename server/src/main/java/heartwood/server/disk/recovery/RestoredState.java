package heartwood.server.disk.recovery;

import heartwood.engine.command.Moment;
import heartwood.engine.command.Timeline;
import heartwood.engine.keyspace.CommandContext;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.KeyspaceLifecycle;
import heartwood.engine.keyspace.RevisionGaps;
import heartwood.engine.keyspace.limit.HeapTooSmallException;
import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.engine.types.DataTypes;
import heartwood.raft.log.HardState;
import heartwood.raft.log.LogBatch;
import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.server.config.LiveConfig;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.disk.directory.NodeFile;
import heartwood.server.disk.directory.OfflineEntries;
import heartwood.server.disk.directory.UnusableDirectoryException;
import heartwood.server.replication.EntryFormat;
import heartwood.server.replication.apply.FailedEntry;
import heartwood.server.replication.apply.Replay;
import heartwood.server.report.CommandObserver;
import heartwood.server.report.SlowLog;
import heartwood.storage.Applied;
import heartwood.storage.lmdb.LmdbLogStore;
import heartwood.storage.lmdb.LmdbTables;
import heartwood.storage.version.VersionedStore;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A state outside a node, while the log is replayed on it up to a moment. Confined to one thread.
 *
 * <p>Old entries replay by their own rules. Each method that changes the state in another way first
 * raises its cluster version, by the {@link OfflineEntries}.
 */
public final class RestoredState {
  /**
   * The moment that the state has.
   *
   * @param expiredKeys keys of that moment that a rewind has found expired, and left out
   * @param omissions what else it has left out, in lines for the user
   */
  record Settled(Timeline.Point moment, long expiredKeys, List<String> omissions) {}

  private static final long GROWTH_STEP_BYTES = 256 << 10;

  /** A running cluster with history logs an entry at least twice in this time. */
  private static final long LONG_SILENCE_MILLIS = TimeUnit.MINUTES.toMillis(10);

  private final ServerConfig config;
  private final VersionedStore store;
  private final Replay replay;
  private final Moment moment;
  private final SkippedEntries skipped;
  private final MovedCuts cuts;
  private final long baseIndex;
  private final long lastRevision;
  private final long lastMillis;
  private boolean hasPassedTime;

  /** The stamp of the entry before which the replay has reached its time; otherwise 0. */
  private long nextStampMillis;

  private LongConsumer onGrowth = bytes -> {};
  private long reportedBytes;

  /** Whether the backup's state is later than the moment. */
  private final boolean beginsTooLate;

  /**
   * @param config of the node that will run the state
   * @param tables owned by this object from now on
   * @param moment a revision, a time, or now for the end of the log
   */
  RestoredState(ServerConfig config, LmdbTables tables, Moment moment, Set<Long> skippedIndexes) {
    this.config = config;
    long overlayBytes =
        Math.min(VersionedStore.DEFAULT_OVERLAY_BYTES, MemoryBounds.MAX_OVERLAY_BYTES);
    try {
      store =
          VersionedStore.open(
              tables, KeyspaceLifecycle.rowKinds(), overlayBytes, () -> Long.MAX_VALUE);
    } catch (RuntimeException e) {
      tables.close();
      throw e;
    }
    SlowLog unused = new SlowLog(new LiveConfig(ServerConfig.defaults(), null), Clock.systemUTC());
    replay = new Replay(store, ReplayCommands.table(), new CommandObserver(unused));
    this.moment = moment;
    skipped = new SkippedEntries(skippedIndexes);
    cuts = new MovedCuts(skippedIndexes);
    baseIndex = store.applied().index();
    lastRevision = moment instanceof Moment.Revision asked ? asked.revision() : Long.MAX_VALUE;
    lastMillis = moment instanceof Moment.Time time ? time.millis() : Long.MAX_VALUE;
    hasPassedTime = store.applied().stamp() > lastMillis;
    beginsTooLate = hasPassedTime || store.applied().revision() > lastRevision;
  }

  public Applied applied() {
    return store.applied();
  }

  /**
   * @param listener gets an estimate of the bytes that the disk must still take, whenever that has
   *     changed much. It may throw, which ends the replay or the rewind
   */
  public void reportGrowthTo(LongConsumer listener) {
    onGrowth = listener;
  }

  private void maybeReportGrowth() {
    long bytes = store.overlayBytes();
    if (Math.abs(bytes - reportedBytes) >= GROWTH_STEP_BYTES) {
      reportedBytes = bytes;
      onGrowth.accept(bytes);
    }
  }

  /** Whether the moment is reached, so that later entries are not needed. */
  private boolean hasReachedMoment() {
    return hasPassedTime || applied().revision() >= lastRevision;
  }

  /**
   * Applies as much of an entry as lies before the moment. Ignores an entry that the state has.
   *
   * @throws UnusableDirectoryException if entries are missing before it, or it cannot be applied
   */
  public void apply(LogEntry entry) {
    long nextIndex = applied().index() + 1;
    if (entry.index() < nextIndex || hasReachedMoment()) {
      return;
    }
    if (entry.index() > nextIndex) {
      throw new UnusableDirectoryException(
          "entries " + nextIndex + " to " + (entry.index() - 1) + " are missing");
    }
    LogEntry kept = skipped.filter(entry);
    try {
      applyUnlessLater(kept);
    } catch (RuntimeException | StackOverflowError | AssertionError e) {
      FailedEntry failed = replay.failedEntry();
      if (failed == null || e instanceof HeapTooSmallException) {
        throw e;
      }
      throw new UnusableDirectoryException(
          String.format(
              "entry %d cannot be applied (command: %s): %s. To go on without it, use --skip-entry %d.",
              failed.index(), failed.command(), failed.reason(), failed.index()),
          e);
    }
    maybeReportGrowth();
  }

  private void applyUnlessLater(LogEntry entry) {
    if (entry.kind() == EntryKind.COMMANDS) {
      EntryFormat.requireIntact(entry.payload());
      long stampMillis = EntryFormat.stampMillis(entry.payload());
      hasPassedTime = stampMillis > lastMillis;
      nextStampMillis = hasPassedTime ? stampMillis : 0;
    }
    if (!hasPassedTime) {
      replay.apply(entry, lastRevision);
      cuts.onApplied(entry, replay.isCut());
    }
  }

  /**
   * Says how the state differs from what the node had after an entry. Null if it does not, or if
   * the replay has ended earlier, began later, or has skipped an entry.
   */
  public @Nullable String differenceFrom(long index, long revision, long digest) {
    Applied applied = applied();
    if (hasSkipped()
        || applied.index() > index
        || (hasReachedMoment() && applied.index() < index)
        || revision > lastRevision
        || (applied.index() == index
            && applied.revision() == revision
            && applied.digest() == digest)) {
      return null;
    }
    return String.format(
        "the replay gave entry %d, revision %d, digest %016x (expected: %d, %d, %016x)",
        applied.index(), applied.revision(), applied.digest(), index, revision, digest);
  }

  /** Whether an entry was left out, so that the digests of the source no longer apply. */
  public boolean hasSkipped() {
    return skipped.hasSkipped();
  }

  SkippedEntries skipped() {
    return skipped;
  }

  /** What was left out, and what that may have changed, in lines for the user. */
  List<String> skipReport() {
    return Stream.concat(skipped.lines().stream(), cuts.lines().stream()).toList();
  }

  Replay replay() {
    return replay;
  }

  boolean endsAtTime() {
    return moment instanceof Moment.Time;
  }

  boolean beginsTooLate() {
    return beginsTooLate;
  }

  /**
   * Ends the replay, or rewinds the keys if the backup begins after the moment.
   *
   * @param beginCluster runs before a rewind, whose writes must not take the revisions of lost ones
   */
  Settled settle(boolean mayMissKeys, Runnable beginCluster) {
    skipped.requireAllFound(baseIndex, applied().index());
    if (!beginsTooLate) {
      requireOutsideGaps();
      long revision = Math.min(applied().revision(), lastRevision);
      Timeline.Point end = new Timeline.Point(revision, applied().stamp());
      beginCluster.run();
      return new Settled(end, 0, List.of());
    }
    StateRewind rewind = new StateRewind(store, moment, mayMissKeys);
    beginCluster.run();
    raise();
    long expiredKeys = rewind.run(this::maybeReportGrowth);
    replay.reload();
    return new Settled(rewind.point(), expiredKeys, rewind.omissions());
  }

  /**
   * Refuses a moment that lies within a jump of the log's timestamps to a future date. The cluster
   * may have taken writes at that moment, but they have later timestamps, so the replay omits them.
   */
  void requireOutsideJump(long nowMillis) {
    Applied last = applied();
    if (nextStampMillis - nowMillis > LONG_SILENCE_MILLIS
        && lastMillis <= nowMillis
        && lastMillis - last.stamp() > LONG_SILENCE_MILLIS) {
      throw new UnusableDirectoryException(
          String.format(
              "log time has skipped that moment: it jumped from %s to %s. For the data before the jump, use --at @%d. For later data, give a revision, or a time as history shows it.",
              Timeline.iso(last.stamp()), Timeline.iso(nextStampMillis), last.revision()));
    }
  }

  /** Refuses a revision that a recovery has skipped. The replay would stop at a later one. */
  private void requireOutsideGaps() {
    RevisionGaps.Gap gap = keyspaceAt(store, 0).history().gaps().around(lastRevision);
    if (gap != null) {
      throw new UnusableDirectoryException(gap.explain(lastRevision));
    }
  }

  /** Appends an entry of the new cluster. */
  void append(long term, EntryKind kind, byte[] payload) {
    replay.apply(new LogEntry(applied().index() + 1, term, kind, payload), Long.MAX_VALUE);
  }

  VersionedStore store() {
    return store;
  }

  /** Appends the entries that renew the incarnation, and skip revisions. */
  void renewIncarnation(long term) {
    offline().newIncarnation().forEach(payload -> append(term, EntryKind.COMMANDS, payload));
  }

  /** Raises the cluster version to the oldest that a node can serve. No older entry may follow. */
  private void raise() {
    offline().raise().forEach(payload -> append(applied().term(), EntryKind.COMMANDS, payload));
  }

  private OfflineEntries offline() {
    return new OfflineEntries(config, store.rules());
  }

  /** Deletes what has expired at the state's time. */
  void sweep() {
    do {
      advanceTo(0);
    } while (replay.wantsSweep());
  }

  /** Appends one sweep entry. The state's time moves to this one, unless it is later already. */
  void advanceTo(long millis) {
    raise();
    byte[] payload = new byte[EntryFormat.HEADER_BYTES];
    EntryFormat.seal(payload, EntryFormat.SWEEP, store.rules(), millis, 0, 0);
    append(applied().term(), EntryKind.COMMANDS, payload);
  }

  /** The keys of a store, for reading at a time. At the time 0, nothing has expired. */
  static Keyspace keyspaceAt(VersionedStore store, long millis) {
    return KeyspaceLifecycle.read(
        DataTypes.ALL, store, new CommandContext(millis, 0, store.applied().revision()));
  }

  /** Writes a checkpoint, and a log that begins after it, so nodes that join get a snapshot. */
  void writeWithLog(Path folder, NodeIdentity identity) {
    store.checkpoint();
    Applied applied = applied();
    try (LmdbLogStore log =
        LmdbLogStore.create(NodeFile.LOG.in(folder), identity, NodeData.logOptions(config))) {
      log.reset(applied.index(), applied.term());
      log.write(new LogBatch(List.of(), new HardState(applied.term(), null, applied.index())));
    }
  }

  /** Writes one revision, as an entry of its own. */
  void write(Consumer<Keyspace> change) {
    raise();
    writeRevision(change);
  }

  /** Puts back rows of an old state, on which its entries are still to be replayed. */
  void putOldRows(Map<byte[], byte[]> rows) {
    writeRevision(keyspace -> rows.forEach(keyspace.writer().rows()::putRow));
  }

  private void writeRevision(Consumer<Keyspace> change) {
    Applied at = store.applied();
    long revision = at.revision() + 1;
    KeyspaceLifecycle lifecycle = new KeyspaceLifecycle(DataTypes.ALL);
    Keyspace keyspace = lifecycle.keyspace();
    lifecycle.load(store);
    lifecycle.begin(store.write(revision), new CommandContext(at.stamp(), 0, revision));
    change.accept(keyspace);
    lifecycle.commit();
    store.applied(
        new Applied(
            at.index() + 1, at.term(), revision, at.stamp(), store.digest(), at.configuration()));
    replay.reload();
  }
}
