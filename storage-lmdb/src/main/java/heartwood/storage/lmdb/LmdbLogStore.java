package heartwood.storage.lmdb;

import heartwood.raft.log.HardState;
import heartwood.raft.log.LogBatch;
import heartwood.raft.log.LogException;
import heartwood.raft.log.LogStore;
import heartwood.raft.log.NodeIdentity;
import heartwood.raft.log.PeerBindings;
import heartwood.raft.log.TermStart;
import heartwood.raft.message.LogEntry;
import heartwood.raft.message.NodeId;
import heartwood.storage.Directories;
import heartwood.storage.FileRoom;
import heartwood.storage.journal.Journal;
import heartwood.storage.journal.JournalReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Raft's log in LMDB, with a journal in front. A write is durable once it is in the journal. When
 * the journal switches to another file, {@link LogMover} moves the writes to LMDB, many in one
 * commit. Large payloads may stay in the journal's file: see {@link JournalRetentionRule}.
 *
 * <pre>
 *   base      …in LMDB ({@link LogTable})…   tail.firstIndex   …in memory ({@link LogTail})…   last
 * </pre>
 *
 * <p>LMDB stores the number of the last journal record that it includes. The next start reads the
 * later records from the journal. So a stop has nothing to move, and does not differ from a crash.
 * A {@link SyncMark} tells a journal that has lost records from one that ends with a torn write.
 *
 * <p>Thread-safe. Writers queue for a monitor: usually the log thread, but other threads may
 * compact the log or bind a peer. Readers never wait for a write to the disk.
 */
public final class LmdbLogStore implements LogStore, PeerBindings {

  /**
   * How often the synced position is recorded. With its fsyncs, the mark lags by under a second.
   */
  private static final long MARK_MILLIS = 750;

  /** How long a write waits for the end of a {@link #doubt}, and how often it checks again. */
  private static final long MAX_DOUBT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long RECHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final LogTable table;
  private final Journal journal;
  private final LogTail tail;
  private final LogMover mover;
  private final SyncMarker marker;
  private final List<Path> damagedMarks;
  private final ScheduledExecutorService timer;

  private volatile JournalRetentionRule keepRule = JournalRetentionRule.USUAL;

  private volatile @Nullable UncheckedIOException doubt;

  /** The log after the last write; replaced only under this monitor. */
  private volatile LogView view;

  /** The lowest index written since the journal last switched files; guarded by this. */
  private long dirtyFrom = Long.MAX_VALUE;

  /** Whether anything was written since the journal last switched files; guarded by this. */
  private boolean isDirty;

  /** Held by the running compaction. A write never waits for it. */
  private final Object compaction = new Object();

  private LmdbLogStore(LogTable table, Journal journal, SyncMarkFiles marks, SyncMark mark) {
    this.table = table;
    this.journal = journal;
    this.view = table.view();
    this.tail = new LogTail(view.state().lastIndex() + 1);
    this.mover = new LogMover(table, journal, this);
    this.marker = new SyncMarker(marks, mark);
    this.damagedMarks = marks.damaged();
    this.timer =
        Executors.newSingleThreadScheduledExecutor(
            task -> {
              Thread thread = new Thread(task, table.identity().nodeId() + "-log-marker");
              thread.setDaemon(true);
              return thread;
            });
  }

  /**
   * Creates the directory of a new node. On return all of it is durable; after a failure it does
   * not exist.
   *
   * @throws LogException.WrongDirectory when the directory already exists
   */
  public static LmdbLogStore create(Path directory, NodeIdentity identity, LmdbOptions options) {
    return create(directory, identity, options, Journal.DEFAULT_FILE_BYTES);
  }

  static LmdbLogStore create(
      Path directory, NodeIdentity identity, LmdbOptions options, int journalFileBytes) {
    if (Files.exists(directory)) {
      throw new LogException.WrongDirectory(
          directory + ": already exists (expected: a new directory)");
    }
    Path unfinished = directory.resolveSibling(directory.getFileName() + ".new");
    Directories.delete(unfinished);
    Directories.create(unfinished);
    LogTable.create(unfinished, identity, options);
    Journal.create(unfinished, identity.incarnation(), journalFileBytes);
    Directories.sync(unfinished);
    Directories.rename(unfinished, directory);
    return open(directory, options);
  }

