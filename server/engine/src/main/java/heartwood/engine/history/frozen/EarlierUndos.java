package heartwood.engine.history.frozen;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.HistoryEvent;
import heartwood.engine.history.KeyHistory;
import heartwood.engine.history.rewind.UndoRecord;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.history.rewind.UndoScope.Policy;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.author.WriteMark;
import heartwood.engine.keyspace.limit.ReadBudget;
import heartwood.storage.Past;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Says what earlier undos mean for the undo of one key. This undo takes back the <i>bad</i> writes,
 * and keeps the <i>good</i> ones. An <i>undo of other writes</i> took back some that this one does
 * not select, and was not itself taken back. The package's documentation has the rules. Confined to
 * one command.
 *
 * <p>Where two incidents overlap, three cases are conflicts:
 *
 * <ul>
 *   <li>A good write set the old value again, but the earlier undo has taken that write back.
 *   <li>SUBTRACT would bring a counter to 0, and the counter may exist only because of writes that
 *       were taken back.
 *   <li>With SUBTRACT, a bad write overwrote or deleted a write that the earlier undo has taken
 *       back.
 * </ul>
 */
final class EarlierUndos {

  /** How many undos of undos are followed back to the first one. */
  private static final int MAX_DEPTH = 8;

  /** The most versions of a key to search for a write that an earlier undo took back. */
  private static final int MAX_EVENTS = 1000;

  /** How the undo that wrote a revision relates to this undo. */
  enum Relation {
    NO_UNDO,
    /**
     * That undo took back only some of the bad writes, or reversed such an undo. So it counts as a
     * bad write itself.
     */
    PARTIAL,
    /** That undo took back all the bad writes before it, so the values it restored are right. */
    COMPLETE,
    /** That undo took back other writes, so the values that it restored may hold bad data. */
    OTHER
  }

  private final UndoneKey past;
  private @Nullable List<UndoRecord> covering;
  private final List<UndoRecord> others = new ArrayList<>();
  private boolean hasUnreadable;

  /** The undos up to this revision no longer matter, because the key was right then. */
  long closedUntil;

  EarlierUndos(UndoneKey past) {
    this.past = past;
  }

  /** Whether an earlier undo may have restored keys that existed only inside the interval. */
  public static boolean mayHaveRevivedKeys(Keyspace keyspace, UndoScope scope) {
    if (scope.rules().checksSequences()) {
      return !UndoRecord.since(keyspace, scope).isEmpty();
    } else if (!scope.rules().knowsEarlierUndos()) {
      return false;
    }
    try (Past.Versions versions =
        keyspace
            .history()
            .past()
            .versions(UndoRecord.ROW, scope.untilRevision(), keyspace.history().lastRevision())) {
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
        && other.coversSelectorOf(past.scope)
        && hasAllPartsOfThis(other)) {
      return Relation.COMPLETE;
    }
    return isPartOf(past.scope, other) ? Relation.PARTIAL : Relation.OTHER;
  }

  /**
   * Whether another undo includes the field or path that is being judged, or else all that this
   * undo selects.
   */
  private boolean hasAllPartsOfThis(UndoScope other) {
    Part part = past.part;
    return part != null
        ? part.isIn(other.parts(), past.keyspace.budget())
        : other.parts().contain(past.scope.parts(), past.keyspace.budget());
  }

