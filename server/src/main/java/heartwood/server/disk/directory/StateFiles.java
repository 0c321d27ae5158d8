package heartwood.server.disk.directory;

import heartwood.engine.keyspace.KeyspaceLifecycle;
import heartwood.raft.message.NodeId;
import heartwood.raft.message.SnapshotId;
import heartwood.server.threads.Daemons;
import heartwood.server.threads.Stall;
import heartwood.storage.Applied;
import heartwood.storage.DiskAccount;
import heartwood.storage.DiskFault;
import heartwood.storage.FileRoom;
import heartwood.storage.StorageException;
import heartwood.storage.lmdb.LmdbOptions;
import heartwood.storage.lmdb.LmdbTables;
import heartwood.storage.snapshot.DefragProgress;
import heartwood.storage.snapshot.IncomingSnapshot;
import heartwood.storage.snapshot.MovableTables;
import heartwood.storage.snapshot.StagedSnapshot;
import heartwood.storage.snapshot.StateCopy;
import heartwood.storage.snapshot.StateDirectory;
import heartwood.storage.version.StateCheck;
import heartwood.storage.version.VersionedStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state of a node on disk: the directory, its LMDB tables and the versioned store on top of
 * them. A snapshot replaces all of it. Thread-safe. Staging, defragmenting and replacing exclude
 * each other. Each may take as long as copying and reading the whole state.
 */
public final class StateFiles implements AutoCloseable {
  private static final long CHECK_STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final long MAX_CHECKPOINT_WAIT_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final long CHECK_PAUSE_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

  private final StateDirectory directory;
  private final OverlaySize overlaySize;
  private final LongSupplier durableLogIndex;
  private final StatePreload preload;

  /** Volatile, so any thread can read the size without waiting for a copy to end. */
  private volatile MovableTables tables;

  private VersionedStore store;

  /**
   * Invariant: false only while a snapshot replaces the state, or if that has failed. Then it stays
   * false.
   */
  private boolean isStoreOpen = true;

  private volatile boolean isStreamStarting;

  private final StateWalk scrub = new StateWalk();

  private StateFiles(
      StateDirectory directory,
      OverlaySize overlaySize,
      LongSupplier cacheBytes,
      LongSupplier durableLogIndex) {
    this.directory = directory;
    this.overlaySize = overlaySize;
    this.durableLogIndex = durableLogIndex;
    this.tables = openTables();
    this.preload =
        new StatePreload(
            () -> tables.file(),
            cacheBytes,
            task -> Daemons.start("preload", task),
            System::nanoTime);
    this.store = openStore();
  }

  private MovableTables openTables() {
    try {
      return new MovableTables(directory.openTables());
    } catch (StorageException.Corrupt damage) {
      maybeMark(directory, damage);
      throw damage;
    }
  }

  private VersionedStore openStore() {
    try {
      if (VersionedStore.appliedIndexOf(tables) == null) {
        throw new StorageException.Corrupt(
            "the state is blank: it has no record of an applied index");
      }
      // Opens the table now, because the limits for the replay need its size.
      tables.open(VersionedStore.CURRENT_TABLE);
      preload.refresh();
      LongSupplier beforeSlice =
          () -> {
            Stall.STATE.pass();
            return durableLogIndex.getAsLong();
          };
      VersionedStore opened =
          VersionedStore.open(
              tables, KeyspaceLifecycle.rowKinds(), overlayBytes(), beforeSlice, preload);
      opened.keepQuietWhile(() -> isStreamStarting || tables.file().isPinned());
      opened.expectReplay(durableLogIndex.getAsLong());
      return opened;
    } catch (RuntimeException e) {
      if (e instanceof StorageException.Corrupt damage) {
        maybeMark(directory, damage);
      }
      tables.close();
      throw e;
    }
  }

  /**
   * Creates the state of a new node. Accepts the files left by an interrupted start, but refuses a
   * state whose log is missing.
   */
  public static void create(Path path, Applied applied, LmdbOptions options) {
    try (StateDirectory directory =
            Files.exists(path)
                ? StateDirectory.open(path, options)
                : StateDirectory.create(path, options);
        LmdbTables tables = directory.openTables()) {
      requireUnused(path, tables);
      VersionedStore.initialize(tables, applied);
    }
  }

  /** Throws unless {@link #create} may replace what is at the path. */
  static void requireUnused(Path path, LmdbOptions options) {
    if (Files.exists(path)) {
      try (StateDirectory directory = StateDirectory.open(path, options);
          LmdbTables tables = directory.openTables()) {
        requireUnused(path, tables);
      }
    }
  }

  private static void requireUnused(Path path, LmdbTables tables) {
    Long index = VersionedStore.appliedIndexOf(tables);
    if (index != null && index != 0) {
      throw new StorageException(
          path
              + (index == Applied.LOST
                  ? " belongs to a node that had lost its state"
                  : " holds the state of index " + index)
              + ", but its log is missing. In a cluster, replace the node, with an empty directory. If this is the only node, restore a backup, or salvage it. "
              + SalvageAdvice.of(path.resolveSibling("")));
    }
  }

