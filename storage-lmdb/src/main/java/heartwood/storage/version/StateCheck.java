package heartwood.storage.version;

import heartwood.storage.Applied;
import heartwood.storage.StorageException;
import heartwood.storage.Table;
import heartwood.storage.TableCursor;
import heartwood.storage.Tables;
import heartwood.storage.TablesReader;
import heartwood.storage.checked.CheckedTables;
import heartwood.storage.checked.RowWalk;
import heartwood.storage.history.ChangeList;
import heartwood.storage.history.RunTables;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/**
 * Reads everything in a state's tables and checks that it is consistent.
 *
 * @param applied how far the log has been applied
 * @param rows the number of present rows
 * @param versions the number of former versions
 * @param changes the number of listed changes, which DIFF and HISTORY read
 * @param rowsByTable the number of rows by table, without empty tables; all checksums match
 * @param isWhole false if a checkpoint was interrupted; the next start rolls it back
 */
public record StateCheck(
    Applied applied,
    long rows,
    long versions,
    long changes,
    Map<String, Long> rowsByTable,
    boolean isWhole) {
  private static final long SLICE_BYTES = 16 << 20;
  private static final long ROWS_PER_REPORT = 1_000_000;

  /**
   * @param progress gets the number of rows read so far, now and then
   * @throws StorageException.Corrupt when something is damaged or inconsistent
   */
  public static StateCheck of(Tables unchecked, LongConsumer progress) {
    MetaRows.requireChecksums(unchecked);
    Map<String, Long> rowsByTable = requireSoundRows(unchecked, progress);
    Tables tables = new CheckedTables(unchecked);
    Table current = tables.open("current");
    Table meta = tables.open("meta");
    UndoTable undo = new UndoTable(tables);
    RunTables runs = new RunTables(tables);
    ChangeList changes = new ChangeList(tables);
    try (TablesReader reader = tables.read()) {
      if (!MetaRows.hasFormat(reader, meta)) {
        throw new StorageException.Corrupt("the tables contain no state");
      }
      Applied applied = MetaRows.applied(reader, meta);
      boolean isWhole = undo.isEmpty(reader) && !runs.hasUnfinished(reader);
      return new StateCheck(
          applied,
          rows(reader, current, isWhole ? applied.revision() : Long.MAX_VALUE),
          runs.check(reader),
          changes(reader, changes, applied.revision()),
          rowsByTable,
          isWhole);
    }
  }

  /**
   * Checks only checksums, order, counts and sums, which is faster.
   *
   * @throws StorageException.Corrupt at the first damage
   */
  public static void requireComplete(Tables unchecked) {
    VersionedStore.appliedOf(unchecked); // Refuses another format, which would look like damage.
    new CheckedTables(unchecked).walk().finish();
  }

  private static Map<String, Long> requireSoundRows(Tables unchecked, LongConsumer progress) {
    Map<String, Long> damaged = new TreeMap<>();
    List<StorageException.DamagedRow> found = new ArrayList<>(1);
    RowWalk walk =
        new CheckedTables(unchecked)
            .walk(
                damage -> {
                  damaged.merge(damage.table(), 1L, Long::sum);
                  if (found.isEmpty()) {
                    found.add(damage);
                  }
                });
    long reported = 0;
    while (walk.step(SLICE_BYTES, Long.MAX_VALUE)) {
      if (walk.rows() - reported >= ROWS_PER_REPORT) {
        reported = walk.rows();
        progress.accept(reported);
      }
    }
    if (!found.isEmpty()) {
      StringJoiner tables = new StringJoiner(", ");
      damaged.forEach(
          (table, count) ->
              tables.add(count + " of " + walk.rowsByTable().get(table) + " rows of " + table));
      throw new StorageException.Corrupt(tables + "; " + found.get(0).getMessage());
    }
    return walk.rowsByTable();
  }

  private static long rows(TablesReader reader, Table current, long lastRevision) {
    long count = 0;
    try (TableCursor rows = reader.cursor(current)) {
      for (boolean on = rows.first(); on; on = rows.next()) {
        long born = CurrentRow.born(rows.value());
        if (born < 0 || born > lastRevision) {
          throw new StorageException.Corrupt(
              "row " + count + " has revision " + born + " (expected: 0.." + lastRevision + ")");
        }
        count++;
      }
    }
    return count;
  }

  private static long changes(TablesReader reader, ChangeList list, long lastRevision) {
    long count = 0;
    long former = 0;
    try (ChangeList.Reader changes = list.reader(reader, 0, lastRevision)) {
      while (changes.next()) {
        if (changes.revision() < former) {
          throw new StorageException.Corrupt("change " + count + " is out of order");
        }
        former = changes.revision();
        count++;
      }
    }
    return count;
  }
}
