package heartwood.engine.history.frozen;

import heartwood.engine.history.rewind.Cause;
import heartwood.engine.history.rewind.Parts;
import heartwood.engine.history.rewind.Removal;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.collection.Unit;
import heartwood.engine.keyspace.collection.UnitType;
import heartwood.engine.keyspace.limit.Slice;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * What a merge decides for one <i>unit</i>, which is a part of a key such as a field. It compares
 * the values before the bad writes (those to undo), after them, and now.
 */
enum Verdict {
  /** It needs no change: the bad writes left it as it was, or a later write restored it. */
  STAYS,
  RESTORED,
  /** A good write followed a bad one, so the unit keeps its present value and is reported. */
  CONFLICT;

  /**
   * Whether it proves nothing if the unit has its old value now, because a good write followed a
   * bad one. After a bad INCRBY 5 and a good DECRBY 5, a counter has its old value but is wrong.
   */
  static boolean needsProof(UndoneKey past, WriteRun run) {
    return run.isWrittenLater() && past.rules.needsProof();
  }

  /** Judges a unit that {@link #needsProof}. */
  static Verdict byHistory(WriteRun run, LongPredicate hasOldValueAt) {
    return run.isUndone() || run.proofRevisions().stream().anyMatch(hasOldValueAt::test)
        ? STAYS
        : CONFLICT;
  }

  /**
   * Judges a unit by its values alone.
   *
   * @param hasOldValue whether the unit had its old value after the bad writes, or has it now
   * @param isUnchanged whether it has the same value now as after the bad writes
   */
  static Verdict byValues(WriteRun run, boolean hasOldValue, boolean isUnchanged) {
    if (hasOldValue) {
      return STAYS;
    }
    return run.isWrittenLater() || !isUnchanged ? CONFLICT : RESTORED;
  }

  /** Judges a unit that a bad write may have changed, given its old and its present value. */
  static Verdict ofUnit(
      UndoneKey past,
      UnitType type,
      byte[] id,
      WriteRun run,
      @Nullable Unit before,
      @Nullable Unit now,
      Slice slice) {
    return isSelected(past, before, now)
        ? forKey(past, run, byRun(past, type, id, run, before, now, slice))
        : STAYS;
  }

  /**
   * Whether FIELD selects the unit, or the undo takes all parts. FIELD never selects a unit that is
   * absent both before and now, which needs no change anyway.
   */
  static boolean isSelected(UndoneKey past, @Nullable Unit before, @Nullable Unit now) {
    Unit any = before != null ? before : now;
    return !past.scope.hasParts()
        || (any != null && past.scope.parts().hasField(any.name(), past.keyspace.budget()));
  }

  /**
   * Corrects a part's verdict in an undo of only some {@link Parts}. Such an undo must not create
   * the key, or remove parts from a key that the bad writes created, so both are conflicts.
   */
  static Verdict forKey(UndoneKey past, WriteRun run, Verdict ofPart) {
    if (ofPart == STAYS || !past.scope.hasParts()) {
      return ofPart;
    }
    boolean exists = past.keyspace.find(past.key).exists();
    if (!exists
        && past.scope.selector().isAll()
        && past.recorded.removal(run.after()) == Removal.DELETED) {
      return STAYS; // Without a selector, the deletion of the whole key may have been right.
    } else if (exists && past.at(run.before()).entry().exists()) {
      return ofPart;
    }
    run.forceConflict(Cause.EXISTENCE);
    return CONFLICT;
  }

  private static Verdict byRun(
      UndoneKey past,
      UnitType type,
      byte[] id,
      WriteRun run,
      @Nullable Unit before,
      @Nullable Unit now,
      Slice slice) {
    if (run.isUndoneAsPart(past)) {
      return STAYS;
    }
    boolean mayHideDamage = before != null && past.mergesAcrossDamage() && type.isSummary(before);
    if (needsProof(past, run)) {
      return byHistory(
          run,
          revision -> {
            if (mayHideDamage && revision == run.after()) {
              return false;
            }
            // A later write may have built on a field that has expired by now.
            long stampMillis = past.keyspace.history().stampOf(revision);
            return Unit.isSame(
                past.unitsAt(run.before(), type).get(id, stampMillis, slice),
                past.unitsAt(revision, type).get(id, stampMillis, slice));
          });
    }
    Unit after = past.unitsAt(run.after(), type).get(id, slice);
    return byValues(
        run,
        !mayHideDamage && (Unit.isSame(before, after) || Unit.isSame(before, now)),
        Unit.isSame(after, now));
  }

  /** The unit's present number, minus what the bad writes added; null if that cannot repair it. */
  static @Nullable Unit subtracted(
      UndoneKey past,
      UnitType type,
      byte[] id,
      WriteRun run,
      @Nullable Unit before,
      @Nullable Unit now,
      Slice slice) {
    Long excess = run.excess(past, past.numbersOf(type, id, slice));
    if (excess == null || (now == null && !past.subtracts())) {
      return null;
    }
    Long repaired = Increments.shift(Increments.integerIn(type, now), excess, 0L);
    return run.mayBeAbsent(past, repaired, at -> past.unitsAt(at, type).get(id, slice) != null)
        ? null
        : Increments.withInteger(type, now != null ? now : before, repaired);
  }

  /** Judges the expiry of a key. A key that is absent now has none to restore. */
  static Verdict ofExpiry(UndoneKey past, WriteRun run, KeyEntry now) {
    if (!run.exists() || !(now.exists() || needsProof(past, run))) {
      return STAYS;
    }
    long before = past.at(run.before()).entry().expiry();
    if (needsProof(past, run)) {
      return byHistory(run, revision -> past.at(revision).entry().expiry() == before);
    }
    long after = past.at(run.after()).entry().expiry();
    return byValues(run, before == after || before == now.expiry(), after == now.expiry());
  }
}
