package heartwood.server.keyspace.event;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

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

  /** A rewind of all keys of a database, which undoes the revisions after one, up to another. */
  public record Undo(int database, long toRevision, long untilRevision) {}

  private final Map<Kind, Total> totals = new EnumMap<>(Kind.class);

  /** The undo whose last page began most recently, and the revision at which that page began. */
  private @Nullable Undo pendingUndo;

  private long pendingRevision;
  private @Nullable Undo completedUndo;

  public DestructiveWrites() {}

  /** Records a write. One that has changed no key is ignored. */
  public void add(Kind kind, int database, long keyCount) {
    if (keyCount > 0) {
      totals.merge(kind, new Total(kind, List.of(database), keyCount), Total::plus);
    }
  }

  /** The last page of an undo begins. It may take several revisions, and it may be abandoned. */
  public void beginLastPage(Undo undo, long revision) {
    pendingUndo = undo;
    pendingRevision = revision;
  }

  /** The rewind that began at a revision has written its keys. */
  public void endRewind(long beginRevision) {
    if (beginRevision == pendingRevision) {
      completedUndo = pendingUndo;
    }
  }

  /** Returns the undo that was completed since the last call, if any, and forgets it. */
  public @Nullable Undo takeUndo() {
    Undo taken = completedUndo;
    completedUndo = null;
    return taken;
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
    completedUndo = null;
    totals.clear();
  }
}
