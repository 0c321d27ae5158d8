package heartwood.engine.history.frozen;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.KeyHistory;
import heartwood.engine.history.LaterWrites;
import heartwood.engine.history.QueueType;
import heartwood.engine.history.ScalarType;
import heartwood.engine.history.StateWriter;
import heartwood.engine.history.TreeType;
import heartwood.engine.history.rewind.Cause;
import heartwood.engine.history.rewind.KeyPast;
import heartwood.engine.history.rewind.NotMergeableException;
import heartwood.engine.history.rewind.OnExpired;
import heartwood.engine.history.rewind.RewindTarget;
import heartwood.engine.history.rewind.Substitute;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.history.rewind.ValueRestorer.Outcome;
import heartwood.engine.history.rewind.ValueRestorer.Result;
import heartwood.engine.keyspace.BelowFloorException;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.ValueComparison;
import heartwood.engine.keyspace.author.WriteKind;
import heartwood.engine.keyspace.collection.MemberType;
import heartwood.engine.keyspace.collection.UnitType;
import heartwood.engine.keyspace.event.DestructiveWrites;
import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.engine.keyspace.limit.Slice;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Undoes one key of an {@link UndoJob}: takes back its <i>bad</i> writes, and keeps the <i>good</i>
 * ones. It restores or keeps the whole key, or merges it, which means that each <i>unit</i>, such
 * as a field, is judged separately. Confined to the thread of its keyspace, valid within one
 * revision.
 *
 * <pre>
 *   TRACING ──► UNDAMAGED ◄── COMPARING ──► WHOLE     the job restores the key, or keeps it
 *      │                          ▲           │
 *      └──► MERGING ──────────────┘           └──► TRACING, at the key's first later write
 * </pre>
 */
final class KeyUndo implements RewindTarget.Undo {
  /** After this many failed merges, the key is restored or kept as a whole. */
  private static final int MAX_MERGES = 3;

  /** The ordinals are stored. */
  private enum Phase {
    TRACING,
    MERGING,
    /**
     * A good write followed a bad one. That is a conflict, unless the key had its old value at one
     * of the {@link WriteRun#proofRevisions}.
     */
    COMPARING,
    WHOLE,
    UNDAMAGED,
    /** The key is skipped: its merge has failed, and it must not be restored as a whole. */
    UNMERGED
  }

  private final UndoneKey past;
  private final UnitMerge.Place place;

  /** Null in the dry run by which {@link MoveCheck} judges the source of a move. */
  private final @Nullable KnownMoves moves;

  private Phase phase = Phase.TRACING;
  private WholeTrace trace;
  private long failedMerges;

  /** The cause to report in the phase {@link Phase#UNMERGED}. */
  private Cause unmerged = Cause.NONE;

  /** How many of the {@link WriteRun#proofRevisions} were compared with the old value. */
  private int comparedCount;

  private byte[] position = ValueComparison.BEGINNING;
  private @Nullable Merge merge;

  /**
   * What the last step needs from the history. It is read before the job writes any key.
   *
   * @param isRecreated whether the key was absent after the bad writes, and clients created it
   *     again
   * @param isRenewed whether ONEXPIRED RENEW restores the key without a conflict
   * @param hasEnded see {@link WholeTrace#hasEnded}
   */
  private record Facts(
      KeyPast.Version before,
      KeyEntry now,
      boolean isRecreated,
      boolean wasGone,
      Verdict ofExpiry,
      long expiry,
      Cause causeOfKey,
      @Nullable Substitute substitute,
      boolean isRenewed,
      boolean hasEnded) {}

  private @Nullable Facts facts;

  private boolean isLeftOpen;

  KeyUndo(UndoneKey past, UnitMerge.Place place, @Nullable KnownMoves moves) {
    this.past = past;
    this.place = place;
    this.moves = moves;
    this.trace = new WholeTrace(past, moves);
  }

