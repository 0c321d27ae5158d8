package heartwood.server.replication.apply;

import heartwood.engine.cache.Eviction;
import heartwood.engine.command.RevisionCauses;
import heartwood.engine.command.once.OnceTokens;
import heartwood.engine.history.DiskLimit;
import heartwood.engine.history.Pins;
import heartwood.engine.keyspace.CommandContext;
import heartwood.engine.keyspace.ExpirySweep;
import heartwood.engine.keyspace.GarbageQueue;
import heartwood.engine.keyspace.GarbageSize;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.job.Jobs;
import heartwood.engine.keyspace.settings.HistorySettings;
import heartwood.engine.keyspace.usage.Orphan;
import heartwood.engine.search.index.Backfill;
import heartwood.engine.version.Feature;
import heartwood.server.replication.CurrentState;
import heartwood.storage.Past;
import heartwood.storage.ReadTxn;
import heartwood.storage.WriteTxn;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Cleans up at the end of each entry: removes expired keys and the rows of deleted values, and
 * moves the horizon.
 *
 * <p>The leader logs one sweep entry at a time, and many writes may come between two of them. So an
 * entry also cleans up in proportion to what it has stored. Otherwise heavy writes could leave more
 * behind than the sweeps remove, until the disk is full.
 *
 * <p>Confined to the apply thread, except for the methods that say "any thread".
 *
 * <p>To save an fsync, a sweep waits up to a second for a write whose entry can carry it, unless a
 * client uses keyspace notifications, tracking or the change feed. Below 4 GB of free space, sweeps
 * also force checkpoints.
 */
public final class Sweeper {
  private static final Logger logger = LoggerFactory.getLogger(Sweeper.class);

  /** The rows of deleted values that any entry may remove. */
  private static final int SWEEP_ROWS = 256;

  /** The rows of deleted values that a sweep entry may remove. */
  private static final int SWEEP_ENTRY_ROWS = 2048;

  /** The rows of deleted values that a sweep entry may measure. */
  private static final int MEASURED_ROWS = 4096;

  /** The most expired keys and fields that one revision removes. */
  private static final int SWEEP_ITEMS = 1000;

  /** How many items an entry may remove for each key or element that it has stored. */
  private static final int SHARE_PER_ITEM = 2;

  /**
   * An entry that stores fewer items does no cleanup in proportion, because sweep entries keep up
   * with it.
   */
  private static final int MIN_STORED_ITEMS = 8;

  /** The most items that one entry removes in proportion to what it has stored. */
  private static final int MAX_SHARE = 64 * SWEEP_ITEMS;

  /**
   * Converts a step budget into the rows of one backfill slice. The default budget gives 8,192
   * rows, which is about 700 small documents.
   */
  private static final int BUDGET_STEPS_A_BACKFILL_ROW = 2048;

  /**
   * The least history that a small disk makes the store expect. Less would cause a checkpoint after
   * very few writes.
   */
  private static final long MIN_EXPECTED_BYTES = 32 << 20;

  private final CurrentState state;
  private final LongSupplier clockMillis;
  private Retention retention;
  private volatile HistorySettings historySettings = HistorySettings.DEFAULT;
  private volatile boolean isSweepUnfinished;

  /**
   * The {@link DiskLimit} at the last sweep. It affects only the size of this node's runs of
   * history.
   */
  private long diskSpanBytes;

  /** The quota, and the disk's last measured target. They too affect only the size of the runs. */
  private long quotaBytes = Long.MAX_VALUE;

  private long diskTargetBytes = Long.MAX_VALUE;

  /**
   * The last horizon at which no author was unused, or -1. The check need not be repeated until the
   * horizon moves.
   */
  private long horizonOfAuthors = -1;

  private long sweepCount;
  private long sweptBytes;
  private long releasedBytes;

  Sweeper(CurrentState state, LongSupplier clockMillis) {
    this.state = state;
    this.clockMillis = clockMillis;
    retention = new Retention(state.store());
  }

