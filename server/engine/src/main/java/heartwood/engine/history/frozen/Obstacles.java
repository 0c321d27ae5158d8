package heartwood.engine.history.frozen;

import heartwood.engine.history.KeyHistory;
import heartwood.engine.history.rewind.Obstacle;
import heartwood.engine.history.rewind.UndoRecord;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.keyspace.limit.Slice;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds the {@link Obstacle} of a key. Stateless. */
final class Obstacles {
  private Obstacles() {}

  /**
   * Returns null if no earlier undo is in the way.
   *
   * @param complete runs a step with new slices until it returns true
   */
  static @Nullable Obstacle find(UndoneKey past, Consumer<Predicate<Slice>> complete) {
    UndoScope scope = past.scope;
    List<UndoRecord> undos = past.undos.thatTookOtherWrites();
    if (undos.isEmpty() || scope.isOnlyRewound()) {
      return null;
    }
    long top = past.keyspace.history().lastRevision();
    long to = scope.toRevision();
    for (UndoRecord undo : undos) {
      to = Math.min(to, undo.scope().toRevision());
    }
    past.start = Math.max(to, new KeyHistory(past.keyspace, past.key).horizon());
    OpenDamage damage = new OpenDamage(past, top);
    complete.accept(damage::advance);

    long last = undos.get(0).revision();
    if (last > damage.start()) {
      Obstacle wider = tryWiden(past, undos, damage.start());
      return wider != null ? wider : new Obstacle(last, damage.start(), top, true);
    }
    // Before cluster version 9, even a finished undo is in the way, unless the interval begins
    // after it.
    return past.rules.skipsFinishedUndos() || last >= scope.untilRevision()
        ? null
        : new Obstacle(last, last, scope.untilRevision(), false);
  }

  /**
   * Proposes one interval that covers this undo and the earlier ones; null if their selectors
   * differ or one used RESTORE. The intervals must leave no gap, because the writes in a gap must
   * be kept.
   */
  private static @Nullable Obstacle tryWiden(UndoneKey past, List<UndoRecord> undos, long start) {
    long to = past.scope.toRevision();
    long until = past.scope.untilRevision();
    List<UndoScope> joined = new ArrayList<>(List.of(past.scope));
    for (UndoRecord undo : undos) {
      UndoScope other = undo.scope();
      if (undo.revision() <= start) {
        break;
      } else if (other.policy() == UndoScope.Policy.RESTORE
          || !(past.scope.coversSelectorOf(other) && other.coversSelectorOf(past.scope))) {
        return null;
      }
      joined.add(other);
      to = Math.min(to, other.toRevision());
      until = Math.max(until, other.untilRevision());
    }
    // A command that runs from the log ignores gaps, as release 0.8.0 did, so that all nodes give
    // the same reply.
    return to < past.start || (hasGap(joined) && !past.keyspace.isWriting())
        ? null
        : new Obstacle(undos.get(0).revision(), to, until, false);
  }

  private static boolean hasGap(List<UndoScope> scopes) {
    scopes.sort(Comparator.comparingLong(UndoScope::toRevision));
    long end = scopes.get(0).toRevision();
    for (UndoScope scope : scopes) {
      if (scope.toRevision() > end) {
        return true;
      }
      end = Math.max(end, scope.untilRevision());
    }
    return false;
  }
}
