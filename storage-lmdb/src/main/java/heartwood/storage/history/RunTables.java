package heartwood.storage.history;

import heartwood.storage.StorageException;
import heartwood.storage.Table;
import heartwood.storage.Tables;
import heartwood.storage.TablesView;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The tables that contain runs, and the filters of the runs. The tables are reused: LMDB limits
 * their number, and opening and dropping tables needs care. So there is a fixed set of names, each
 * opened once.
 *
 * <p>Thread-safe.
 */
public final class RunTables {
  /** The number of run tables. {@link RunPolicy} merges runs long before all are in use. */
  static final int SLOTS = 64;

  private final Table list;
  private final List<Table> slots;

  /** The filters by run id. A run never changes, so neither does its filter. */
  private final Map<Long, KeyFilter> filters = new ConcurrentHashMap<>();

  public RunTables(Tables tables) {
    this.list = tables.open("runs");
    this.slots = IntStream.range(0, SLOTS).mapToObj(i -> tables.open(nameOf(i))).toList();
  }

  private static String nameOf(int slot) {
    return "history-" + slot;
  }

  /**
   * The table to which the value of the row {@code unfinished} in the table {@code runs} points.
   */
  public static String nameOfUnfinished(ByteBuffer value) {
    return nameOf(UnfinishedRun.slotIn(value));
  }

  Table list() {
    return list;
  }

  Table slot(int number) {
    return slots.get(number);
  }

  /**
   * A reader for the runs that a transaction sees. If the transaction began between two slices of a
   * checkpoint, it already sees some rows in their new versions. Their old versions are in the
   * unfinished run, so the reader includes that one as the last.
   */
  public RunReader reader(TablesView view) {
    List<Run> runs = RunList.read(view, list).runs();
    int unfinished = UnfinishedRun.slot(view, list);
    if (unfinished >= 0) {
      runs = new ArrayList<>(runs);
      runs.add(new Run(UnfinishedRun.ID, unfinished, 0, Long.MAX_VALUE, 0, 0));
    }
    return new RunReader(this, view, runs);
  }

  /** Whether a checkpoint has written a part of its run, and is not complete. */
  public boolean hasUnfinished(TablesView view) {
    return UnfinishedRun.slot(view, list) >= 0;
  }

  /**
   * Reads every version of every run. Returns how many there are.
   *
   * @throws StorageException.Corrupt when a run is out of order or does not match its entry in the
   *     list
   */
  public long check(TablesView view) {
    long all = 0;
    for (Run run : RunList.read(view, list).runs()) {
      long count = 0;
      byte[] key = {};
      long died = 0;
      try (RunCursor versions = new RunCursor(view.cursor(slot(run.slot())))) {
        for (boolean on = versions.first(); on; on = versions.next()) {
          BlockReader version = versions.version();
          byte[] here = version.copyOfKey();
          int order = Arrays.compareUnsigned(key, here);
          boolean isInOrder = order < 0 || (order == 0 && died < version.died());
          if (!isInOrder || version.born() >= version.died()) {
            throw new StorageException.Corrupt(
                "run " + run.id() + ": version " + count + " is out of order");
          }
          version.value(); // Throws if a delta is damaged.
          key = here;
          died = version.died();
          count++;
        }
      }
      if (count != run.versionCount()) {
        throw new StorageException.Corrupt(
            "run " + run.id() + ": " + count + " versions (expected: " + run.versionCount() + ")");
      }
      all += count;
    }
    return all;
  }

  KeyFilter filter(Run run, TablesView view) {
    if (run.id() == UnfinishedRun.ID) {
      return KeyFilter.EVERYTHING;
    }
    KeyFilter filter = filters.get(run.id());
    if (filter == null) {
      filter = RunTable.filter(view, slot(run.slot()));
      filters.put(run.id(), filter);
    }
    return filter;
  }

  void keepFilter(Run run, KeyFilter filter) {
    filters.put(run.id(), filter);
  }

  /** Drops the filters of all other runs. Readers that still use them have their own references. */
  void keepFilters(RunList live) {
    Set<Long> ids = live.runs().stream().map(Run::id).collect(Collectors.toSet());
    filters.keySet().retainAll(ids);
  }
}