  void onLoaded() {
    retention = new Retention(state.store());
    diskSpanBytes = retention.diskSpanBytes();

    follow(retention.settings());
    isSweepUnfinished = false;
    horizonOfAuthors = -1;
  }

  private void follow(HistorySettings settings) {
    historySettings = settings;
    // Runs are dropped whole, and a merge copies them. Both must fit into the disk's margin,
    // and into the quota's.
    long spanBytes = diskSpanBytes == Long.MAX_VALUE ? diskTargetBytes : diskSpanBytes;
    long bytes = Math.min(Math.max(MIN_EXPECTED_BYTES, spanBytes / 4), quotaBytes / 4);
    state
        .store()
        .expectHistory(settings.isOff() ? 0 : Math.min(settings.maxBytes(), Math.max(1, bytes)));
  }

  /** Takes max-data-bytes, or 0 for no quota. It sizes the runs from the next entry on. */
  void expectQuota(long quota) {
    quotaBytes = quota > 0 ? quota : Long.MAX_VALUE;
  }

  /** Sizes the runs for the disk that was measured. */
  void expectDisk(long diskTarget) {
    diskTargetBytes = diskTarget;
    follow(historySettings);
  }

  Retention retention() {
    return retention;
  }

  /**
   * @param isSweep whether the leader logged the entry for a sweep, which removes more
   * @param storedItems how many keys and elements the entry has stored
   * @param lastRevision nothing expires in a later revision; for a restore to that revision
   */
  void endEntry(boolean isSweep, long storedItems, long seed, long lastRevision) {
    long timestampMillis = state.stampMillis();
    long deletedBefore = state.store().deletedBytes();
    boolean usedAllItems = isSweep && sweepExpired(SWEEP_ITEMS, seed) == SWEEP_ITEMS;
    int share = shareOf(storedItems);
    for (int left = share; left > 0 && state.revision() < lastRevision; left -= SWEEP_ITEMS) {
      if (!hasExpired(timestampMillis)) {
        break;
      }
      sweepExpired(Math.min(left, SWEEP_ITEMS), seed);
    }
    follow(retention.settings());
    boolean isHistoryOff = historySettings.isOff();
    if (isSweep || isHistoryOff) {
      retention.apply(timestampMillis);
    }
    // Counts and cleaning at the end of an entry get a revision of their own.
    WriteTxn txn = state.store().write(state.nextRevision());
    if (isSweep) {
      diskSpanBytes = DiskLimit.read(txn).spanBytes();

      Jobs.sweep(txn, timestampMillis);
      OnceTokens.sweep(txn, timestampMillis, state.keyspace());
      state.keyspace().history().authors().sweep(txn, state.store().past(), SWEEP_ENTRY_ROWS);
    }
    int rows = Math.max(share, isSweep ? SWEEP_ENTRY_ROWS : SWEEP_ROWS);
    releasedBytes += state.lifecycle().endEntry(txn, rows, forgotten());
    measureGarbage(txn, isSweep ? MEASURED_ROWS : rows, isSweep || share > 0);
    txn.commit();
    txn.close();
    if (isHistoryOff) {
      retention.apply(timestampMillis);
    }
    if (isSweep) {
      sweepCount++;
      sweptBytes += state.store().deletedBytes() - deletedBefore;
      isSweepUnfinished =
          usedAllItems
              || wantsBackfill()
              || hasDead()
              || hasUnusedAuthors()
              || hasExpiredTokens(timestampMillis);
    }
  }

  /**
   * Adds up the sizes of deleted values. A small entry does so only if it has deleted something,
   * and does not continue a large value, so that its clients do not wait for pages on disk.
   */
  private void measureGarbage(WriteTxn txn, int rows, boolean isLargeEntry) {
    boolean hasDeleted = state.keyspace().writer().rows().takeNewGarbage();
    if (isMeasuring() && (isLargeEntry || hasDeleted)) {
      GarbageSize garbage = new GarbageSize(txn);
      if (isLargeEntry || !garbage.isInsideItem()) {
        garbage.measure(rows, forgotten());
      }
    }
  }

