package heartwood.engine.keyspace.event;

import heartwood.engine.keyspace.revision.RevisionParticipant;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Collects the flushes, rewinds and purges of one revision, for the node's events. It only
 * observes, so no result depends on it. Confined to the thread of its keyspace.
 */
public final class DestructiveWrites implements RevisionParticipant {
  /** The kinds of writes that are collected. */
  public enum Kind {
    FLUSH,
    REWIND,
    PURGE
  }

  /**
   * The sum of the writes of one kind. Immutable.
   *
   * @param hasOtherWrites whether this is a flush, and its revision has also written keys
   */
  public record Total(Kind kind, List<Integer> databases, long keyCount, boolean hasOtherWrites) {
    public Total(Kind kind, List<Integer> databases, long keyCount) {
      this(kind, databases, keyCount, false);
    }

    /** Adds another total of the same kind. The databases are in ascending order. */
    public Total plus(Total other) {
      Set<Integer> all = new TreeSet<>(databases);
      all.addAll(other.databases);
      return new Total(
          kind,
          List.copyOf(all),
          keyCount + other.keyCount,
          hasOtherWrites || other.hasOtherWrites);
    }

    /** The same, for a revision that has written keys or not. */
    public Total besideWrites(boolean hasWrittenKeys) {
      return new Total(kind, databases, keyCount, kind == Kind.FLUSH && hasWrittenKeys);
    }
  }

  /**
   * A rewind of all keys of a database, which undoes the revisions after one, up to another.
   *
   * @param leftCount the keys that it has left damaged, because clients have written them again
   */
  public record Undo(int database, long toRevision, long untilRevision, long leftCount) {
    /** One that has left no key damaged so far. */
    public Undo(int database, long toRevision, long untilRevision) {
      this(database, toRevision, untilRevision, 0);
    }
  }

  private final Map<Kind, Total> totals = new EnumMap<>(Kind.class);

  /** The flushes that may have removed only keys without history. */
  private @Nullable Total undecided;

  /** The undo whose last page began most recently, and the revision at which that page began. */
  private @Nullable Undo pendingUndo;

  private long pendingRevision;
  private @Nullable Undo completedUndo;

  /** By database, the keys in which the latest undo has left damage. */
  private final Map<Integer, Long> leftCounts = new HashMap<>();

  public DestructiveWrites() {}

  /** Records a write. One that has changed no key is ignored. */
  public void add(Kind kind, int database, long keyCount) {
    if (keyCount > 0) {
      totals.merge(kind, new Total(kind, List.of(database), keyCount), Total::plus);
    }
  }

  /** Records a flush that may have removed only keys without history. A later sweep finds out. */
  public void addUndecidedFlush(int database, long keyCount) {
    Total more = new Total(Kind.FLUSH, List.of(database), keyCount);
    undecided = undecided == null ? more : undecided.plus(more);
  }

  /**
   * Whether the revision has only undecided flushes. Otherwise they count as a part of its other
   * flushes. Call it before {@link #take}.
   */
  public boolean takeUndecidedFlush() {
    Total taken = undecided;
    undecided = null;
    return taken != null
        && totals.computeIfPresent(Kind.FLUSH, (kind, known) -> known.plus(taken)) == null;
  }

  /** The first page of an undo of all keys begins. */
  public void beginFirstPage(int database) {
    leftCounts.remove(database);
  }

  /** A page has left keys damaged, because clients have written them again. */
  public void onLoss(int database, long keyCount) {
    leftCounts.merge(database, keyCount, Long::sum);
  }

  /** The last page of an undo begins. It may take several revisions, and it may be abandoned. */
  public void beginLastPage(Undo undo, long revision) {
    pendingUndo = undo;
    pendingRevision = revision;
  }

  /** The rewind that began at a revision has written its keys. */
  public void endRewind(long beginRevision) {
    Undo undo = pendingUndo;
    if (beginRevision == pendingRevision && undo != null) {
      long leftCount = leftCounts.getOrDefault(undo.database, 0L);
      completedUndo = new Undo(undo.database, undo.toRevision, undo.untilRevision, leftCount);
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

  @Override
  public void onDiscard() {
    completedUndo = null;
    undecided = null;
    totals.clear();
  }
}