  /**
   * Opens the log of any node. For tools.
   *
   * @throws LogException.WrongDirectory when it is missing or in use
   */
  public static LmdbLogStore open(Path directory, LmdbOptions options) {
    return open(directory, identity -> {}, options);
  }

  /**
   * Opens a node's log.
   *
   * @throws LogException.WrongDirectory when it is missing, in use, or belongs to another cluster
   *     or node; then the log is unchanged
   */
  public static LmdbLogStore open(
      Path directory, long clusterId, NodeId nodeId, LmdbOptions options) {
    return open(
        directory,
        identity -> {
          if (identity.clusterId() != clusterId || !identity.nodeId().equals(nodeId)) {
            throw new LogException.WrongDirectory(
                String.format(
                    "%s: belongs to %s of cluster %016x (expected: %s of cluster %016x)",
                    directory, identity.nodeId(), identity.clusterId(), nodeId, clusterId));
          }
        },
        options);
  }

  /**
   * Opens a log.
   *
   * @param check throws when the log is not the expected one; then the log is unchanged
   * @throws LogException.WrongDirectory when it is missing or in use
   * @throws LogException.Corrupt when it is damaged: see {@link LogSalvage}
   */
  public static LmdbLogStore open(
      Path directory, Consumer<NodeIdentity> check, LmdbOptions options) {
    return open(directory, check, options, false);
  }

  static LmdbLogStore open(
      Path directory, Consumer<NodeIdentity> check, LmdbOptions options, boolean isSalvage) {
    LogTable table = LogTable.open(directory, options);
    Journal journal = null;
    SyncMarkFiles marks = null;
    try {
      check.accept(table.identity());
      long owner = table.identity().incarnation();
      journal = LogMeta.asLogFault(() -> Journal.open(directory, owner));
      marks = new SyncMarkFiles(directory);
      SyncMark mark =
          Objects.requireNonNullElse(
              marks.found(), SyncMark.initial(table.identity(), journal.fileBytes()));
      if (!mark.identity().equals(table.identity())) {
        throw new LogException.WrongDirectory(
            directory + ": its SYNCED files belong to another log");
      }
      if (journal.fileBytes() != mark.journalFileBytes()) {
        throw new LogException.Corrupt(directory + ": the journal's files have the wrong size");
      }
      LmdbLogStore log = new LmdbLogStore(table, journal, marks, mark);
      log.recover(mark, isSalvage);
      log.timer.scheduleWithFixedDelay(
          log::onTimer, MARK_MILLIS, MARK_MILLIS, TimeUnit.MILLISECONDS);
      log.mover.deleteSpareFiles();
      return log;
    } catch (RuntimeException e) {
      if (marks != null) {
        marks.close();
      }
      if (journal != null) {
        journal.close();
      }
      table.close();
      throw e;
    }
  }

  /**
   * Reads every page in use of a log that no process has open. See {@link LmdbTables#readThrough}.
   *
   * @throws LogException.Corrupt when a page is missing or cannot be read
   */
  public static void readThrough(Path directory) {
    LogMeta.asLogFault(
        () -> {
          LmdbTables.readThrough(directory);
          return directory;
        });
  }

  /** For tests, whose payloads are too small for the usual rule. */
  void keepInJournal(JournalRetentionRule rule) {
    keepRule = rule;
  }