  private boolean isMeasuring() {
    return state.keyspace().has(Feature.MEASURED_HISTORY) && !historySettings.isOff();
  }

  /**
   * The factor that this node would log as the leader; null if the current one should stay.
   *
   * @param mayRise whether the disk has space for more history
   */
  public @Nullable HistoryFactor wantedFactor(boolean mayRise) {
    long maxBytes = historySettings.maxBytes();
    if (!state.isInitialized() || !isMeasuring() || maxBytes == 0) {
      return null;
    }
    HistoryFactor present = HistoryFactor.read(state.store().read());
    HistoryFactor wanted = present.adjusted(state.store(), maxBytes, mayRise, hasDead());
    return wanted.equals(present) ? null : wanted;
  }

  void setFactor(HistoryFactor factor) {
    write(factor::write);
  }

  void setDiskLimit(DiskLimit limit) {
    if (limit.equals(DiskLimit.FULL)) {
      if (retention.isOnlyHeldByUndo()) { // The undo may have gone on since the leader chose this.
        logger.warn(
            "a full disk has ended the hold of an unfinished undo, its history may be dropped name={}",
            Pins.holds(state.store().read(), state.store().applied().stamp()).get(0).name());
        write(txn -> Pins.removeOldestHolds(txn, state.store().applied().stamp()));
      }
    } else if (!DiskLimit.read(state.store().read()).isForbidden()) {
      // An operator's setting may have been logged after the leader chose this limit.
      if (limit.isCut()) {
        retention.cut(limit.cutRevision());
      } else {
        write(limit::write);
      }
    }
  }

  private void write(Consumer<WriteTxn> change) {
    WriteTxn txn = state.store().write(state.nextRevision());
    change.accept(txn);
    txn.commit();
    txn.close();
  }

  /** Does a slice of a backfill, for a sweep entry that has a step budget. */
  void backfill(long budgetSteps, long seed) {
    long revision = state.nextRevision();
    Keyspace keyspace = state.keyspace();
    state
        .lifecycle()
        .begin(
            state.store().write(revision), new CommandContext(state.stampMillis(), seed, revision));
    new Backfill(keyspace).run(budgetSteps / BUDGET_STEPS_A_BACKFILL_ROW);
    state.lifecycle().commit();
  }

  /** Whether an index waits for a slice of its backfill. */
  public boolean wantsBackfill() {
    return state.isInitialized() && new Backfill(state.keyspace()).isDue();
  }

  private int shareOf(long storedItems) {
    return storedItems >= MIN_STORED_ITEMS && state.keyspace().has(Feature.PROPORTIONAL_SWEEP)
        ? (int) Math.min(MAX_SHARE, SHARE_PER_ITEM * storedItems)
        : 0;
  }

  /** Deletes the cache keys that an eviction entry lists, and returns how many it has evicted. */
  long evict(ByteBuffer victims, long seed) {
    Keyspace keyspace = begin(RevisionCauses.EVICTED, seed);
    Eviction eviction = new Eviction(keyspace);
    eviction.run(victims);
    sweptBytes += eviction.rowBytes();
    state.lifecycle().commit();
    return eviction.evictedCount();
  }

  private Keyspace begin(int cause, long seed) {
    long revision = state.nextRevision();
    Keyspace keyspace = state.keyspace();
    state
        .lifecycle()
        .begin(
            state.store().write(revision, cause),
            new CommandContext(state.stampMillis(), seed, revision));
    return keyspace;
  }

  private int sweepExpired(int items, long seed) {
    Keyspace keyspace = begin(RevisionCauses.EXPIRED, seed);
    ExpirySweep sweep = new ExpirySweep(keyspace);
    int swept = sweep.run(items);
    sweptBytes += sweep.rowBytes();
    state.lifecycle().commit();
    return swept;
  }

