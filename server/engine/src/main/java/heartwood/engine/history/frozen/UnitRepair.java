package heartwood.engine.history.frozen;

import heartwood.engine.history.rewind.Cause;
import heartwood.engine.history.rewind.Units;
import heartwood.engine.keyspace.collection.Unit;
import heartwood.engine.keyspace.collection.UnitType;
import heartwood.engine.keyspace.limit.Slice;
import org.jspecify.annotations.Nullable;

/**
 * What a merge does with one <i>unit</i> of a key, such as a field, that an undone write has
 * touched. Valid within one revision.
 *
 * @param unit its new value, or null to remove it
 * @param source the version of the key that the new value comes from; null if the unit stays as it
 *     is
 * @param conflict why it is a conflict; {@link Cause#NONE} if it is none
 * @param isSelected false if the undo is limited to other fields
 */
record UnitRepair(
    @Nullable Unit unit,
    @Nullable Units source,
    boolean isChange,
    boolean isSubtracted,
    Cause conflict,
    boolean isSelected) {
  /**
   * Decides the repair of a unit.
   *
   * @param run the unit's writes to undo, which must exist
   * @param now the key at the revision {@code top}
   * @param is the unit in {@code now}
   */
  static UnitRepair of(
      UndoneKey past,
      UnitType type,
      byte[] id,
      WriteRun run,
      Units now,
      @Nullable Unit is,
      long top,
      Slice slice) {
    Units before = past.unitsAt(run.before(), type);
    Unit was = before.get(id, slice);
    Verdict verdict = Verdict.ofUnit(past, type, id, run, was, is, slice);
    if (verdict == Verdict.STAYS) {
      return stays(Cause.NONE, Verdict.isSelected(past, was, is));
    }
    Unit renewed = FieldRenewal.of(past, type, id, run, is, top, slice);
    if (renewed != null) {
      return new UnitRepair(renewed, before, !Unit.isSame(renewed, is), false, Cause.NONE, true);
    } else if (verdict == Verdict.RESTORED) {
      return new UnitRepair(was, before, true, false, Cause.NONE, true);
    }
    Unit repaired = Verdict.subtracted(past, type, id, run, was, is, slice);
    if (repaired != null) {
      return Unit.isSame(repaired, is)
          ? stays(Cause.NONE, true)
          : new UnitRepair(repaired, now, true, true, Cause.NONE, true);
    }
    Cause cause = run.cause(past);
    if (past.fallback == 0) {
      return stays(cause, true);
    }
    Units then = past.unitsAt(past.fallback, type);
    Unit fallen = then.get(id, slice);
    return Unit.isSame(fallen, is)
        ? stays(cause, true)
        : new UnitRepair(fallen, then, true, false, cause, true);
  }

  private static UnitRepair stays(Cause conflict, boolean isSelected) {
    return new UnitRepair(null, null, false, false, conflict, isSelected);
  }
}
