package heartwood.engine.history.frozen;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.StateWriter;
import heartwood.engine.history.frozen.EarlierUndos.Relation;
import heartwood.engine.history.rewind.Cause;
import heartwood.engine.history.rewind.UndoScope;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The last series of <i>bad</i> writes (those to undo) to one <i>unit</i>, which is a key, its
 * expiry, or a part such as a field. It also knows what the <i>good</i> writes did afterwards. If
 * all writes of the interval are bad, the run is the whole interval. It is given the unit's writes
 * from the newest to the oldest. Confined to one thread.
 *
 * <pre>
 *   good   bad   good   bad   bad   good   │ until │   any write
 *                       └ the run ┘ └────── written later ─────┘
 * </pre>
 *
 * <p>A good write that builds on the unit's value, such as an increment, keeps the effect of the
 * bad writes before it. So it does not end the run. Inside the run it is a conflict, like a later
 * write.
 */
final class WriteRun {
  private static final long NONE = -1;
  private static final long UNKNOWN = -2;

  /** Flags in the last byte that all runs store. Under {@link LegacyRules} nothing follows it. */
  private static final int IS_AMENDED = 1;

  private static final int HAS_MORE = 2;
  private static final int HAS_INCREMENTS = 4;
  private static final int IS_OVERWRITTEN = 8;
  private static final int IS_UNDONE = 16;
  private static final int HAS_OTHER_UNDO = 32;
  private static final int IS_IN_DOUBT = 64;
  private static final int HAS_KEPT_WRITE = 128;

  /**
   * The byte that stores {@link #isWrittenLater} in its lowest bit has the {@link #forcedCause} in
   * the next four.
   */
  private static final int FORCED_CAUSE_SHIFT = 1;

  private static final int FORCED_CAUSE_MASK = 0xf;

  /** The high bits of that byte. */
  private static final int SKIPS_UNDONE_WRITES = 32;

  private static final int IS_SKIPPING = 64;
  private static final int HAS_SKIPPED = 128;

  /** The revision before the run's first bad write, and that of its last one. */
  private long before = NONE;

  private long after = NONE;
  private long oldestWrite = Long.MAX_VALUE;
  private boolean isWrittenLater;
  private boolean isComplete;

  /** Whether a good write was read past, so that any older bad write conflicts with it. */
  private boolean isAmended;

  /** The revision of the newest such good write. */
  private long amendedAt = NONE;

  /** The newest write after the run that replaced the unit's value. */
  private long replacedAt = NONE;

  /**
   * The newest good write of a client that no undo took back. {@link #UNKNOWN} if a newer undo may
   * have taken back writes that the trace does not read.
   */
  private long keptAt = NONE;

  /** Whether a client has sent a complete new value since the bad writes. */
  private boolean isOverwritten;

  /** Whether an earlier undo has already taken all bad writes out of the unit. */
  private boolean isUndone;

  /** Whether an undo of other writes was found, which may have taken back older good writes. */
  private boolean hasOtherUndo;

  /**
   * Whether the values before and after the run are unreliable, usually because of an earlier undo.
   * The unit is then a conflict.
   */
  private boolean isInDoubt;

  /**
   * Whether an undo of other writes may be ignored, together with the writes just before it that it
   * reversed.
   */
  private boolean skipsUndoneWrites;

  /** The undo that is being ignored, and whether a write that it reversed was found. */
  private long skippedUndo = NONE;

  private boolean hasSkipped;

  /** The cause that {@link #forceConflict} has set, or NONE. */
  private Cause forcedCause = Cause.NONE;

  /** Null before cluster version 6, which cannot subtract. */
  private @Nullable Increments increments;

  /** A run that has seen no write. */
  static WriteRun of(UndoScope scope) {
    WriteRun run = new WriteRun();
    run.increments = scope.rules().findsCauses() ? new Increments() : null;
    if (!scope.isSelective()) {
      run.before = scope.toRevision();
      run.after = scope.untilRevision();
    }
    return run;
  }

  /**
   * Like {@link #of}, for a field or member. Such a run may ignore writes that an undo has
   * reversed, because its {@link Verdict} also compares the value after the run with the present
   * one.
   */
  static WriteRun ofMember(UndoScope scope) {
    WriteRun run = of(scope);
    run.skipsUndoneWrites = scope.isSelective() && scope.rules().skipsUndoneWrites();
    return run;
  }

