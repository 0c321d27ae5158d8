package heartwood.storage.snapshot;

import heartwood.raft.message.NodeId;
import heartwood.raft.message.SnapshotId;
import heartwood.storage.Applied;
import heartwood.storage.Directories;
import heartwood.storage.DirectoryLock;
import heartwood.storage.DiskAccount;
import heartwood.storage.DiskAccount.Reservation;
import heartwood.storage.PrivateFiles;
import heartwood.storage.StorageException;
import heartwood.storage.checked.CheckedTables;
import heartwood.storage.checked.RowWalk;
import heartwood.storage.lmdb.LmdbOptions;
import heartwood.storage.lmdb.LmdbTables;
import heartwood.storage.lmdb.PageCheck;
import heartwood.storage.version.VersionedStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The directory of a node's state, and the steps that replace the state. If the process dies during
 * a step, the directory has either the old state or the new one.
 *
 * <p>Confined to one thread at a time, except for the marks, which any thread may set.
 */
public final class StateDirectory implements AutoCloseable {
  static final String DATA_FILE = "data.mdb";

  /** This file says why the state must no longer be used. */
  private static final String CONDEMNED = "CONDEMNED";

  /** This file names the state that has damaged rows, and says what was found. */
  static final String DAMAGED = "DAMAGED";

  static final String POINTER = "CURRENT";

  private static final long CHECK_STEP_BYTES = 8 << 20;

  private final Path directory;
  private final LmdbOptions options;
  private final DirectoryLock lock;
  private volatile Path current;

  /** The snapshot that was on offer to peers when the directory was opened. */
  private @Nullable StagedSnapshot offered;

  /** The snapshot that was being received when the directory was opened. */
  private @Nullable IncomingSnapshot incoming;

  /** The space of the last snapshot that it began to receive. A stop may leave that one open. */
  private @Nullable Reservation receiving;

  private StateDirectory(Path directory, LmdbOptions options, DirectoryLock lock) {
    this.directory = directory;
    this.options = options;
    this.lock = lock;
    this.current = directory.resolve(readPointer(directory));
    if (Files.notExists(current)) {
      throw new StorageException.Corrupt(current + ": missing, but " + POINTER + " names it");
    }
  }

  /**
   * Creates the directory of a new node, with an empty state. On return all of it is durable; after
   * a failure it does not exist.
   *
   * @throws StorageException.WrongDirectory when the directory already exists
   */
  public static StateDirectory create(Path directory, LmdbOptions options) {
    if (Files.exists(directory)) {
      throw new StorageException.WrongDirectory(
          directory + ": already exists (expected: a new directory)");
    }
    Path unfinished = directory.resolveSibling(directory.getFileName() + ".new");
    Directories.delete(unfinished);
    Directories.create(unfinished.resolve("state-0"));
    writePointer(unfinished, "state-0");
    Directories.rename(unfinished, directory);
    return open(directory, options);
  }

