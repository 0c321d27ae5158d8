package heartwood.engine.history.rewind;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.HistoryEvent;
import heartwood.engine.history.KeyHistory;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.author.WriteMark;
import heartwood.engine.keyspace.limit.ReadBudget;
import heartwood.storage.Past;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Says what earlier undos mean for one key. The package's page has the rules. Confined to one
 * command.
 *
 * <p>Where two incidents overlap, three cases are conflicts. A good write set the old value again,
 * but the earlier undo has taken that write back. SUBTRACT would bring a counter to 0, and the
 * counter may exist only because of writes that were taken back. With SUBTRACT, a bad write
 * overwrote or deleted a write that the earlier undo has taken back.
 */
public final class EarlierUndos {

  /** How many undos of undos are followed back to the first one. */
  private static final int MAX_DEPTH = 8;

  /** So many versions of a key are searched for the writes that an earlier undo has taken. */
  private static final int MAX_EVENTS = 1000;

  /** What a revision is to the undo that reads it. */
  enum Relation {
    NO_UNDO,
    /**
     * It took back only a part of the damage, or brought it back. So it counts as damage itself.
     */
    PARTIAL,
    /** No older damage is left in the units that it replaced. */
    COMPLETE,
    /** It took back other writes. What it restored may have damage. */
    OTHER
  }

  private final UndoneKey past;
  private @Nullable List<UndoRecord> covering;
  private final List<UndoRecord> others = new ArrayList<>();
  private boolean isCut;

  /** The undos up to this revision no longer matter: see {@link OpenDamage}. */
  long closedUntil;

  EarlierUndos(UndoneKey past) {
    this.past = past;
  }

  /** Whether an undo may have restored keys that existed only inside the interval. */
  public static boolean mayHaveRevivedKeys(Keyspace keyspace, UndoScope scope) {
    if (scope.rules().checksSequences()) {
      return !UndoRecord.since(keyspace, scope).isEmpty();
    } else if (!scope.rules().knowsEarlierUndos()) {
      return false;
    }
    try (Past.Versions versions =
        keyspace.past().versions(UndoRecord.ROW, scope.untilRevision(), keyspace.lastRevision())) {
      for (int count = 0; versions.next(); count++) {
        UndoRecord undo = UndoRecord.decode(versions.value());
        if (count == UndoRecord.MAX_COUNT
            || (undo.revision() > scope.untilRevision()
                && undo.scope().toRevision() > scope.toRevision()
                && scope.contains(undo.scope()))) {
          return true;
        }
      }
    }
    return false;
  }

  Relation relationOf(long revision) {
    UndoScope other = scopeOf(revision);
    if (other == null || (past.rules.checksSequences() && revision <= past.scope.toRevision())) {
      return Relation.NO_UNDO;
    }
    boolean hasSubtracted = past.recorded.markOf(revision).reach() == WriteMark.Reach.AMENDS_UNITS;
    if (!hasSubtracted
        && other.toRevision() <= past.scope.toRevision()
        && other.hasAuthorsOf(past.scope)
        && hasAllPartsOfThis(other)) {
      return Relation.COMPLETE;
    }
    return isPartOf(past.scope, other) ? Relation.PARTIAL : Relation.OTHER;
  }

  /** Whether an undo has judged the part that is being judged now, or else all selected parts. */
  private boolean hasAllPartsOfThis(UndoScope other) {
    Part part = past.part;
    return part != null
        ? part.isIn(other.parts(), past.keyspace.budget())
        : other.parts().contain(past.scope.parts(), past.keyspace.budget());
  }

  /** What a revision that wrote the key has undone; null if it is no recorded undo. */
  @Nullable UndoScope scopeOf(long revision) {
    if (!past.rules.knowsEarlierUndos()
        || !past.operations.isRewind(past.recorded.commandOf(revision))) {
      return null;
    }
    UndoRecord last = UndoRecord.lastAt(past.keyspace, revision);
    if (last == null || last.revision() != revision) {
      return null;
    }
    Long start = last.startOf(past.key);
    return start == null ? last.scope() : last.scope().after(start);
  }

