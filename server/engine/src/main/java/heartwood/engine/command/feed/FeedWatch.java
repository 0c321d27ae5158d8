package heartwood.engine.command.feed;

import heartwood.engine.history.ChangeId;
import heartwood.engine.history.ChangeScan;
import heartwood.engine.keyspace.Keyspace;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The blocked readers, and the one pass over new changes that they share. The pass looks each key
 * up in an index of their patterns, so its cost does not grow with readers that the key does not
 * concern. Confined to the apply thread.
 *
 * @param <R> the caller's handle of a reader
 */
public final class FeedWatch<R> {
  /** A longer key wakes all readers, which match it in slices of their own. */
  private static final int MAX_INDEXED_KEY_BYTES = 4096;

  private static final int KEY_BYTES_A_UNIT = 16;

  /** The readers of one database. */
  private final class Database {
    final Map<FeedPattern, Set<R>> readers = new LinkedHashMap<>();
    final LiteralIndex index = new LiteralIndex();
  }

  /** In the order in which the readers began to wait. */
  private final Map<R, FeedRead> reads = new LinkedHashMap<>();

  private final Map<Integer, Database> databases = new HashMap<>();
  private final Set<FeedPattern> candidates = new LinkedHashSet<>();

  /** Invariant: no change between a reader's own position and this one matches its pattern. */
  private ChangeId position = ChangeId.endOf(0);

  public int count() {
    return reads.size();
  }

  public List<R> readers() {
    return List.copyOf(reads.keySet());
  }

  /** Adds a reader that has found nothing up to the last revision. */
  public void add(R reader, FeedRead read, long lastRevision) {
    if (reads.isEmpty()) {
      position = ChangeId.endOf(lastRevision);
    }
    reads.put(reader, read);
    Database database = databases.computeIfAbsent(read.database(), number -> new Database());
    Set<R> ofPattern = database.readers.computeIfAbsent(read.pattern(), p -> new LinkedHashSet<>());
    if (ofPattern.isEmpty()) {
      database.index.add(read.pattern());
    }
    ofPattern.add(reader);
  }

  /** Removes a reader, whose read then continues where the pass is. False if it was not here. */
  public boolean remove(R reader) {
    FeedRead read = reads.remove(reader);
    Database database = read == null ? null : databases.get(read.database());
    if (read == null || database == null) {
      return false;
    }
    read.skipTo(position);
    Set<R> ofPattern = database.readers.get(read.pattern());
    if (ofPattern != null && ofPattern.remove(reader) && ofPattern.isEmpty()) {
      database.readers.remove(read.pattern());
      database.index.remove(read.pattern());
    }
    return true;
  }

  /**
   * Passes over the new changes, and removes the readers that they match. Returns false if the
   * effort was spent first.
   *
   * @param onWoken gets the removed readers
   */
  public boolean advance(Keyspace present, Effort effort, Consumer<R> onWoken) {
    if (reads.isEmpty() || position.revision() > present.history().lastRevision()) {
      return true;
    }
    if (!position.isKeptIn(present)) {
      wake(readers(), onWoken); // Each finds out for itself whether it has lost changes.
      return true;
    }
    try (ChangeScan change = new ChangeScan(present, position, present.history().lastRevision())) {
      while (!reads.isEmpty() && change.next()) {
        Database database = databases.get(change.database());
        List<R> matched =
            database == null || database.readers.isEmpty()
                ? null
                : matching(database, change, effort);
        if (matched != null) {
          wake(matched, onWoken);
        }
        position = change.id();
        effort.spend(1);
        if (effort.isSpent()) {
          return false;
        }
      }
    }
    position = ChangeId.endOf(present.history().lastRevision());
    return true;
  }

  /** The readers that a change matches; null if there are none. */
  private @Nullable List<R> matching(Database database, ChangeScan change, Effort effort) {
    if (change.isReset() || change.isTruncated() || change.key().length > MAX_INDEXED_KEY_BYTES) {
      return database.readers.values().stream().flatMap(Set::stream).toList();
    }
    effort.spend(change.key().length / KEY_BYTES_A_UNIT);
    database.index.addCandidates(change.key(), candidates);
    if (candidates.isEmpty()) {
      return null;
    }
    List<R> matched = new ArrayList<>();
    for (FeedPattern pattern : candidates) {
      // A woken reader matches again, in slices of its own.
      if (effort.isOverdrawn() || pattern.matches(change, effort)) {
        matched.addAll(database.readers.getOrDefault(pattern, Set.of()));
      }
    }
    candidates.clear();
    return matched;
  }

  private void wake(List<R> woken, Consumer<R> onWoken) {
    woken.forEach(this::remove);
    woken.forEach(onWoken);
  }
}
