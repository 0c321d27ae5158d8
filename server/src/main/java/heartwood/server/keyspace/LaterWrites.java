package heartwood.server.keyspace;

import java.util.ArrayList;
import java.util.List;

/** Finds out whether clients have written a key after a revision. Stateless. */
final class LaterWrites {
  private LaterWrites() {}

  /**
   * Whether a key of the selected database was written or deleted after a revision. The removal of
   * an expired key does not count, because no client has asked for it.
   */
  static boolean exist(Keyspace keyspace, byte[] key, long revision) {
    KeyHistory history = new KeyHistory(keyspace, key);
    if (history.horizon() > revision) {
      return true; // Its history is unknown.
    }
    List<HistoryEvent> events = new ArrayList<>();
    boolean isWhole =
        history.walk(
            revision + 1,
            keyspace.lastRevision(),
            event -> {
              events.add(event);
              return event.type() == null && events.size() == 1;
            });
    if (events.isEmpty()) {
      return !isWhole;
    }
    HistoryEvent last = events.get(0);
    return events.size() > 1
        || last.type() != null
        || keyspace.at(revision, keyspace.stampOf(last.revision())).find(key).exists();
  }
}
