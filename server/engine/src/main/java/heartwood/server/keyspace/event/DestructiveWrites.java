package heartwood.server.keyspace.event;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Collects the flushes, rewinds and purges of one revision, for the node's events. It only
 * observes, so no result depends on it. Confined to the thread of its keyspace.
 */
public final class DestructiveWrites {
  /** The kinds of writes that are collected. */
  public enum Kind {
    FLUSH,
    REWIND,
    PURGE
  }

  /** The sum of the writes of one kind. Immutable. */
  public record Total(Kind kind, List<Integer> databases, long keyCount) {
    /** Adds another total of the same kind. The databases are in ascending order. */
    public Total plus(Total other) {
      Set<Integer> all = new TreeSet<>(databases);
      all.addAll(other.databases);
      return new Total(kind, List.copyOf(all), keyCount + other.keyCount);
    }
  }

  private final Map<Kind, Total> totals = new EnumMap<>(Kind.class);

  public DestructiveWrites() {}

  /** Records a write. One that has changed no key is ignored. */
  public void add(Kind kind, int database, long keyCount) {
    if (keyCount > 0) {
      totals.merge(kind, new Total(kind, List.of(database), keyCount), Total::plus);
    }
  }

  /** Returns what was recorded since the last call, and forgets it. */
  public List<Total> take() {
    if (totals.isEmpty()) {
      return List.of();
    }
    List<Total> taken = List.copyOf(totals.values());
    totals.clear();
    return taken;
  }

  public void discard() {
    totals.clear();
  }
}
