package heartwood.storage.lmdb;

import heartwood.raft.log.HardState;
import heartwood.raft.log.LogException;
import heartwood.raft.log.LogStore;
import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.LogEntry;
import heartwood.raft.message.NodeId;
import heartwood.storage.Directories;
import heartwood.storage.FileRoom;
import heartwood.storage.StorageException;
import heartwood.storage.journal.JournalPlace;
import heartwood.storage.journal.JournalReader;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.GetOp;
import org.lmdbjava.LmdbException;
import org.lmdbjava.PutFlags;
import org.lmdbjava.Txn;

/**
 * The part of the log that is in LMDB: an environment of its own, synced at every commit.
 *
 * <pre>
 *   table log-0   index(8, big endian) → {@link LogRow}       appended with MDB_APPEND
 *   table meta    {@link LogMeta}: identity, peers, and per group base, last, hard state, terms
 * </pre>
 *
 * <p>Thread-safe. Writers queue for a monitor, for one commit at a time. Readers use their own
 * transactions and see the last commit.
 */
final class LogTable implements AutoCloseable {
  /** The only group. A second one would get its own table. */
  private static final int GROUP = 0;

  /** The maximum number of entries deleted in one transaction. It keeps commits short. */
  private static final int SLICE_ENTRIES = 1000;

  /** Where {@link #rewrite} builds the new file. */
  private static final String REWRITE = "rewrite";

  private static final int COPY_BYTES = 16 << 20;

  private final LmdbOptions options;

  /** {@link #rewrite} replaces the next three fields under the write lock and the monitor. */
  private final ReentrantReadWriteLock fileLock = new ReentrantReadWriteLock();

  private LmdbEnvironment environment;
  private Dbi<ByteBuffer> log;
  private LogMeta meta;
  private final NodeIdentity identity;
  private final Queue<Reader> idleReaders = new ConcurrentLinkedQueue<>();
  private final ByteBuffer writeKey = ByteBuffer.allocateDirect(Long.BYTES);

  /** The log after the last commit. Only the writer replaces it, after its commit. */
  private volatile LogView view;

  /** Chain value of the last entry, or of the base if there are no entries; guarded by this. */
  private long lastChain;

  /**
   * The journal files in use. A file is released only after its entries have left {@link #view}.
   */
  private volatile KeptFiles files;

  /** Set once a write has failed, here or in the journal. Then all later writes fail. */
  private volatile @Nullable LogException poison;

  /** What {@link #requireFile} last saw. */
  private @Nullable BasicFileAttributes lastSeen;

  /** A read transaction and a key buffer, used by one thread at a time. */
  private record Reader(Txn<ByteBuffer> txn, ByteBuffer key) {}

  private record Change(LogView view, long lastChain, KeptFiles files) {}

  private LogTable(LmdbEnvironment environment, LmdbOptions options) {
    this.options = options;
    this.environment = environment;
    this.log = environment.table("log-" + GROUP);
    this.meta = new LogMeta(environment.table("meta"));
    try (Txn<ByteBuffer> txn = environment.readTxn()) {
      this.identity = meta.identity(txn);
      this.view = new LogView(meta.group(txn, GROUP), meta.terms(txn, GROUP));
      this.files = meta.files(txn, GROUP);
      this.lastChain = checkedLastChain(txn);
    }
    requireFile();
  }

  /** Makes the tables in an empty directory. */
  static void create(Path directory, NodeIdentity identity, LmdbOptions options) {
    try (LmdbEnvironment environment = openEnvironment(directory, options)) {
      environment.table("log-" + GROUP);
      LogMeta meta = new LogMeta(environment.table("meta"));
      try (Txn<ByteBuffer> txn = environment.env().txnWrite()) {
        meta.putIdentity(txn, identity);
        meta.putGroup(txn, GROUP, GroupState.empty(0, 0, HardState.INITIAL, 0));
        meta.putTerms(txn, GROUP, List.of());
        txn.commit();
      }
    }
  }

  /**
   * @throws LogException.WrongDirectory when it is missing or in use
   */
  static LogTable open(Path directory, LmdbOptions options) {
    if (Files.notExists(directory.resolve("data.mdb"))) {
      throw Files.exists(directory.resolve("journal-0"))
              || new SyncMarkFiles(directory).found() != null
          ? new LogException.Corrupt(directory.resolve("data.mdb") + ": missing")
          : new LogException.WrongDirectory(directory + ": holds no log");
    }
    // A damaged page could crash LMDB, or hide entries that the node has acknowledged.
    LmdbLogStore.readThrough(directory);
    LmdbEnvironment environment = openEnvironment(directory, options);
    try {
      LogTable table = new LogTable(environment, options);
      Directories.delete(directory.resolve(REWRITE));
      return table;
    } catch (RuntimeException e) {
      environment.close();
      throw e instanceof LmdbException fault ? asLogFault(fault) : e;
    }
  }

