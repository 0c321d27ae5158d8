package heartwood.engine.history.frozen;

import static heartwood.engine.history.frozen.Increments.Numbers.NONE;
import static java.util.Objects.requireNonNull;

import heartwood.engine.history.HistoryEvent;
import heartwood.engine.history.LaterWrites;
import heartwood.engine.history.QueueType;
import heartwood.engine.history.StateWriter;
import heartwood.engine.history.rewind.Cause;
import heartwood.engine.history.rewind.KeyPast;
import heartwood.engine.history.rewind.OnExpired;
import heartwood.engine.history.rewind.Substitute;
import heartwood.engine.history.rewind.UndoRules;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.history.rewind.UndoScope.Policy;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.ValueComparison;
import heartwood.engine.keyspace.author.WriteMark;
import heartwood.engine.keyspace.limit.Slice;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The first step in the undo of a key: reads the key's history, newest first and in slices, and
 * finds what holds for the key as a whole. That is the {@link WriteRun} of the key and of its
 * expiry, its {@link Doubts}, and whether data that was moved into it must stay. Confined to one
 * thread.
 *
 * <p>The undo takes back the <i>bad</i> writes and keeps the <i>good</i> ones. A merge judges each
 * <i>unit</i>, such as a field, separately. To <i>renew</i> a key is to restore it with a fresh
 * TTL, as ONEXPIRED RENEW asks.
 */
final class WholeTrace {
  private static final int NO_TYPE = 0;

  /** {@link #follow} reads the events of this many revisions at a time. */
  private static final int FOLLOWED_REVISIONS = 1024;

  /** For a key that is not merged, at most this many writes after the interval are read. */
  private static final int MAX_LATER_EVENTS = 1000;

  /**
   * Limits {@link UndoneKey#earlierReplacements}, which each slice stores. With more, the key is in
   * doubt.
   */
  private static final int MAX_REPLACEMENTS = 64;

  private static final long FOUND = -1;

  /** The newest revision when the trace began. */
  final long top;

  final WriteRun key;
  final WriteRun expiry;

  /** The trace of a string's value; null if value and expiry are not judged separately. */
  final @Nullable StringTrace string;

  /** Null if moves are not checked. */
  final @Nullable MoveCheck moves;

  private final UndoneKey past;
  private final UndoRules rules;
  private final Doubts doubts;
  private final Expirations expirations;

  /** Finds where the unrepaired history starts. Null once that is known, or if not needed. */
  private @Nullable OpenDamage open;

  /** Null until the key's run is known, and unless ONEXPIRED RENEW may apply to the key. */
  private @Nullable RenewalTrace renewal;

  /** The revision just before the newest bad writes, if an earlier undo left older ones; or 0. */
  private long fallback;

  /** The walk has read the events after this revision. */
  private long revision;

  /**
   * The key has no bad write after this revision. {@link #FOUND} if one was found, or none is
   * sought.
   */
  private long searched = FOUND;

  private long laterEvents;

  /** The newest revision that {@link #follow} has read. */
  private long followedTop;

  /**
   * The code of the key's newest type. If a merge can ignore that type, the newest one with units.
   */
  private long typeCode = NO_TYPE;

  /** Whether the key has a bad write before its run. It matters only under {@link LegacyRules}. */
  private boolean hasEarlierRun;

  WholeTrace(UndoneKey past, @Nullable KnownMoves known) {
    this.past = past;
    rules = past.rules;
    top = past.keyspace.history().lastRevision();
    revision = top;
    followedTop = top;
    past.undos.closedUntil = 0;
    past.fallback = 0;
    past.start = rules.checksSequences() ? past.undos.start() : past.start;
    if (rules.skipsFinishedUndos() && past.undos.mayHaveClosedWrites()) {
      open = new OpenDamage(past, top);
    }
    searched =
        rules.limitsLaterWrites() && past.scope.isSelective() ? past.scope.untilRevision() : FOUND;
    key = WriteRun.of(past.scope);
    expiry = WriteRun.of(past.scope);
    string = splitsStrings() ? new StringTrace(past) : null;
    doubts = new Doubts();
    expirations = new Expirations();
    moves = known != null && checksMoves() ? new MoveCheck(past, known) : null;
  }

