package heartwood.storage.memory;

import heartwood.storage.StorageException;
import heartwood.storage.Table;
import heartwood.storage.Tables;
import heartwood.storage.TablesReader;
import heartwood.storage.TablesWriter;
import heartwood.storage.WriterTurn;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Tables in memory. A commit replaces an immutable image, so a reader gets its snapshot for free.
 * Tests model crashes with {@link #failNextCommit} and {@link #restart()}.
 *
 * <p>Thread-safe.
 */
public final class MemoryTables implements Tables {
  /** How a commit fails. */
  public enum Fault {
    /** The process dies before the commit: a restart does not find the commit. */
    BEFORE_COMMIT,
    /** The process dies after the commit but before it learns of it: a restart finds the commit. */
    AFTER_COMMIT,
    /** There is no space left: nothing is written. */
    FULL
  }

  record MemoryTable(String name) implements Table {}

  /** Table → rows; neither the map nor the rows change once committed. */
  private volatile NavigableMap<String, RowTree> image = new TreeMap<>();

  /** The image before the last commit; guarded by the one writer. */
  private NavigableMap<String, RowTree> previous = image;

  private final WriterTurn turn = new WriterTurn();
  private final AtomicInteger openReaders = new AtomicInteger();
  private volatile @Nullable Fault nextFault;

  /** Makes the next commit fail in this way. */
  public void failNextCommit(Fault fault) {
    nextFault = fault;
  }

  /** The tables that a restarted process finds. This object must not be used afterwards. */
  public MemoryTables restart() {
    MemoryTables next = new MemoryTables();
    next.image = image;
    next.previous = previous;
    return next;
  }

  /**
   * The tables that a restarted process finds if the disk lost the last commit, though it had
   * confirmed it.
   */
  public MemoryTables restartWithoutLastCommit() {
    MemoryTables next = new MemoryTables();
    next.image = previous;
    next.previous = previous;
    return next;
  }

  @Override
  public Table open(String name) {
    turn.requireNotMine();
    if (!image.containsKey(name)) {
      NavigableMap<String, RowTree> next = new TreeMap<>(image);
      next.put(name, RowTree.EMPTY);
      image = next;
    }
    return new MemoryTable(name);
  }

  @Override
  public List<String> names() {
    return List.copyOf(image.keySet());
  }

  @Override
  public TablesReader read() {
    openReaders.incrementAndGet();
    return new MemoryReader(this);
  }

  @Override
  public TablesWriter write() {
    turn.begin();
    return new MemoryWriter(this);
  }

  @Override
  public void close() {
    if (openReaders.get() > 0) {
      throw new IllegalStateException(openReaders + " readers are open (expected: none)");
    }
  }

  NavigableMap<String, RowTree> image() {
    return image;
  }

  void readerClosed() {
    openReaders.decrementAndGet();
  }

  void writerClosed() {
    turn.end();
  }

  void commit(NavigableMap<String, RowTree> next) {
    Fault fault = nextFault;
    nextFault = null;
    if (fault == Fault.FULL) {
      throw new StorageException.Full("injected: no room", null);
    }
    if (fault != Fault.BEFORE_COMMIT) {
      previous = image;
      image = next;
    }
    if (fault != null) {
      throw new StorageException("injected: " + fault);
    }
  }
}