  /**
   * Processes the next older write. A write that it has seen before changes nothing.
   *
   * @param amends tells whether that revision has built on the unit's value
   */
  void onWrite(long revision, UndoneKey past, LongPredicate amends, Increments.Numbers numbers) {
    if (isComplete || revision >= oldestWrite) {
      return;
    }
    oldestWrite = revision;
    if (skipsUndoneWrites && !exists() && trySkip(revision, past)) {
      requireNonNull(increments).onGoodWrite(past, revision);
      return;
    }
    if (past.isBadWrite(revision) || (past.revivedUntilMillis != 0 && past.isSweep(revision))) {
      onBadWrite(revision, past, numbers);
      return;
    }
    boolean isTaken = past.undos.haveTaken(revision);
    if (isTaken
        && skipsUndoneWrites
        && exists()
        && !hasOtherUndo
        && !isInDoubt
        && past.undos.couldNotRemove(revision)) {
      onBadWrite(revision, past, numbers);
      return;
    }
    if (increments != null) {
      increments.onGoodWrite(past, revision);
    }
    Relation relation = past.undos.relationOf(revision);
    hasOtherUndo |= relation == Relation.OTHER;
    if (past.rules.checksSequences()) {
      isInDoubt |= isTaken || (revision > after && relation == Relation.OTHER);
      UndoScope undo = past.undos.scopeOf(revision);
      boolean isUnread =
          undo != null && (relation == Relation.NO_UNDO || undo.toRevision() < past.start);
      if (keptAt == NONE && (isUnread || (undo == null && !isTaken))) {
        keptAt = isUnread ? UNKNOWN : revision;
      }
    }
    if (revision > after) {
      onWriteAfterRun(revision, past, amends, relation);
    } else if (!past.scope.isSelective()) {
      // A good write inside the run. That happens only if an undo of some bad writes has extended
      // the run beyond the interval.
      if (relation != Relation.COMPLETE || amends.test(revision)) {
        amendedAt = revision;
        isWrittenLater = true;
        isComplete = !needsOlderWrites(past);
      }
    } else if (revision < after && (hasOtherUndo || isTaken || amends.test(revision))) {
      amendedAt = isAmended || !past.rules.needsProof() ? amendedAt : revision;
      isAmended = true;
    } else {
      isComplete = true;
    }
  }

  /**
   * Returns whether a write can be ignored because it is half of a pair that cancels out: a
   * deletion and its undo, or an undo and its reversal. Such a pair is no conflict for older bad
   * writes.
   */
  private boolean trySkip(long revision, UndoneKey past) {
    if (skippedUndo != NONE) {
      boolean isUndoneByIt = past.undos.hasUndone(skippedUndo, revision);
      if (isUndoneByIt
          && !past.isBadWrite(revision)
          && (past.undos.scopeOf(revision) != null)
              == requireNonNull(past.undos.scopeOf(skippedUndo)).isOnlyRewound()) {
        hasSkipped = true;
        return true;
      }
      isInDoubt |= isUndoneByIt || !hasSkipped;
      isWrittenLater |= isInDoubt;
      skippedUndo = NONE;
    }
    UndoScope undo = past.undos.scopeOf(revision);
    if (undo == null
        || undo.policy() == UndoScope.Policy.RESTORE
        || past.undos.relationOf(revision) != Relation.OTHER
        || past.isBadWrite(revision)
        || past.undos.haveTaken(revision)) {
      return false;
    }
    skippedUndo = revision;
    hasSkipped = false;
    hasOtherUndo = true;
    return true;
  }

  private void onBadWrite(long revision, UndoneKey past, Increments.Numbers numbers) {
    if (increments != null) {
      increments.onDamage(past, revision, numbers);
    }
    if (past.scope.isSelective()) {
      onDamage(revision);
    } else {
      after = Math.max(after, revision);
    }
    isWrittenLater |= past.keepsMoves && past.recorded.markOf(revision).isTarget();
    if (past.isPartlySelected(revision)) {
      forceConflict(Cause.COMMANDS);
    }
  }