  /** Moves the entries of the journal to LMDB. */
  private void recover(SyncMark mark, boolean isSalvage) {
    long moved = view.state().journalSequence();
    Consumer<ByteBuffer> replay =
        body -> {
          LogBatch batch = LogRecord.decode(body);
          remember(batch, JournaledEntry.toCopy(batch.entries()));
        };
    String loss =
        LogMeta.asLogFault(
            () -> journal.recover(moved, mark.sequence(), table.files().numbers(), replay));
    if (loss != null && !isSalvage) {
      throw new LogException.Corrupt(loss);
    }
    HardState found = hardState();
    if (found.currentTerm() < mark.currentTerm()
        || (found.currentTerm() == mark.currentTerm() && found.votedFor() == null)) {
      view =
          view.withHardState(
              new HardState(mark.currentTerm(), mark.votedFor(), found.commitIndex()));
    }
    table.write(dirtyEntries(), hardState(), journal.lastSequence());
    turnJournal();
    tail.clear(lastIndex() + 1);
    dirtyFrom = Long.MAX_VALUE;
    isDirty = false;
    markSynced();
    marker.maybeWrite();
  }

  private void markSynced() {
    try {
      marker.onSynced(journal.lastSequence(), view);
    } catch (RuntimeException e) {
      throw table.poisoned(e);
    }
  }

  /** Writes to a deleted or truncated file still succeed, so the timer also looks at the files. */
  private void onTimer() {
    synchronized (timer) {
      try {
        if (!timer.isShutdown()) {
          marker.maybeWrite();
          journal.requireCurrentFile();
          table.requireFile();
        }
        doubt = null;
      } catch (UncheckedIOException e) {
        doubt = e;
      } catch (RuntimeException e) {
        table.poisoned(e);
        doubt = null;
      }
    }
  }

  /**
   * Why the last check of the files gave no answer, or null. Writes wait meanwhile. Never blocks.
   */
  public @Nullable Throwable doubt() {
    return doubt;
  }

  /**
   * Throws if the log accepts no more writes, as after a failure in the background. Never blocks.
   */
  public void requireHealthy() {
    table.requireHealthy();
  }

  /**
   * Waits until the files can be checked again, or poisons the log after a timeout. An unreachable
   * directory may have been deleted, and a write to its files would be lost.
   */
  private void awaitFiles() {
    if (doubt == null) {
      return;
    }
    long began = System.nanoTime();
    for (Throwable failure = doubt; failure != null; failure = doubt) {
      if (System.nanoTime() - began > MAX_DOUBT_NANOS) {
        throw table.poisoned(failure);
      }
      LockSupport.parkNanos(RECHECK_NANOS);
      onTimer();
    }
  }

  /**
   * Sets whether the other nodes can repair this log: they form a majority, and all know how to
   * treat a suspect. The answer is stored, because a damaged log may be the only other record of
   * it.
   */
  public void setRepairable(boolean isRepairable) {
    marker.setRepairable(isRepairable);
  }

  /** The copies of the sync mark that were torn, damaged or missing. Opening has rewritten them. */
  public List<Path> damagedMarks() {
    return damagedMarks;
  }

  @Override
  public long suspectTerm() {
    return marker.suspectTerm();
  }

  @Override
  public boolean tryMarkSuspect(long term) {
    return marker.tryMarkSuspect(term);
  }

  /** Sets whether the disk is nearly full. While it is, the journal keeps only two spare files. */
  public void setDiskLow(boolean isLow) {
    mover.setDiskLow(isLow);
  }

  /** The space left in LMDB's file. Never blocks. */
  public FileRoom room() {
    return table.room();
  }

  public NodeIdentity identity() {
    return table.identity();
  }

  @Override
  public HardState hardState() {
    return view.state().hardState();
  }

  @Override
  public long baseIndex() {
    return view.state().baseIndex();
  }

  @Override
  public long baseTerm() {
    return view.state().baseTerm();
  }

  @Override
  public long lastIndex() {
    return view.state().lastIndex();
  }

  @Override
  public long sizeBytes() {
    return view.state().sizeBytes();
  }

  @Override
  public List<TermStart> termStarts() {
    return view.starts();
  }

  @Override
  public long termAt(long index) {
    return view.termAt(index);
  }

  // ---- Reading ----

