package heartwood.storage.history;

import heartwood.storage.TableCursor;
import heartwood.storage.Tables;
import heartwood.storage.TablesView;
import heartwood.storage.TablesWriter;
import heartwood.storage.checked.TableCheck;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Writes runs. The versions that died in a checkpoint are written in that checkpoint's
 * transactions. Runs are merged in separate transactions, between checkpoints.
 *
 * <p>Confined to the thread that writes, except for {@link #stats()} and {@link #limitMerges}.
 */
public final class HistoryWriter {
  /** Receives a version. The value is valid only during the call. */
  @FunctionalInterface
  public interface VersionVisitor {
    void visit(byte[] key, long born, ByteBuffer value);
  }

  /** Pages beyond this size might be evicted from the page cache before they are used. */
  private static final long MAX_READ_AHEAD_BYTES = 1L << 30;

  private final Tables tables;
  private final RunTables runTables;
  private final long mergeStepBytes;
  private RunList list;
  private BlockLayout layout = BlockLayout.PLAIN;

  // The checkpoint being written.
  private @Nullable RunWriter run;
  private int runSlot;
  private boolean isRunNoted;

  // The merge in progress. After a crash it starts again from the beginning.
  private @Nullable RunMerge merge;
  private List<Run> mergeSources = List.of();
  private int mergeSlot = -1;

  /** Whether unused tables may have rows of a merge or checkpoint that was never finished. */
  private boolean mayHaveLeftovers = true;

  private final FloorSource allFloors;

  private UrgentFloors urgentFloors = (view, key) -> null;

  /** Whether an urgent floor has risen since the merge in progress began. */
  private boolean isMergeOutdated;

  /** The ids of runs that may still contain versions below the urgent floors. */
  private final Deque<Long> unchecked = new ArrayDeque<>();

  private @Nullable FloorSearch search;

  private volatile HistoryStats stats = HistoryStats.NONE;
  private long mergedBytes;

  /** How often {@link #rewriteAll} was called, and how many of these calls are done. */
  private final AtomicLong wantedRewrites = new AtomicLong();

  private volatile long finishedRewrites;
  private long begunRewrites;

  /** The runs with a lower id wait for their rewrite. */
  private long firstRewrittenId;

  private volatile long maxMergedBytes = Long.MAX_VALUE;

  /**
   * @param allFloors says which versions merges must remove
   * @param mergeStepBytes about how much one transaction of a merge reads; unless {@link
   *     #mustMerge} holds, a checkpoint waits for one such transaction at most
   */
  public HistoryWriter(
      Tables tables, RunTables runTables, FloorSource allFloors, long mergeStepBytes) {
    this.tables = tables;
    this.allFloors = allFloors;
    this.runTables = runTables;
    this.mergeStepBytes = mergeStepBytes;
    try (TablesView view = tables.read()) {
      this.list = RunList.read(view, runTables.list());
    }
    countStats();
  }

  /**
   * Compresses the runs that begin from now on. Release 0.1.0 cannot read them, so the tables must
   * already be durable in a format that it refuses.
   */
  public void startCompressing() {
    layout = BlockLayout.COMPRESSED;
  }

  /**
   * Like {@link #startCompressing}, but with {@link BlockLayout#WIDE wide} blocks, which release
   * 0.9.0 cannot read.
   */
  public void startWideBlocks() {
    layout = BlockLayout.WIDE;
  }

  /**
   * Adds a version that died in the present checkpoint. Versions must be ordered by key, then by
   * death. The method copies the value.
   */
  public void add(TablesWriter writer, byte[] key, long born, long died, ByteBuffer value) {
    RunWriter open = run;
    if (open == null) {
      runSlot = freeSlot();
      clear(writer, runSlot); // A crash may have left rows there.
      open = new RunWriter(runTables.slot(runSlot), writer, layout, 0);
      run = open;
    }
    open.continueIn(writer);
    open.add(key, born, died, value);
  }

  /** Ends a slice: the transaction commits before the checkpoint is complete. */
  public void endSlice(TablesWriter writer) {
    RunWriter open = run;
    if (open != null) {
      open.continueIn(writer);
      open.flush();
      if (!isRunNoted) {
        UnfinishedRun.put(writer, runTables.list(), runSlot);
        isRunNoted = true;
      }
    }
  }

  /** Whether a crash has left an incomplete checkpoint. */
  public boolean hasUnfinished(TablesView view) {
    return runTables.hasUnfinished(view);
  }

  /**
   * Visits the versions of some keys in the run of a checkpoint that a crash interrupted.
   *
   * @param from the first key; empty: no bound
   * @return the key at which to continue, or null after the last one
   */
  public byte @Nullable [] forEachUnfinished(
      TablesView view, byte[] from, int maxKeys, VersionVisitor visitor) {
    int slot = UnfinishedRun.slot(view, runTables.list());
    if (slot < 0) {
      return null;
    }
    try (RunCursor versions = new RunCursor(view.cursor(runTables.slot(slot)))) {
      byte[] last = null;
      boolean on = from.length == 0 ? versions.first() : versions.seek(from, 0);
      for (int keys = 0; on; on = versions.next()) {
        BlockReader version = versions.version();
        byte[] key = version.copyOfKey();
        if (!Arrays.equals(key, last) && keys++ == maxKeys) {
          return key;
        }
        visitor.visit(key, version.born(), version.value());
        last = key;
      }
    }
    return null;
  }

  /** Throws if the run of the interrupted checkpoint lacks rows or has stale ones. */
  public void checkUnfinished(TablesView view) {
    int slot = UnfinishedRun.slot(view, runTables.list());
    new TableCheck(runTables.list()).finish(view);
    if (slot >= 0) {
      new TableCheck(runTables.slot(slot)).finish(view);
    }
  }

  /** Drops the run of the interrupted checkpoint. */
  public void forgetUnfinished(TablesWriter writer) {
    UnfinishedRun.delete(writer, runTables.list());
  }

  /**
   * Ends the history of a checkpoint. Its run becomes valid when the transaction commits. Runs
   * whose versions all died at or before the horizon are deleted.
   */
  public void endCheckpoint(TablesWriter writer, long horizon) {
    List<Run> runs = new ArrayList<>();
    for (Run each : list.runs()) {
      if (each.toRevision() > horizon) {
        runs.add(each);
      } else {
        drop(writer, each);
      }
    }
    boolean isChanged = runs.size() != list.runs().size();
    long nextId = list.nextId();
    RunWriter written = run;
    if (written != null) {
      written.continueIn(writer);
      KeyFilter filter = written.finish();
      Run added =
          new Run(
              nextId++,
              runSlot,
              0,
              written.lastDied(),
              written.versionCount(),
              written.byteCount());
      runs.add(added);
      runTables.keepFilter(added, filter);
      run = null;
      if (isRunNoted) {
        forgetUnfinished(writer);
        isRunNoted = false;
      }
      isChanged = true;
    }
    if (isChanged) {
      list = new RunList(nextId, List.copyOf(runs));
      list.write(writer, runTables.list());
      runTables.keepFilters(list);
      countStats();
    }
    if (mayHaveLeftovers) {
      clearUnusedTables(writer);
    }
  }

  private void clearUnusedTables(TablesWriter writer) {
    for (int slot = 0; slot < RunTables.SLOTS; slot++) {
      if (isFree(slot)) {
        clear(writer, slot);
      }
    }
    mayHaveLeftovers = false;
  }

  private void clear(TablesWriter writer, int slot) {
    try (TableCursor blocks = writer.cursor(runTables.slot(slot))) {
      if (blocks.first()) {
        // LMDB reads the header of each block that it frees.
        blocks.readAhead(MAX_READ_AHEAD_BYTES, 1);
      }
    }
    writer.clear(runTables.slot(slot));
  }

  private void drop(TablesWriter writer, Run dropped) {
    clear(writer, dropped.slot());
    if (mergeSources.contains(dropped)) {
      endMerge();
      mayHaveLeftovers = true;
    }
  }

  private void endMerge() {
    merge = null;
    mergeSources = List.of();
    mergeSlot = -1;
  }

  private boolean isFree(int slot) {
    return slot != mergeSlot && !list.uses(slot);
  }

  private int freeSlot() {
    for (int slot = 0; slot < RunTables.SLOTS; slot++) {
      if (isFree(slot)) {
        return slot;
      }
    }
    throw new IllegalStateException("all " + RunTables.SLOTS + " tables for runs are in use");
  }

  /** Whether there are so many runs that merging should continue without pauses. */
  public boolean isMergeUrgent() {
    return isRewriting() || isCrowded();
  }

  private boolean isCrowded() {
    return list.runs().size() >= RunPolicy.CROWDED - RunPolicy.FAN_IN;
  }

  /** Has every run rewritten without the versions below a floor or the horizon. Any thread. */
  public void rewriteAll() {
    wantedRewrites.incrementAndGet();
  }

  /** Whether a call of {@link #rewriteAll} is unfinished. Any thread. */
  public boolean isRewriting() {
    return finishedRewrites < wantedRewrites.get();
  }

  private List<Run> nextToRewrite() {
    if (begunRewrites < wantedRewrites.get()) {
      begunRewrites = wantedRewrites.get();
      firstRewrittenId = list.nextId();
    }
    List<Run> next =
        list.runs().stream().filter(each -> each.id() < firstRewrittenId).limit(1).toList();
    finishedRewrites = next.isEmpty() ? begunRewrites : finishedRewrites;
    return next;
  }

  /**
   * Whether there are so many runs that a merge step must precede the next checkpoint. Each further
   * run calls for another part of the merge, so writes do not wait for all of it at once.
   */
  public boolean mustMerge() {
    int partsDue = list.runs().size() - RunPolicy.CROWDED + 1;
    RunMerge present = merge;
    if (present == null || partsDue >= RunPolicy.FAN_IN) {
      return partsDue > 0;
    }
    long sourceBytes = mergeSources.stream().mapToLong(Run::byteCount).sum();
    return present.readBytes() < sourceBytes * partsDue / RunPolicy.FAN_IN;
  }

  /**
   * Starts a search of all runs for versions below the urgent floors, as after a purge. A run that
   * has some is rewritten without them. Call it whenever one of these floors has risen.
   */
  public void searchRuns(UrgentFloors stored) {
    urgentFloors = stored;
    isMergeOutdated = true;
    // Runs keep their turn, so that a stream of purges starves none.
    List<Long> ids = list.runs().stream().map(Run::id).toList();
    unchecked.retainAll(ids);
    unchecked.addAll(ids.stream().filter(id -> !unchecked.contains(id)).toList());
  }

  /** Asks for merged runs of at most this size, unless there are too many runs. Any thread. */
  public void limitMerges(long bytes) {
    maxMergedBytes = bytes;
  }

  /** Whether there are runs to merge, or to search for versions below the floors. */
  public boolean wantsMerge() {
    return merge != null || isSearching() || !RunPolicy.choose(list, maxMergedBytes).isEmpty();
  }

  /**
   * Does one transaction's share of a merge; durable on return. A run that must lose versions below
   * the floors is rewritten alone. False if there was nothing to do.
   */
  public boolean mergeStep(long horizon) {
    if (merge == null) {
      boolean isPurging = isRewriting() || isSearching();
      mergeSources = isPurging && !isCrowded() ? List.of() : RunPolicy.choose(list, maxMergedBytes);
      if (mergeSources.isEmpty() && isPurging) {
        mergeSources = isRewriting() ? nextToRewrite() : searchStep();
      }
      if (mergeSources.isEmpty()) {
        return isPurging;
      }
    }
    try (TablesWriter writer = tables.write()) {
      RunMerge present = merge;
      if (present == null) {
        mergeSlot = freeSlot();
        clear(writer, mergeSlot);
        present =
            new RunMerge(
                mergeSources.stream().map(source -> runTables.slot(source.slot())).toList(),
                new RunWriter(runTables.slot(mergeSlot), writer, layout, maxMergedKeys(writer)),
                horizon,
                allFloors);
        merge = present;
        isMergeOutdated = false;
      }
      long before = present.target().byteCount();
      boolean isDone = present.step(writer, mergeStepBytes);
      RunList merged = isDone ? replaceSources(writer, present.target()) : list;
      mergedBytes += present.target().byteCount() - before;
      writer.commit();
      if (isDone) {
        if (isMergeOutdated) {
          unchecked.add(merged.nextId() - 1);
        }
        endMerge();
        list = merged;
        runTables.keepFilters(list);
      }
    }
    countStats();
    return true;
  }

  private long maxMergedKeys(TablesView view) {
    return mergeSources.stream().mapToLong(each -> runTables.filter(each, view).capacity()).sum();
  }

  private RunList replaceSources(TablesWriter writer, RunWriter target) {
    KeyFilter filter = target.finish();
    List<Run> runs = new ArrayList<>(list.runs());
    int at = runs.indexOf(mergeSources.get(0));
    runs.removeAll(mergeSources);
    Run merged =
        new Run(
            list.nextId(),
            mergeSlot,
            mergedLevel(),
            mergeSources.get(mergeSources.size() - 1).toRevision(),
            target.versionCount(),
            target.byteCount());
    runTables.keepFilter(merged, filter);
    runs.add(at, merged);
    mergeSources.forEach(source -> clear(writer, source.slot()));
    RunList next = new RunList(list.nextId() + 1, List.copyOf(runs));
    next.write(writer, runTables.list());
    return next;
  }

  private int mergedLevel() {
    int highest = mergeSources.stream().mapToInt(Run::level).max().orElse(0);
    return mergeSources.size() == 1 ? highest : highest + 1;
  }

  private boolean isSearching() {
    return search != null || !unchecked.isEmpty();
  }

  /** Returns the run in which this step has found a version below an urgent floor, if any. */
  private List<Run> searchStep() {
    FloorSearch present = search;
    search = null;
    if (present == null) {
      long id = unchecked.remove();
      present =
          list.runs().stream()
              .filter(each -> each.id() == id)
              .findAny()
              .map(FloorSearch::new)
              .orElse(null);
    }
    if (present == null || !list.runs().contains(present.run())) {
      return List.of(); // The run was merged or dropped.
    }
    try (TablesView view = tables.read()) {
      FloorSearch.Outcome outcome =
          present.step(view, runTables.slot(present.run().slot()), urgentFloors);
      search = outcome == FloorSearch.Outcome.UNFINISHED ? present : null;
      return outcome == FloorSearch.Outcome.FOUND ? List.of(present.run()) : List.of();
    }
  }

  private void countStats() {
    long versions = list.runs().stream().mapToLong(Run::versionCount).sum();
    stats = new HistoryStats(list.runs().size(), versions, list.byteCount(), mergedBytes);
  }

  /** The current statistics. Any thread may call this. */
  public HistoryStats stats() {
    return stats;
  }
}