  /** Makes the unit a conflict, unless a good write has replaced it. */
  void forceConflict(Cause cause) {
    forcedCause = cause;
    onDoubt();
  }

  private void onWriteAfterRun(
      long revision, UndoneKey past, LongPredicate amends, Relation relation) {
    isComplete = exists() && !needsOlderWrites(past) && !past.undos.existBefore(revision);
    isWrittenLater = true;
    if (replacedAt == NONE && !isInDoubt && past.rules.needsProof() && !amends.test(revision)) {
      replacedAt = revision;
    }
    if (past.rules.findsCauses() && !hasOtherUndo) {
      // An undo counts only if it was not taken back, which may have happened without a write to
      // this unit.
      isUndone |=
          relation == Relation.COMPLETE
              && !amends.test(revision)
              && !(past.rules.checksSequences() && past.undos.haveTaken(revision));
      isOverwritten =
          isOverwritten
              || replacedAt == revision
              || (!isInDoubt && past.recorded.setsValue(revision));
    }
  }

  /** Whether a subtraction is still possible, so that no write may be left out. */
  boolean needsOlderWrites(UndoneKey past) {
    return increments != null && increments.needOlderWrites(past);
  }

  /** Extends the run back to a revision, which counts as bad whoever wrote it. */
  void onDamage(long revision) {
    if (!isComplete) {
      after = exists() ? after : revision;
      before = revision - 1;
      isWrittenLater |= isAmended;
    }
  }

  /** Processes a good write that has arrived since the trace began. */
  void onLaterWrite(BooleanSupplier isIncrement) {
    isWrittenLater = true;
    if (increments != null && !isIncrement.getAsBoolean()) {
      increments.onOtherWrite();
    }
  }

  /**
   * Makes the unit a conflict, because an earlier undo may have taken back writes that this run
   * does not see.
   */
  void onDoubt() {
    isInDoubt = true;
    requireNonNull(increments).onOtherWrite();
  }

  /**
   * Whether a counter that a subtraction brings to 0 should perhaps be absent instead, because only
   * undone writes may have created it.
   */
  boolean mayBeAbsent(UndoneKey past, @Nullable Long repaired, LongPredicate existsAt) {
    long proof = keptAt == NONE ? Math.min(before, oldestWrite - 1) : keptAt;
    return (isInDoubt || (hasOtherUndo && past.rules.skipsFinishedUndos()))
        && Long.valueOf(0).equals(repaired)
        && (proof == UNKNOWN || !existsAt.test(proof));
  }

  boolean isInDoubt() {
    return isInDoubt;
  }

  boolean isUndone() {
    return isUndone;
  }

  /**
   * Whether other undos took back all bad writes to this field or member. Do not ask this of a
   * whole key: an undo that wrote the key may have left some of its parts.
   */
  boolean isUndoneAsPart(UndoneKey past) {
    return increments != null && increments.areUndone(past);
  }

  boolean hasUndo() {
    return increments != null && increments.hasUndo();
  }

  boolean isReplaced() {
    return replacedAt != NONE;
  }

  /**
   * The amount to subtract from the unit's number; null if no good write followed, or a subtraction
   * cannot repair it.
   */
  @Nullable Long excess(UndoneKey past, Increments.Numbers numbers) {
    return increments == null || !isWrittenLater ? null : increments.excess(past, numbers);
  }

  /** Why the unit is a conflict, if it is one. */
  Cause cause(UndoneKey past) {
    if (isOverwritten) {
      return Cause.OVERWRITTEN;
    } else if (forcedCause != Cause.NONE) {
      return forcedCause;
    } else if (isInDoubt && !isWrittenLater) {
      return Cause.DOUBT;
    }
    if (isWrittenLater && increments != null && increments.arePure() && !past.subtracts()) {
      return Cause.INCREMENTED;
    }
    return isInDoubt && past.rules.skipsFinishedUndos() ? Cause.DOUBT : Cause.AMENDED;
  }

  /** Whether a bad write may have touched the unit. */
  boolean exists() {
    return after != NONE;
  }

  long before() {
    return before;
  }

  long after() {
    return after;
  }