  private static LmdbEnvironment openEnvironment(Path directory, LmdbOptions options) {
    return LogMeta.asLogFault(() -> LmdbEnvironment.open(directory, options));
  }

  private static LogException asLogFault(LmdbException e) {
    boolean isDamage =
        e instanceof Dbi.IncompatibleException
            || LmdbEnvironment.translated(e, "log") instanceof StorageException.Corrupt;
    return isDamage
        ? new LogException.Corrupt("log: " + e.getMessage())
        : new LogException("log: read failed: " + e.getMessage(), e);
  }

  private long checkedLastChain(Txn<ByteBuffer> txn) {
    GroupState state = view.state();
    long entryCount = state.lastIndex() - state.baseIndex();
    long rows = log.stat(txn).entries;
    if (rows != entryCount) {
      throw new LogException.Corrupt("log: " + rows + " rows (expected: " + entryCount + ")");
    }
    if (rows == 0) {
      return state.baseChain();
    }
    try (Cursor<ByteBuffer> cursor = log.openCursor(txn)) {
      for (long index = state.baseIndex() + 1; index <= state.lastIndex(); index++) {
        requireRow(cursor.next(), cursor, index);
      }
      return LogRow.chainOf(cursor.val());
    }
  }

  /** A missing row means a damaged tree, which a copy of the entry cannot repair. */
  private static void requireRow(boolean found, Cursor<ByteBuffer> cursor, long index) {
    if (!found
        || cursor.key().remaining() != Long.BYTES
        || cursor.key().getLong(0) != index
        || cursor.val().remaining() < LogRow.HEADER_BYTES) {
      throw new LogException.Corrupt("entry " + index + ": missing");
    }
  }

  /**
   * Throws if LMDB's file was deleted or replaced, or has shrunk, since the last call. One thread
   * at a time.
   */
  void requireFile() {
    withFile(() -> lastSeen = checkedAttributes());
  }

  private BasicFileAttributes checkedAttributes() {
    Path file = environment.directory().resolve(DataFileCheck.FILE_NAME);
    BasicFileAttributes now = LogMeta.asLogFault(() -> Directories.attributes(file));
    if (lastSeen != null
        && (now.size() < lastSeen.size() || !Objects.equals(now.fileKey(), lastSeen.fileKey()))) {
      throw new LogException.Corrupt(file + " was replaced or truncated");
    }
    return now;
  }

  private <T extends @Nullable Object> T withFile(Supplier<T> action) {
    fileLock.readLock().lock();
    try {
      return action.get();
    } finally {
      fileLock.readLock().unlock();
    }
  }

  FileRoom room() {
    return withFile(() -> environment.room(List.of(log, meta.table())));
  }

  NodeIdentity identity() {
    return identity;
  }

  LogView view() {
    return view;
  }

  /** The journal's files that entries refer to. */
  KeptFiles files() {
    return files;
  }

  // ---- Reading ----

  /** Like {@link LogStore#read}, for the entries in LMDB. */
  List<LogEntry> read(long fromIndex, long toIndex, int maxBytes, JournalReader journal) {
    return reading(reader -> entries(reader, fromIndex, toIndex, maxBytes, journal));
  }

  private List<LogEntry> entries(
      Reader reader, long fromIndex, long toIndex, int maxBytes, JournalReader journal) {
    // Read the bounds in the same transaction as the rows: the view may be one commit older.
    GroupState state = meta.group(reader.txn, GROUP);
    state.requireEntry(fromIndex);
    List<LogEntry> entries = new ArrayList<>();
    long bytes = 0;
    long chain = state.baseChain();
    boolean chainKnown = fromIndex == state.baseIndex() + 1;
    try (Cursor<ByteBuffer> cursor = log.openCursor(reader.txn)) {
      boolean found = cursor.get(keyOf(reader.key, fromIndex), GetOp.MDB_SET_RANGE);
      for (long index = fromIndex; index <= Math.min(toIndex, state.lastIndex()); index++) {
        requireRow(found, cursor, index);
        ByteBuffer row = cursor.val();
        bytes += LogRow.payloadBytes(row);
        if (bytes > maxBytes && !entries.isEmpty()) {
          break;
        }
        LogEntry entry = LogRow.decode(index, row, journal);
        if (chainKnown && LogRow.chainOf(row) != LogRow.chain(chain, entry)) {
          throw LogRow.corrupt(index, "does not follow from the entry before it");
        }
        chain = LogRow.chainOf(row);
        chainKnown = true;
        entries.add(entry);
        found = cursor.next();
      }
    }
    return entries;
  }

