package heartwood.storage.version;

import heartwood.storage.Applied;
import heartwood.storage.RowKinds;
import heartwood.storage.StorageException;
import heartwood.storage.Table;
import heartwood.storage.TablesReader;
import heartwood.storage.TablesWriter;
import heartwood.storage.checked.CheckedTables;
import heartwood.storage.history.ChangeList;
import heartwood.storage.history.HistoryStats;
import heartwood.storage.history.HistoryWriter;
import heartwood.storage.history.RunTables;
import heartwood.storage.history.StampList;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes all writes to the tables of a state: the slices of one sealed overlay after another, and
 * merge steps in between.
 *
 * <pre>
 *   begin(checkpoint)      the apply thread passes an overlay; the previous one must be written
 *   maybeCheckpoint(pace)  writes one slice; the last slice makes the checkpoint durable
 *   maybeMerge()           one step of a merge; never between two slices of a checkpoint
 * </pre>
 *
 * <p>After a failure the state of the tables is unknown, so the failure is permanent: {@link
 * #requireHealthy} stops the apply thread. A new process finds either the previous checkpoint or
 * this one.
 *
 * <p>The apply thread calls {@link #begin} and {@link #dropWritten}. The checkpoint thread, or the
 * simulation's driver, calls {@link #maybeCheckpoint} and {@link #maybeMerge}. Any thread may call
 * the rest.
 */
final class CheckpointDriver {
  /** The first {@link VersionedStore#rules} under which history is compressed. */
  private static final int COMPRESSED_HISTORY_RULES = 3;

  /** The first rules under which the list of changes has {@link RowKinds#shorten short} keys. */
  private static final int SHORT_KEYS_RULES = 4;

  /** The first rules under which the tables have sums. */
  private static final int SUMS_RULES = 5;

  /** The first rules under which history has larger blocks for large values. */
  private static final int WIDE_BLOCKS_RULES = 10;

  private static final long MERGE_STEP_BYTES = 1 << 20;

  /** For the simulation: small steps give it more places to crash in between. */
  private static final long STEPPED_MERGE_BYTES = 16 << 10;

  private final CheckedTables tables;
  private final FloorTable floors;
  private final HistoryWriter history;
  private final CheckpointWriter.Target target;
  private final CheckpointWriter.SliceSize sliceSize;
  private final SliceReadAhead readAhead;
  private final long stepBytes;
  private volatile BooleanSupplier isQuiet = () -> false;
  private final LongSupplier durableLogIndex;

  /** The last checkpoint passed to {@link #begin}, or null. Written by the apply thread. */
  private volatile @Nullable Checkpoint checkpoint;

  /** The checkpoint that has some slices written, or null. Checkpoint thread. */
  private @Nullable CheckpointWriter slices;

  private volatile Applied durable;

  /**
   * The size of the current rows before the checkpoint's first slice; empty between checkpoints.
   */
  private volatile OptionalLong bytesBeforeSlices = OptionalLong.empty();

  /**
   * The horizon in the tables. Merges may drop versions that died at or before it. Checkpoint
   * thread.
   */
  private long durableHorizon;

  /** Whether the format in the tables allows short keys. Checkpoint thread. */
  private boolean shortensKeys;

  private volatile boolean wantsMerge;

  /** Counts changes of the tables that the present layers see only after they are renewed. */
  private final AtomicLong tablesVersion = new AtomicLong();

  private final AtomicLong checkpointCount = new AtomicLong();

  /** Why a checkpoint or a merge has failed. Never reset. */
  private volatile @Nullable Throwable failure;

  /**
   * Rolls back a checkpoint that a crash interrupted, then reads how far the log has been applied
   * in the tables.
   */
  CheckpointDriver(
      CheckedTables tables,
      RunTables runTables,
      ChangeList changeList,
      StampList stampList,
      RowKinds kinds,
      boolean isStepped,
      LongSupplier durableLogIndex,
      Preloader preloader) {
    this.tables = tables;
    this.stepBytes = isStepped ? STEPPED_MERGE_BYTES : MERGE_STEP_BYTES;
    this.durableLogIndex = durableLogIndex;
    this.sliceSize =
        isStepped ? CheckpointWriter.SliceSize.STEPPED : CheckpointWriter.SliceSize.USUAL;
    Table current = tables.open(VersionedStore.CURRENT_TABLE);
    this.floors = new FloorTable(current, kinds);
    this.history = new HistoryWriter(tables, runTables, floors, stepBytes);
    Table meta = tables.open("meta");
    this.target =
        new CheckpointWriter.Target(
            current, meta, new UndoTable(tables), kinds, history, changeList, stampList);
    this.readAhead = new SliceReadAhead(tables, current, sliceSize.rows(), preloader);
    UnfinishedCheckpoint.rollBack(tables, target, sliceSize, preloader);
    try (TablesReader reader = tables.read()) {
      this.durable = MetaRows.applied(reader, meta);
      this.durableHorizon = MetaRows.history(reader, meta).horizon();
      onDurableRules(MetaRows.rules(reader, meta));
    }
    maybeResumeSearch();
    this.wantsMerge = hasBackgroundWork();
  }

  /**
   * Allows the newer layouts that the stored format permits, and no others. The release of that
   * format still opens the tables, for example after a refused upgrade, and it would take a newer
   * block for a plain one. The format cannot be raised in advance, because it also names the rules
   * of the replay. So even the checkpoint that records new rules is written in the old way: if a
   * crash interrupts it, the older release may have to roll it back.
   */
  private void onDurableRules(int rules) {
    if (rules >= WIDE_BLOCKS_RULES) {
      history.startWideBlocks();
    } else if (rules >= COMPRESSED_HISTORY_RULES) {
      history.startCompressing();
    }
    shortensKeys = rules >= SHORT_KEYS_RULES;
  }

  /** The last process may have left versions below urgent floors in the runs. */
  private void maybeResumeSearch() {
    try (TablesReader reader = tables.read();
        FloorWalk walk = floors.open(reader)) {
      if (walk.hasUrgent()) {
        history.searchRuns(floors);
      }
    }
  }

  /** Starts a checkpoint. The previous one must be written. */
  void begin(Checkpoint sealed) {
    checkpoint = sealed;
  }

  /** Drops the last checkpoint, which is written, so that its overlay can be freed. */
  void dropWritten() {
    checkpoint = null;
  }

  /** Whether a checkpoint is waiting to be written, and nothing has failed. */
  boolean isPending() {
    Checkpoint last = checkpoint;
    return last != null && !last.isWritten() && failure == null;
  }

  /**
   * Writes one slice of the checkpoint, or does an urgent merge step first; durable on return.
   * False if there is no checkpoint to write, or if the log is not yet durable up to its index.
   */
  boolean maybeCheckpoint(WorkThrottle pace) {
    Checkpoint next = checkpoint;
    if (next == null || next.isWritten() || durableLogIndex.getAsLong() < next.applied().index()) {
      return false;
    }
    CheckpointWriter present = slices;
    if (present == null) {
      if (history.mustMerge()) {
        return maybeMerge(); // Only one step, so that the store can close in between.
      }
      try (TablesReader reader = tables.read()) {
        bytesBeforeSlices = reader.byteCount(target.current());
      }
      present = new CheckpointWriter(next, durableHorizon, shortensKeys, target, sliceSize, pace);
      slices = present;
    }
    boolean isLast;
    try {
      isLast = writeSlice(present);
    } catch (RuntimeException | Error e) {
      failure = e;
      throw e;
    }
    if (isLast) {
      slices = null;
      present.close();
      if (present.hasRaisedUrgentFloor()) {
        history.searchRuns(floors);
      }
      finish(next);
    } else {
      tablesVersion.incrementAndGet();
    }
    return true;
  }

  private boolean writeSlice(CheckpointWriter present) {
    readAhead.beforeSlice(view -> present.nextKeys());
    try (TablesWriter writer = tables.write()) {
      boolean isLast = present.writeSlice(writer);
      if (isLast && present.checkpoint().rules() >= SUMS_RULES) {
        // This commit also stores the format, so no release that ignores the sums can follow it.
        tables.extendSums(writer, stepBytes);
      }
      writer.commit();
      return isLast;
    }
  }

  private void finish(Checkpoint written) {
    bytesBeforeSlices = OptionalLong.empty();
    durable = written.applied();
    durableHorizon = written.history().horizon();
    onDurableRules(written.rules());
    wantsMerge = hasBackgroundWork();
    tablesVersion.incrementAndGet();
    written.markWritten();
    checkpointCount.incrementAndGet();
  }

  boolean wantsMerge() {
    return (wantsMerge || history.isRewriting()) && failure == null;
  }

  void rewriteHistory() {
    history.rewriteAll();
  }

  boolean isRewritingHistory() {
    requireHealthy();
    return history.isRewriting();
  }

  /**
   * Does one short step of a merge, or else of computing the tables' first sums; durable on return.
   * False if there was nothing to do.
   */
  boolean maybeMerge() {
    if (slices != null) {
      return false;
    }
    boolean merged;
    try {
      merged = history.mergeStep(durableHorizon) || maybeExtendSums();
      wantsMerge = hasBackgroundWork();
    } catch (RuntimeException | Error e) {
      failure = e;
      throw e;
    }
    if (merged) {
      tablesVersion.incrementAndGet();
    }
    return merged;
  }

  private boolean hasBackgroundWork() {
    return history.wantsMerge() || tables.areSumsUnfinished();
  }

  private boolean maybeExtendSums() {
    if (!tables.areSumsUnfinished()) {
      return false;
    }
    try (TablesWriter writer = tables.write()) {
      tables.extendSums(writer, stepBytes);
      writer.commit();
    }
    return true;
  }

  void keepQuietWhile(BooleanSupplier condition) {
    isQuiet = condition;
  }

  /** See {@link VersionedStore#keepQuietWhile}. Any thread. */
  boolean isQuiet() {
    return isQuiet.getAsBoolean();
  }

  /** Whether merging should continue without pauses. Checkpoint thread. */
  boolean isMergeUrgent() {
    return history.isMergeUrgent();
  }

  OptionalLong bytesBeforeSlices() {
    return bytesBeforeSlices;
  }

  /** How far the log has been applied in the tables. */
  Applied durable() {
    return durable;
  }

  /** Changes whenever the tables have a new commit, to which the present layers should move. */
  long tablesVersion() {
    return tablesVersion.get();
  }

  void onTablesChanged() {
    tablesVersion.incrementAndGet();
  }

  /** How many checkpoints were written since the state was opened. */
  long checkpointCount() {
    return checkpointCount.get();
  }

  void limitMerges(long bytes) {
    history.limitMerges(bytes);
  }

  HistoryStats historyStats() {
    return history.stats();
  }

  /**
   * @throws StorageException when a checkpoint or a merge has failed
   */
  void requireHealthy() {
    Throwable cause = failure;
    if (cause != null) {
      throw new StorageException("a checkpoint has failed", cause);
    }
  }
}
