package heartwood.engine.history.rewind;

import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.name.GlobPattern;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether an undo has run already, by the records of the undos that were not taken back.
 * Confined to the thread of its keyspace, for one command.
 */
public final class LaterUndos {
  private static final byte[] ALL_KEYS = {'*'};

  /** The writes that an undo would take. Immutable. */
  public record Writes(
      int database,
      long firstRevision,
      long lastRevision,
      WriteSelector selector,
      GlobPattern match,
      List<GlobPattern> excluded,
      Parts parts) {}

  /**
   * An undo that has run. Immutable.
   *
   * @param isComplete false if it has left bad data in a key, or has not reached its last page
   */
  public record Run(long revision, boolean isComplete) {}

  private final Keyspace present;

  /** The undos that were not taken back, the newest first. */
  private final List<UndoRecord> standing = new ArrayList<>();

  public LaterUndos(Keyspace present, long afterRevision) {
    this.present = present;
    for (UndoRecord undo : UndoRecord.after(present, afterRevision)) {
      present.budget().onSteps(standing.size());
      if (undo.progress() != null
          && standing.stream()
              .noneMatch(
                  newer -> newer.database() == undo.database() && undo.isIn(newer.scope()))) {
        standing.add(undo);
      }
    }
  }

  /** Records a page of a planned undo, whose database is selected. Only the notices read that. */
  public static void recordPage(
      Keyspace keyspace, UndoScope scope, boolean hasLoss, boolean isLast) {
    UndoRecord.Progress progress =
        UndoRecord.Progress.in(
            UndoRecord.since(keyspace, scope), scope, keyspace.databases().selected());
    UndoRecord.write(
        keyspace, scope, List.of(), Map.of(), progress.afterPage(hasLoss, isLast), true);
  }

  /** An undo that selected all these writes, a complete one if possible; or null. */
  public @Nullable Run find(Writes writes) {
    Run found = null;
    for (UndoRecord undo : standing) {
      UndoRecord.Progress progress = undo.progress();
      boolean isComplete = progress != null && progress.isComplete();
      if ((found == null || (isComplete && !found.isComplete)) && takes(undo, writes)) {
        found = new Run(undo.revision(), isComplete);
      }
    }
    return found;
  }

  private boolean takes(UndoRecord undo, Writes writes) {
    UndoScope scope = undo.scope();
    return undo.database() == writes.database
        && scope.toRevision() < writes.firstRevision
        && writes.lastRevision <= scope.untilRevision()
        && !scope.isOnlyRewound()
        && scope.keys().isAll()
        && scope.selector().contains(writes.selector)
        && scope.parts().contain(writes.parts, present.budget())
        && hasKeysOf(scope.patterns(), writes);
  }

  /**
   * Whether an undo's patterns certainly include the keys of the writes. The first pattern is that
   * of MATCH, and the others are those of EXCLUDE.
   */
  private static boolean hasKeysOf(List<GlobPattern> patterns, Writes writes) {
    return !patterns.isEmpty()
        && (Arrays.equals(patterns.get(0).bytes(), ALL_KEYS)
            || isSame(patterns.get(0), writes.match))
        && patterns.stream()
            .skip(1)
            .allMatch(each -> writes.excluded.stream().anyMatch(other -> isSame(each, other)));
  }

  private static boolean isSame(GlobPattern one, GlobPattern other) {
    return Arrays.equals(one.bytes(), other.bytes());
  }
}
