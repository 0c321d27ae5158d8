package heartwood.storage.lmdb;

import heartwood.storage.Directories;
import heartwood.storage.DirectoryLock;
import heartwood.storage.FileRoom;
import heartwood.storage.PrivateFiles;
import heartwood.storage.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.lmdbjava.CopyFlags;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.DbiFlags;
import org.lmdbjava.Env;
import org.lmdbjava.EnvFlags;
import org.lmdbjava.EnvInfo;
import org.lmdbjava.LmdbException;
import org.lmdbjava.LmdbNativeException;
import org.lmdbjava.Stat;
import org.lmdbjava.Txn;

/**
 * One LMDB environment, locked against other processes. It closes only when no thread is using it,
 * because a call on a closed environment would crash the process instead of throwing an exception.
 *
 * <p>Thread-safe.
 */
final class LmdbEnvironment implements AutoCloseable {
  private static final int MAX_TABLES = 256;
  private static final int ENOMEM = 12;
  private static final int ENOSPC = 28;

  /** The two pages that point to the last commit. */
  private static final int META_PAGES = 2;

  /**
   * Threads hold the read lock while they use the environment; {@link #close()} takes the write
   * lock.
   */
  private final ReentrantReadWriteLock gate = new ReentrantReadWriteLock();

  private final Path directory;
  private final DirectoryLock lock;
  private final Env<ByteBuffer> env;

  /** The unnamed table, which lists the others. LMDB forbids opening tables concurrently. */
  private final Dbi<ByteBuffer> catalog;

  private boolean isClosed;

  private LmdbEnvironment(Path directory, DirectoryLock lock, Env<ByteBuffer> env) {
    this.directory = directory;
    this.lock = lock;
    this.env = env;
    this.catalog = env.openDbi((byte[]) null);
  }

  /** Opens the environment of an existing directory; LMDB makes the files of an empty one. */
  static LmdbEnvironment open(Path directory, LmdbOptions options) {
    NativeLibrary.load();
    DirectoryLock lock = DirectoryLock.acquire(directory);
    boolean opened = false;
    try {
      boolean isNew = !Files.exists(directory.resolve(DataFileCheck.FILE_NAME));
      DataFileCheck.run(directory, false);
      Env<ByteBuffer> env = map(directory, options);
      opened = true;
      if (isNew) {
        Directories.sync(directory); // LMDB syncs the file but not its directory entry.
      }
      return new LmdbEnvironment(directory, lock, env);
    } catch (LmdbException e) {
      throw translated(e, "open " + directory);
    } finally {
      if (!opened) {
        lock.close();
      }
    }
  }

  private static Env<ByteBuffer> map(Path directory, LmdbOptions options) {
    long bytes = MapSize.wanted(directory, options);
    while (true) {
      try {
        return map(directory, options, bytes);
      } catch (LmdbNativeException e) {
        bytes = e.getResultCode() == ENOMEM ? MapSize.afterRefusal(bytes, options) : 0;
        if (bytes == 0) {
          throw e;
        }
      }
    }
  }

  private static Env<ByteBuffer> map(Path directory, LmdbOptions options, long mapSizeBytes) {
    List<EnvFlags> flags = new ArrayList<>(List.of(EnvFlags.MDB_NOTLS));
    if (!options.readAhead()) {
      flags.add(EnvFlags.MDB_NORDAHEAD);
    }
    return Env.create(JniBufferProxy.orFaster())
        .setMapSize(mapSizeBytes)
        .setMaxDbs(MAX_TABLES)
        .setMaxReaders(options.maxReaders())
        .open(directory.toFile(), PrivateFiles.FILE_MODE, flags.toArray(new EnvFlags[0]));
  }

  Env<ByteBuffer> env() {
    return env;
  }

  Dbi<ByteBuffer> catalog() {
    return catalog;
  }

  Path directory() {
    return directory;
  }

  /**
   * Opens a table; creates it if it is missing. Only at start, because it needs the write
   * transaction.
   */
  Dbi<ByteBuffer> table(String name) {
    return env.openDbi(name, DbiFlags.MDB_CREATE);
  }

  List<String> tableNames() {
    List<String> names = new ArrayList<>();
    enter();
    try (Txn<ByteBuffer> txn = env.txnRead();
        Cursor<ByteBuffer> rows = catalog.openCursor(txn)) {
      for (boolean isOn = rows.first(); isOn; isOn = rows.next()) {
        names.add(StandardCharsets.UTF_8.decode(rows.key().duplicate()).toString());
      }
    } catch (LmdbException e) {
      throw translated(e, "list the tables");
    } finally {
      leave();
    }
    return names;
  }

  /** Copies the last commit, without free pages, into an empty directory. */
  void copyTo(Path emptyDirectory) {
    enter();
    try {
      env.copy(emptyDirectory.toFile(), CopyFlags.MDB_CP_COMPACT);
      PrivateFiles.tighten(emptyDirectory); // LMDB chooses the permissions of a copy itself.
    } catch (LmdbException e) {
      throw translated(e, "copy " + directory);
    } finally {
      leave();
    }
  }

