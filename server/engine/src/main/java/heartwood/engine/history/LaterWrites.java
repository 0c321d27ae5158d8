package heartwood.engine.history;

import heartwood.engine.keyspace.ExpirySweep;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.version.Feature;
import java.util.ArrayList;
import java.util.List;

/** Finds out whether clients have written a key after a revision. Stateless. */
public final class LaterWrites {

  private LaterWrites() {}

  /**
   * Whether a key of the selected database was written or deleted after a revision. The removal of
   * an expired key or field does not count, because no client has asked for it.
   */
  public static boolean exist(Keyspace keyspace, byte[] key, long revision) {
    KeyHistory history = new KeyHistory(keyspace, key);
    if (history.horizon() > revision) {
      // History does not reach back that far, so only the current row can show that it is
      // unchanged.
      return !keyspace.has(Feature.ONLY_CLIENTS_WRITE) || !isUntouched(keyspace, key, revision);
    }
    List<HistoryEvent> events = new ArrayList<>();
    boolean isWhole =
        history.walk(
            revision + 1,
            keyspace.history().lastRevision(),
            event -> {
              if (isSweep(keyspace, event)) {
                return true;
              }
              events.add(event);
              return event.type() == null && events.size() == 1;
            });
    if (events.isEmpty()) {
      return !isWhole;
    }
    HistoryEvent last = events.get(0);
    return events.size() > 1
        || last.type() != null
        || keyspace.at(revision, keyspace.history().stampOf(last.revision())).find(key).exists();
  }

  /**
   * The last revision in {@code after < r <= to} in which a client wrote or deleted a key. It is 0
   * if none is known, as always before cluster version 4.
   */
  public static long last(Keyspace keyspace, byte[] key, long after, long to) {
    long[] last = {0};
    if (keyspace.has(Feature.ONLY_CLIENTS_WRITE)) {
      new KeyHistory(keyspace, key)
          .walk(
              after + 1,
              to,
              event -> {
                last[0] = isSweep(keyspace, event) ? 0 : event.revision();
                return last[0] == 0;
              });
    }
    return last[0];
  }

  static boolean isSweep(Keyspace keyspace, HistoryEvent event) {
    return keyspace.has(Feature.ONLY_CLIENTS_WRITE)
        && KeyHistory.firstOperationOf(keyspace, event.revision()) == ExpirySweep.OPERATION;
  }

  /** Whether the key exists, and was neither written, flushed nor swapped after a revision. */
  private static boolean isUntouched(Keyspace keyspace, byte[] key, long revision) {
    KeyEntry entry = keyspace.find(key);
    return entry.exists()
        && entry.version() <= revision
        && KeyDiff.namespaceOf(keyspace) == KeyDiff.namespaceOf(keyspace.at(revision, 0));
  }
}