  long oldestWrite() {
    return oldestWrite;
  }

  boolean isWrittenLater() {
    return isWrittenLater || isInDoubt;
  }

  /**
   * The revisions at which the unit is proved right if it had its old value then: the end of a run
   * with no good write inside, and a later write that replaced the value. At any other revision, an
   * equal value may be a coincidence.
   */
  List<Long> proofRevisions() {
    return Stream.of(isMixed() || isInDoubt ? NONE : after, replacedAt)
        .filter(each -> each != NONE)
        .toList();
  }

  /** The revisions at which a unit that is absent now may have existed. */
  List<Long> knownRevisions() {
    return Stream.of(before, after, before + 1, amendedAt).filter(each -> each >= before).toList();
  }

  /** Whether a good write lies inside the run. Always false under {@link LegacyRules}. */
  boolean isMixed() {
    return amendedAt > before;
  }

  /** Whether older writes no longer matter. */
  boolean isComplete() {
    return isComplete;
  }

  WriteRun copy() {
    StateWriter out = new StateWriter();
    encode(out);
    return decode(out.toBuffer());
  }

  @SuppressWarnings("EnumOrdinal") // The stored format uses the ordinals.
  void encode(StateWriter out) {
    out.number(before).number(after).number(oldestWrite);
    out.flags(
        (isWrittenLater ? 1 : 0)
            | forcedCause.ordinal() << FORCED_CAUSE_SHIFT
            | (skipsUndoneWrites ? SKIPS_UNDONE_WRITES : 0)
            | (skippedUndo != NONE ? IS_SKIPPING : 0)
            | (hasSkipped ? HAS_SKIPPED : 0));
    if (skippedUndo != NONE) {
      out.number(skippedUndo);
    }
    out.flag(isComplete);
    boolean hasMore = amendedAt != NONE || replacedAt != NONE;
    out.flags(
        (isAmended ? IS_AMENDED : 0)
            | (hasMore ? HAS_MORE : 0)
            | (increments != null ? HAS_INCREMENTS : 0)
            | (isOverwritten ? IS_OVERWRITTEN : 0)
            | (isUndone ? IS_UNDONE : 0)
            | (hasOtherUndo ? HAS_OTHER_UNDO : 0)
            | (isInDoubt ? IS_IN_DOUBT : 0)
            | (keptAt != NONE ? HAS_KEPT_WRITE : 0));
    if (keptAt != NONE) {
      out.number(keptAt);
    }
    if (hasMore) {
      out.number(amendedAt).number(replacedAt);
    }
    if (increments != null) {
      increments.encode(out);
    }
  }

  @SuppressWarnings("EnumOrdinal") // The stored format uses the ordinals.
  static WriteRun decode(ByteBuffer in) {
    WriteRun run = new WriteRun();
    run.before = in.getLong();
    run.after = in.getLong();
    run.oldestWrite = in.getLong();
    int later = in.get();
    run.isWrittenLater = (later & 1) != 0;
    run.forcedCause = Cause.values()[later >> FORCED_CAUSE_SHIFT & FORCED_CAUSE_MASK];
    run.skipsUndoneWrites = (later & SKIPS_UNDONE_WRITES) != 0;
    run.skippedUndo = (later & IS_SKIPPING) == 0 ? NONE : in.getLong();
    run.hasSkipped = (later & HAS_SKIPPED) != 0;
    run.isComplete = StateWriter.flagIn(in);
    int flags = in.get();
    run.keptAt = (flags & HAS_KEPT_WRITE) == 0 ? NONE : in.getLong();
    run.isAmended = (flags & IS_AMENDED) != 0;
    if ((flags & HAS_MORE) != 0) {
      run.amendedAt = in.getLong();
      run.replacedAt = in.getLong();
    }
    run.isOverwritten = (flags & IS_OVERWRITTEN) != 0;
    run.isUndone = (flags & IS_UNDONE) != 0;
    run.hasOtherUndo = (flags & HAS_OTHER_UNDO) != 0;
    run.isInDoubt = (flags & IS_IN_DOUBT) != 0;
    run.increments = (flags & HAS_INCREMENTS) == 0 ? null : new Increments(in);
    return run;
  }
}
