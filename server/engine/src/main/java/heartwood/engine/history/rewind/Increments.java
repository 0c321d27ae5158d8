package heartwood.engine.history.rewind;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether the good writes to a unit have only added to it, and how much the damage has
 * added. It learns the unit's writes from the newest to the oldest. Confined to one thread.
 *
 * <p>Nothing is subtracted twice. A partial undo counts as damage, so the sum has both the bad
 * write and its repair. Any other undo counts as an increment, and the writes that it took back are
 * left out.
 */
final class Increments {
  private static final int MAX_UNDOS = 64;

  /** With at most 18 digits, a sum of three numbers cannot overflow. */
  private static final int MAX_DIGITS = 18;

  private static final long LIMIT = 1_000_000_000_000_000_000L;
  private static final Pattern INTEGER = Pattern.compile("0|-?[1-9]\\d{0,17}");

  /** The values of one unit. */
  @FunctionalInterface
  interface Numbers {
    Numbers NONE = revision -> null;

    /** Null if the value is no integer. */
    @Nullable Long at(long revision);
  }

  /** Whether a good write so far was no increment, and whether such a write follows damage. */
  private boolean hasOtherWrite;

  private boolean isMixed;

  /** What the damage has added; null if that is unknown. */
  private @Nullable Long sum = 0L;

  /**
   * Whether an undo has written the unit, so that the sum may be 0 without a further subtraction.
   */
  private boolean hasUndo;

  /** Whether there is damage that none of the other undos took back. */
  private boolean hasOwnDamage;

  /** Whether damage so far has replaced the value. Only known if there are other undos. */
  private boolean hasOverwrite;

  /** The revisions of the undos so far, the newest first, and whether the sum includes each. */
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
    // The undo that took this write did not subtract it, because the damage had replaced it.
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
      // Without an author, the bad writes are not read one by one.
      hasOtherWrite =
          !past.scope.hasAuthor()
              || undo.isOnlyRewound()
              || isTakenBack
              || undo.policy() == UndoScope.Policy.RESTORE
              || undos.size() >= MAX_UNDOS;
    }
    isMixed |= hasOtherWrite && !past.scope.hasAuthor();
  }

  /**
   * Whether a newer undo has reversed what a write did to the number, as it does for a deletion.
   */
  private boolean isTakenOut(UndoneKey past, long revision) {
    return past.rules.skipsUndoneWrites()
        && undos.keySet().stream().anyMatch(undo -> past.undos.hasUndone(undo, revision));
  }

  void onDamage(UndoneKey past, long revision, Numbers numbers) {
    // An undo that took the write and left no trace may have found that it cancels another.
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
      // Not isUndo: this second lookup may be charged to the slice, and old entries must end their
      // slices where their release did.
      if (past.undos.scopeOf(revision) != null) {
        undos.put(revision, true);
        isMixed |= undos.size() >= MAX_UNDOS;
      }
    }
  }

  /** Only the oldest undo that covers a write has subtracted it. The sum has both, or neither. */
  private boolean countsInSum(UndoneKey past, long revision) {
    boolean counts = true;
    for (Map.Entry<Long, Boolean> undo : undos.entrySet()) {
      counts = past.undos.hasUndone(undo.getKey(), revision) ? undo.getValue() : counts;
    }
    return counts;
  }

  /** Takes a write that rules out a subtraction. */
  void onOtherWrite() {
    isMixed = true;
  }

  boolean hasUndo() {
    return hasUndo;
  }

  /** Whether other undos took back all the damage, even if the unit is no number. */
  boolean areUndone(UndoneKey past) {
    return needsSum(past) && sum != null && undos.containsValue(false) && !hasOwnDamage;
  }

  boolean arePure() {
    return !isMixed;
  }

  /** Whether older writes must be read although the unit is known to be a conflict. */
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
   * What the damage has added, less what undos have subtracted. Null if it must not be subtracted.
   */
  @Nullable Long excess(UndoneKey past, Numbers numbers) {
    if (!needsSum(past)) {
      return null;
    }
    UndoScope scope = past.scope;
    Long excess =
        scope.hasAuthor()
            ? sum
            : shift(sum, numbers.at(scope.toRevision()), numbers.at(scope.untilRevision()));
    return excess != null && (excess == 0 || past.subtracts()) ? excess : null;
  }
}