  @SuppressWarnings("EnumOrdinal") // The stored format uses the ordinals.
  KeyUndo(UndoneKey past, UnitMerge.Place place, @Nullable KnownMoves moves, ByteBuffer in) {
    this.past = past;
    this.place = place;
    this.moves = moves;
    phase = Phase.values()[(int) in.getLong()];
    trace = new WholeTrace(past, moves, in);
    comparedCount = past.rules.storesFindings() ? in.getInt() : 0;
    unmerged = phase == Phase.UNMERGED ? Cause.values()[in.get()] : Cause.NONE;
    failedMerges = in.getLong();
    position = StateWriter.bytesIn(in);
    if (StateWriter.flagIn(in)) {
      long code = in.getLong();
      KeyType type = past.mergedType(Math.abs(code));
      if (past.typeOf(code) instanceof QueueType queues) {
        merge = new QueueMerge(past, place, queues, in);
      } else if (code < 0 && type instanceof MemberType members) {
        merge = new SparseMerge(past, members, place.isDryRun(), in);
      } else if (type instanceof TreeType trees) {
        merge = new TreeMerge(past, trees, in);
      } else if (type instanceof UnitType units) {
        merge = new UnitMerge(past, place, units, in);
      } else {
        merge = new StringMerge(past, trace, code);
      }
    }
  }

  @SuppressWarnings("EnumOrdinal") // The stored format uses the ordinals.
  void save(StateWriter out) {
    trace.encode(out.number(phase.ordinal()));
    if (past.rules.storesFindings()) {
      out.count(comparedCount);
    }
    if (phase == Phase.UNMERGED) {
      out.flags(unmerged.ordinal());
    }
    out.number(failedMerges).bytes(position).flag(merge != null);
    if (merge != null) {
      merge.save(out);
    }
  }

  /**
   * Does one slice of the work. Returns whether the key's result is decided for this revision.
   *
   * @throws BelowFloorException if the key's history was purged or trimmed
   */
  boolean advance(Slice slice) {
    KeyHistory history = new KeyHistory(past.keyspace, past.key);
    history.requireAskable(past.scope.toRevision());
    if (past.start < Math.min(history.horizon(), past.scope.toRevision())) {
      // The trace needs history from before the interval, which the job does not pin. It was
      // trimmed, so start again.
      close();
      traceAgain(true);
    }
    trace.updateFallback();
    Phase last;
    do {
      last = phase;
      if (!step(slice)) {
        return false;
      }
    } while (phase != last);
    if (phase != Phase.UNDAMAGED && !trace.advanceRenewal(slice)) {
      return false;
    }
    facts = trace.key.exists() ? readFacts() : null;
    return true;
  }

  private boolean step(Slice slice) {
    switch (phase) {
      case TRACING -> {
        if (!trace.advance(slice)) {
          return false;
        }
        phase =
            trace.mergedType() != null || trace.queueType() != null
                ? Phase.MERGING
                : phaseOfWholeKey();
      }
      case MERGING -> {
        return merge(slice);
      }
      case COMPARING -> {
        return compare(slice);
      }
      case WHOLE -> maybeTraceAgain();
      case UNDAMAGED, UNMERGED -> {}
    }
    return true;
  }

  private boolean compare(Slice slice) {
    List<Long> revisions = trace.key.proofRevisions();
    for (; comparedCount < revisions.size(); comparedCount++) {
      ValueComparison values = trace.compareWithOld(revisions.get(comparedCount), position, slice);
      ValueComparison.Result result = values.compare();
      position = values.position();
      if (result == ValueComparison.Result.UNFINISHED) {
        return false;
      } else if (result == ValueComparison.Result.SAME) {
        phase = Phase.UNDAMAGED;
        return true;
      } else if (comparedCount + 1 < revisions.size()) {
        position = ValueComparison.BEGINNING;
      }
    }
    phase = Phase.WHOLE;
    return true;
  }

  /**
   * Starts again if a client has written the key since it was traced, or a key from which a bad
   * write moved data into it. Restoring the whole key could otherwise lose data.
   */
  private void maybeTraceAgain() {
    if (trace.key.isWrittenLater() && !trace.renews()) {
      return;
    }
    MoveCheck check = trace.moves;
    // If ONEXPIRED RENEW restores the key despite good writes, the RenewalTrace reads any new
    // writes itself.
    boolean isFollowed = trace.key.isWrittenLater() && (check == null || !check.isSource());
    boolean isWritten = !isFollowed && LaterWrites.exist(past.keyspace, past.key, trace.top);
    if (isWritten && check != null && check.isSource()) {
      requireNonNull(moves).invalidate();
    }
    if (isWritten || (check != null && check.isStale())) {
      traceAgain(past.rules.comparesFromStart());
    }
  }

  private void traceAgain(boolean resetsComparison) {
    trace = new WholeTrace(past, moves);
    phase = Phase.TRACING;
    if (resetsComparison) {
      comparedCount = 0;
      position = ValueComparison.BEGINNING;
    }
  }