  WholeTrace(UndoneKey past, @Nullable KnownMoves known, ByteBuffer in) {
    this.past = past;
    rules = past.rules;
    top = in.getLong();
    revision = in.getLong();
    followedTop = in.getLong();
    typeCode = in.getLong();
    hasEarlierRun = StateWriter.flagIn(in);
    key = WriteRun.decode(in);
    expiry = WriteRun.decode(in);
    string = splitsStrings() ? new StringTrace(past, in) : null;
    if (rules.storesFindings()) {
      searched = in.getLong();
      laterEvents = in.getLong();
      past.start = in.getLong();
      past.lastReplacement = in.getLong();
      past.keepsMoves = StateWriter.flagIn(in);
      past.revivedUntilMillis = in.getLong();
    }
    doubts = rules.storesFindings() ? new Doubts(in) : new Doubts();
    expirations = rules.storesFindings() ? new Expirations(in) : new Expirations();
    for (int count = rules.seesReturningValues() ? in.get() : 0; count > 0; count--) {
      past.earlierReplacements.add(in.getLong());
    }
    if (rules.skipsFinishedUndos()) {
      past.undos.closedUntil = in.getLong();
      fallback = in.getLong();
      open = StateWriter.flagIn(in) ? new OpenDamage(past, in) : null;
    }
    renewal = past.scope.renews() && StateWriter.flagIn(in) ? new RenewalTrace(past, in) : null;
    moves = known != null && checksMoves() ? new MoveCheck(past, known, in) : null;
  }

  void encode(StateWriter out) {
    out.number(top).number(revision).number(followedTop).number(typeCode).flag(hasEarlierRun);
    key.encode(out);
    expiry.encode(out);
    if (string != null) {
      string.encode(out);
    }
    if (rules.storesFindings()) {
      doubts.encode(
          out.number(searched)
              .number(laterEvents)
              .number(past.start)
              .number(past.lastReplacement)
              .flag(past.keepsMoves)
              .number(past.revivedUntilMillis));
      expirations.encode(out);
    }
    if (rules.seesReturningValues()) {
      out.flags(past.earlierReplacements.size());
      past.earlierReplacements.forEach(out::number);
    }
    if (rules.skipsFinishedUndos()) {
      out.number(past.undos.closedUntil).number(fallback).flag(open != null);
    }
    if (open != null) {
      open.encode(out);
    }
    if (past.scope.renews()) {
      out.flag(renewal != null);
    }
    if (renewal != null) {
      renewal.encode(out);
    }
    if (moves != null) {
      moves.encode(out);
    }
  }

  private boolean splitsStrings() {
    return rules.splitsStrings() && past.scope.policy().merges() && !past.scope.hasParts();
  }

  /** RESTORE restores the source of every move, so it needs no check. */
  private boolean checksMoves() {
    return rules.checksMoves() && past.scope.policy() != Policy.RESTORE;
  }

  /** Returns false if the slice is used up before the trace is complete. */
  boolean advance(Slice slice) {
    if (!searchBadWrite(slice) || !skipClosedWrites(slice)) {
      return false;
    }
    while (revision > past.floor()) {
      if (past.walk(past.floor(), revision, (newer, older) -> take(newer, older, slice))) {
        revision = past.floor();
      } else if (slice.isUsedUp()) {
        return false;
      }
    }
    if (!rules.findsDoubts() || !key.exists()) {
      return true;
    }
    past.start = past.undos.haveOthers() ? past.start : key.before();
    if (past.undos.areUnreadable() || fallsBackAsWhole()) {
      key.onDoubt();
    }
    maybeBeginRenewal();
    if (!advanceRenewal(slice)) {
      return false;
    }
    if (key.isWrittenLater() && mergedType() == null && !renews()) {
      return true; // The key keeps its present value, so its moves need no check.
    }
    if (key.isWrittenLater() && !past.scope.isSelective()) {
      doubts.onDamage(past, key.before(), past.scope.untilRevision());
      if (rules.checksSequences() && key.after() > past.scope.untilRevision()) {
        // An undo after the interval has written bad data again.
        doubts.onDamage(past, key.before(), key.after());
      }
    }
    if (moves != null && !moves.advance(slice)) {
      return false;
    }
    if (moves != null && moves.mustStay()) {
      past.keepsMoves = true;
      key.onLaterWrite(() -> false);
      expiry.onLaterWrite(() -> false);
    }
    return true;
  }