  static StateFiles open(
      Path path,
      LmdbOptions options,
      OverlaySize overlaySize,
      LongSupplier cacheBytes,
      LongSupplier durableLogIndex) {
    StateDirectory directory = StateDirectory.open(path, options);
    try {
      return new StateFiles(directory, overlaySize, cacheBytes, durableLogIndex);
    } catch (RuntimeException e) {
      directory.close();
      throw e;
    }
  }

  /**
   * Reads a closed state completely, and marks it if it is damaged.
   *
   * @throws StorageException.Corrupt if it is damaged
   */
  public static void readThrough(Path path, LmdbOptions options) {
    try (StateDirectory directory = StateDirectory.open(path, options)) {
      if (directory.damage().isPresent()) {
        return; // It will not be opened.
      }
      try {
        directory.readThrough();
        try (LmdbTables tables = directory.openTables()) {
          StateCheck.requireComplete(tables);
        }
      } catch (StorageException.Corrupt damage) {
        maybeMark(directory, damage);
        throw damage;
      }
    }
  }

  private static void maybeMark(StateDirectory directory, StorageException.Corrupt damage) {
    if (!DiskFault.mayPass(damage)) {
      directory.markDamaged(String.valueOf(damage.getMessage()));
    }
  }

  /** Whether the state is lost, and the next start would take back the one that was put aside. */
  synchronized boolean hasSoundStateAside(long minIndex) {
    return isStoreOpen && store.applied().isLost() && directory.soundStateAside(minIndex) != null;
  }

  synchronized VersionedStore store() {
    return store;
  }

  /**
   * The applied index at which the current state's file was created. It is part of the folder's
   * name.
   */
  long firstIndex() {
    return Long.parseLong(String.valueOf(directory.current().getFileName()).split("-", -1)[1]);
  }

  /** The used bytes in the state's file, or 0 while a snapshot replaces it. Never blocks. */
  long usedBytes() {
    return tables.file().usedBytes();
  }

  /** The bytes of the pages that are in use, which is the size of a copy. Never blocks. */
  public long dataBytes() {
    return usedBytes() - room().reusableBytes();
  }

  /** What new files beside the state's may take: see {@link DiskAccount#spareBytes(Path, long)}. */
  long spareBytes(long keptBytes) {
    return DiskAccount.spareBytes(directory.current().resolveSibling(""), keptBytes);
  }

  long marginBytes() {
    return DiskAccount.marginBytes(directory.current().resolveSibling(""));
  }

  /** The size of overlay that suits the data and the disk. */
  public long overlayBytes() {
    return overlaySize.bytesFor(
        tableBytes(), DiskFault.freeBytes(directory.current()), diskBytes());
  }

  /** The size of the current rows on disk. Never blocks. */
  public long tableBytes() {
    return tables.file().bytesOf(VersionedStore.CURRENT_TABLE);
  }

  /** The size of the disk, without what other files take. */
  public long diskBytes() {
    return Math.min(Long.MAX_VALUE / 2, DiskFault.freeBytes(directory.current())) + usedBytes();
  }

  /** Checks whether the state's file fits into memory. Called regularly. */
  public void refresh() {
    preload.refresh();
  }

  /** The remaining room in the state's file. Never blocks. */
  public FileRoom room() {
    return tables.file().room();
  }

  /** Copies or streams the last checkpoint, to offer it to peers. */
  synchronized StagedSnapshot stage(NodeId node, LongSupplier reservedBytes) {
    return send(reservedBytes, () -> directory.stageOrStream(tables.file(), node, reservedBytes));
  }

  /** Copies or streams the last checkpoint for a backup. */
  public synchronized StateCopy copy(LongSupplier reservedBytes) {
    return send(reservedBytes, () -> directory.copyOrStream(tables.file(), reservedBytes));
  }

  private <T> T send(LongSupplier reservedBytes, Supplier<T> copyOrStream) {
    try {
      if (!directory.canSpareCopy(tables.file(), reservedBytes)) {
        checkpointBeforeStream();
      }
      return copyOrStream.get();
    } finally {
      isStreamStarting = false;
    }
  }

  /**
   * Writes a checkpoint before the state is streamed. Each page that is written during a stream
   * enlarges the file. So the stream begins with an empty overlay, and the store then writes as
   * little as it can. The checkpoint waits for the end of another stream.
   */
  private void checkpointBeforeStream() {
    long index = store.applied().index();
    store.requestCheckpoint();
    long began = System.nanoTime();
    while (System.nanoTime() - began < MAX_CHECKPOINT_WAIT_NANOS) {
      boolean isPending = store.isCheckpointPending();
      if (!isPending && store.durable().index() >= index) {
        break;
      }
      // In quiet mode the store hurries a checkpoint, but begins none.
      isStreamStarting = isPending;
      LockSupport.parkNanos(CHECK_STEP_NANOS);
    }
    isStreamStarting = true;
  }

