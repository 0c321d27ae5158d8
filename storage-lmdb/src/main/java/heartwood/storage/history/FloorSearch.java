package heartwood.storage.history;

import heartwood.storage.Table;
import heartwood.storage.TablesView;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Searches a run for a version below an urgent floor. A floor is the oldest readable revision of a
 * key prefix, and is urgent if older versions must leave the disk soon, as after a purge. The
 * search skips from a version to the next floor, and from there to the next version. There may be
 * millions of either, so it works in steps, and keeps only its position. Confined to the thread
 * that writes.
 */
final class FloorSearch {
  enum Outcome {
    FOUND,
    NOT_FOUND,
    UNFINISHED
  }

  private static final int MOVES_A_STEP = 1024;

  private final Run run;

  /** The next version to look at; null before the first step. */
  private byte @Nullable [] key;

  private long died;

  FloorSearch(Run run) {
    this.run = run;
  }

  Run run() {
    return run;
  }

  Outcome step(TablesView view, Table table, UrgentFloors floors) {
    try (RunCursor versions = new RunCursor(view.cursor(table))) {
      Map.Entry<byte[], Long> floor = null;
      boolean isOn = key == null ? versions.first() : versions.seek(key, died);
      for (int moves = 0; isOn; moves++) {
        BlockReader version = versions.version();
        if (moves == MOVES_A_STEP) {
          key = version.copyOfKey();
          died = version.died();
          return Outcome.UNFINISHED;
        }
        if (floor == null || !version.beginsWith(floor.getKey())) {
          floor = floors.atOrAfter(view, version.copyOfKey());
        }
        if (floor == null) {
          break;
        } else if (!version.beginsWith(floor.getKey())) {
          isOn = versions.seek(floor.getKey(), 0);
        } else if (version.died() <= floor.getValue()) {
          return Outcome.FOUND;
        } else if (floor.getValue() == 0) {
          isOn = seekAfter(versions, floor.getKey()); // This floor is not urgent.
        } else {
          isOn = versions.next();
        }
      }
      return Outcome.NOT_FOUND;
    }
  }

  /** Moves to the first version after all those with a prefix. */
  private static boolean seekAfter(RunCursor versions, byte[] prefix) {
    for (int length = prefix.length; length > 0; length--) {
      if (prefix[length - 1] != (byte) 0xff) {
        byte[] after = Arrays.copyOf(prefix, length);
        after[length - 1]++;
        return versions.seek(after, 0);
      }
    }
    return false;
  }
}
