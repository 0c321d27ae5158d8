package heartwood.engine.history;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import java.util.Arrays;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The history of a path in a key of a {@link TreeType}: an event for each revision in which the
 * part that it selects has changed. Confined to the thread of its keyspace, valid until the next
 * write.
 */
public final class PathHistory {
  private final Keyspace keyspace;
  private final KeyHistory keyHistory;
  private final byte[] key;
  private final TreeType type;
  private final TreeType.Selector selector;
  private final boolean hasValues;
  private final Predicate<HistoryEvent> visitor;

  /**
   * The path's value in the oldest version so far. It is an event if the next older one differs.
   */
  private @Nullable HistoryEvent newer;

  private boolean continues = true;

  /**
   * @param hasValues whether events include values, which may be large
   * @param visitor returns false to end the walk
   */
  public PathHistory(
      Keyspace keyspace,
      byte[] key,
      TreeType type,
      byte[] path,
      boolean hasValues,
      Predicate<HistoryEvent> visitor) {
    this.keyspace = keyspace;
    this.keyHistory = KeyHistory.forPart(keyspace, key);
    this.key = key;
    this.type = type;
    this.selector = type.selector(keyspace, path);
    this.hasValues = hasValues;
    this.visitor = visitor;
  }

  /** Like {@link KeyHistory#walk}, but visits the events of the path. */
  public boolean walk(long from, long to) {
    if (!keyHistory.walk(from, to, event -> take(partOf(event, event.revision())))) {
      return false;
    }
    HistoryEvent base = keyHistory.base();
    if (continues) {
      long seen = Math.max(keyHistory.horizon(), from - 1);
      take(base == null ? HistoryEvent.absence(seen) : partOf(base, seen));
    }
    return true;
  }

  /** Like {@link KeyHistory#base}, but with the value of the path. */
  public @Nullable HistoryEvent base() {
    return continues && newer != null && newer.type() != null ? newer : null;
  }

  private boolean take(HistoryEvent older) {
    if (newer != null) {
      boolean wasThere = older.isThereAt(keyspace.history().stampOf(newer.revision()));
      boolean isSame = Arrays.equals(newer.value(), wasThere ? older.value() : null);
      // A key's end is an event even if it had expired, because its expiry may have been set after
      // the path's last event.
      if (!isSame || (newer.value() == null && older.value() != null)) {
        continues = visitor.test(hasValues ? newer : newer.withValue(null));
      }
    }
    newer = older;
    return continues;
  }

  /**
   * Turns an event of the key into one of the path.
   *
   * @param revision a readable revision at which the key has the event's value
   */
  private HistoryEvent partOf(HistoryEvent event, long revision) {
    byte[] part = null;
    if (event.type() == type) {
      long mark = keyspace.meter().collectedBytes();
      Keyspace then = keyspace.at(revision, 0);
      part = selector.select(then, then.find(key));
      keyspace.meter().dropCollectedSince(mark);
    }
    return part == null
        ? HistoryEvent.absence(event.revision())
        : new HistoryEvent(
            event.revision(),
            type,
            KeyEntry.NO_OBJECT,
            part.length,
            event.expiry(),
            event.goneAt(),
            part,
            null);
  }
}