  /**
   * Moves the state to a file with full pages and no free ones. Checkpoints wait meanwhile.
   *
   * @return by how many bytes the new file is smaller
   */
  synchronized long defragment(long reservedBytes, DefragProgress progress) {
    if (!isStoreOpen) {
      throw new StorageException("the state is closed");
    }
    long before = usedBytes();
    preload.maybeLoad(); // The copy reads the pages in the order of their keys, which is random.
    directory.defragment(tables, reservedBytes, progress);
    store.requestRenewal();
    return Math.max(0, before - usedBytes());
  }

  /** See {@link MovableTables#closeFormerFiles}. */
  synchronized boolean closeFormerFiles() {
    return tables.closeFormerFiles();
  }

  /** Marks the state as wrong. No process will open it again. */
  void condemn(String why) {
    directory.condemn(why);
  }

  /** Marks the state as damaged. No process will serve it again. */
  void markDamaged(String what) {
    directory.markDamaged(what);
  }

  /**
   * Continues the check of all rows for a while, or starts again if the state was replaced. Returns
   * null if there is no state.
   *
   * @throws StorageException.Corrupt if the state is damaged
   */
  @Nullable ScrubStep scrub(long maxBytes, long maxNanos) {
    return step(scrub, maxBytes, maxNanos);
  }

  private synchronized @Nullable ScrubStep step(StateWalk walk, long maxBytes, long maxNanos) {
    return isStoreOpen ? walk.step(tables, store, maxBytes, maxNanos) : null;
  }

  /**
   * Checks the whole state at full speed, while it is in use.
   *
   * @param beforeStep may throw to end the check
   * @throws StorageException.Corrupt if the state is damaged
   */
  public void check(Runnable beforeStep) {
    check(new StateWalk(), beforeStep);
  }

  /** Like {@link #check(Runnable)}, but without history, which may be much larger. */
  public void checkCurrentRows(Runnable beforeStep) {
    check(StateWalk.ofCurrentRows(), beforeStep);
  }

  private void check(StateWalk walk, Runnable beforeStep) {
    try {
      ScrubStep done;
      do {
        // Lets other threads get the monitor, which is not fair.
        LockSupport.parkNanos(CHECK_PAUSE_NANOS);
        beforeStep.run();
        done = step(walk, Long.MAX_VALUE, CHECK_STEP_NANOS);
        if (done == null) {
          throw new StorageException("the state is closed");
        }
      } while (!done.isLast());
    } finally {
      walk.abandon();
    }
  }

  /**
   * The progress of a check of all rows.
   *
   * @param bytes the approximate size of these rows
   */
  record ScrubStep(long rows, long bytes, boolean isLast) {}

  /** The snapshot that the node was offering to peers when the files were opened, or null. */
  synchronized @Nullable StagedSnapshot offered() {
    return directory.offered();
  }

  /** The partly received snapshot that was found when the files were opened, or null. */
  synchronized @Nullable IncomingSnapshot incoming() {
    return directory.incoming();
  }

  /** See {@link StateDirectory#makeRoom}. */
  synchronized void makeRoom(SnapshotId id) {
    directory.makeRoom(id);
  }

  synchronized long missingBytes(SnapshotId id) {
    return directory.missingBytes(id);
  }

  /** See {@link StateDirectory#discardStatesAside}. */
  synchronized List<Path> discardStatesAside() {
    return directory.discardStatesAside();
  }

  synchronized long bytesAside() {
    return directory.bytesAside();
  }

  synchronized IncomingSnapshot receive(SnapshotId id) {
    return directory.receive(id);
  }

  /**
   * Checks that the received snapshot is identical to the offered one.
   *
   * @throws StorageException.Corrupt if it is not
   */
  synchronized void verify(IncomingSnapshot incoming) {
    directory.verify(incoming);
  }

  /**
   * Replaces this state by a verified snapshot, and closes the old store.
   *
   * @throws StorageException if this fails halfway. The node must then stop, because the state in
   *     memory is lost and the one on disk is older
   */
  synchronized VersionedStore replace(IncomingSnapshot incoming) {
    isStoreOpen = false;

    store.close();
    try {
      directory.install(incoming);
      tables = openTables();
      store = openStore();
    } catch (RuntimeException e) {
      throw new StorageException(
          "state is closed and snapshot " + incoming.id() + " is not installed: restart the node",
          e);
    }
    isStoreOpen = true;
    return store;
  }

  @Override
  public synchronized void close() {
    if (isStoreOpen) {
      isStoreOpen = false;
      store.close();
    }
    directory.close();
  }
}