  private Phase phaseOfWholeKey() {
    if (past.scope.hasParts()) {
      unmerged = trace.causeOfUnmergedParts();
      return unmerged == Cause.NONE ? Phase.UNDAMAGED : Phase.UNMERGED;
    } else if (!trace.key.exists() || trace.key.isUndone()) {
      return Phase.UNDAMAGED;
    }
    return trace.key.isWrittenLater() ? Phase.COMPARING : Phase.WHOLE;
  }

  private boolean merge(Slice slice) {
    for (; failedMerges < MAX_MERGES; failedMerges++) {
      try {
        if (merge == null) {
          KeyType type = trace.queueType() != null ? trace.queueType() : trace.mergedType();
          if (type == null) {
            break; // The old value has expired meanwhile.
          }
          merge = beginMerge(type, slice);
        }
        if (!merge.advance(slice)) {
          return false;
        }
        if (past.scope.hasParts() && merge.deletesKey()) {
          throw new NotMergeableException(Cause.EXISTENCE);
        }
        return !mustFollow() || trace.follow(slice);
      } catch (NotMergeableException e) {
        boolean isOfQueue = merge instanceof QueueMerge;
        close();
        if (e.conflict != Cause.NONE) {
          unmerged = e.conflict;
          phase = Phase.UNMERGED;
          return true;
        } else if (isOfQueue) {
          break;
        }
      }
    }
    phase = phaseOfWholeKey();
    return true;
  }

  private Merge beginMerge(KeyType type, Slice slice) {
    if (type instanceof QueueType queues) {
      return new QueueMerge(past, place, queues);
    } else if (type instanceof TreeType trees) {
      return new TreeMerge(past, trees);
    } else if (type instanceof MemberType members && failedMerges == 0) {
      Set<byte[]> ids = SparseMerge.idsOf(past, trace.key, members, slice);
      if (ids != null) {
        return new SparseMerge(past, members, place.isDryRun(), ids);
      }
    }
    return type instanceof UnitType units
        ? new UnitMerge(past, place, units)
        : new StringMerge(past, trace, type.code());
  }

  private boolean mustFollow() {
    if (merge instanceof QueueMerge) {
      return false;
    } else if (past.rules.findsDoubts()) {
      return !place.isDryRun();
    }
    return Verdict.ofExpiry(past, trace.expiry, past.keyspace.find(past.key)) == Verdict.RESTORED;
  }

  /** Whether the only work left is to catch up with the writes that clients have made meanwhile. */
  boolean isCatchingUp() {
    RenewalTrace renewal = trace.renewal();
    return (merge != null && merge.isBuilt()) || (renewal != null && renewal.isCatchingUp());
  }

  /**
   * Stops merging or renewing because clients write the key faster than the job can follow. The key
   * is then a conflict as a whole.
   */
  void giveUp() {
    if (merge instanceof QueueMerge) {
      unmerged = Cause.AMENDED;
      phase = Phase.UNMERGED;
    }
    close();
    failedMerges = MAX_MERGES;
    RenewalTrace renewal = trace.renewal();
    if (renewal != null) {
      renewal.giveUp();
    }
  }

  /** Frees the merge's copy of the value, unless that has become the key's value. */
  void close() {
    if (merge != null) {
      merge.close();
      merge = null;
    }
  }

  long draftObjectId() {
    return merge == null ? KeyEntry.NO_OBJECT : merge.draftObjectId();
  }

  @Override
  public boolean isInPlace() {
    return merge != null && merge.isInPlace();
  }

  @Override
  public boolean isMerging() {
    return phase == Phase.MERGING;
  }

  private Facts readFacts() {
    KeyPast.Version before = merge == null ? trace.wholeValue() : past.before(trace.key);
    KeyEntry now = past.keyspace.find(past.key);
    boolean isRecreated =
        trace.key.isWrittenLater()
            && before.entry().exists()
            && now.exists()
            && !past.at(trace.key.after()).entry().exists();
    Verdict ofExpiry = judgesExpiry() ? trace.verdictOfExpiry(now) : Verdict.STAYS;
    long expiry = judgesExpiry() ? trace.mergedExpiry(now) : now.expiry();
    Substitute substitute = phase == Phase.WHOLE ? trace.substitute() : null;
    return new Facts(
        before,
        now,
        isRecreated,
        isRecreated || (before.entry().exists() && !now.exists()),
        ofExpiry,
        expiry,
        trace.causeOfKey(),
        substitute,
        substitute != null && trace.renewsWithoutConflict(),
        trace.hasEnded(substitute, now));
  }

