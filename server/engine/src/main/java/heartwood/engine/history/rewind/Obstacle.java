package heartwood.engine.history.rewind;

import heartwood.engine.history.KeyHistory;
import heartwood.engine.keyspace.limit.Slice;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An earlier undo that keeps a key in doubt, and the interval of an undo that gets past it.
 * Immutable.
 *
 * @param undoRevision where the earlier undo ended
 * @param restoresKey false if the same undo with that interval gets past it. Otherwise the whole
 *     key must go back to the start of the interval, and loses the good writes since
 */
public record Obstacle(
    long undoRevision, long toRevision, long untilRevision, boolean restoresKey) {
  /**
   * Returns null if no earlier undo is in the way.
   *
   * @param complete repeats a step until it returns true
   */
  static @Nullable Obstacle find(UndoneKey past, Consumer<Predicate<Slice>> complete) {
    UndoScope scope = past.scope;
    List<UndoRecord> undos = past.undos.thatTookOtherWrites();
    if (undos.isEmpty() || scope.isOnlyRewound()) {
      return null;
    }
    long top = past.keyspace.lastRevision();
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
    // Older rules stumble over an undo that is finished, unless the interval begins after it.
    return past.rules.skipsFinishedUndos() || last >= scope.untilRevision()
        ? null
        : new Obstacle(last, last, scope.untilRevision(), false);
  }

  /**
   * An undo that contains the earlier ones counts them as parts of itself. The intervals must leave
   * no gap, because the writes in a gap are good.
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
          || !(past.scope.hasAuthorsOf(other) && other.hasAuthorsOf(past.scope))) {
        return null;
      }
      joined.add(other);
      to = Math.min(to, other.toRevision());
      until = Math.max(until, other.untilRevision());
    }
    // A logged command keeps the reply of release 0.8.0, so that all nodes give the same.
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
