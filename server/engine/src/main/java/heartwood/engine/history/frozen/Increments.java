package heartwood.engine.history.frozen;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.StateWriter;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.collection.MemberType;
import heartwood.engine.keyspace.collection.Unit;
import heartwood.engine.keyspace.collection.UnitType;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a number can be repaired by subtraction, and by how much. It sums what the
 * <i>bad</i> writes (those to undo) have added, and checks that the <i>good</i> writes since have
 * only added too. It is given the writes to one <i>unit</i>, such as a field, from the newest to
 * the oldest. Confined to one thread.
 *
 * <p>Nothing is subtracted twice. An earlier undo of some of the bad writes counts as bad, so the
 * sum has both the write and its repair. Any other undo counts as an increment, and the writes that
 * it took back are left out.
 */
final class Increments {
  private static final int MAX_UNDOS = 64;

  /** With at most 18 digits, a sum of three numbers cannot overflow. */
  private static final int MAX_DIGITS = 18;

  private static final long LIMIT = 1_000_000_000_000_000_000L;
  private static final Pattern INTEGER = Pattern.compile("0|-?[1-9]\\d{0,17}");

  /** The unit's value at each revision. */
  @FunctionalInterface
  interface Numbers {
    Numbers NONE = revision -> null;

    /** Null if the value is no integer. */
    @Nullable Long at(long revision);
  }

  /** Whether a good write read so far was no increment. */
  private boolean hasOtherWrite;

  /** Whether a subtraction is ruled out, usually because such a write followed a bad one. */
  private boolean isMixed;

  /** What the bad writes read so far have added; null if that is unknown. */
  private @Nullable Long sum = 0L;

  /**
   * Whether an undo has written the unit. The sum is then needed even without SUBTRACT, because 0
   * shows that the unit is repaired.
   */
  private boolean hasUndo;

  /** Whether the sum includes a bad write, because no other undo has taken it back. */
  private boolean hasOwnDamage;

  /**
   * Whether a bad write read so far has replaced the value. Only tracked if an earlier undo took
   * back other writes.
   */
  private boolean hasOverwrite;

  /** The revisions of the undos read so far, newest first, and whether the sum includes each. */
  private final Map<Long, Boolean> undos = new LinkedHashMap<>();

  Increments() {}

  Increments(ByteBuffer in) {
    hasOtherWrite = StateWriter.flagIn(in);
    isMixed = StateWriter.flagIn(in);
    hasUndo = StateWriter.flagIn(in);
    int flags = in.get();
    hasOwnDamage = (flags & 1) != 0;
    hasOverwrite = (flags & 2) != 0;
    sum = StateWriter.flagIn(in) ? in.getLong() : null;
    for (int count = in.get(); count > 0; count--) {
      undos.put(in.getLong(), StateWriter.flagIn(in));
    }
  }

  void encode(StateWriter out) {
    out.flag(hasOtherWrite).flag(isMixed).flag(hasUndo);
    out.flags((hasOwnDamage ? 1 : 0) | (hasOverwrite ? 2 : 0)).flag(sum != null);
    if (sum != null) {
      out.number(sum);
    }
    out.flags(undos.size());
    undos.forEach((revision, isInSum) -> out.number(revision).flag(isInSum));
  }

  static @Nullable Long parse(byte[] bytes) {
    String text =
        new String(bytes, 0, Math.min(bytes.length, MAX_DIGITS + 2), StandardCharsets.US_ASCII);
    return INTEGER.matcher(text).matches() ? Long.valueOf(text) : null;
  }

  /**
   * Returns {@code number + (to - from)}; null if one of them is unknown, or the result too large.
   */
  static @Nullable Long shift(@Nullable Long number, @Nullable Long from, @Nullable Long to) {
    if (number == null || from == null || to == null) {
      return null;
    }
    long result = number + to - from;
    return Math.abs(result) < LIMIT ? result : null;
  }

  void onGoodWrite(UndoneKey past, long revision) {
    // An earlier undo selected this write, but could not subtract it, because a bad write had
    // overwritten it.
    isMixed |= hasOverwrite && past.undos.haveTaken(revision);
    if (hasOtherWrite) {
      return;
    }
    UndoScope undo = past.undos.scopeOf(revision);
    if (undo == null) {
      hasOtherWrite = !past.recorded.markOf(revision).isIncrement() && !isTakenOut(past, revision);
    } else {
      boolean isTakenBack =
          past.rules.checksSequences()
              && undos.keySet().stream()
                  .anyMatch(
                      newer -> past.isIn(requireNonNull(past.undos.scopeOf(newer)), revision));
      hasUndo = true;
      undos.put(revision, false);
      // If all writes of the interval are bad, they are not read one by one. So those that the
      // earlier undo took back cannot be left out.
      hasOtherWrite =
          !past.scope.isSelective()
              || undo.isOnlyRewound()
              || isTakenBack
              || undo.policy() == UndoScope.Policy.RESTORE
              || undos.size() >= MAX_UNDOS;
    }
    isMixed |= hasOtherWrite && !past.scope.isSelective();
  }

