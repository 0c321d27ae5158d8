package heartwood.storage.snapshot;

import heartwood.storage.StorageException;
import heartwood.storage.Table;
import heartwood.storage.TableCursor;
import heartwood.storage.Tables;
import heartwood.storage.TablesReader;
import heartwood.storage.TablesWriter;
import heartwood.storage.lmdb.LmdbTables;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Tables that can move to another file with the same rows while they are in use. Writers wait
 * during the move. A reader stays in the former file until it is renewed or closed.
 *
 * <p>Thread-safe.
 */
public final class MovableTables implements Tables {
  /** A table in whichever file a transaction uses. */
  private record Handle(String name, int number) implements Table {}

  private static final class File {
    final LmdbTables tables;

    /** By the number of their handle. */
    final List<Table> opened = new CopyOnWriteArrayList<>();

    /** Guarded by the monitor of the {@link MovableTables}. */
    int readerCount;

    File(LmdbTables tables) {
      this.tables = tables;
    }

    Table of(Table handle) {
      return opened.get(((Handle) handle).number);
    }
  }

  /** Held by the writer, and during a move. Fair, so that a checkpoint cannot starve a move. */
  private final ReentrantLock writing = new ReentrantLock(true);

  private final Map<String, Handle> handles = new ConcurrentHashMap<>();

  /** Changed under both {@link #writing} and the monitor. */
  private volatile File present;

  /** The former files that are still open. Guarded by the monitor. */
  private final List<File> former = new ArrayList<>();

  /** Why it is unknown which file a restart would find. Guarded by {@link #writing}. */
  private @Nullable Throwable failure;

  /** Takes ownership of the tables. */
  public MovableTables(LmdbTables tables) {
    this.present = new File(tables);
  }

  /** The present file, to measure or copy it. */
  public LmdbTables file() {
    return present.tables;
  }

  /**
   * Moves to a copy of the present file. If the copy fails, nothing changes. If the commit fails,
   * all later writes fail, because they might go to the file that a restart does not find.
   *
   * @param copy makes the copy and opens it
   * @param commit makes a restart find the copy; durable on return
   */
  void move(UnaryOperator<LmdbTables> copy, Runnable commit) {
    writing.lock();
    try {
      requireWritable();
      File next = new File(copy.apply(present.tables));
      try {
        present.opened.forEach(table -> next.opened.add(next.tables.open(table.name())));
        commit.run();
      } catch (RuntimeException | Error e) {
        failure = e;
        next.tables.close();
        throw e;
      }
      synchronized (this) {
        former.add(present);
        present = next;
      }
    } finally {
      writing.unlock();
    }
  }

  private void requireWritable() {
    if (failure != null) {
      throw new StorageException("the move to another file has failed: restart the node", failure);
    }
  }

  /**
   * Closes the former files that no reader uses any longer, which gives their space back to the
   * disk. May take long. True if none is left.
   */
  public boolean closeFormerFiles() {
    List<File> unused;
    boolean isLast;
    synchronized (this) {
      unused = former.stream().filter(file -> file.readerCount == 0).toList();
      former.removeAll(unused);
      isLast = former.isEmpty();
    }
    unused.forEach(file -> file.tables.close());
    return isLast;
  }

  @Override
  public Table open(String name) {
    if (writing.isHeldByCurrentThread()) {
      throw new IllegalStateException("this thread already has an open writer");
    }
    Handle known = handles.get(name);
    if (known != null) {
      return known;
    }
    writing.lock();
    try {
      return handles.computeIfAbsent(name, this::openInFile);
    } finally {
      writing.unlock();
    }
  }

  private Handle openInFile(String name) {
    File file = present;
    file.opened.add(file.tables.open(name));
    return new Handle(name, file.opened.size() - 1);
  }

  @Override
  public List<String> names() {
    File file = enter();
    try {
      return file.tables.names();
    } finally {
      leave(file);
    }
  }

  private synchronized File enter() {
    present.readerCount++;
    return present;
  }

  private synchronized void leave(File file) {
    file.readerCount--;
  }

  @Override
  public TablesReader read() {
    File file = enter();
    return new Reader(file, readOrLeave(file));
  }

  private TablesReader readOrLeave(File entered) {
    try {
      return entered.tables.read();
    } catch (RuntimeException e) {
      leave(entered);
      throw e;
    }
  }

  @Override
  public TablesWriter write() {
    writing.lock();
    try {
      requireWritable();
      return new Writer(present, present.tables.write());
    } catch (RuntimeException | Error e) {
      writing.unlock();
      throw e;
    }
  }

  @Override
  public void close() {
    if (!closeFormerFiles()) {
      throw new IllegalStateException("a former file has open readers (expected: none)");
    }
    present.tables.close();
  }

  private final class Reader implements TablesReader {
    private File file;
    private TablesReader reader;
    private boolean isClosed;

    Reader(File file, TablesReader reader) {
      this.file = file;
      this.reader = reader;
    }

    @Override
    public @Nullable ByteBuffer get(Table table, ByteBuffer key) {
      return reader.get(file.of(table), key);
    }

    @Override
    public OptionalLong rowCount(Table table) {
      return reader.rowCount(file.of(table));
    }

    @Override
    public OptionalLong byteCount(Table table) {
      return reader.byteCount(file.of(table));
    }

    @Override
    public TableCursor cursor(Table table) {
      return reader.cursor(file.of(table));
    }

    @Override
    public void readAhead(Table table, List<byte[]> keys) {
      reader.readAhead(file.of(table), keys);
    }

    @Override
    public void reportChecksTo(@Nullable IntConsumer listener) {
      reader.reportChecksTo(listener);
    }

    @Override
    public long diskReads() {
      return reader.diskReads();
    }

    @Override
    public void renew() {
      if (file == present) {
        reader.renew();
        return;
      }
      File next = enter();
      TablesReader nextReader = readOrLeave(next);
      reader.close();
      leave(file);
      file = next;
      reader = nextReader;
    }

    @Override
    public void close() {
      if (!isClosed) {
        isClosed = true;
        reader.close();
        leave(file);
      }
    }
  }

  private final class Writer implements TablesWriter {
    private final File file;
    private final TablesWriter writer;
    private boolean isClosed;

    Writer(File file, TablesWriter writer) {
      this.file = file;
      this.writer = writer;
    }

    @Override
    public @Nullable ByteBuffer get(Table table, ByteBuffer key) {
      return writer.get(file.of(table), key);
    }

    @Override
    public OptionalLong rowCount(Table table) {
      return writer.rowCount(file.of(table));
    }

    @Override
    public TableCursor cursor(Table table) {
      return writer.cursor(file.of(table));
    }

    @Override
    public void put(Table table, ByteBuffer key, ByteBuffer value) {
      writer.put(file.of(table), key, value);
    }

    @Override
    public void append(Table table, ByteBuffer key, ByteBuffer value) {
      writer.append(file.of(table), key, value);
    }

    @Override
    public boolean delete(Table table, ByteBuffer key) {
      return writer.delete(file.of(table), key);
    }

    @Override
    public void clear(Table table) {
      writer.clear(file.of(table));
    }

    @Override
    public void commit() {
      try {
        writer.commit();
      } finally {
        close();
      }
    }

    @Override
    public void close() {
      if (!isClosed) {
        isClosed = true;
        try {
          writer.close();
        } finally {
          writing.unlock();
        }
      }
    }
  }
}
