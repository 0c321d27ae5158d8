package heartwood.engine.history.rewind;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.collection.Unit;
import heartwood.engine.keyspace.collection.UnitType;
import heartwood.engine.keyspace.limit.Slice;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** The result of the three-way merge for one unit. */
enum Verdict {
  /** It was not damaged, or a write has replaced it with its old value. */
  STAYS,
  RESTORED,
  /** It was damaged and then written again, so it stays as it is. */
  CONFLICT;

  /** Whether history must prove that a unit is undamaged. If not, its three values decide. */
  static boolean needsProof(UndoneKey past, WriteRun run) {
    return run.isWrittenLater() && past.rules.needsProof();
  }

  /** Judges a unit that {@link #needsProof}. */
  static Verdict byHistory(WriteRun run, LongPredicate hasOldValueAt) {
    return run.isUndone() || run.settlingRevisions().stream().anyMatch(hasOldValueAt::test)
        ? STAYS
        : CONFLICT;
  }

  /**
   * @param hasOldValue whether the unit had its old value after the run, or has it now
   * @param isUnchanged whether it has the same value now as after the run
   */
  static Verdict byValues(WriteRun run, boolean hasOldValue, boolean isUnchanged) {
    if (hasOldValue) {
      return STAYS;
    }
    return run.isWrittenLater() || !isUnchanged ? CONFLICT : RESTORED;
  }

  /** Judges the unit with an id by its run, which must exist, and its old and present values. */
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

  /** A unit that is absent before and now needs no change, so its name does not matter. */
  static boolean isSelected(UndoneKey past, @Nullable Unit before, @Nullable Unit now) {
    Unit any = before != null ? before : now;
    return !past.scope.hasParts()
        || (any != null && past.scope.parts().hasField(any.name(), past.keyspace.budget()));
  }

  /**
   * An undo of {@link Parts} neither creates a key, nor takes apart one that its writes created.
   */
  static Verdict forKey(UndoneKey past, WriteRun run, Verdict ofPart) {
    if (ofPart == STAYS || !past.scope.hasParts()) {
      return ofPart;
    }
    boolean exists = past.keyspace.find(past.key).exists();
    if (!exists
        && past.scope.selector().isAll()
        && past.recorded.removal(run.after()) == Removal.DELETED) {
      return STAYS; // Nothing says that the deletion was wrong.
    } else if (exists && past.at(run.before()).entry().exists()) {
      return ofPart;
    }
    run.hinder(Cause.EXISTENCE);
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
            long stampMillis = past.keyspace.stampOf(revision);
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

  /** A unit in conflict without what the damage has added to it; null if it stays a conflict. */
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
    Long repaired = Increments.shift(Units.integerIn(type, now), excess, 0L);
    return run.mayBeAbsent(past, repaired, at -> past.unitsAt(at, type).get(id, slice) != null)
        ? null
        : Units.withInteger(type, now != null ? now : before, repaired);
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