  /**
   * Whether the recorded undo that wrote the key in a revision left no conflict in it, and left out
   * no part.
   */
  boolean isFinished(long revision) {
    UndoRecord undo = requireNonNull(UndoRecord.lastAt(past.keyspace, revision));
    if (!hasAllPartsOfThis(undo.scope())) {
      return false;
    }

    // An older record does not say. Only RESTORE replaces a whole key despite a conflict.
    return undo.openKeys() == null
        ? past.recorded.markOf(revision).replacesKey()
            && undo.scope().policy() != UndoScope.Policy.RESTORE
        : undo.startOf(past.key) == null;
  }

  /** Whether it pays to find the {@link OpenDamage}, and whether that can be done. */
  boolean mayHaveClosedWrites() {
    return past.scope.hasAuthor()
        && !past.scope.isOnlyRewound()
        && !areCut()
        && (haveOthers() || lastBefore(past.scope.untilRevision() + 1) != 0);
  }

  /**
   * The last undo that ended before a revision, or 0. Also 0 if another took other writes later.
   */
  long lastBefore(long revision) {
    long last =
        covering().stream()
            .mapToLong(UndoRecord::revision)
            .filter(each -> each < revision)
            .findFirst()
            .orElse(0);
    return haveOthersAfter(last) ? 0 : last;
  }

  /** Whether an undo after a moment took a write, even if that undo was taken back. */
  boolean haveTakenAfter(long moment, long written) {
    past.keyspace.budget().onSteps(covering().size());
    return covering().stream()
        .anyMatch(undo -> undo.revision() > moment && past.isIn(undo.scope(), written));
  }

  /**
   * The undos in force that may have taken a write to the key which this one does not take, in all
   * its parts.
   */
  List<UndoRecord> thatTookOtherWrites() {
    return haveOthersAfter(0)
        ? others.stream()
            .filter(undo -> hasAllPartsOfThis(undo.scope()))
            .filter(undo -> tookWrite(undo, undo.scope().toRevision(), Long.MAX_VALUE))
            .toList()
        : List.of();
  }

  /** Whether the undo of one revision took another revision as damage. */
  boolean hasUndone(long undoRevision, long revision) {
    UndoScope scope = requireNonNull(scopeOf(undoRevision));
    UndoScope other = scopeOf(revision);
    return (other != null && isPartOf(scope, other))
        || (revision > scope.toRevision() && past.isIn(scope, revision));
  }

  /** RESTORE also drops good writes, so it is never just a part. */
  private boolean isPartOf(UndoScope whole, UndoScope other) {
    for (int depth = 0; depth < MAX_DEPTH && other.policy() != UndoScope.Policy.RESTORE; depth++) {
      if (whole.contains(other)) {
        return true;
      }
      if (past.rules.checksSequences()) {
        return other.isOnlyRewound() && takesOnlyPartsOf(whole, other);
      }
      // Only the history since the start of this undo is pinned.
      UndoRecord undone =
          other.isOnlyRewound() && other.toRevision() >= past.scope.toRevision()
              ? UndoRecord.lastAt(past.keyspace, other.untilRevision())
              : null;
      if (undone == null || undone.revision() <= other.toRevision()) {
        return false;
      }
      other = undone.scope();
    }
    return false;
  }

  private boolean takesOnlyPartsOf(UndoScope whole, UndoScope takeBack) {
    long start = takeBack.toRevision();
    boolean hasPart = false;
    past.keyspace.budget().onSteps(covering().size());
    for (UndoRecord undo : covering()) {
      if (undo.first() > takeBack.untilRevision() || undo.revision() <= start) {
        continue;
      }
      if (undo.scope().isOnlyRewound()) {
        start = Math.min(start, undo.scope().toRevision());
      } else if (isPartOf(whole, undo.scope())) {
        hasPart = true;
      } else {
        return false;
      }
    }
    return hasPart && start >= past.scope.toRevision();
  }

  /** Whether an undo may have written the key after the interval, and before a revision. */
  boolean existBefore(long revision) {
    return covering().stream()
        .anyMatch(undo -> undo.revision() > past.scope.untilRevision() && undo.first() < revision);
  }

  /** Whether an undo that is in force took writes that this one does not take. */
  boolean haveOthers() {
    return haveOthersAfter(closedUntil);
  }

  private boolean haveOthersAfter(long revision) {
    return !covering().isEmpty() && !others.isEmpty() && others.get(0).revision() > revision;
  }

