package heartwood.storage.lmdb;

import heartwood.storage.FileRoom;
import heartwood.storage.StorageException;
import heartwood.storage.Table;
import heartwood.storage.Tables;
import heartwood.storage.TablesReader;
import heartwood.storage.TablesWriter;
import heartwood.storage.WriterTurn;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.lmdbjava.Dbi;
import org.lmdbjava.LmdbException;

/**
 * Tables in one LMDB environment, synced at every commit.
 *
 * <p>Thread-safe.
 */
public final class LmdbTables implements Tables {
  record LmdbTable(String name, Dbi<ByteBuffer> dbi) implements Table {}

  private final LmdbEnvironment environment;
  private final AtomicInteger openTxns = new AtomicInteger();
  private final WriterTurn turn = new WriterTurn();

  /** The open tables, by name. Opening a table a second time would wait for the writer. */
  private final Map<String, Table> opened = new ConcurrentHashMap<>();

  /**
   * The transactions of closed readers. They pin no pages, but keep their reader slots, which bound
   * their number. Closing them would leak memory: a snapshot is opened and closed on different
   * threads, and the binding keeps a transaction's buffers in a pool of the closing thread.
   */
  private final Queue<LmdbReader.Parts> idleReaders = new ConcurrentLinkedQueue<>();

  private final Set<PinnedCommit> pins = ConcurrentHashMap.newKeySet();

  private LmdbTables(LmdbEnvironment environment) {
    this.environment = environment;
  }

  /**
   * Opens the tables of an existing directory. An empty directory gets new, empty tables.
   *
   * @throws StorageException.WrongDirectory when it is missing or in use
   * @throws StorageException.Corrupt when LMDB cannot read it
   */
  public static LmdbTables open(Path directory, LmdbOptions options) {
    return new LmdbTables(LmdbEnvironment.open(directory, options));
  }

  /**
   * Reads every page in use of a directory that no process has open, without mapping the file: if
   * the disk cannot read a mapped page, the process ends. Takes time in proportion to the file's
   * size.
   *
   * @throws StorageException.Corrupt when a page is damaged, is missing or cannot be read
   */
  public static void readThrough(Path directory) {
    DataFileCheck.run(directory, true);
  }

  @Override
  public Table open(String name) {
    turn.requireNotMine();
    try {
      return opened.computeIfAbsent(
          name, absent -> new LmdbTable(absent, environment.table(absent)));
    } catch (LmdbException e) {
      throw LmdbEnvironment.translated(e, "open table " + name);
    }
  }

  @Override
  public List<String> names() {
    return environment.tableNames();
  }

  @Override
  public TablesReader read() {
    environment.enter();
    try {
      LmdbReader reader = new LmdbReader(environment, beginReading(), this::readerClosed);
      openTxns.incrementAndGet();
      return reader;
    } catch (LmdbException e) {
      throw LmdbEnvironment.translated(e, "read");
    } finally {
      environment.leave();
    }
  }

  private LmdbReader.Parts beginReading() {
    LmdbReader.Parts idle = idleReaders.poll();
    if (idle == null) {
      int pageBytes = environment.env().stat().pageSize;
      return new LmdbReader.Parts(environment.readTxn(), new KeyBuffer(), pageBytes);
    }
    idle.txn().renew();
    return idle;
  }

  private void readerClosed(LmdbReader.Parts parts) {
    parts.txn().reset();
    idleReaders.add(parts);
    openTxns.decrementAndGet();
  }

  @Override
  public TablesWriter write() {
    turn.begin();
    boolean begun = false;
    environment.enter();
    try {
      pins.removeIf(PinnedCommit::maybeGiveWay);
      LmdbWriter writer = new LmdbWriter(environment.env().txnWrite(), this::writerClosed);
      openTxns.incrementAndGet();
      begun = true;
      return writer;
    } catch (LmdbException e) {
      throw LmdbEnvironment.translated(e, "write");
    } finally {
      environment.leave();
      if (!begun) {
        turn.end();
      }
    }
  }

  private void writerClosed() {
    openTxns.decrementAndGet();
    turn.end();
  }

  /**
   * Copies the last commit into an empty directory, without free pages. Blocks until the copy is
   * complete. Writes continue, but cannot reuse freed pages. The copy is not synced.
   */
  public void copyTo(Path emptyDirectory) {
    environment.copyTo(emptyDirectory);
  }

  /**
   * Loads a part of the file into the page cache, and waits for it. This is only a hint. Returns
   * false if there is nothing to load: beyond the file's end, after a fault, or once it is closing.
   */
  public boolean load(long offset, int bytes) {
    return environment.load(offset, bytes, new ReadAhead());
  }

  /**
   * Pins the last commit. Waits for the writer.
   *
   * @param reservedBytes the pin ends if the file grows while the disk has less free space
   */
  public PinnedCommit pin(LongSupplier reservedBytes) {
    TablesWriter excludesCommits = write();
    try (excludesCommits) {
      PinnedCommit pin = new PinnedCommit(environment, this, reservedBytes);
      pins.add(pin);
      return pin;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Whether a commit is pinned, so that writes enlarge the file. Never blocks. */
  public boolean isPinned() {
    return !pins.isEmpty() && !pins.stream().allMatch(PinnedCommit::hasEnded);
  }

  /** Begins a check of the file's pages. */
  public PageCheck pageCheck() {
    return new PageCheck(environment.directory());
  }

  /** An upper limit for the bytes of a copy; 0 once the tables are closing. Never blocks. */
  public long usedBytes() {
    return environment.usedBytes();
  }

  /** The bytes of a table's pages; 0 if it is not open, or once it is closing. Never blocks. */
  public long bytesOf(String name) {
    return opened.get(name) instanceof LmdbTable table ? environment.bytesOf(table.dbi()) : 0;
  }

  /** The number of rows in a table, as LMDB has counted them. Opens the table. */
  public long rowCount(String name) {
    return environment.rowCount(((LmdbTable) open(name)).dbi());
  }

  /** The space left in the file, computed from the tables that were opened. Never blocks. */
  public FileRoom room() {
    return environment.room(
        opened.values().stream().map(table -> ((LmdbTable) table).dbi()).toList());
  }

  @Override
  public void close() {
    pins.forEach(PinnedCommit::close);
    if (openTxns.get() > 0) {
      throw new IllegalStateException(openTxns + " transactions are open (expected: none)");
    }
    environment.closeAfter(() -> idleReaders.forEach(idle -> idle.txn().close()));
  }
}