  @Override
  public List<LogEntry> read(long fromIndex, long toIndex, int maxBytes) {
    view.state().requireEntry(fromIndex);
    while (true) {
      LogTail.Part here = tail.read(fromIndex, toIndex, maxBytes);
      if (fromIndex >= here.firstIndex()) {
        return here.entries();
      }
      try (JournalReader payloads = journal.reader()) {
        List<LogEntry> before =
            table.read(fromIndex, Math.min(toIndex, here.firstIndex() - 1), maxBytes, payloads);
        if (tail.cuts() == here.cuts()) {
          return join(before, here, maxBytes);
        }
      } catch (LogException e) {
        long baseIndex = table.view().state().baseIndex();
        if (fromIndex <= baseIndex) { // The journal may have overwritten the entry meanwhile.
          throw new LogException.Compacted("index: " + fromIndex + " (base: " + baseIndex + ")");
        }
        if (tail.cuts() == here.cuts()) {
          throw e;
        }
      }
      // Entries in LMDB were cut during the read. Read again.
    }
  }

  private static List<LogEntry> join(List<LogEntry> before, LogTail.Part after, int maxBytes) {
    if (before.get(before.size() - 1).index() + 1 < after.firstIndex()) {
      return before;
    }
    List<LogEntry> joined = new ArrayList<>(before);
    long bytes = before.stream().mapToLong(entry -> entry.payload().length).sum();
    for (LogEntry entry : after.entries()) {
      bytes += entry.payload().length;
      if (bytes > maxBytes) {
        break;
      }
      joined.add(entry);
    }
    return joined;
  }

  /** Reads and checks every entry. */
  public void verify() {
    long index = baseIndex() + 1;
    while (index <= lastIndex()) {
      index += read(index, Long.MAX_VALUE, 1 << 20).size();
    }
  }

  // ---- Writing ----

  @Override
  public synchronized void write(LogBatch batch) {
    awaitFiles();
    table.requireHealthy();
    batch.requireFits(this);
    long bytes = LogRecord.sizeOf(batch);
    if (bytes > Integer.MAX_VALUE || !journal.fits((int) bytes)) {
      flush();
      LogView next = viewWith(batch);
      table.write(JournaledEntry.toCopy(batch.entries()), batch.hardState(), journal.skip());
      tail.clear(next.state().lastIndex() + 1);
      view = next;
      markSynced();
      return;
    }
    if (!journal.hasRoom((int) bytes)) {
      turn();
    }
    append(batch);
    remember(batch, LogRecord.places(batch, journal.number(), journal.bodyPosition(), keepRule));
    markSynced();
  }

  private void append(LogBatch batch) {
    try {
      journal.append(room -> LogRecord.encode(batch, room));
    } catch (IOException | RuntimeException e) {
      throw table.poisoned(e);
    }
  }

  /** Makes a durable batch visible to readers. */
  private void remember(LogBatch batch, List<JournaledEntry> entries) {
    LogView next = viewWith(batch);
    isDirty = true;
    if (!entries.isEmpty()) {
      dirtyFrom = Math.min(dirtyFrom, entries.get(0).entry().index());
      tail.put(entries);
    }
    view = next;
  }

  private LogView viewWith(LogBatch batch) {
    LogView next = view;
    if (!batch.entries().isEmpty()) {
      long first = batch.entries().get(0).index();
      next = next.cutFrom(first, bytesFrom(first)).append(batch.entries());
    }
    return next.withHardState(batch.hardState());
  }

  private long bytesFrom(long index) {
    long inTail = tail.bytesFrom(index);
    long tailFirst = tail.firstIndex();
    return index >= tailFirst ? inTail : inTail + table.bytesBetween(index, tailFirst - 1);
  }

  /**
   * Switches the journal to another file, after waiting for the previous move to LMDB to finish.
   */
  private void turn() {
    awaitMoved();
    LogMover.FullFile full =
        new LogMover.FullFile(
            journal.number(), dirtyEntries(), hardState(), journal.lastSequence());
    turnJournal();
    dirtyFrom = Long.MAX_VALUE;
    isDirty = false;
    mover.move(full, () -> wantsToKeep(full), this::dropMoved);
  }

