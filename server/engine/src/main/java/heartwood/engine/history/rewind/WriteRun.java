package heartwood.engine.history.rewind;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.rewind.EarlierUndos.Relation;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The writes of an {@link UndoScope} to one unit: the author's last unbroken run, or without an
 * author the whole interval. It learns the unit's writes from the newest to the oldest. Confined to
 * one thread.
 *
 * <pre>
 *   other   author   other   author   author   other   │ until │   anyone
 *                          └──── the run ────┘ └──── written later ─────┘
 * </pre>
 *
 * <p>A write that builds on the unit's value, such as an increment, carries the damage before it
 * along. So it does not end the run. Inside the run it is a conflict, like a later write.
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
   * The byte that says whether the unit was written later has its {@link #hindrance} above that
   * bit.
   */
  private static final int HINDRANCE_SHIFT = 1;

  private static final int HINDRANCE_MASK = 0xf;

  /** The high bits of that byte. */
  private static final int SKIPS_UNDONE_WRITES = 32;

  private static final int IS_SKIPPING = 64;
  private static final int HAS_SKIPPED = 128;

  /** The revisions at which the unit has its values before and after the damage. */
  private long before = NONE;

  private long after = NONE;
  private long oldestWrite = Long.MAX_VALUE;
  private boolean isWrittenLater;
  private boolean isComplete;

  /** Whether the run has gone on past a write of someone else. */
  private boolean isAmended;

  /** The newest write of someone else inside the run, or before it while it may go on. */
  private long amendedAt = NONE;

  /** The newest write after the run that replaced the unit's value. */
  private long replacedAt = NONE;

  /** The newest write of a client that no undo takes. Unknown behind an undo that is too old. */
  private long keptAt = NONE;

  /** Whether a client has sent a new value since the damage. */
  private boolean isOverwritten;

  /** Whether an earlier undo has left no damage in the unit. */
  private boolean isUndone;

  /** Whether an undo of other writes may have taken back the older good writes. */
  private boolean hasOtherUndo;

  /** Whether an earlier undo makes the values before and after the run unreliable. */
  private boolean isInDoubt;

  /**
   * Whether it may skip another undo, together with the writes that directly precede it and that it
   * took.
   */
  private boolean skipsUndoneWrites;

  /** The undo whose writes it is skipping, and whether it has met one. */
  private long skippedUndo = NONE;

  private boolean hasSkipped;

  /** What keeps the unit from its old value, apart from other writes and undos. */
  private Cause hindrance = Cause.NONE;

  /** Null under rules that find no causes. */
  private @Nullable Increments increments;

  /** A run that has seen no write. */
  static WriteRun of(UndoScope scope) {
    WriteRun run = new WriteRun();
    run.increments = scope.rules().findsCauses() ? new Increments() : null;
    if (!scope.hasAuthor()) {
      run.before = scope.toRevision();
      run.after = scope.untilRevision();
    }
    return run;
  }

  /**
   * The same for a member, whose {@link Verdict} also compares its values after the run and now.
   */
  static WriteRun ofMember(UndoScope scope) {
    WriteRun run = of(scope);
    run.skipsUndoneWrites = scope.hasAuthor() && scope.rules().skipsUndoneWrites();
    return run;
  }

  /**
   * Takes the next older write. A write that it has seen before changes nothing.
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
    if (past.isByAuthor(revision) || (past.revivedUntilMillis != 0 && past.isSweep(revision))) {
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
    } else if (!past.scope.hasAuthor()) {
      // Only a partial undo extends the run beyond the interval.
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
   * A deletion and its undo cancel, and so do an undo and its reversal. They are no later writes
   * that could leave older damage in doubt.
   */
  private boolean trySkip(long revision, UndoneKey past) {
    if (skippedUndo != NONE) {
      boolean isUndoneByIt = past.undos.hasUndone(skippedUndo, revision);
      if (isUndoneByIt
          && !past.isByAuthor(revision)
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
        || past.isByAuthor(revision)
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
    if (past.scope.hasAuthor()) {
      onDamage(revision);
    } else {
      after = Math.max(after, revision);
    }
    isWrittenLater |= past.keepsMoves && past.recorded.markOf(revision).isTarget();
    if (past.isPartlySelected(revision)) {
      hinder(Cause.COMMANDS);
    }
  }

  /** Makes the unit a conflict, unless a good write has replaced it. */
  void hinder(Cause cause) {
    hindrance = cause;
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
      // An undo may have been taken back without a write to this unit.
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

  /** Takes the next older change as part of the damage, whoever wrote its revision. */
  void onDamage(long revision) {
    if (!isComplete) {
      after = exists() ? after : revision;
      before = revision - 1;
      isWrittenLater |= isAmended;
    }
  }

  /** Takes a write that is newer than all that it has seen, and than the damage. */
  void onLaterWrite(BooleanSupplier isIncrement) {
    isWrittenLater = true;
    if (increments != null && !isIncrement.getAsBoolean()) {
      increments.onOtherWrite();
    }
  }

  /** Notes that an earlier undo may have taken writes that this run does not see. */
  void onDoubt() {
    isInDoubt = true;
    requireNonNull(increments).onOtherWrite();
  }

  /** Whether a counter may owe its existence to undone writes alone, and should be absent. */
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

  /** Only for a part of a key: an undo that wrote the key may have left its other parts. */
  boolean isUndoneAsPart(UndoneKey past) {
    return increments != null && increments.areUndone(past);
  }

  boolean hasUndo() {
    return increments != null && increments.hasUndo();
  }

  boolean isReplaced() {
    return replacedAt != NONE;
  }

  /** See {@link Increments#excess}. */
  @Nullable Long excess(UndoneKey past, Increments.Numbers numbers) {
    return increments == null || !isWrittenLater ? null : increments.excess(past, numbers);
  }

  /** Why the unit is a conflict, if it is one. */
  Cause cause(UndoneKey past) {
    if (isOverwritten) {
      return Cause.OVERWRITTEN;
    } else if (hindrance != Cause.NONE) {
      return hindrance;
    } else if (isInDoubt && !isWrittenLater) {
      return Cause.DOUBT;
    }
    if (isWrittenLater && increments != null && increments.arePure() && !past.subtracts()) {
      return Cause.INCREMENTED;
    }
    return isInDoubt && past.rules.skipsFinishedUndos() ? Cause.DOUBT : Cause.AMENDED;
  }

  /** Whether the damage may have reached the unit. */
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
   * The revisions at which the old value proves that no damage is left: the end of a run that has
   * no write of others, and a later write that replaced the value. At any other, equality is
   * chance.
   */
  List<Long> settlingRevisions() {
    return Stream.of(isMixed() || isInDoubt ? NONE : after, replacedAt)
        .filter(each -> each != NONE)
        .toList();
  }

  /** The revisions at which a unit that is absent now may have existed. */
  List<Long> knownRevisions() {
    return Stream.of(before, after, before + 1, amendedAt).filter(each -> each >= before).toList();
  }

  /** Whether others have written inside the run. Unknown under {@link LegacyRules}. */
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

  @SuppressWarnings("EnumOrdinal") // The enum says that they are stored.
  void encode(StateWriter out) {
    out.number(before).number(after).number(oldestWrite);
    out.flags(
        (isWrittenLater ? 1 : 0)
            | hindrance.ordinal() << HINDRANCE_SHIFT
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

  @SuppressWarnings("EnumOrdinal") // The enum says that they are stored.
  static WriteRun decode(ByteBuffer in) {
    WriteRun run = new WriteRun();
    run.before = in.getLong();
    run.after = in.getLong();
    run.oldestWrite = in.getLong();
    int later = in.get();
    run.isWrittenLater = (later & 1) != 0;
    run.hindrance = Cause.values()[later >> HINDRANCE_SHIFT & HINDRANCE_MASK];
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