  /**
   * Opens a directory. Keeps a snapshot that was offered and one that was being received, and
   * deletes the other remains of interrupted steps.
   *
   * @throws StorageException.WrongDirectory when the directory is missing or in use
   * @throws StorageException.Condemned when the state is condemned
   * @throws StorageException.Corrupt when the pointer names a missing state
   */
  public static StateDirectory open(Path directory, LmdbOptions options) {
    DirectoryLock lock = DirectoryLock.acquire(directory);
    try {
      requireNotCondemned(directory);
      StateDirectory opened = new StateDirectory(directory, options, lock);
      opened.takeUpLeftovers();
      return opened;
    } catch (RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  static void requireNotCondemned(Path directory) {
    Path condemned = directory.resolve(CONDEMNED);
    try {
      if (!Files.notExists(condemned)) {
        throw new StorageException.Condemned(Files.readString(condemned).strip());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Marks the state as wrong, so that the directory cannot be opened any more. Durable on return.
   */
  public void condemn(String why) {
    writeDurably(directory.resolve(CONDEMNED), why + "\n");
    Directories.sync(directory);
  }

  /**
   * Records that the current state is damaged. No process serves it any more; the next one finds
   * the mark here. Durable on return. The mark does not apply to a state that replaces this one.
   *
   * <pre>
   *   DAMAGED      "state-120\n" "the row under key …\n"
   * </pre>
   */
  public void markDamaged(String what) {
    writeDurably(directory.resolve(DAMAGED), current.getFileName() + "\n" + what.strip() + "\n");
    Directories.sync(directory);
  }

  /**
   * The damage found in the current state, by this process or an earlier one; empty if there is
   * none. A damaged state was correct once, and other nodes have it, so the node can get it from a
   * peer. A state that {@link #condemn} marks as wrong needs an operator first.
   */
  public Optional<String> damage() {
    Path mark = directory.resolve(DAMAGED);
    try {
      if (Files.notExists(mark)) {
        return Optional.empty();
      }
      String[] lines = new String(Files.readAllBytes(mark), StandardCharsets.UTF_8).split("\n", 2);
      boolean isOfAnother =
          lines.length == 2 && !lines[0].equals(String.valueOf(current.getFileName()));
      if (isOfAnother) {
        // The mark is for a replaced state: a process died before it could delete the mark.
        return Optional.empty();
      }
      String what = lines[lines.length - 1].strip();
      return Optional.of(what.isEmpty() ? "the state is damaged" : what);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void removeMark() {
    try {
      if (Files.deleteIfExists(directory.resolve(DAMAGED))) {
        Directories.sync(directory);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Opens the tables of the current state.
   *
   * @throws StorageException.Corrupt when it is marked as damaged
   */
  public LmdbTables openTables() {
    damage()
        .ifPresent(
            what -> {
              throw new StorageException.Corrupt(what);
            });
    return LmdbTables.open(current, options);
  }

  /**
   * Opens the tables even if the state is marked as damaged: for inspection, not to serve it. First
   * reads all pages.
   */
  public LmdbTables openTablesAsTheyAre() {
    readThrough();
    return LmdbTables.open(current, options);
  }

  /**
   * Reads every page in use of the current state, whose tables must be closed.
   *
   * @throws StorageException.Corrupt when a page is missing or cannot be read
   */
  public void readThrough() {
    LmdbTables.readThrough(current);
  }

  /**
   * Fully checks the states that were {@link LostState put aside}, and returns the latest. Null if
   * none reaches the index.
   *
   * @throws StorageException.Corrupt when one is damaged. Another may be only a part of a copy of
   *     it
   */
  public @Nullable Path soundStateAside(long minIndex) {
    Path latest = null;
    long wanted = minIndex;
    for (Path state : LostState.list(directory)) {
      long index = checked(state).index();
      if (index >= wanted) {
        latest = state;
        wanted = index;
      }
    }
    return latest;
  }

  /**
   * Replaces a lost state by {@link #soundStateAside}, if there is one. The tables must be closed.
   * Durable on return.
   */
  public boolean tryTakeBack(long minIndex) {
    boolean isLost =
        !LostState.list(directory).isEmpty() && damage().isEmpty() && checked(current).isLost();
    Path sound = isLost ? soundStateAside(minIndex) : null;
    if (sound == null) {
      return false;
    }
    Path placeholder = current;
    current = unusedName("state-" + String.valueOf(sound.getFileName()).split("-", -1)[2]);
    // The pointer goes first, because the next start deletes a state that it does not name.
    writePointer(directory, String.valueOf(current.getFileName()));
    Directories.rename(sound, current);
    Directories.delete(placeholder);
    LostState.discard(directory);
    return true;
  }

  /**
   * Removes the mark of damage from a state that passes a full check. The tables must be closed.
   *
   * @throws StorageException.Corrupt when it does not pass
   */
  public void recheck() {
    if (damage().isPresent()) {
      checked(current);
      removeMark();
    }
  }

  /** The snapshot that was on offer when the directory was opened, or null. */
  public @Nullable StagedSnapshot offered() {
    return offered;
  }

  /** The snapshot that was being received when the directory was opened, or null. */
  public @Nullable IncomingSnapshot incoming() {
    return incoming;
  }

  /** The directory of the current state. */
  public Path current() {
    return current;
  }

  /** The file of the current state. A restore writes it before the tables are first opened. */
  public Path dataFile() {
    return current.resolve(DATA_FILE);
  }

  /**
   * Copies the last checkpoint of the state, without free pages, to offer it to peers. The copy may
   * also contain slices of the next checkpoint, which are undone when the copy is opened. Every row
   * of the copy is checked, because a damaged row must not reach a peer. Blocks until the file is
   * copied and read. Checkpoints continue in the meantime.
   *
   * @param node the node that offers it
   * @throws StorageException.Full when the disk has too little free space; nothing was written
   * @throws StorageException.Corrupt when a row is damaged, in this state as well as in the copy
   */
  public StagedSnapshot stage(LmdbTables tables, NodeId node) {
    Path copy = unusedName("offer-copy");
    boolean staged = false;
    try {
      copy(tables, copy);
      Applied applied =
          checked(copy); // Read it from the copy: a later checkpoint may have followed.
      Path file = copy.resolve(DATA_FILE);
      SnapshotId id =
          new SnapshotId(node, applied.index(), applied.term(), Files.size(file), digest(file));
      SnapshotIdFile.write(copy, id);
      Path offer = unusedName("offer-" + applied.index());
      Directories.rename(copy, offer);
      staged = true;
      return new StagedSnapshot(offer, id);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      if (!staged) {
        Directories.delete(copy);
      }
    }
  }

  /**
   * Copies the last checkpoint for a backup, as {@link #stage(LmdbTables, NodeId)} does for peers.
   * The copy has no id, so the next {@link #open} removes it if the process dies.
   *
   * @throws StorageException.Full when the disk has too little free space; nothing was written
   */
  public StateCopy copy(LmdbTables tables) {
    Path copy = unusedName("offer-backup");
    try {
      copy(tables, copy);
      return new CopiedState(copy, options).asCopy();
    } catch (IOException e) {
      Directories.delete(copy);
      throw new UncheckedIOException(e);
    } catch (RuntimeException e) {
      Directories.delete(copy);
      throw e;
    }
  }

  private void copy(LmdbTables tables, Path copy) {
    Reservation space = reserve(copy, copyBytes(tables), 0);
    try (space) {
      Directories.create(copy);
      tables.copyTo(copy);
    }
  }

  private Reservation reserve(Path state, long bytes, long keptBytes) {
    return DiskAccount.reserve(directory, state.resolve(DATA_FILE), bytes, keptBytes);
  }

  /**
   * Like {@link #stage(LmdbTables, NodeId)}, but streams the state if the disk cannot spare a copy.
   * A stream does not survive a restart, and fails if writes use up the free space.
   *
   * @param reservedBytes what must stay free on the disk
   */
  public StagedSnapshot stageOrStream(LmdbTables tables, NodeId node, LongSupplier reservedBytes) {
    return canSpareCopy(tables, reservedBytes)
        ? stage(tables, node)
        : StreamedState.open(tables, reservedBytes).asSnapshot(node);
  }

  /** Like {@link #stageOrStream}, for a backup. */
  public StateCopy copyOrStream(LmdbTables tables, LongSupplier reservedBytes) {
    return canSpareCopy(tables, reservedBytes)
        ? copy(tables)
        : StreamedState.open(tables, reservedBytes).asCopy();
  }

  /** The log grows while a copy is sent, so the copy must leave a quarter of its size for that. */
  public boolean canSpareCopy(LmdbTables tables, LongSupplier reservedBytes) {
    return DiskAccount.spareBytes(directory) - copyBytes(tables) * 5 / 4
        >= reservedBytes.getAsLong();
  }

  private static long copyBytes(LmdbTables tables) {
    tables.names().forEach(tables::open); // The pages of other tables would count as free.
    return tables.usedBytes() - tables.room().reusableBytes();
  }

  /**
   * Deletes states that were set aside, if a snapshot needs their space. Returns how many bytes are
   * still missing.
   */
  public long makeRoom(SnapshotId id) {
    if (missingBytes(id) > 0) {
      LostState.discard(directory);
    }
    return missingBytes(id);
  }

  /** Deletes the states that were set aside. Returns the copies that are in use. */
  public List<Path> discardStatesAside() {
    LostState.discard(directory);
    return Directories.list(directory).stream()
        .filter(child -> Files.isDirectory(child) && !child.equals(current))
        .toList();
  }

  /** How much more free space a snapshot needs. */
  public long missingBytes(SnapshotId id) {
    return Math.max(0, id.byteCount() - DiskAccount.spareBytes(directory));
  }

  /** The size of the states that were set aside. */
  public long bytesAside() {
    return LostState.list(directory).stream()
        .flatMap(state -> Directories.list(state).stream())
        .mapToLong(file -> Directories.attributes(file).size())
        .sum();
  }

  /**
   * Replaces the current state by a copy with full pages and no free ones, while its tables are in
   * use. Their writers wait until the copy is synced and checked. The disk gets the space back with
   * {@link MovableTables#closeFormerFiles}.
   *
   * @param reservedBytes what must stay free on the disk beside the copy
   * @throws StorageException.Full when the disk has too little free space; nothing was changed
   * @throws StorageException.Corrupt when a row is damaged; nothing was changed
   */
  public void defragment(MovableTables tables, long reservedBytes, DefragProgress progress) {
    Path old = current;
    Path copy = unusedName("state-" + VersionedStore.appliedOf(tables).index());
    tables.move(
        file -> checkedCopy(file, copy, reservedBytes, progress),
        () -> {
          writePointer(directory, String.valueOf(copy.getFileName()));
          current = copy;
        });
    Directories.delete(old);
  }

  private LmdbTables checkedCopy(
      LmdbTables file, Path copy, long reservedBytes, DefragProgress progress) {
    long bytes = file.usedBytes() - file.room().reusableBytes();
    Reservation space = reserve(copy, bytes, reservedBytes);
    LmdbTables opened = null;
    try (space) {
      Directories.create(copy);
      progress.onCopyBegun(copy.resolve(DATA_FILE), bytes);
      opened = LmdbTables.open(copy, options);
      for (PageCheck pages = file.pageCheck(); pages.step(CHECK_STEP_BYTES, Long.MAX_VALUE); ) {
        progress.requireNotCancelled();
      }
      new PackedCopy(file, opened, progress).run();
      RowWalk walk = new CheckedTables(opened).walk();
      do {
        progress.requireNotCancelled();
        progress.onChecked(walk.bytes());
      } while (walk.step(CHECK_STEP_BYTES, Long.MAX_VALUE));
      requireAllRows(file, walk.rowsByTable());
      return opened;
    } catch (RuntimeException e) {
      if (opened != null) {
        opened.close();
      }
      Directories.delete(copy);
      throw e;
    }
  }

  /** The source may have no sums yet, but LMDB counts the rows of each table. */
  private static void requireAllRows(LmdbTables file, Map<String, Long> copiedRows) {
    for (String name : file.names()) {
      long copied = copiedRows.getOrDefault(name, 0L);
      long expected = file.rowCount(name);
      if (copied != expected) {
        throw new StorageException.Corrupt(
            "table " + name + ": " + copied + " rows (expected: " + expected + ")");
      }
    }
  }

  private Applied checked(Path state) {
    LmdbTables.readThrough(state);
    try (LmdbTables tables = LmdbTables.open(state, options)) {
      Applied applied = VersionedStore.appliedOf(tables);
      new CheckedTables(tables).walk().finish();
      return applied;
    }
  }

  private Applied appliedOf(Path state) {
    try (LmdbTables tables = LmdbTables.open(state, options)) {
      return VersionedStore.appliedOf(tables);
    }
  }

  /**
   * Begins to receive a snapshot.
   *
   * @throws StorageException.Full when the disk has too little free space
   */
  public IncomingSnapshot receive(SnapshotId id) {
    Path path = unusedName("incoming-" + id.lastIncludedIndex());
    endReceiving();
    Reservation space = reserve(path, id.byteCount(), 0);
    receiving = space;
    Directories.create(path);
    SnapshotIdFile.write(path, id);
    return new IncomingSnapshot(path, id).holding(space);
  }

  private void endReceiving() {
    if (receiving != null) {
      receiving.close();
    }
  }

  /**
   * Checks that a received snapshot is the one that was offered and has the announced index, and
   * makes its file durable. The current state may be open.
   *
   * @throws StorageException.Corrupt when it is not that snapshot
   */
  public void verify(IncomingSnapshot incoming) {
    incoming.verify();
    SnapshotId id = incoming.id();
    Applied applied = appliedOf(incoming.directory());
    if (applied.index() != id.lastIncludedIndex() || applied.term() != id.lastIncludedTerm()) {
      throw new StorageException.Corrupt(
          "snapshot " + id + ": applied to " + applied.index() + "/" + applied.term());
    }
  }

  /**
   * Replaces the current state with a received snapshot and deletes the old state. Durable on
   * return. The tables of the old state must be closed. Afterwards the caller must open the new
   * tables and reset the log. If the process dies before that, {@link LogVerdict} resets the log at
   * the next start.
   *
   * @throws StorageException.Corrupt when the file is not the one that was offered, or its contents
   *     name another index; then the old state stays
   */
  public void install(IncomingSnapshot incoming) {
    if (!incoming.isVerified()) {
      verify(incoming);
    }
    incoming.closeChannel();
    SnapshotIdFile.delete(incoming.directory());
    Path installed = unusedName("state-" + incoming.id().lastIncludedIndex());
    Directories.rename(incoming.directory(), installed);
    writePointer(directory, String.valueOf(installed.getFileName()));
    Path old = current;
    current = installed;
    removeMark();
    Directories.delete(old);
    LostState.discard(directory);
  }

  private void takeUpLeftovers() {
    if (damage().isEmpty()) {
      removeMark(); // A mark that is left belongs to a state that was replaced.
    }
    for (Path child : Directories.list(directory)) {
      String name = String.valueOf(child.getFileName());
      boolean isOurs = name.matches("(state|offer|incoming)-.*|" + POINTER + "\\.new");
      if (isOurs && !child.equals(current) && !isTakenUp(name, child)) {
        Directories.delete(child);
      }
    }
  }

  private boolean isTakenUp(String name, Path child) {
    SnapshotId id = SnapshotIdFile.read(child);
    if (id == null) {
      return false;
    }
    try {
      Path file = child.resolve(DATA_FILE);
      long bytes = Files.exists(file) ? Files.size(file) : 0;
      if (name.matches("offer-[0-9]+.*") && offered == null && bytes == id.byteCount()) {
        offered = new StagedSnapshot(child, id);
        return true;
      }
      if (name.startsWith("incoming-") && incoming == null && bytes <= id.byteCount()) {
        incoming = new IncomingSnapshot(child, id);
        return true;
      }
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path unusedName(String wanted) {
    return unusedName(directory, wanted);
  }

  static Path unusedName(Path directory, String wanted) {
    Path path = directory.resolve(wanted);
    for (int i = 2; Files.exists(path); i++) {
      path = directory.resolve(wanted + "-" + i);
    }
    return path;
  }

  static void writePointer(Path directory, String name) {
    Path next = directory.resolve(POINTER + ".new");
    writeDurably(next, name + "\n");
    Directories.rename(next, directory.resolve(POINTER));
  }

  static void writeDurably(Path file, String text) {
    try {
      PrivateFiles.write(file, text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Directories.sync(file);
  }

  static String readPointer(Path directory) {
    Path pointer = directory.resolve(POINTER);
    if (!Files.exists(pointer)) {
      throw new StorageException.WrongDirectory(directory + ": contains no state");
    }
    try {
      String name = Files.readString(pointer, StandardCharsets.ISO_8859_1);
      if (!name.matches("state-[0-9]+(-[0-9]+)?\n")) {
        throw new StorageException.Corrupt(pointer + ": does not name a state");
      }
      return name.strip();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The digest of a snapshot file in its id: the first 64 bits of its SHA-256. */
  static long digest(Path file) {
    try (FileBytes bytes = new FileBytes(file)) {
      return bytes.digest();
    }
  }

  /** Releases the directory. The tables must be closed. */
  @Override
  public void close() {
    endReceiving();
    lock.close();
  }
}