  private void maybeBeginRenewal() {
    if (renewal != null
        || !past.scope.renews()
        || key.isUndone()
        || key.isInDoubt()
        || fallback != 0) {
      return;
    }
    KeyEntry old = past.before(key).entry();
    if (RenewalTrace.expires(old)) {
      boolean hasUnits = past.mergedType(old.requireType().code()) != null;
      renewal = new RenewalTrace(past, key, top, hasUnits);
    }
  }

  /**
   * Lets the {@link RenewalTrace} read new writes, so each slice must call this. Returns false if
   * the slice is used up first.
   */
  boolean advanceRenewal(Slice slice) {
    return renewal == null || renewal.advance(slice);
  }

  @Nullable RenewalTrace renewal() {
    return renewal;
  }

  /** Whether the key is renewed, as a whole or by a merge. */
  boolean renews() {
    return renewal != null
        && renewal.isRenewable()
        && !past.keepsMoves
        && past.keyspace.find(past.key).exists()
        && !renewal.hasEnded(past.before(key));
  }

  /** Whether the key is renewed, and no good write has changed more than its expiry. */
  boolean renewsWithoutConflict() {
    return renews() && !requireNonNull(renewal).hasOtherWrite();
  }

  /**
   * The change that ONEXPIRED makes to the key's old value: its removal, or a new expiry. Null if
   * there is none.
   */
  @Nullable Substitute substitute() {
    if (past.scope.onExpired() == OnExpired.KEEP) {
      return null;
    }
    KeyPast.Version old = wholeValue();
    boolean hasExpired = past.keyspace.clock().isDue(old.entry().goneAt());
    if (!past.scope.renews()) {
      return hasExpired ? Substitute.ABSENCE : null;
    }
    boolean restores = past.scope.policy() == Policy.RESTORE && hasExpired && renews();
    if (!restores && !renewsWithoutConflict()) {
      return null;
    }
    long expiry = requireNonNull(renewal).expiry(old);
    old.entry().setExpiry(expiry);
    // If all fields have expired, a new expiry of the key does not help. Only a merge renews
    // fields.
    return past.keyspace.clock().isDue(old.entry().goneAt()) ? null : was -> was.setExpiry(expiry);
  }

  /**
   * Whether ONEXPIRED DELETE finds the key right already: its old value has expired, and a good
   * write has removed it.
   */
  boolean hasEnded(@Nullable Substitute substitute, KeyEntry now) {
    return substitute == Substitute.ABSENCE
        && !now.exists()
        && (key.isReplaced() || (rules.acceptsGoodExpiries() && endsWithGoodExpiry()));
  }

  /**
   * Whether the key's last write is good, and has set the expiry that removed the key. Without the
   * bad writes, that write would have found no key, or would have set the same expiry.
   */
  private boolean endsWithGoodExpiry() {
    long last =
        LaterWrites.last(
            past.keyspace, past.key, key.after(), past.keyspace.history().lastRevision());
    if (last == 0 || key.isInDoubt() || past.operations.isRewind(past.recorded.commandOf(last))) {
      return false;
    }
    WriteMark mark = past.recorded.markOf(last);
    if (mark.readsKey() || mark.setsExpiry()) {
      return !mark.readsKey();
    }
    // With a condition such as NX, an earlier good write might have kept the key alive.
    KeyEntry written = past.at(last).entry();
    return written.exists()
        && written.expiry() != past.at(last - 1).entry().expiry()
        && !key.isMixed()
        && LaterWrites.last(past.keyspace, past.key, key.after(), last - 1) == 0;
  }

  private boolean skipClosedWrites(Slice slice) {
    OpenDamage damage = open;
    if (damage == null || revision <= past.floor()) {
      return true;
    } else if (!damage.advance(slice)) {
      return false;
    }
    open = null;
    past.start = damage.start();
    past.undos.closedUntil = damage.start();
    if (past.scope.hasParts()) {
      return true; // What follows judges the key as a whole.
    }
    // With a fallback, older bad data would stay that RESTORE or ONEXPIRED can remove.
    boolean isTreated =
        past.scope.onExpired() != OnExpired.KEEP
            && RenewalTrace.expires(past.at(damage.start()).entry());
    fallback = past.scope.policy() == Policy.RESTORE || isTreated ? 0 : damage.fallback();
    updateFallback();
    if (past.undos.haveOthers() && damage.isAllSinceStart()) {
      key.onDamage(damage.lastDamage());
      key.onDamage(past.start + 1);
      if (string != null) {
        string.giveUp();
      }
      revision = past.floor();
    }
    return true;
  }