  /**
   * Whether an entry would have something to sweep: rows of deleted values or authors that the
   * horizon has passed, keys or fields that have expired by the clock, abandoned jobs, expired
   * tokens, versions that are older than the retention, or deleted values to measure.
   */
  public boolean wantsSweep() {
    long now = clockMillis.getAsLong();
    return state.isInitialized()
        && (hasDead()
            || hasUnusedAuthors()
            || hasExpired(now)
            || Jobs.hasAbandoned(state.store().read(), now)
            || hasExpiredTokens(now)
            || retention.wantsEntry(now)
            || hasUnmeasured());
  }

  private boolean hasExpiredTokens(long millis) {
    return OnceTokens.hasExpired(state.store().read(), millis, state.keyspace().clock().offset());
  }

  /** How long an idle leader may log nothing; 0 if there is no history or pin to age. */
  public long maxSilenceMillis() {
    ReadTxn txn = state.store().read();
    boolean mayAge = retention.keptBytes() > 0 || !Pins.all(txn, state.stampMillis()).isEmpty();
    return mayAge ? ClockChecks.silenceMillis(txn, state.stampMillis()) : 0;
  }

  private boolean hasUnmeasured() {
    return isMeasuring() && !GarbageSize.isComplete(state.store().read(), forgotten());
  }

  /** Whether there is work that may take many sweeps. */
  public boolean hasBacklog() {
    return isSweepUnfinished || hasUnmeasured();
  }

  /** How many sweeps this process has applied. */
  public long sweepCount() {
    return sweepCount;
  }

  /** The approximate size of the rows that this process's sweeps and evictions have removed. */
  public long sweptBytes() {
    return sweptBytes;
  }

  /** How much the sweeps of this process have taken out of the {@link GarbageSize}. */
  long releasedBytes() {
    return releasedBytes;
  }

  /** Whether keys or fields have expired by the clock. */
  boolean hasExpired() {
    return hasExpired(Math.max(state.stampMillis(), clockMillis.getAsLong()));
  }

  /** Whether any key or field expires within this many milliseconds from now. */
  public boolean expiresWithin(long millis) {
    return state.isInitialized() && hasExpired(clockMillis.getAsLong() + millis);
  }

  private boolean hasExpired(long millis) {
    return !state.keyspace().participants().importMode().isOn()
        && state.reading().databases().nextExpiry() <= millis;
  }

  /**
   * Whether all rows of purged values are removed, and all rows of values that were deleted up to a
   * revision.
   */
  public boolean hasSwept(long horizon) {
    return GarbageQueue.isEmpty(state.reading().reads(), horizon + 1);
  }

  /** See {@link Orphan#isPurged}. */
  public boolean isPurged(Orphan orphan, long searchedRevision) {
    return orphan.isPurged(state.reading(), searchedRevision);
  }

  /** Whether a job that began up to a revision is unfinished. It may hold a copy of a value. */
  public boolean hasJobsUpTo(long revision) {
    return Jobs.existUpTo(state.store().read(), revision);
  }

  private boolean hasDead() {
    return !GarbageQueue.isEmpty(state.reading().reads(), forgotten());
  }

  private boolean hasUnusedAuthors() {
    Past past = state.store().past();
    if (past.horizon() != horizonOfAuthors
        && state.keyspace().history().authors().hasUnused(past)) {
      return true;
    }
    horizonOfAuthors = past.horizon();
    return false;
  }

  /**
   * The first revision after the horizon. A value that was deleted before it is in no readable
   * moment, so its rows may be removed.
   */
  private long forgotten() {
    return state.store().past().horizon() + 1;
  }

  /** Whether the last sweep has left work for another one. Any thread. */
  public boolean isSweepUnfinished() {
    return isSweepUnfinished;
  }

  /** The history settings after the last entry. Any thread. */
  public HistorySettings historySettings() {
    return historySettings;
  }
}