  /** See {@link LmdbTables#load}. */
  boolean load(long offset, int bytes, ReadAhead pages) {
    if (gate.hasQueuedThreads() || !gate.readLock().tryLock()) {
      return false; // A series of loads must not keep close() waiting.
    }
    try {
      long end = Math.min(offset + bytes, usedBytes());
      long mapAddress = offset < end ? mapAddress(pages) : LeafFinder.UNKNOWN;
      if (mapAddress == LeafFinder.UNKNOWN) {
        return false;
      }
      pages.add(mapAddress + offset, (int) (end - offset));
      pages.flush();
      // Wait by reading the file. If the disk fails, a read of the map would end the process.
      try (FileChannel file = FileChannel.open(directory.resolve(DataFileCheck.FILE_NAME))) {
        return file.read(ByteBuffer.allocate(1), end - 1) > 0;
      }
    } catch (IOException | LmdbException e) {
      return false; // A lookup that needs these pages reports the fault.
    } finally {
      leave();
    }
  }

  private long mapAddress(ReadAhead pages) {
    try (Txn<ByteBuffer> txn = env.txnRead()) {
      return LeafFinder.mapAddress(this, txn, pages.pageBytes());
    }
  }

  /**
   * Bytes of the file that are or were in use: an upper limit for the size of a copy. 0 once the
   * environment is closing. Never blocks.
   */
  long usedBytes() {
    if (!gate.readLock().tryLock()) {
      return 0;
    }
    try {
      if (isClosed) {
        return 0;
      }
      return (env.info().lastPageNumber + 1) * env.stat().pageSize;
    } finally {
      leave();
    }
  }

  /**
   * The space left in the file. Never blocks.
   *
   * @param tables all tables of the environment
   */
  FileRoom room(Collection<Dbi<ByteBuffer>> tables) {
    if (!gate.readLock().tryLock()) {
      return FileRoom.UNKNOWN;
    }
    try {
      if (isClosed) {
        return FileRoom.UNKNOWN;
      }
      EnvInfo info = env.info();
      Stat names = env.stat();
      long usedPages = META_PAGES + pagesOf(names);
      try (Txn<ByteBuffer> txn = env.txnRead()) {
        for (Dbi<ByteBuffer> table : tables) {
          usedPages += pagesOf(table.stat(txn));
        }
      }
      // LMDB's own free list is counted as free: it takes only 1/500 of the free pages.
      long freePages = Math.max(0, info.lastPageNumber + 1 - usedPages);
      long growable = info.mapSize - (info.lastPageNumber + 1) * names.pageSize;
      return new FileRoom(freePages * names.pageSize, growable);
    } finally {
      leave();
    }
  }

  /** The bytes of a table's pages; 0 once the environment is closing. Never blocks. */
  long bytesOf(Dbi<ByteBuffer> table) {
    if (!gate.readLock().tryLock()) {
      return 0;
    }
    try {
      if (isClosed) {
        return 0;
      }
      try (Txn<ByteBuffer> txn = env.txnRead()) {
        Stat stat = table.stat(txn);
        return pagesOf(stat) * stat.pageSize;
      }
    } finally {
      leave();
    }
  }

  long rowCount(Dbi<ByteBuffer> table) {
    enter();
    try (Txn<ByteBuffer> txn = env.txnRead()) {
      return table.stat(txn).entries;
    } finally {
      leave();
    }
  }

  static long pagesOf(Stat stat) {
    return stat.branchPages + stat.leafPages + stat.overflowPages;
  }

  /** Keeps the environment open until the thread calls {@link #leave()}. */
  void enter() {
    gate.readLock().lock();
    if (isClosed) {
      gate.readLock().unlock();
      throw new IllegalStateException(directory + ": closed");
    }
  }

  void leave() {
    gate.readLock().unlock();
  }

  Txn<ByteBuffer> readTxn() {
    return env.txnRead();
  }

  static StorageException translated(LmdbException e, String what) {
    if (e instanceof Env.MapFullException) {
      return new StorageException.MapFull(what + ": " + e.getMessage(), e);
    }
    if (e instanceof LmdbNativeException failure && failure.getResultCode() == ENOSPC) {
      return new StorageException.Full(what + ": no space left: " + e.getMessage(), e);
    }
    if (e instanceof LmdbNativeException.PageCorruptedException
        || e instanceof LmdbNativeException.PageNotFoundException
        || e instanceof Cursor.FullException
        || e instanceof Dbi.IncompatibleException
        || e instanceof Env.FileInvalidException) {
      return new StorageException.Corrupt(what + ": " + e.getMessage());
    }
    return new StorageException(what + ": " + e.getMessage(), e);
  }

  @Override
  public void close() {
    closeAfter(() -> {});
  }

  /** Waits until no thread uses the environment, runs a last action, and closes. */
  void closeAfter(Runnable lastAct) {
    gate.writeLock().lock();
    try {
      if (!isClosed) {
        isClosed = true;
        lastAct.run();
        env.close();
        lock.close();
      }
    } finally {
      gate.writeLock().unlock();
    }
  }
}
