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

  /** The part in the oldest version that was read so far. */
  private @Nullable HistoryEvent newer;

  private boolean goesOn = true;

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
    if (goesOn) {
      long seen = Math.max(keyHistory.horizon(), from - 1);
      take(base == null ? HistoryEvent.absence(seen) : partOf(base, seen));
    }
    return true;
  }

  /** Like {@link KeyHistory#base}, but with the value of the path. */
  public @Nullable HistoryEvent base() {
    return goesOn && newer != null && newer.type() != null ? newer : null;
  }

  private boolean take(HistoryEvent older) {
    if (newer != null) {
      boolean wasThere = older.isThereAt(keyspace.stampOf(newer.revision()));
      boolean isSame = Arrays.equals(newer.value(), wasThere ? older.value() : null);
      // The expiry of a key may have been set after the path's last event, so its end is an event.
      if (!isSame || (newer.value() == null && older.value() != null)) {
        goesOn = visitor.test(hasValues ? newer : newer.withValue(null));
      }
    }
    newer = older;
    return goesOn;
  }

  /** An event of the key as one of the path. The key is read at a revision that still has it. */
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
