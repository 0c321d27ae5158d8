package heartwood.tools.history;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.engine.history.rewind.Obstacle;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Runs an undo with {@code --blocked-in}. A wider interval gets past an earlier undo, but may have
 * good writes to other keys. So it is used only for the keys that need it. Stateless.
 */
final class BlockedKeys {
  private static final int BATCH_KEYS = 100;

  private BlockedKeys() {}

  /** The option that selects the keys in which an undo is blocked. */
  static String optionOf(Rewind blocked) {
    return " --blocked-in @" + blocked.toRevision() + ",@" + blocked.untilRevision();
  }

  /**
   * @param interval the option's value
   */
  static List<Rewind.Key> rewind(Rewind wider, String interval, int database, boolean isDryRun) {
    List<Rewind.Key> results = new ArrayList<>();
    List<byte[]> names = new ArrayList<>();
    for (byte[] name : find(wider, interval, database)) {
      if (new String(name, ISO_8859_1).matches("(?i)db|match|to")) {
        wider.matchingKeys(database, name, isDryRun).forEach(results::add);
      } else {
        names.add(name);
      }
    }
    for (int from = 0; from < names.size(); from += BATCH_KEYS) {
      List<byte[]> batch = names.subList(from, Math.min(names.size(), from + BATCH_KEYS));
      results.addAll(wider.namedKeys(database, batch, isDryRun));
    }
    return results;
  }

  private static Set<byte[]> find(Rewind wider, String interval, int database) {
    String[] ends = interval.replace("@", "").split(",", -1);
    Rewind blocked = wider.between(Long.parseLong(ends[0]), Long.parseLong(ends[1]));
    Set<byte[]> names = new TreeSet<>(Arrays::compareUnsigned);
    for (Rewind.Key key : blocked.matchingKeys(database, wider.selection().pattern(), true)) {
      Obstacle obstacle = key.hasConflicts() ? blocked.obstacle(key) : null;
      if (obstacle != null
          && !obstacle.restoresKey()
          && obstacle.toRevision() == wider.toRevision()
          && obstacle.untilRevision() == wider.untilRevision()) {
        names.add(key.name());
      }
    }
    return names;
  }
}