  private boolean judgesExpiry() {
    return merge != null && !(merge instanceof QueueMerge);
  }

  // After advance has returned true.

  /** The past state from which the job restores the whole key; null if it does not. */
  @Nullable Keyspace wholeMoment() {
    return phase == Phase.WHOLE ? requireNonNull(facts).before().keyspace() : null;
  }

  /** The revisions whose whole values the undo copies; empty if it merges parts. */
  @Override
  public List<Long> sourceRevisions() {
    Keyspace whole = wholeMoment();
    if (whole != null) {
      return List.of(whole.context().revision());
    }
    return merge instanceof QueueMerge queue ? queue.sourceRevisions() : List.of();
  }

  /** The change that ONEXPIRED makes to that old value; null if there is none. */
  @Nullable Substitute substitute() {
    return requireNonNull(facts).substitute();
  }

  /** Whether the whole key keeps its present value because of a conflict. */
  boolean isKept() {
    return staysInConflict() && past.fallback == 0;
  }

  private boolean staysInConflict() {
    return hasConflictingWrite() && past.scope.policy() != UndoScope.Policy.RESTORE;
  }

  private boolean hasConflictingWrite() {
    return trace.key.isWrittenLater() && !requireNonNull(facts).isRenewed();
  }

  /** Whether the undo may have to write this key. */
  boolean hasWork() {
    return merge == null ? phase == Phase.WHOLE : merge.hasRestored();
  }

  /** Whether all bad writes to the key are taken back, with no conflict and no expired value. */
  boolean restoresAllUnits() {
    if (facts == null || phase == Phase.UNDAMAGED || facts.isRenewed()) {
      return true;
    } else if (phase == Phase.UNMERGED || merge instanceof QueueMerge) {
      return false; // What was popped from a requeued list does not come back.
    }
    return merge == null
        ? !staysInConflict() && !past.keyspace.clock().isDue(facts.before().entry().goneAt())
        : merge.conflicts() == 0 && !past.keyspace.clock().isDue(facts.expiry());
  }

  /** Adds the conflict, if any, to the result of restoring or keeping the whole key. */
  Result ofWhole(Result result) {
    Outcome outcome = result.outcome();
    Facts known = requireNonNull(facts);
    KeyEntry before = known.before().entry();
    long elements = before.type() instanceof ScalarType ? 1 : Math.max(1, before.size());
    boolean isEqualByChance =
        outcome == Outcome.UNCHANGED
            && Verdict.needsProof(past, trace.key)
            && !known.isRenewed()
            && !known.hasEnded();
    if (outcome == Outcome.EXPIRED && past.rules.treatsExpiredValues()) {
      return ofExpiredValue(known, elements);
    }
    outcome = isEqualByChance && staysInConflict() ? Outcome.SKIPPED : outcome;
    boolean isSkipped =
        outcome == Outcome.SKIPPED
            || (outcome == Outcome.EXPIRED && trace.outlivesOldValue(known.now()));
    boolean isConflict =
        isSkipped || isEqualByChance || (outcome.isWrite() && hasConflictingWrite());
    return result(
        outcome,
        isConflict ? 1 : 0,
        isSkipped || (isConflict && past.fallback != 0) ? elements : 0,
        known.causeOfKey());
  }

  /**
   * The result for a key whose old value has expired. It has a loss only if the key still holds bad
   * data, which ONEXPIRED could remove.
   */
  private Result ofExpiredValue(Facts known, long elements) {
    Cause cause = trace.key.isWrittenLater() ? known.causeOfKey() : Cause.NONE;
    RenewalTrace renewal = trace.renewal();
    if (known.now().exists() && renewal != null && renewal.isConflict()) {
      return result(Outcome.SKIPPED, 1, elements, cause);
    }
    return result(
        Outcome.EXPIRED,
        trace.outlivesOldValue(known.now()) ? 1 : 0,
        known.now().exists() && cause != Cause.OVERWRITTEN ? elements : 0,
        cause);
  }