  /**
   * Publishes the fallback in {@link UndoneKey#fallback}, or 0 if a client has written the key
   * since the trace began.
   */
  void updateFallback() {
    past.fallback = fallback == 0 || LaterWrites.exist(past.keyspace, past.key, top) ? 0 : fallback;
  }

  long fallback() {
    return fallback;
  }

  /**
   * Looks for any bad write in the interval. Without one, the trace ends and reads no later write.
   * Returns false if the slice is used up first.
   */
  private boolean searchBadWrite(Slice slice) {
    while (searched > past.floor() && !slice.isUsedUp()) {
      boolean isWhole =
          past.walk(
              past.floor(),
              searched,
              (newer, older) -> {
                if (slice.tryTakeRow(0)) {
                  searched = past.isIn(past.scope, newer.revision()) ? FOUND : newer.revision() - 1;
                }
                return searched != FOUND && !slice.isUsedUp();
              });
      searched = isWhole ? past.floor() : searched;
    }
    revision = searched == past.floor() ? past.floor() : revision;
    return searched <= past.floor();
  }

  /** Processes the next older event. Returns whether the walk goes on. */
  private boolean take(HistoryEvent newer, HistoryEvent older, Slice slice) {
    if (!slice.tryTakeRow(0)) {
      return false;
    }
    if (revision == top) {
      expirations.onValue(newer, past.keyspace.context().stampMillis());
    }
    long written = newer.revision();
    revision = written - 1;
    KeyType type = newer.type() != null ? newer.type() : older.type();
    boolean takesType =
        typeCode == NO_TYPE || (past.mergesAcrossDamage() && past.mergedType(typeCode) == null);
    typeCode = takesType && type != null ? type.code() : typeCode;
    boolean isWrite = past.isWrite(newer, older);
    if (string != null) {
      string.onEvent(newer, older);
    }
    if (isWrite) {
      hasEarlierRun = hasEarlierRun || (key.isComplete() && past.isBadWrite(written));
      key.onWrite(written, past, each -> past.writes.amendsKey(each, newer.type() == null), NONE);
      if (past.writes.writesExpiry(newer, older)) {
        expiry.onWrite(written, past, past.writes::amendsExpiry, NONE);
        expirations.onExpiryWrite(past.isBadWrite(written));
      }
    }
    if (isWrite
        && key.before() == revision
        && past.mergesAcrossDamage()
        && !past.scope.hasParts()) {
      // This is the oldest bad write so far. An expiry before it does not matter.
      past.revivedUntilMillis = expirations.revivedUntilMillis();
    }
    if (!past.isThereAt(older, written)) {
      expirations.onValue(older, past.keyspace.history().stampOf(written));
    }
    boolean hasUnits = past.mergedType(typeCode) != null;
    if (hasUnits && rules.findsDoubts()) {
      takeForMerge(newer, older, isWrite);
    }
    past.recorded.charge(slice);
    boolean knowsAll =
        rules.findsDoubts()
            ? doubts.isComplete()
            : expiry.isComplete() && (hasEarlierRun || !past.scope.isSelective());
    boolean isSplitting = string != null && string.needsOlderEvents(expiry);
    if (key.isComplete() && (knowsAll || !hasUnits) && !isSplitting) {
      revision = past.floor();
    }
    long until = past.scope.untilRevision();
    if (rules.limitsLaterWrites()
        && !hasUnits
        && isWrite
        && revision > until
        && ++laterEvents >= MAX_LATER_EVENTS
        && (string == null || !string.isRepairable())) {
      if (string != null) {
        string.giveUp();
      }
      if (past.undos.existBefore(written)) {
        key.onDoubt();
      }
      // Skip to the interval. The key stays a conflict, even if a skipped write has repaired it.
      revision = until;
      return false;
    }
    return revision > past.floor();
  }

