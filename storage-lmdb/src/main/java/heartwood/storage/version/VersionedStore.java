package heartwood.storage.version;

import heartwood.storage.Applied;
import heartwood.storage.Cursor;
import heartwood.storage.Hash64;
import heartwood.storage.Past;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import heartwood.storage.RowKinds;
import heartwood.storage.Sender;
import heartwood.storage.StorageException;
import heartwood.storage.Store;
import heartwood.storage.Table;
import heartwood.storage.Tables;
import heartwood.storage.TablesReader;
import heartwood.storage.TablesWriter;
import heartwood.storage.WriteTxn;
import heartwood.storage.checked.CheckedTables;
import heartwood.storage.checked.RowWalk;
import heartwood.storage.history.ChangeList;
import heartwood.storage.history.HistoryStats;
import heartwood.storage.history.Run;
import heartwood.storage.history.RunTables;
import heartwood.storage.history.StampList;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The state, stored in ordered tables. Writes go to an overlay in memory, and checkpoints write it
 * to the tables in the background. A commit is readable at once, and durable with the checkpoint
 * that includes it. After a crash the log is replayed from {@link #applied()}.
 *
 * <p>Apply thread: {@link #write}, {@link #read}, {@link #snapshot}, {@link #applied(Applied)},
 * {@link #digest}, {@link #checkpoint}, {@link #close}. Any thread: the rest.
 */
public final class VersionedStore implements Store {
  /**
   * The default memory limit for overlays. Each of the two gets half: 64 MiB hold about 270,000
   * rows of 100 bytes. A checkpoint of that many random rows writes each page of a table of a
   * million rows once. A smaller overlay would write as many pages for fewer rows.
   */
  public static final long DEFAULT_OVERLAY_BYTES = 128L << 20;

  /** The newest version of the {@link #rules} that this program knows. */
  public static final int LAST_RULES = 13;

  /** The name of the table with the newest version of each row. */
  public static final String CURRENT_TABLE = "current";

  /** The approximate size of a version without its key and value. */
  private static final int VERSION_BYTES = 16;

  /**
   * The first rules under which a listed change counts as written bytes, even if its version is not
   * kept.
   */
  private static final int COUNTED_CHANGES_RULES = 10;

  /** No size of the history makes checkpoints smaller than this. */
  private static final long MIN_RUN_BYTES = 1 << 20;

  /** Used in place of the value's hash when a deletion is added to the digest. */
  private static final long DELETED = 0x7f4a7c159e3779b9L;

  private static final Applied NOTHING = new Applied(0, 0, 0, 0, 0, new byte[0]);

  private final CheckedTables tables;
  private final Table current;
  private final Table meta;
  private final RunTables runTables;
  private final ChangeList changeList;
  private final StampList stampList;
  private final RowKinds kinds;
  private final Preloader preloader;
  private final CheckpointDriver driver;
  private final OverlayRotation rotation;
  private final RedoBuffer redo = new RedoBuffer();
  private final ListedRows listed = new ListedRows();
  private final ReadTxn live = new LiveView();
  private final StorePast past;

  /** The present layers; apply thread. */
  private final Layers layers;

  /** Rolling hash over all committed write sets; apply thread. */
  private long digest;

  /**
   * Whether rows were committed since {@link #applied(Applied)}, so that no checkpoint may be
   * sealed here. Apply thread.
   */
  private boolean isInsideEntry;

  private boolean isWriting;

  /** See {@link #rules}. The apply thread changes it. */
  private volatile int rules;

  /** Approximate bytes of all versions ever written to rows that have a history; apply thread. */
  private long writtenBytes;

  private long deletedBytes;

  /** {@link #writtenBytes} at the last seal; apply thread. */
  private long sealedWrittenBytes;

  /**
   * The size of the deleted values that the next run gets. They are not among the written bytes.
   */
  private long diedBytes;

  private long runBytes = Long.MAX_VALUE;

  /** The oldest revision that can be read. Written by the apply thread; never decreases. */
  private volatile long horizon;

  /** The last committed revision. Invariant: every commit that writes something increases it. */
  private volatile long committedRevision;

  private volatile Applied applied;

  private VersionedStore(
      Tables unchecked,
      RowKinds kinds,
      long overlayLimitBytes,
      LongSupplier durableLogIndex,
      Preloader preloader,
      boolean ownThread) {
    MetaRows.requireChecksums(unchecked);
    this.tables = new CheckedTables(unchecked);
    this.kinds = kinds;
    this.preloader = preloader;
    this.current = tables.open(CURRENT_TABLE);
    this.meta = tables.open("meta");
    this.runTables = new RunTables(tables);
    this.changeList = new ChangeList(tables);
    this.stampList = new StampList(tables);
    Applied found = readApplied(unchecked);
    this.driver =
        new CheckpointDriver(
            tables,
            runTables,
            changeList,
            stampList,
            kinds,
            !ownThread,
            durableLogIndex,
            preloader);
    this.applied = found;
    this.digest = found.digest();
    this.committedRevision = found.revision();
    Overlay active = new Overlay(0);
    this.layers =
        new Layers(
            current, meta, runTables, tables.read(), Long.MAX_VALUE, active, null, null, null);
    layers.trackLastRowOf(kinds.rising());
    this.rules = MetaRows.rules(layers.reader(), meta);
    HistoryMark mark = readHistory();
    this.horizon = mark.horizon();
    this.writtenBytes = mark.writtenBytes();
    this.sealedWrittenBytes = writtenBytes;
    this.past = new StorePast(new PresentEnd(), layers, changeList, stampList, kinds);
    this.rotation =
        new OverlayRotation(layers, driver, () -> applied.index(), overlayLimitBytes, ownThread);
  }

  /**
   * Opens a state and starts its checkpoint thread. The store owns the tables from then on, unless
   * this method throws.
   *
   * @param kinds says which rows have a history
   * @param overlayLimitBytes memory for rows that are not in the tables yet
   * @param durableLogIndex returns the last index that is durable in this node's own log; called by
   *     the checkpoint thread
   */
  public static VersionedStore open(
      Tables tables, RowKinds kinds, long overlayLimitBytes, LongSupplier durableLogIndex) {
    return open(tables, kinds, overlayLimitBytes, durableLogIndex, Preloader.NONE);
  }

  /** Opens a state whose file can be loaded into the page cache. */
  public static VersionedStore open(
      Tables tables,
      RowKinds kinds,
      long overlayLimitBytes,
      LongSupplier durableLogIndex,
      Preloader preloader) {
    VersionedStore store =
        new VersionedStore(tables, kinds, overlayLimitBytes, durableLogIndex, preloader, true);
    store.rotation.start();
    return store;
  }

  /**
   * Like {@link #open}, but without a thread, for the simulation. Its driver must call {@link
   * #maybeCheckpoint} and {@link #maybeMerge}.
   */
  public static VersionedStore openStepped(
      Tables tables, RowKinds kinds, long overlayLimitBytes, LongSupplier durableLogIndex) {
    return new VersionedStore(
        tables, kinds, overlayLimitBytes, durableLogIndex, Preloader.NONE, false);
  }

  /**
   * How far the log has been applied in a state that no store has open, for example an installed
   * snapshot.
   *
   * @throws StorageException.Corrupt when these are not the tables of a state
   */
  public static Applied appliedOf(Tables tables) {
    Applied applied = findApplied(tables);
    if (applied == null) {
      throw new StorageException.Corrupt("row format: missing");
    }
    return applied;
  }

  /** The {@link #rules} of the last checkpoint, without opening the store. */
  public static int rulesOf(Tables unchecked) {
    Tables tables = new CheckedTables(unchecked);
    Table meta = tables.open("meta");
    try (TablesReader reader = tables.read()) {
      return MetaRows.rules(reader, meta);
    }
  }

  /** The applied index of tables that may be empty; null if they are. */
  public static @Nullable Long appliedIndexOf(Tables tables) {
    Applied applied = findApplied(tables);
    return applied == null ? null : applied.index();
  }

  private static @Nullable Applied findApplied(Tables unchecked) {
    MetaRows.requireChecksums(unchecked);
    Tables tables = new CheckedTables(unchecked);
    Table meta = tables.open("meta");
    try (TablesReader reader = tables.read()) {
      return MetaRows.hasFormat(reader, meta) ? MetaRows.applied(reader, meta) : null;
    }
  }

  private HistoryMark readHistory() {
    try {
      return MetaRows.history(layers.reader(), meta);
    } catch (RuntimeException e) {
      layers.close();
      throw e;
    }
  }

  private static Applied readApplied(Tables unchecked) {
    Applied found = findApplied(unchecked);
    if (found != null) {
      return found;
    }
    initialize(unchecked, NOTHING);
    return NOTHING;
  }

  /** Writes the initial state to empty tables. Durable on return. */
  public static void initialize(Tables unchecked, Applied applied) {
    Tables tables = new CheckedTables(unchecked);
    Table meta = tables.open("meta");
    try (TablesWriter writer = tables.write()) {
      MetaRows.putFormat(writer, meta, 0);
      MetaRows.putApplied(writer, meta, applied);
      writer.commit();
    }
  }

  @Override
  public WriteTxn write(long revision, int operation) {
    if (isWriting) {
      throw new IllegalStateException("the previous write transaction is still open");
    }
    if (revision <= committedRevision) {
      throw new IllegalArgumentException(
          "revision: " + revision + " (expected: above " + committedRevision + ")");
    }
    isWriting = true;
    return new VersionedWriteTxn(this, layers, redo, revision, operation);
  }

  void commit(RedoBuffer writes, long revision, int author, Sender sender) {
    Overlay active = layers.active();
    long sum = 0; // A sum does not depend on the order in which a command wrote its rows.
    boolean wrote = false;
    boolean changesDigest = false;
    listed.clear();
    for (int i = 0; i < writes.rowCount(); i++) {
      if (writes.isVoid(i)) {
        continue;
      }
      byte[] key = writes.key(i);
      byte[] value = writes.value(i);
      long keyHash = writes.keyHash(i);
      if (kinds.isInDigest(key)) {
        long seed = Hash64.mix(keyHash, revision);
        sum += value == null ? Hash64.mix(seed, DELETED) : Hash64.hash(seed, value);
        changesDigest = true;
      }
      boolean isFormerKept = writes.isFormerKept(i);
      int row = active.put(key, keyHash, revision, value, isFormerKept);
      if (kinds.hasPast(key) && !writes.isForgotten(i)) {
        if (isFormerKept) {
          writtenBytes += versionBytes(key.length, value == null ? 0 : value.length);
        }
        if (isListed(writes, i)) {
          listed.add(key, row, writes.operation(i));
          writtenBytes += !isFormerKept && rules >= COUNTED_CHANGES_RULES ? key.length : 0;
        }
      } else if (key[0] == kinds.floors() && value != null && isUrgentFloor(value)) {
        rotation.requestCheckpoint(); // The versions below this floor must leave the disk soon.
      }
      writes.dropValue(i); // A large revision must not be in memory twice.
      wrote = true;
    }
    if (changesDigest) {
      digest = Hash64.mix(digest, sum + author + sender.digest());
    }
    if (wrote) {
      isInsideEntry = true;
      committedRevision = revision;
      listed.addTo(active.log(), revision, author, sender);
    }
    discard(writes);
  }

  static long versionBytes(int keyBytes, int valueBytes) {
    return (long) keyBytes + valueBytes + VERSION_BYTES;
  }

  void countWritten(long bytes) {
    writtenBytes += bytes;
  }

  /** Whether the list of changes gets a written row. */
  boolean isListed(RedoBuffer writes, int at) {
    byte[] key = writes.key(at);
    return kinds.hasPast(key)
        && kinds.isListed(key)
        && !writes.isVoid(at)
        && !writes.isForgotten(at);
  }

  /** Whether the floor was raised because versions must leave the disk soon. */
  private boolean isUrgentFloor(byte[] value) {
    ByteBuffer row = ByteBuffer.wrap(value);
    return kinds.urgentFloorOf(row) == kinds.floorOf(row);
  }

  void discard(RedoBuffer writes) {
    writes.clear();
    isWriting = false;
  }

  @Override
  public ReadTxn read() {
    return live;
  }

  /** Hints that {@link #read} will soon be asked for these rows. Apply thread. */
  public void readAhead(List<byte[]> keys) {
    layers.readAhead(keys);
  }

  /**
   * From now on, each lookup that misses the overlays reaches the tables, even if it repeats. This
   * is for tests that count lookups there. Apply thread.
   */
  public void stopCachingRows() {
    layers.stopCachingRows();
  }

  /**
   * Reports the work of {@link #read} before it is done: the size of each row that is checked, of
   * each value that is returned, and 0 for each tombstone that a scan passes. Apply thread.
   *
   * @param listener may throw to end the read; null ends the reports
   */
  public void reportWorkTo(@Nullable IntConsumer listener) {
    layers.reportWorkTo(listener);
  }

  /** See {@link TablesReader#diskReads}. Apply thread. */
  public long diskReads() {
    return layers.reader().diskReads();
  }

  /** Any thread. */
  public Preloader preloader() {
    return preloader;
  }

  @Override
  public Past past() {
    return past;
  }

  @Override
  public void raiseHorizon(long revision) {
    if (isWriting) {
      throw new IllegalStateException("a write transaction is open");
    }
    long raised = Math.min(revision, lastRevision());
    if (raised > horizon) {
      horizon = raised;
      Run oldest = layers.runs().oldest();
      if (oldest != null && oldest.toRevision() <= raised) {
        rotation.requestCheckpoint(); // The checkpoint will delete that run.
      }
    }
  }

  /** The oldest revision that can be read. Any thread. */
  public long horizon() {
    return horizon;
  }

  /** The last revision that wrote something or was passed to {@link #applied(Applied)}. */
  long lastRevision() {
    return Math.max(committedRevision, applied.revision());
  }

  /**
   * A stable view of the last commit, for another thread. Close it before the store. Apply thread;
   * allowed inside an entry, but not inside a transaction.
   */
  public StoreSnapshot snapshot() {
    return snapshot(() -> {});
  }

  /**
   * A stable view of the last commit that reports each read.
   *
   * @param onVisit called for each row, version and change that is read. If it throws, the reader
   *     gets the exception: this stops reads that take too long
   */
  public StoreSnapshot snapshot(Runnable onVisit) {
    return snapshot(onVisit, false);
  }

  /**
   * A stable view for a few milliseconds. Its lookups are as fast as those of {@link #read},
   * because it also uses the overlay of the last checkpoint. It does not just before a seal, which
   * reuses that overlay unless a view has it open.
   */
  public StoreSnapshot briefSnapshot() {
    return snapshot(null, !rotation.isSealNear());
  }

  private StoreSnapshot snapshot(@Nullable Runnable onVisit, boolean usesWritten) {
    if (isWriting) {
      throw new IllegalStateException("a write transaction is open");
    }
    OverlayRotation.View now = rotation.view();
    long revision = committedRevision;
    // The tables may already contain some or all of the sealed overlay. That makes no difference to
    // readers.
    Layers below =
        new Layers(
            current,
            meta,
            runTables,
            tables.read(),
            revision,
            now.active,
            now.sealed(),
            now.active.log().frozen(),
            onVisit);
    StorePast.End end = new SnapshotEnd(horizon, applied.stamp(), writtenBytes);
    Overlay written = usesWritten ? layers.shareWrittenWith(below) : null;
    now.open();
    if (written != null) {
      written.openView();
    }
    return new StoreSnapshot(
        revision,
        below,
        new StorePast(end, below, changeList, stampList, kinds),
        () -> {
          now.close();
          if (written != null) {
            written.closeView();
          }
        });
  }

  /** The memory of the overlays that a snapshot still holds after their checkpoints. Any thread. */
  public long retainedBytes(StoreSnapshot snapshot) {
    return retainedBytes(snapshot.layers().active()) + retainedBytes(snapshot.layers().sealed());
  }

  private long retainedBytes(@Nullable Overlay overlay) {
    OverlayRotation.View now = rotation.view();
    return overlay == null || overlay == now.active || overlay == now.sealed()
        ? 0
        : overlay.bytes();
  }

  private record SnapshotEnd(long horizon, long stampMillis, long writtenBytes)
      implements StorePast.End {}

  private final class PresentEnd implements StorePast.End {
    @Override
    public long horizon() {
      return horizon;
    }

    @Override
    public long stampMillis() {
      return applied.stamp();
    }

    @Override
    public long writtenBytes() {
      return writtenBytes;
    }
  }

  @Override
  public int rules() {
    return rules;
  }

  /**
   * Switches to newer rules, starting with the entry being applied. A checkpoint follows at once,
   * so that an older release detects the change before it replays such an entry. Called on the
   * apply thread.
   */
  public void takeRules(int newRules) {
    if (newRules < rules || newRules > LAST_RULES) {
      throw new IllegalArgumentException(
          "rules: " + newRules + " (expected: " + rules + ".." + LAST_RULES + ")");
    }
    rules = newRules;
    rotation.requestCheckpoint();
  }

  @Override
  public Applied applied() {
    return applied;
  }

  @Override
  public Applied durable() {
    return driver.durable();
  }

  @Override
  public long digest() {
    return digest;
  }

  /**
   * {@inheritDoc}
   *
   * @throws StorageException when a checkpoint has failed; then the node must stop
   * @throws IllegalArgumentException when an index or revision goes back, or the digest is not this
   *     state's
   */
  @Override
  public void applied(Applied now) {
    driver.requireHealthy();
    if (isWriting) {
      throw new IllegalStateException("a write transaction is open");
    }
    require(now.digest() == digest, "the digest is not that of this state", now);
    require(now.index() >= applied.index(), "the index goes back", now);
    require(now.revision() >= committedRevision, "the revision goes back", now);
    if (now.revision() > applied.revision()) {
      layers.active().log().addStamp(now.stamp(), now.revision(), writtenBytes);
    }
    applied = now;
    isInsideEntry = false;
    rotation.setRunShare((double) (writtenBytes - sealedWrittenBytes + diedBytes) / runBytes);
    rotation.maybeAdopt();
    if (!rotation.hasSealed() && (rotation.isRequestDue() || rotation.isSealDue())) {
      seal(now);
    }
  }

  private void require(boolean condition, String complaint, Applied now) {
    if (!condition) {
      throw new IllegalArgumentException(
          complaint
              + ": "
              + now
              + " (revision: "
              + committedRevision
              + ", digest: "
              + digest
              + ")");
    }
  }

  /**
   * Changes the limits of the overlays, from the next checkpoint on. The memory shrinks by a
   * quarter at most with each checkpoint. Any thread.
   *
   * @param replayNanos the limit for {@link #replayNanos}, or 0 for none
   */
  public void limitOverlays(long bytes, long replayNanos) {
    rotation.limitOverlays(bytes, replayNanos);
  }

  /**
   * Exempts the entries up to an index from {@link #writeDelayNanos}. They are in the log already,
   * and clients wait until all of them are applied. Any thread.
   */
  public void expectReplay(long lastIndex) {
    rotation.expectReplay(lastIndex);
  }

  /** Notes how long the present entry took to apply. Apply thread, before the entry ends. */
  public void addReplayNanos(long nanos) {
    rotation.addReplayNanos(nanos);
  }

  /** How long it took to apply the entries that a restart would have to replay. Any thread. */
  public long replayNanos() {
    return rotation.replayNanos();
  }

  /**
   * Releases pages that were freed in the meantime, so that LMDB can reuse them. Call it now and
   * then while there is nothing to apply. Apply thread, between entries.
   */
  public void refresh() {
    driver.requireHealthy();
    rotation.maybeAdopt();
    boolean isBetweenEntries = !isInsideEntry && !isWriting;
    boolean isWorthwhile = rotation.isRequestDue() && durable().index() < applied.index();
    boolean isOverdue = rotation.isSealDue() && durable().index() < applied.index();
    if (isBetweenEntries && (isWorthwhile || isOverdue) && !rotation.hasSealed()) {
      seal(applied);
    }
    if (isBetweenEntries && rotation.hasMemoryToRelease()) {
      rotation.releaseMemory(durable().revision() == lastRevision());
    }
  }

  private void seal(Applied at) {
    sealedWrittenBytes = writtenBytes;
    diedBytes = 0;
    rotation.seal(at, new HistoryMark(horizon, writtenBytes), rules);
  }

  /**
   * While the store is idle, {@link #refresh} checkpoints a large overlay, and frees those whose
   * rows are in the tables. Otherwise they are kept, for faster lookups and for reuse. Any thread.
   */
  public void setIdle(boolean isIdle) {
    rotation.setIdle(isIdle);
  }

  /** Whether the store is idle, and has few rows left to write. Any thread. */
  public boolean isAtRest() {
    return rotation.isAtRest();
  }

  /**
   * The memory of all overlays, including those that are kept for reuse. For tests. Apply thread.
   */
  public long heldOverlayBytes() {
    return layers.heldBytes();
  }

  /**
   * While the condition holds, the store changes as few pages as it can. It finishes a pending
   * checkpoint without pauses. Requested checkpoints, and merges that are not urgent, wait.
   *
   * @param condition called on any thread; must not block
   */
  public void keepQuietWhile(BooleanSupplier condition) {
    driver.keepQuietWhile(condition);
  }

  /** Makes the next {@link #refresh} renew the apply thread's read transaction. Any thread. */
  public void requestRenewal() {
    driver.onTablesChanged();
  }

  /**
   * Asks for a checkpoint, however small: at the end of the next entry, or at the next {@link
   * #refresh} if no entry comes. It allows the node to cut the log, or to offer the present state
   * to a peer.
   */
  public void requestCheckpoint() {
    rotation.requestCheckpoint();
  }

  /** The same for a revision that a client awaits. No checkpoint pauses until it is durable. */
  public void requestUrgentCheckpoint(long revision) {
    rotation.hurryTo(revision);
  }

  /**
   * Rewrites all runs, in the background and without pauses. They lose the versions that the last
   * checkpoint cannot read. Any thread.
   */
  public void rewriteHistory() {
    driver.rewriteHistory();
    rotation.wakeCheckpointThread();
  }

  /** Whether {@link #rewriteHistory} is unfinished. Any thread. */
  public boolean isRewritingHistory() {
    return driver.isRewritingHistory();
  }

  /**
   * Writes a slice of the sealed overlay, if there is one and this node's log is durable up to its
   * index. True if something was written. The last slice makes the checkpoint durable. Called by
   * the driver of the simulation.
   */
  public boolean maybeCheckpoint() {
    return driver.maybeCheckpoint(WorkThrottle.HURRIED);
  }

  /** Whether {@link #maybeMerge} has something to do. Any thread. */
  public boolean wantsMerge() {
    return driver.wantsMerge();
  }

  /**
   * Does one short step of merging runs; durable on return. False if there was nothing to do.
   * Called by the driver of the simulation when {@link #maybeCheckpoint} has nothing to do.
   */
  public boolean maybeMerge() {
    return driver.maybeMerge();
  }

  /**
   * Whether a checkpoint that has completed this fraction must continue without pauses. It should
   * be complete when the next overlay has used four fifths of its room. Any thread.
   */
  boolean isBehind(double done) {
    return rotation.isBehind(done);
  }

  /**
   * How long the next entry should wait, because writes are ahead of the running checkpoint. It
   * falls as the checkpoint advances. Always 0 for a stepped store, where waiting would not help.
   * Any thread.
   */
  public long writeDelayNanos() {
    return rotation.writeDelayNanos();
  }

  /** Begins a check of all stored rows, which may run beside checkpoints. Any thread. */
  public RowWalk walkRows() {
    return tables.walk();
  }

  /**
   * Says how large the history may become, or 0 for any size. A run is dropped only as a whole, so
   * checkpoints and merges then write runs that are small parts of that. Apply thread.
   */
  public void expectHistory(long maxBytes) {
    runBytes = maxBytes == 0 ? Long.MAX_VALUE / 2 : Math.max(MIN_RUN_BYTES, maxBytes / 8);
    driver.limitMerges(2 * runBytes);
  }

  /** What this node's history takes on disk. Apply thread. */
  public HistorySize historySize() {
    return HistorySize.of(layers, changeList, stampList, past, writtenBytes);
  }

  /**
   * While a checkpoint is half written, the size of the current rows before it; otherwise empty.
   * Its slices go by key, so they may have all of its deletes and none of its puts. Any thread.
   */
  public OptionalLong bytesBeforeSlices() {
    return driver.bytesBeforeSlices();
  }

  /** What each run takes on disk, by the horizon that frees it. Apply thread. */
  public Map<Long, Long> runBytes() {
    return layers.runs().bytesByLastDeath();
  }

  /** Figures about this node's runs. Any thread. */
  public HistoryStats historyStats() {
    return driver.historyStats();
  }

  /**
   * Writes everything that has been applied; durable on return. Waits for a running checkpoint and
   * for the log. Only between two entries.
   *
   * @throws StorageException when it fails, or when the log of a stepped store is not durable far
   *     enough
   */
  public void checkpoint() {
    if (isInsideEntry) {
      throw new IllegalStateException("checkpoint inside an entry");
    }
    driver.requireHealthy();
    rotation.awaitCheckpoint();
    if (durable().index() != applied.index() || !layers.active().isEmpty()) {
      seal(applied);
      rotation.awaitCheckpoint();
    }
  }

  /** Whether a checkpoint is waiting for {@link #maybeCheckpoint}. Any thread. */
  public boolean isCheckpointPending() {
    return driver.isPending();
  }

  /**
   * A number that changes with each slice of the pending checkpoint; -1 if there is none. Any
   * thread.
   */
  public long checkpointProgress() {
    return driver.isPending() ? driver.tablesVersion() : -1;
  }

  /**
   * Whether the overlays have reached their limit because a checkpoint cannot keep up. Then nothing
   * more should be proposed or applied. Any thread. It ends when the checkpoint is written. It also
   * ends when the checkpoint fails; then the next write throws that failure.
   */
  public boolean isFull() {
    return rotation.isFull();
  }

  /** Memory used by rows that are not in the tables yet. */
  public long overlayBytes() {
    return rotation.overlayBytes();
  }

  /**
   * How often the apply thread's scans have moved a layer, by one row or by a seek. It includes the
   * work for tombstones, so it differs between nodes: no replicated decision may depend on it. For
   * tests. Apply thread.
   */
  public long scanSteps() {
    return layers.scanSteps();
  }

  /**
   * About how large the rows were that transactions have deleted since the state was opened. The
   * values of {@link WriteTxn#deleteExisting} do not count. Apply thread.
   */
  public long deletedBytes() {
    return deletedBytes;
  }

  void onDeleted(byte[] key, int valueBytes, boolean isKept) {
    diedBytes += isKept && kinds.hasPast(key) ? valueBytes : 0;
    deletedBytes += WriteTxn.ROW_BYTES + key.length + valueBytes;
  }

  /** How many checkpoints were written since the state was opened. Any thread. */
  public long checkpointCount() {
    return driver.checkpointCount();
  }

  /** The limit in force for {@link #overlayBytes}. Any thread. */
  public long overlayLimitBytes() {
    return rotation.overlayLimitBytes();
  }

  /**
   * Stops without a checkpoint. The next start replays what is not durable. Snapshots must be
   * closed.
   */
  @Override
  public void close() {
    rotation.close();
    layers.close();
    tables.close();
  }

  private final class LiveView implements ReadTxn {
    @Override
    public @Nullable Row get(byte[] key) {
      return layers.get(key);
    }

    @Override
    public Cursor scan(byte[] from, byte[] to) {
      return layers.scan(from, to, true, null);
    }

    @Override
    public Cursor scanReverse(byte[] from, byte[] to) {
      return layers.scan(from, to, false, null);
    }
  }
}