  /** Bytes of the entries in a range, both ends included. */
  long bytesBetween(long fromIndex, long toIndex) {
    return reading(
        reader -> {
          long bytes = 0;
          try (Cursor<ByteBuffer> cursor = log.openCursor(reader.txn)) {
            boolean found = cursor.get(keyOf(reader.key, fromIndex), GetOp.MDB_SET_RANGE);
            while (found && cursor.key().getLong(0) <= toIndex) {
              bytes += sizeOf(cursor.val());
              found = cursor.next();
            }
          }
          return bytes;
        });
  }

  OptionalLong peerIncarnation(NodeId peer) {
    Long incarnation = this.<@Nullable Long>reading(reader -> meta.peer(reader.txn, peer));
    return incarnation == null ? OptionalLong.empty() : OptionalLong.of(incarnation);
  }

  private <T extends @Nullable Object> T reading(Function<Reader, T> action) {
    return this.<T>withFile(() -> readingFile(action));
  }

  private <T extends @Nullable Object> T readingFile(Function<Reader, T> action) {
    environment.enter();
    try {
      Reader reader = idleReaders.poll();
      if (reader == null) {
        reader = new Reader(environment.readTxn(), ByteBuffer.allocateDirect(Long.BYTES));
      } else {
        reader.txn.renew();
      }
      try {
        return action.apply(reader);
      } finally {
        reader.txn.reset(); // An idle transaction must not pin pages.
        idleReaders.add(reader);
      }
    } catch (LmdbException e) {
      throw asLogFault(e);
    } finally {
      environment.leave();
    }
  }

  // ---- Writing ----

  /**
   * Writes entries at their indexes. First deletes the entries at the first of these indexes and
   * after it.
   *
   * @param entries if empty, nothing is deleted
   * @param journalSequence the last journal record that the log then includes
   */
  synchronized void write(List<JournaledEntry> entries, HardState hardState, long journalSequence) {
    requireHealthy();
    if (!entries.isEmpty()) {
      long first = entries.get(0).entry().index();
      for (long last = lastIndex(); last - first >= SLICE_ENTRIES; last = lastIndex()) {
        long from = last - SLICE_ENTRIES + 1;
        commit(txn -> cutFrom(txn, from));
      }
    }
    commit(
        txn -> {
          Change change = new Change(view, lastChain, files);
          if (!entries.isEmpty()) {
            change = append(txn, cutFrom(txn, entries.get(0).entry().index()), entries);
          }
          GroupState state = change.view.state().withHardState(hardState).withBaseCommitted();
          LogView next =
              new LogView(state.withJournalSequence(journalSequence), change.view.starts());
          return new Change(next, change.lastChain, change.files);
        });
  }

  private long lastIndex() {
    return view.state().lastIndex();
  }

  private Change append(Txn<ByteBuffer> txn, Change cut, List<JournaledEntry> entries) {
    long chain = cut.lastChain;
    Map<Integer, Long> lastIndexes = new HashMap<>();
    try (Cursor<ByteBuffer> cursor = log.openCursor(txn)) {
      for (JournaledEntry each : entries) {
        LogEntry entry = each.entry();
        JournalPlace place = each.place();
        if (place != null) {
          lastIndexes.put(place.file(), entry.index());
        }
        chain = LogRow.chain(chain, entry);
        ByteBuffer key = keyOf(writeKey, entry.index());
        // Reserved space is in LMDB's own page, so the payload is copied only once.
        ByteBuffer row = cursor.reserve(key, LogRow.sizeOf(each), PutFlags.MDB_APPEND);
        LogRow.encode(each, chain, row);
      }
    }
    List<LogEntry> added = entries.stream().map(JournaledEntry::entry).toList();
    return new Change(cut.view.append(added), chain, cut.files.with(lastIndexes));
  }

