package heartwood.storage.history;

import heartwood.storage.Table;
import heartwood.storage.TablesView;
import heartwood.storage.TablesWriter;
import heartwood.storage.checked.TableCheck;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Merges several runs into one, a slice at a time, so that a checkpoint need not wait for the whole
 * merge. Confined to the thread that writes.
 */
final class RunMerge {
  private final List<Table> sources;

  /** Check the sources. They follow the merge, so they read pages that are in memory. */
  private final List<TableCheck> checks;

  private final RunWriter target;
  private final long horizon;
  private final FloorSource floors;

  /** The key of the last version read; null before the first. */
  private byte @Nullable [] key;

  private long died;
  private long readBytes;

  /**
   * @param horizon versions that died at or before it are left out
   * @param floors versions that they cover are left out, too
   */
  RunMerge(List<Table> sources, RunWriter target, long horizon, FloorSource floors) {
    this.sources = List.copyOf(sources);
    this.checks = sources.stream().map(TableCheck::new).toList();
    this.target = target;
    this.horizon = horizon;
    this.floors = floors;
  }

  /**
   * Continues for about this many bytes of the sources. Returns true when only the filter remains
   * to be written. Then the caller must finish {@link #target()} in the same transaction.
   */
  boolean step(TablesWriter writer, long byteBudget) {
    target.continueIn(writer);
    long until = readBytes() + byteBudget;
    List<RunCursor> cursors = new ArrayList<>();
    try (FloorSource.Walk walk = floors.open(writer)) {
      for (Table source : sources) {
        open(writer, source, byteBudget, cursors);
      }
      while (!cursors.isEmpty()) {
        int at = least(cursors);
        RunCursor cursor = cursors.get(at);
        BlockReader version = cursor.version();
        byte[] bytes = key;
        if (bytes == null || version.compareTo(bytes) != 0) {
          bytes = version.copyOfKey();
        }
        key = bytes;
        died = version.died();
        if (died > horizon && !walk.covers(bytes, died)) {
          target.add(bytes, version.born(), died, version.value());
        }
        readBytes += version.storedBytes();
        if (readBytes() >= until) {
          checks.forEach(check -> check.advance(writer, key));
          return false;
        }
        if (!cursor.next()) {
          cursors.remove(at).close();
        }
      }
      checks.forEach(check -> check.finish(writer));
      return true;
    } finally {
      cursors.forEach(RunCursor::close);
    }
  }

  private void open(TablesView view, Table source, long byteBudget, List<RunCursor> cursors) {
    RunCursor cursor = new RunCursor(view.cursor(source));
    if (resume(cursor)) {
      cursor.readAhead(byteBudget); // An old run is seldom in memory.
      resume(cursor);
      cursors.add(cursor);
    } else {
      cursor.close();
    }
  }

  /** Moves to the first version that is not merged yet. False if there is none. */
  private boolean resume(RunCursor cursor) {
    byte[] last = key;
    return last == null ? cursor.first() : cursor.seek(last, died + 1);
  }

  private static int least(List<RunCursor> cursors) {
    int least = 0;
    for (int i = 1; i < cursors.size(); i++) {
      if (cursors.get(i).version().compareTo(cursors.get(least).version()) < 0) {
        least = i;
      }
    }
    return least;
  }

  /** About how much of the sources is done, whether it was written or left out. */
  long readBytes() {
    return readBytes;
  }

  RunWriter target() {
    return target;
  }
}