  private boolean wantsToKeep(LogMover.FullFile file) {
    return keepRule.isWorthKeeping(file.entries(), journal.fileBytes());
  }

  private void turnJournal() {
    try {
      journal.turn(table.files().numbers());
    } catch (IOException | RuntimeException e) {
      throw table.poisoned(e);
    }
  }

  private synchronized void dropMoved() {
    // Entries that were overwritten during the move stay here: LMDB has their old versions.
    tail.dropBefore(Math.min(dirtyFrom, table.view().state().lastIndex() + 1));
  }

  private List<JournaledEntry> dirtyEntries() {
    return dirtyFrom == Long.MAX_VALUE ? List.of() : tail.from(dirtyFrom);
  }

  /** Waits until the move to LMDB has ended. Throws if it failed. */
  private synchronized void awaitMoved() {
    awaitMover();
    table.requireHealthy();
  }

  void awaitMover() {
    mover.await();
  }

  /** Moves all entries to LMDB and waits until they are there. */
  private void flush() {
    if (isDirty) {
      turn();
    }
    awaitMoved();
  }

  @Override
  public void compact(long index) {
    synchronized (compaction) {
      compactAlone(index);
    }
  }

  private void compactAlone(long index) {
    synchronized (this) {
      table.requireHealthy();
      if (index <= baseIndex()) {
        return;
      }
      if (index > lastIndex()) {
        throw new IllegalArgumentException("compact: " + index + " (last: " + lastIndex() + ")");
      }
      if (index >= tail.firstIndex()) {
        flush();
      }
    }
    long freed = table.compact(index);
    synchronized (this) {
      if (index > baseIndex()) { // Otherwise the log was reset during the compaction.
        view = view.cutThrough(index, table.view().state().baseChain(), freed);
      }
      mover.deleteSpareFiles();
    }
  }

  /**
   * Rewrites all files, so that none has bytes of a deleted entry. Writes wait meanwhile. A crash
   * leaves a sound log, and so does a disk that has no space for the copy.
   */
  public void rewriteFiles() {
    synchronized (compaction) {
      rewriteAlone();
    }
  }

  private synchronized void rewriteAlone() {
    awaitFiles();
    awaitMoved(); // From here on the monitor is never released, so no entry arrives.
    List<JournaledEntry> dirty = dirtyEntries().stream().map(JournaledEntry::toCopy).toList();
    table.write(dirty, hardState(), journal.lastSequence());
    tail.clear(lastIndex() + 1);
    dirtyFrom = Long.MAX_VALUE;
    isDirty = false;
    try (JournalReader payloads = journal.reader()) {
      table.rewrite(payloads);
      journal.clearOtherFiles();
      turnJournal();
      journal.clearOtherFiles();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public synchronized void reset(long index, long term) {
    table.requireHealthy();
    awaitMoved();
    table.reset(index, term, hardState(), journal.skip());
    view = table.view();
    tail.clear(index + 1);
    dirtyFrom = Long.MAX_VALUE;
    isDirty = false;
    markSynced();
    mover.deleteSpareFiles();
  }

  @Override
  public synchronized void repair(LogEntry entry) {
    long index = entry.index();
    if (index <= baseIndex() || index > lastIndex() || termAt(index) != entry.term()) {
      throw new IllegalArgumentException(
          "repair: " + entry + " does not match the index and term of an entry in the log");
    }
    if (index < tail.firstIndex()) {
      table.repair(entry);
    } // Otherwise the entry is intact, in memory and in the journal.
  }

  @Override
  public boolean bindPeer(NodeId peer, long incarnation) {
    return table.bindPeer(peer, incarnation);
  }

  @Override
  public OptionalLong peerIncarnation(NodeId peer) {
    return table.peerIncarnation(peer);
  }

  /** Waits for running reads and for a running write. Later writes fail. */
  @Override
  public synchronized void close() {
    mover.close();
    synchronized (timer) {
      onTimer();
      timer.shutdown();
    }
    table.close();
    journal.close();
    marker.close();
  }
}