  /** Deletes the entries from an index on. The caller limits how many one transaction deletes. */
  private Change cutFrom(Txn<ByteBuffer> txn, long fromIndex) {
    if (fromIndex > lastIndex()) {
      return new Change(view, lastChain, files);
    }
    long bytes = 0;
    long chain = view.state().baseChain();
    try (Cursor<ByteBuffer> cursor = log.openCursor(txn)) {
      boolean found = cursor.last();
      while (found && cursor.key().getLong(0) >= fromIndex) {
        bytes += sizeOf(cursor.val());
        cursor.delete();
        found = cursor.last();
      }
      if (found) {
        chain = LogRow.chainOf(cursor.val());
      }
    }
    return new Change(view.cutFrom(fromIndex, bytes), chain, files);
  }

  /**
   * Like {@link LogStore#repair}. The chain value follows from the previous entry, so repair
   * damaged entries in their order.
   */
  synchronized void repair(LogEntry entry) {
    requireHealthy();
    GroupState state = view.state();
    long index = entry.index();
    if (index <= state.baseIndex() || index > state.lastIndex()) {
      return; // The entry is being deleted, or is not in LMDB.
    }
    commit(
        txn -> {
          long chain = LogRow.chain(chainBefore(txn, index), entry);
          JournaledEntry copied = new JournaledEntry(entry, null);
          ByteBuffer row = log.reserve(txn, keyOf(writeKey, index), LogRow.sizeOf(copied));
          LogRow.encode(copied, chain, row);
          return new Change(view, index == state.lastIndex() ? chain : lastChain, files);
        });
  }

  private long chainBefore(Txn<ByteBuffer> txn, long index) {
    if (index - 1 == view.state().baseIndex()) {
      return view.state().baseChain();
    }
    ByteBuffer before = log.get(txn, keyOf(writeKey, index - 1));
    if (before == null) {
      throw LogRow.corrupt(index - 1, "missing");
    }
    return LogRow.chainOf(before);
  }

  /**
   * Deletes the entries up to an index, which becomes the base. Works in slices, so that other
   * writes can run in between.
   *
   * @return the bytes that it freed
   */
  long compact(long index) {
    long freed = 0;
    while (view.state().baseIndex() < index) {
      freed += compactSlice(index);
    }
    return freed;
  }

  private synchronized long compactSlice(long index) {
    requireHealthy();
    long before = view.state().sizeBytes();
    long toIndex = Math.min(index, view.state().baseIndex() + SLICE_ENTRIES);
    if (toIndex > view.state().baseIndex()) {
      commit(txn -> cutThrough(txn, toIndex));
    }
    return before - view.state().sizeBytes();
  }

  private Change cutThrough(Txn<ByteBuffer> txn, long toIndex) {
    long bytes = 0;
    long chain = view.state().baseChain();
    try (Cursor<ByteBuffer> cursor = log.openCursor(txn)) {
      boolean found = cursor.first();
      while (found && cursor.key().getLong(0) <= toIndex) {
        bytes += sizeOf(cursor.val());
        chain = LogRow.chainOf(cursor.val());
        cursor.delete();
        found = cursor.first();
      }
    }
    return new Change(view.cutThrough(toIndex, chain, bytes), lastChain, files.after(toIndex));
  }

  /** Like {@link LogStore#reset}. */
  synchronized void reset(long index, long term, HardState hardState, long journalSequence) {
    requireHealthy();
    commit(
        txn -> {
          log.drop(txn);
          HardState kept = new HardState(hardState.currentTerm(), hardState.votedFor(), index);
          GroupState state = GroupState.empty(index, term, kept, journalSequence);
          return new Change(new LogView(state, List.of()), state.baseChain(), KeptFiles.NONE);
        });
  }

  /**
   * Moves the entries to a new file, with the payloads that were in the journal. LMDB leaves old
   * bytes in free pages, and in the unused parts of others. A failure of the copy changes nothing.
   */
  synchronized void rewrite(JournalReader journal) {
    requireHealthy();
    Path directory = environment.directory();
    Path copy = directory.resolve(REWRITE);
    try {
      Directories.delete(copy);
      Directories.create(copy);
      try (LmdbEnvironment target = openEnvironment(copy, options)) {
        copyTo(target, journal);
      } catch (LmdbException e) {
        throw LmdbEnvironment.translated(e, "copy the log");
      }
      switchTo(copy.resolve(DataFileCheck.FILE_NAME), directory);
    } finally {
      Directories.delete(copy);
    }
  }