  /** The scope of the undo that wrote the key in a revision; null if no recorded undo did. */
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
        ? past.recorded.markOf(revision).replacesKey() && undo.scope().policy() != Policy.RESTORE
        : undo.startOf(past.key) == null;
  }

  /**
   * Whether earlier undos may have repaired some of the key's history, and {@link OpenDamage} can
   * find out how much.
   */
  boolean mayHaveClosedWrites() {
    return past.scope.isSelective()
        && !past.scope.isOnlyRewound()
        && !areUnreadable()
        && (haveOthers() || lastBefore(past.scope.untilRevision() + 1) != 0);
  }

  /**
   * The revision of the key's last undo before the given revision. 0 if there is none, or if an
   * undo of other writes followed it.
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

  /**
   * Whether an undo after {@code moment} selected the write of revision {@code written}, even if
   * that undo was taken back.
   */
  boolean haveTakenAfter(long moment, long written) {
    past.keyspace.budget().onSteps(covering().size());
    return covering().stream()
        .anyMatch(undo -> undo.revision() > moment && past.isIn(undo.scope(), written));
  }

  /**
   * The undos of other writes that include the selected parts and may have taken back a write to
   * this key, the newest first.
   */
  List<UndoRecord> thatTookOtherWrites() {
    return haveOthersAfter(0)
        ? others.stream()
            .filter(undo -> hasAllPartsOfThis(undo.scope()))
            .filter(undo -> tookWrite(undo, undo.scope().toRevision(), Long.MAX_VALUE))
            .toList()
        : List.of();
  }

  /** Whether the undo in {@code undoRevision} counted {@code revision} as a bad write. */
  boolean hasUndone(long undoRevision, long revision) {
    UndoScope scope = requireNonNull(scopeOf(undoRevision));
    UndoScope other = scopeOf(revision);
    return (other != null && isPartOf(scope, other))
        || (revision > scope.toRevision() && past.isIn(scope, revision));
  }

  /**
   * Whether {@code other} took back only writes that {@code whole} selects, or only reversed such
   * undos. False for RESTORE, which also drops good writes.
   */
  private boolean isPartOf(UndoScope whole, UndoScope other) {
    for (int depth = 0; depth < MAX_DEPTH && other.policy() != Policy.RESTORE; depth++) {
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

  /** Whether the key has an undo of other writes that still matters. */
  boolean haveOthers() {
    return haveOthersAfter(closedUntil);
  }

  private boolean haveOthersAfter(long revision) {
    return !covering().isEmpty() && !others.isEmpty() && others.get(0).revision() > revision;
  }

  /** Whether an undo of other writes selected this revision. */
  boolean haveTaken(long revision) {
    return haveOthers()
        && others.stream()
            .anyMatch(undo -> mayHavePart(undo.scope()) && past.isIn(undo.scope(), revision));
  }

  /**
   * Whether an undo of other writes selected this client's write, and would have removed it from
   * the current part if a later write had not hidden it. This undo may then go back past that
   * write.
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

  /**
   * Whether there are too many undos to read, or one took back writes that this undo cannot see.
   * The whole key is then in doubt.
   */
  boolean areUnreadable() {
    return past.records.size() == UndoRecord.MAX_COUNT || (haveOthers() && hasUnreadable);
  }

  /**
   * The revision after which the key's writes must be read: the start of the interval. A selective
   * undo goes back to the earliest start of an undo of other writes.
   */
  long start() {
    long start = past.scope.toRevision();
    if (!haveOthers() || hasUnreadable || !past.scope.isSelective()) {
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
    hasUnreadable = others.stream().anyMatch(this::tookUnreadableWrite);
    return covering;
  }

  /** False if an undo of some fields or paths cannot apply to the key's type, such as a list. */
  private boolean mayHaveJudgedType(UndoScope other) {
    if (!other.hasParts()) {
      return true;
    }
    KeyType type = past.keyspace.find(past.key).type();
    return type == null || other.parts().areOf(type);
  }

  /** Whether the newer undo includes all parts of the older one, or all parts of this one. */
  private boolean takesBackAllParts(UndoScope newer, UndoScope older) {
    ReadBudget budget = past.keyspace.budget();
    return newer.parts().contain(older.parts(), budget)
        || newer.parts().contain(past.scope.parts(), budget);
  }

  /**
   * Whether an earlier undo took back a write that this one cannot see. If this undo is selective,
   * that is a write older than the history. Otherwise it compares only the ends of its interval,
   * and misses a write before the interval, or after it if the earlier undo began before its end.
   */
  private boolean tookUnreadableWrite(UndoRecord undo) {
    UndoScope scope = past.scope;
    long start = undo.scope().toRevision();
    if (scope.isSelective()) {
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
