package heartwood.storage.checked;

import heartwood.storage.StorageException;
import heartwood.storage.Table;
import heartwood.storage.Tables;
import heartwood.storage.TablesReader;
import heartwood.storage.TablesView;
import heartwood.storage.TablesWriter;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Wraps other tables and stores a checksum after the value of every row: see {@link RowChecksum}.
 * It checks a row before it returns any part of it. After {@link #extendSums}, it also keeps a sum
 * for each table, by which a {@link RowWalk} finds missing and stale rows.
 *
 * <p>Reads throw {@link StorageException.DamagedRow} if a checksum does not match. Thread-safe.
 */
public final class CheckedTables implements Tables {
  private final Tables tables;
  private final Map<String, Table> opened = new ConcurrentSkipListMap<>();

  /** Held by the writer, and for each step of a walk. Fair, so that they alternate. */
  final ReentrantLock turn = new ReentrantLock(true);

  /** The sums of the walks in progress, which the writer corrects. Added under {@link #turn}. */
  final List<TableSum> walks = new CopyOnWriteArrayList<>();

  /** The highest {@link StoredSums#commits} seen. Guarded by {@link #turn}. */
  private long commits;

  private volatile boolean areSumsUnfinished;

  /**
   * @param tables owned by this object from now on; all their rows must have checksums
   */
  public CheckedTables(Tables tables) {
    this.tables = tables;
    tables.names().forEach(this::open);
    try (TablesReader reader = tables.read()) {
      remember(sumsIn(reader));
    }
  }

  @Override
  public Table open(String name) {
    Table table = tables.open(name);
    opened.put(name, table);
    return table;
  }

  @Override
  public List<String> names() {
    return tables.names();
  }

  @Override
  public TablesReader read() {
    return new CheckedReader(this, tables.read());
  }

  @Override
  public TablesWriter write() {
    turn.lock();
    TablesWriter plain = null;
    try {
      plain = tables.write();
      return new CheckedWriter(this, plain);
    } catch (RuntimeException | Error e) {
      turn.unlock();
      if (plain != null) {
        plain.close();
      }
      throw e;
    }
  }

  /**
   * Begins or continues the walk that builds the first sums. Its position is committed with them.
   * From then on, only code that maintains the sums may write. The table {@code meta} must exist.
   *
   * @param writer of these tables
   * @param maxBytes about how much to read
   */
  public void extendSums(TablesWriter writer, long maxBytes) {
    ((CheckedWriter) writer).extendSums(maxBytes);
  }

  /** Whether that walk has begun and not ended. */
  public boolean areSumsUnfinished() {
    return areSumsUnfinished;
  }

  /**
   * Begins a walk that proves the tables complete, and throws at the first damage. Writes through
   * this object may continue between its steps; other writes would look like damage.
   */
  public RowWalk walk() {
    return walk(
        damage -> {
          throw damage;
        });
  }

  /** Like {@link #walk()}, but reports the rows with a wrong checksum, and continues. */
  public RowWalk walk(Consumer<StorageException.DamagedRow> onDamage) {
    return new RowWalk(tables, this, onDamage);
  }

  Collection<String> openNames() {
    return opened.keySet();
  }

  Table handle(String name) {
    Table table = opened.get(name);
    if (table == null) {
      throw new StorageException.Corrupt("table " + name + ": missing");
    }
    return table;
  }

  @Nullable StoredSums sumsIn(TablesView plain) {
    Table meta = opened.get(StoredSums.TABLE);
    return meta == null ? null : StoredSums.read(plain, meta);
  }

  /**
   * The sums of the last commit. An older commit would agree with its own sums, so it is refused.
   */
  @Nullable StoredSums newestSumsIn(TablesView plain) {
    StoredSums sums = sumsIn(plain);
    if ((sums == null ? 0 : sums.commits()) < commits) {
      throw new StorageException.Corrupt("the state's file has lost its last commit");
    }
    return sums;
  }

  void remember(@Nullable StoredSums sums) {
    if (sums != null) {
      sums.all().forEach(sum -> handle(sum.table)); // Throws if a whole table is missing.
      commits = sums.commits();
      areSumsUnfinished = !sums.isWhole();
    }
  }

  @Override
  public void close() {
    tables.close();
  }
}