  private void takeForMerge(HistoryEvent newer, HistoryEvent older, boolean isWrite) {
    long written = newer.revision();
    if (isWrite && written > past.lastReplacement && past.writes.writesAll(newer, older)) {
      past.lastReplacement = written;
    } else if (isWrite
        && rules.seesReturningValues()
        && UnitTrace.hasRows(newer)
        && past.replacementUpTo(written) != written
        && past.writes.writesAll(newer, older)) {
      if (past.earlierReplacements.size() < MAX_REPLACEMENTS) {
        past.earlierReplacements.add(written);
      } else {
        doubts.onUnreadWrites();
      }
    }
    boolean isDamage = isWrite && past.isBadWrite(written);
    if (isDamage && rules.knowsEarlierUndos() && !past.isIn(past.scope, written)) {
      if (past.recorded.isLaterMerge(written)) {
        doubts.onPartialUndo(newer, older);
      }
      if (rules.checksSequences()) {
        doubts.onReturnedDamage();
      }
    } else if (isDamage) {
      doubts.onDamage(past, written - 1, written);
    } else {
      doubts.onOtherEvent(past, newer, older, isWrite);
    }
  }

  /**
   * Reads the writes that have arrived since the trace began, so that a merge overwrites no new
   * expiry and misses no doubt. Returns false if the slice is used up first.
   */
  boolean follow(Slice slice) {
    long last = past.keyspace.history().lastRevision();
    do {
      long floor = followedTop;
      followedTop = Math.min(last, floor + FOLLOWED_REVISIONS);
      past.walk(
          floor,
          followedTop,
          (newer, older) -> {
            slice.takeRows(1, 0);
            if (string != null) {
              string.onLaterEvent(newer, older);
            }
            if (past.isWrite(newer, older)) {
              takeLaterWrite(newer, older);
            }
            return true;
          });
    } while (followedTop < last && slice.tryTakeRow(0));
    return followedTop == last;
  }

  private void takeLaterWrite(HistoryEvent newer, HistoryEvent older) {
    if (past.writes.writesExpiry(newer, older)) {
      expiry.onLaterWrite(() -> false);
    }
    if (rules.findsDoubts()) {
      doubts.onLaterWrite(past, newer.revision());
    }
  }

  /**
   * The type by whose units the key is merged. Null if the key cannot be merged, or if restoring it
   * as a whole has the same result.
   */
  @Nullable KeyType mergedType() {
    if (past.scope.hasParts()) {
      return hasDamagedParts() && !past.undos.areUnreadable() ? past.mergedType(typeCode) : null;
    } else if (renewsWithoutConflict()) {
      KeyEntry old = past.before(key).entry();
      return old.expiringElements() > 0 ? old.type() : null;
    } else if (past.scope.renews() && !past.scope.policy().merges()) {
      return null;
    }
    if (!key.exists() || key.isUndone() || !(key.isWrittenLater() || hasEarlierRun)) {
      return null;
    }
    if ((past.keepsMoves && !past.scope.isSelective()) || past.undos.areUnreadable()) {
      return null; // It is unknown which units the moves or the earlier undo have changed.
    }
    if (fallsBackAsWhole()) {
      return null;
    }
    boolean hasExpired =
        past.keyspace.clock().isDue(past.before(key).entry().goneAt())
            && !past.at(key.after()).entry().exists();
    KeyType type = past.mergedType(typeCode);
    return hasExpired ? null : type != null || string == null ? type : string.type(key);
  }

  /** Whether a bad write may have changed a field or path that the undo selects. */
  boolean hasDamagedParts() {
    return key.exists() && !key.isUndone() && past.scope.parts().areOf(past.mergedType(typeCode));
  }

  /**
   * In an undo of some fields or paths: the cause to report if the key could not be merged. NONE if
   * the key is absent, or no such part has a bad write.
   */
  Cause causeOfUnmergedParts() {
    if (!hasDamagedParts() || !past.keyspace.find(past.key).exists()) {
      return Cause.NONE;
    }
    return past.undos.areUnreadable() ? Cause.DOUBT : Cause.AMENDED;
  }

