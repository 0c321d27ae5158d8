package heartwood.engine.history.summary;

import heartwood.engine.history.HistoryEvent;
import heartwood.engine.history.KeyHistory;
import heartwood.engine.keyspace.Keyspace;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Reads the versions of a key of the selected database, newest first, in batches. Valid within one
 * command.
 */
final class KeyVersions {
  private static final int BATCH_VERSIONS = 256;

  private final Keyspace present;
  private final byte[] key;
  private final long floor;
  private final Deque<KeyVersion> batch = new ArrayDeque<>();

  /** The newest revision that has not been read yet. */
  private long top;

  /** Reads from the version at the revision {@code top} back to the one at {@code floor}. */
  KeyVersions(Keyspace present, byte[] key, long floor, long top) {
    this.present = present;
    this.key = key;
    this.floor = floor;
    this.top = top;
  }

  static KeyVersion at(Keyspace present, byte[] key, long revision) {
    return new KeyVersions(present, key, revision, revision).next();
  }

  /** Returns the next older version. Do not call it after it has returned the one at the floor. */
  KeyVersion next() {
    while (batch.isEmpty()) {
      read();
    }
    present.budget().onRow();
    return batch.removeFirst();
  }

  private void read() {
    KeyHistory history = new KeyHistory(present, key);
    history.requireAskable(floor);
    boolean isWhole =
        history.walk(
            floor + 1,
            top,
            event -> {
              batch.add(new KeyVersion(present, key, event.revision(), event));
              top = event.revision() - 1;
              return batch.size() < BATCH_VERSIONS;
            });
    if (!isWhole && batch.isEmpty()) {
      top = floor; // The walk reached its limit on flushes alone, without a write of the key.
    } else if (isWhole && batch.size() < BATCH_VERSIONS) {
      @Nullable HistoryEvent base = history.base();
      batch.add(
          new KeyVersion(present, key, floor, base == null ? HistoryEvent.absence(floor) : base));
    }
  }
}