  private void copyTo(LmdbEnvironment target, JournalReader journal) {
    Dbi<ByteBuffer> rows = target.table("log-" + GROUP);
    LogMeta copied = new LogMeta(target.table("meta"));
    long chain = view.state().baseChain();
    for (long next = view.state().baseIndex() + 1; next <= lastIndex(); ) {
      try (Txn<ByteBuffer> txn = target.env().txnWrite()) {
        for (LogEntry entry : read(next, Long.MAX_VALUE, COPY_BYTES, journal)) {
          JournaledEntry whole = new JournaledEntry(entry, null);
          chain = LogRow.chain(chain, entry);
          ByteBuffer key = keyOf(writeKey, next++);
          LogRow.encode(
              whole, chain, rows.reserve(txn, key, LogRow.sizeOf(whole), PutFlags.MDB_APPEND));
        }
        txn.commit();
      }
    }
    if (chain != lastChain) {
      throw LogRow.corrupt(lastIndex(), "does not follow from the entries before it");
    }
    try (Txn<ByteBuffer> txn = target.env().txnWrite()) {
      reading(reader -> meta.copyTo(reader.txn, copied, txn));
      copied.putFiles(txn, GROUP, KeptFiles.NONE);
      txn.commit();
    }
  }

  private void switchTo(Path newFile, Path directory) {
    fileLock.writeLock().lock();
    try {
      closeFile();
      Directories.rename(newFile, directory.resolve(DataFileCheck.FILE_NAME));
      environment = openEnvironment(directory, options);
      log = environment.table("log-" + GROUP);
      meta = new LogMeta(environment.table("meta"));
      files = KeptFiles.NONE;
      lastSeen = null;
    } catch (RuntimeException e) {
      throw poisoned(e);
    } finally {
      fileLock.writeLock().unlock();
    }
  }

  /** Writes to the disk at the first contact with a peer. Later calls only look the peer up. */
  boolean bindPeer(NodeId peer, long incarnation) {
    return peerIncarnation(peer).orElseGet(() -> firstBinding(peer, incarnation)) == incarnation;
  }

  private synchronized long firstBinding(NodeId peer, long incarnation) {
    requireHealthy();
    OptionalLong known = peerIncarnation(peer);
    if (known.isEmpty()) {
      commit(
          txn -> {
            meta.putPeer(txn, peer, incarnation);
            return new Change(view, lastChain, files);
          });
    }
    return known.orElse(incarnation);
  }

  /** Runs a change in a synced transaction and publishes the view it returns. */
  private void commit(Function<Txn<ByteBuffer>, Change> change) {
    environment.enter();
    try (Txn<ByteBuffer> txn = environment.env().txnWrite()) {
      Change next = change.apply(txn);
      meta.putGroup(txn, GROUP, next.view.state());
      if (!next.view.starts().equals(view.starts())) {
        meta.putTerms(txn, GROUP, next.view.starts());
      }
      if (!next.files.equals(files)) {
        meta.putFiles(txn, GROUP, next.files);
      }
      txn.commit();
      view = next.view;
      files = next.files;
      lastChain = next.lastChain;
    } catch (RuntimeException e) {
      throw poisoned(e);
    } catch (Error e) {
      poisoned(e);
      throw e;
    } finally {
      environment.leave();
    }
  }

  /**
   * Stops all later writes, because the state of the disk after a failed write or sync is unknown.
   */
  LogException poisoned(Throwable failure) {
    Throwable cause =
        failure instanceof LmdbException e ? LmdbEnvironment.translated(e, "log") : failure;
    if (cause instanceof StorageException.Corrupt) {
      // As a cause, the storage's exception would be taken for damage to the state.
      cause = new LogException.Corrupt(String.valueOf(cause.getMessage()));
    }
    poison = new LogException.Poisoned("an earlier write failed: " + cause.getMessage(), cause);
    if (cause instanceof LogException.Corrupt damage) {
      return damage;
    }
    return cause instanceof StorageException.Full
        ? new LogException.Full("log: no space left: " + cause.getMessage(), cause)
        : new LogException("log: write failed: " + cause.getMessage(), cause);
  }

  void requireHealthy() {
    LogException failed = poison;
    if (failed != null) {
      throw failed;
    }
  }

  /** Waits for running reads and for a running write. Later writes fail. */
  @Override
  public synchronized void close() {
    if (poison == null) {
      poison = new LogException.Poisoned("log closed", null);
    }
    closeFile();
  }

  private void closeFile() {
    environment.closeAfter(() -> idleReaders.forEach(reader -> reader.txn.close()));
    idleReaders.clear();
  }

  private static long sizeOf(ByteBuffer row) {
    return (long) LogStore.ENTRY_OVERHEAD_BYTES + LogRow.payloadBytes(row);
  }

  private static ByteBuffer keyOf(ByteBuffer buffer, long index) {
    return buffer.putLong(0, index);
  }
}