  /** The type of lists, if the key may need a {@link QueueMerge}; otherwise null. */
  @Nullable QueueType queueType() {
    UndoScope scope = past.scope;
    boolean mayRequeue =
        scope.requeues()
            || (scope.isOnlyRewound()
                && rules.selectsParts()
                && !scope.hasParts()
                && scope.policy() != Policy.RESTORE);
    if (!mayRequeue || !key.exists() || key.isUndone()) {
      return null;
    }
    // If all writes of the interval are bad, the trace has not read them. A key that is absent at
    // both ends may have been a list.
    KeyType last = past.typeOf(typeCode);
    last = last != null ? last : past.at(scope.untilRevision(), 0).entry().type();
    last = last != null ? last : past.at(scope.toRevision(), 0).entry().type();
    for (KeyType each : last != null ? List.of(last) : past.keyspace.types().all()) {
      if (each instanceof QueueType queues) {
        return queues;
      }
    }
    return null;
  }

  /**
   * Whether a merged key may be wrong apart from its conflicts. That includes a key that a bad
   * write made expire, because good writes then found no key.
   */
  boolean isInDoubt() {
    return !renewsWithoutConflict() && (doubts.exist(renews()) || past.revivedUntilMillis != 0);
  }

  /**
   * For a key whose old value has expired by now: whether it may differ from what the good writes
   * alone would have left. Only a selective undo reports that.
   */
  boolean outlivesOldValue(KeyEntry now) {
    return past.mergesAcrossDamage() && (now.exists() || key.isWrittenLater());
  }

  /** The value to restore if the key is restored as a whole. */
  KeyPast.Version wholeValue() {
    return fallback != 0 && key.isWrittenLater() ? past.at(fallback) : past.before(key);
  }

  /** Why the key is a conflict as a whole, if it is one. */
  Cause causeOfKey() {
    Cause cause = past.keepsMoves ? Cause.MOVE : key.cause(past);
    boolean keepsBadExpiry =
        cause == Cause.OVERWRITTEN
            && !key.isReplaced()
            && past.at(key.before()).entry().expiry() != past.at(key.after()).entry().expiry();
    return keepsBadExpiry ? Cause.AMENDED : cause;
  }

  /** Why its expiry is a conflict, if it is one. */
  Cause causeOfExpiry() {
    Cause cause = expiry.cause(past);
    if (cause == Cause.COMMANDS || (rules.skipsFinishedUndos() && cause == Cause.DOUBT)) {
      return cause;
    }
    return expiry.isReplaced() && cause == Cause.OVERWRITTEN ? Cause.OVERWRITTEN : Cause.AMENDED;
  }

  /**
   * Whether the whole key goes back to the fallback, without a merge. The older bad writes cannot
   * be undone reliably then, but the newer ones still must be.
   */
  private boolean fallsBackAsWhole() {
    return past.fallback != 0
        && (isInDoubt() || past.keyspace.clock().isDue(past.before(key).entry().goneAt()));
  }

  boolean fallsBackInExpiry(KeyEntry now) {
    return past.fallback != 0 && Verdict.ofExpiry(past, expiry, now) == Verdict.CONFLICT;
  }

  /** Judges the expiry of a merged key. */
  Verdict verdictOfExpiry(KeyEntry now) {
    if (past.scope.hasParts()) {
      return Verdict.STAYS;
    } else if (renews()) {
      return mergedExpiry(now) == now.expiry() ? Verdict.STAYS : Verdict.RESTORED;
    }
    return Verdict.ofExpiry(past, expiry, now);
  }

  /** The expiry that a merge gives the key. */
  long mergedExpiry(KeyEntry now) {
    if (past.scope.hasParts()) {
      return now.expiry();
    } else if (renews()) {
      return requireNonNull(renewal).expiry(past.before(key));
    } else if (fallsBackInExpiry(now)) {
      return past.at(past.fallback).entry().expiry();
    }
    return !now.exists() || Verdict.ofExpiry(past, expiry, now) == Verdict.RESTORED
        ? past.at((expiry.exists() ? expiry : key).before()).entry().expiry()
        : now.expiry();
  }

  /**
   * Compares the key at a revision with the key before its bad writes, beginning at the position
   * {@code from}.
   */
  ValueComparison compareWithOld(long moment, byte[] from, Slice slice) {
    KeyPast.Version before = past.before(key);
    KeyPast.Version then = past.at(moment);
    return new ValueComparison(
        then.keyspace(), then.entry(), before.keyspace(), before.entry(), from, slice);
  }
}