  /**
   * Writes the merged value, if any, and returns the result for a key that is not restored as a
   * whole. Returns null if the key has no bad write.
   */
  @Nullable Result finish() {
    Facts known = facts;
    Merge merged = merge;
    if (known == null) {
      return null;
    } else if (phase == Phase.UNMERGED) {
      return result(
          Outcome.SKIPPED,
          1,
          past.scope.hasParts() ? 1 : Math.max(1, known.before().entry().size()),
          unmerged);
    } else if (past.scope.hasParts() && (merged == null || !merged.hasDamage())) {
      close();
      return null;
    } else if (merged == null) {
      return result(Outcome.UNCHANGED, 0, 0, Cause.NONE);
    }
    long conflicts = merged.conflicts() + (known.ofExpiry() == Verdict.CONFLICT ? 1 : 0);
    if (merged instanceof StringMerge) {
      // A string's value and expiry are reported as one conflict.
      conflicts = Math.min(1, conflicts);
    }
    boolean isInDoubt = judgesExpiry() && trace.isInDoubt();
    // A doubt counts only if there is no other conflict.
    conflicts = Math.max(conflicts, isInDoubt ? 1 : 0);
    Outcome outcome = Outcome.MERGED;
    boolean restoresExpiry =
        known.ofExpiry() == Verdict.RESTORED
            || (past.fallback != 0
                && known.now().exists()
                && known.expiry() != known.now().expiry());
    if (!merged.hasRestored() && !restoresExpiry) {
      outcome = conflicts > 0 ? Outcome.SKIPPED : Outcome.UNCHANGED;
    } else if (past.keyspace.clock().isDue(known.expiry())) {
      outcome = Outcome.EXPIRED;
    } else if (!place.isDryRun()) {
      applyMerge(merged, known);
    }
    close();
    Cause cause =
        merged
            .cause()
            .and(known.ofExpiry() == Verdict.CONFLICT ? trace.causeOfExpiry() : Cause.NONE)
            .and(isInDoubt ? Cause.DOUBT : Cause.NONE)
            .and(past.keepsMoves ? Cause.MOVE : Cause.NONE);
    return outcome == Outcome.EXPIRED && past.rules.treatsExpiredValues()
        ? ofExpiredMerge(known.now().exists(), conflicts, cause)
        : result(outcome, conflicts, conflicts, cause);
  }

  /**
   * The result for a key whose merged value would have expired by now. ONEXPIRED DELETE reports a
   * conflict and does not delete it, because a merged key has good writes.
   */
  private Result ofExpiredMerge(boolean exists, long conflicts, Cause cause) {
    long loss = exists ? Math.max(1, conflicts) : 0;
    return past.scope.onExpired() == OnExpired.DELETE && exists
        ? result(Outcome.SKIPPED, loss, loss, cause.and(Cause.AMENDED))
        : result(Outcome.EXPIRED, conflicts, loss, cause);
  }

  /** Whether the undo has written the key and left a conflict in it. Known once it has a result. */
  boolean isLeftOpen() {
    return isLeftOpen;
  }

  /**
   * The revision to which the written units went back: the start of the interval, or the {@link
   * OpenDamage#fallback} if there is one.
   */
  long start() {
    return Math.max(past.scope.toRevision(), trace.fallback());
  }

  private void applyMerge(Merge merged, Facts known) {
    Keyspace keyspace = past.keyspace;
    keyspace.writer().recorder().changeKind(merged.writeKind());
    if (merged.hasRestored()) {
      merged.apply(known.before().entry());
    }
    KeyEntry now = keyspace.find(past.key);
    if (judgesExpiry() && now.exists() && now.expiry() != known.expiry()) {
      now.setExpiry(known.expiry());
      keyspace.writer().save(now);
    }
    keyspace.writer().recorder().changeKind(WriteKind.REPLACES_KEY);
    keyspace.events().ofKey(NotificationClass.GENERIC, now.exists() ? "restore" : "del", now);
    int database = keyspace.databases().selected();
    keyspace.participants().destructiveWrites().add(DestructiveWrites.Kind.REWIND, database, 1);
  }

  private Result result(Outcome outcome, long conflicts, long loss, Cause cause) {
    Facts known = requireNonNull(facts);
    KeyEntry before = known.before().entry();
    isLeftOpen = outcome.isWrite() && conflicts > 0;
    KeyType type = before.exists() ? before.type() : known.now().type();
    return new Result(
        outcome,
        before.version(),
        type,
        conflicts,
        loss,
        known.isRecreated() && conflicts > 0,
        conflicts > 0 ? cause : Cause.NONE,
        outcome.isWrite() && known.wasGone());
  }
}