  /** Whether a newer undo has reversed this write, so that it does not rule out a subtraction. */
  private boolean isTakenOut(UndoneKey past, long revision) {
    return past.rules.skipsUndoneWrites()
        && undos.keySet().stream().anyMatch(undo -> past.undos.hasUndone(undo, revision));
  }

  void onDamage(UndoneKey past, long revision, Numbers numbers) {
    // An undo that selected this write but did not write the unit may have found that it cancels
    // another write. Subtracting it now would then be wrong.
    isMixed |=
        hasOtherWrite
            || (past.undos.haveTaken(revision)
                && undos.keySet().stream().noneMatch(undo -> past.undos.hasUndone(undo, revision)));
    boolean isUndo = past.undos.scopeOf(revision) != null;
    hasUndo |= isUndo;
    hasOverwrite |=
        !isUndo && past.undos.haveOthers() && !past.recorded.markOf(revision).isIncrement();
    if (sum == null || !needsSum(past)) {
      sum = null;
    } else if (countsInSum(past, revision)) {
      hasOwnDamage = true;
      sum = shift(sum, numbers.at(revision - 1), numbers.at(revision));
      // Do not reuse isUndo: this second lookup may count against the slice, and a replayed slice
      // must end where it first did.
      if (past.undos.scopeOf(revision) != null) {
        undos.put(revision, true);
        isMixed |= undos.size() >= MAX_UNDOS;
      }
    }
  }

  /**
   * Whether a bad write belongs in the sum. If undos have selected it, the oldest one has
   * subtracted it, and the sum must include both the write and that undo, or neither.
   */
  private boolean countsInSum(UndoneKey past, long revision) {
    boolean counts = true;
    for (Map.Entry<Long, Boolean> undo : undos.entrySet()) {
      counts = past.undos.hasUndone(undo.getKey(), revision) ? undo.getValue() : counts;
    }
    return counts;
  }

  /** Rules out a subtraction. */
  void onOtherWrite() {
    isMixed = true;
  }

  boolean hasUndo() {
    return hasUndo;
  }

  /** Whether other undos have taken back all the bad writes. The unit need not be a number. */
  boolean areUndone(UndoneKey past) {
    return needsSum(past) && sum != null && undos.containsValue(false) && !hasOwnDamage;
  }

  boolean arePure() {
    return !isMixed;
  }

  /**
   * Whether a subtraction is still possible, so that older writes must be read even after a
   * conflict is found.
   */
  boolean needOlderWrites(UndoneKey past) {
    return past.subtracts() && !isMixed && !hasOtherWrite;
  }

  private boolean needsSum(UndoneKey past) {
    return !isMixed
        && (hasUndo || past.subtracts())
        && !past.keepsMoves
        && past.revivedUntilMillis == 0;
  }

  /**
   * The amount to subtract: what the bad writes have added, less what undos have subtracted. Null
   * if the unit cannot be repaired that way, or if the amount is not 0 and the policy is not
   * SUBTRACT.
   */
  @Nullable Long excess(UndoneKey past, Numbers numbers) {
    if (!needsSum(past)) {
      return null;
    }
    UndoScope scope = past.scope;
    Long excess =
        scope.isSelective()
            ? sum
            : shift(sum, numbers.at(scope.toRevision()), numbers.at(scope.untilRevision()));
    return excess != null && (excess == 0 || past.subtracts()) ? excess : null;
  }

  /**
   * A unit's value as an integer, or 0 if it is absent. Null if it is no integer, or has an expiry
   * of its own.
   */
  static @Nullable Long integerIn(UnitType type, @Nullable Unit unit) {
    if (unit == null) {
      return 0L;
    }
    if (!(type instanceof MemberType members) || unit.expiry() != KeyEntry.NO_EXPIRY) {
      return null;
    }
    Long number = parse(members.shown(unit.content().get(0).array(), true));
    return number == null || members.valueOf(number) == null ? null : number;
  }

  /** The same unit with another number; null if it cannot hold that. */
  static @Nullable Unit withInteger(UnitType type, @Nullable Unit unit, @Nullable Long number) {
    byte[] value =
        number != null && type instanceof MemberType members ? members.valueOf(number) : null;
    return unit == null || value == null
        ? null
        : new Unit(unit.kind(), unit.name(), List.of(ByteBuffer.wrap(value)), KeyEntry.NO_EXPIRY);
  }
}