  /** Whether such an undo took a revision. */
  boolean haveTaken(long revision) {
    return haveOthers()
        && others.stream()
            .anyMatch(undo -> mayHavePart(undo.scope()) && past.isIn(undo.scope(), revision));
  }

  /**
   * Whether such an undo took a write of a client, and would have removed it from the part that is
   * being judged if nothing had followed. The damage may then go back past that write.
   */
  boolean couldNotRemove(long revision) {
    return scopeOf(revision) == null
        && !past.recorded.markOf(revision).isTarget()
        && others.stream()
            .map(UndoRecord::scope)
            .anyMatch(
                undo ->
                    hasAllPartsOfThis(undo)
                        && past.isIn(undo, revision)
                        && past.recorded.commands(revision).stream()
                            .allMatch(undo.selector()::takesCommand))
        && revision > past.start
        && !past.keyspace.clock().isDue(past.at(revision - 1, 0).entry().goneAt());
  }

  private boolean mayHavePart(UndoScope other) {
    return past.part == null || hasAllPartsOfThis(other);
  }

  /** Whether such an undo took writes that no trace can read, so that the whole key is in doubt. */
  boolean areCut() {
    return past.records.size() == UndoRecord.MAX_COUNT || (haveOthers() && isCut);
  }

  /** The revision after which the traces of an author must read the key's writes. */
  long start() {
    long start = past.scope.toRevision();
    if (!haveOthers() || isCut || !past.scope.hasAuthor()) {
      return start;
    }
    for (UndoRecord undo : others) {
      start = Math.min(start, undo.scope().toRevision());
    }
    return Math.max(start, new KeyHistory(past.keyspace, past.key).horizon());
  }

  private List<UndoRecord> covering() {
    if (covering != null) {
      return covering;
    }
    covering =
        past.records.stream()
            .filter(undo -> undo.covers(past.key, past.keyspace) && mayHaveJudgedType(undo.scope()))
            .toList();
    List<UndoScope> inForce = new ArrayList<>(List.of(past.scope));
    for (UndoRecord undo : covering) {
      past.keyspace.budget().onSteps(inForce.size());
      if (inForce.stream()
          .noneMatch(newer -> undo.isIn(newer) && takesBackAllParts(newer, undo.scope()))) {
        inForce.add(undo.scope());
        if (!isPartOf(past.scope, undo.scope())) {
          others.add(undo);
        }
      }
    }
    isCut = others.stream().anyMatch(this::isCut);
    return covering;
  }

  /** An undo of parts leaves a string or a list alone, whatever its pattern. */
  private boolean mayHaveJudgedType(UndoScope other) {
    if (!other.hasParts()) {
      return true;
    }
    KeyType type = past.keyspace.find(past.key).type();
    return type == null || other.parts().areOf(type);
  }

  /** Only the parts of this undo matter. */
  private boolean takesBackAllParts(UndoScope newer, UndoScope older) {
    ReadBudget budget = past.keyspace.budget();
    return newer.parts().contain(older.parts(), budget)
        || newer.parts().contain(past.scope.parts(), budget);
  }

  /** Without an author, the writes are not read one by one, so both ends of the interval cut. */
  private boolean isCut(UndoRecord undo) {
    UndoScope scope = past.scope;
    long start = undo.scope().toRevision();
    if (scope.hasAuthor()) {
      return tookWrite(undo, start, new KeyHistory(past.keyspace, past.key).horizon());
    }
    return tookWrite(undo, start, scope.toRevision())
        || (start < scope.untilRevision()
            && tookWrite(undo, scope.untilRevision(), Long.MAX_VALUE));
  }

  /** Whether an undo may have taken a write to the key in {@code after < r <= last}. */
  private boolean tookWrite(UndoRecord undo, long after, long last) {
    long end = Math.min(last, undo.scope().untilRevision());
    if (end <= after) {
      return false;
    }
    KeyHistory history = new KeyHistory(past.keyspace, past.key);
    int[] left = {MAX_EVENTS};
    history.walk(
        after + 1,
        end,
        event -> {
          past.keyspace.budget().willVisit(1);
          left[0] = past.isIn(undo.scope(), event.revision()) ? 0 : left[0] - 1;
          return left[0] > 0;
        });
    HistoryEvent base = history.base();
    return left[0] == 0 || (history.horizon() > after && (base == null || base.revision() > after));
  }
}
