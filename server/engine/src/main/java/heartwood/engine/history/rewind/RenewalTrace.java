package heartwood.engine.history.rewind;

import heartwood.engine.history.HistoryEvent;
import heartwood.engine.history.rewind.EarlierUndos.Relation;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.ValueComparison;
import heartwood.engine.keyspace.author.WriteMark;
import heartwood.engine.keyspace.limit.Slice;
import java.nio.ByteBuffer;

/**
 * Finds out whether {@link OnExpired#RENEW} may give a key its old value, and with which expiry. It
 * reads the key's events since the damage began, in slices. Confined to one thread.
 *
 * <p>A key that was absent at any time is not renewed. A logout of an absent key leaves no trace,
 * so the old value may belong to a session that has ended.
 *
 * <p>A transaction of HSET and EXPIRE has the same {@link WriteMark} as EXPIRE alone. So the values
 * at both ends of each <i>stretch</i> of such writes must be equal too.
 */
final class RenewalTrace {
  private static final long NONE = 0;

  private final UndoneKey past;

  /** The writes of others up to this revision are no good writes, because undos removed them. */
  private final long removedUntil;

  /** Whether the policy restores nothing after a good write of the value. */
  private final boolean endsAtOtherWrite;

  /** It has read all events up to the top, except those in {@code floor < r <= revision}. */
  private long top;

  private long floor;
  private long revision;
  private boolean isCatchingUp;

  /** The open stretch has the writes in {@code stretchFloor < r <= stretchTop}. */
  private long stretchTop = NONE;

  private long stretchFloor;
  private boolean isStretchComplete;
  private byte[] position = ValueComparison.BEGINNING;

  private boolean hasGap;
  private boolean hasOtherWrite;

  /** The newest good write of the expiry. */
  private long expiryRevision = NONE;

  /** The latest {@link UndoneKey#endOf end} that a good write of the expiry has set. */
  private long latestExpiry;

  /**
   * @param key the run of the whole key, which knows the writes up to the top
   */
  RenewalTrace(UndoneKey past, WriteRun key, long top, boolean hasUnits) {
    this.past = past;
    this.top = top;
    removedUntil = key.isWrittenLater() ? NONE : top;
    UndoScope.Policy policy = past.scope.policy();
    endsAtOtherWrite = policy != UndoScope.Policy.RESTORE && !(hasUnits && policy.merges());
    floor = key.before();
    revision = top;
  }

  RenewalTrace(UndoneKey past, ByteBuffer in) {
    this.past = past;
    removedUntil = in.getLong();
    endsAtOtherWrite = StateWriter.flagIn(in);
    top = in.getLong();
    floor = in.getLong();
    revision = in.getLong();
    isCatchingUp = StateWriter.flagIn(in);
    stretchTop = in.getLong();
    stretchFloor = in.getLong();
    isStretchComplete = StateWriter.flagIn(in);
    position = StateWriter.bytesIn(in);
    hasGap = StateWriter.flagIn(in);
    hasOtherWrite = StateWriter.flagIn(in);
    expiryRevision = in.getLong();
    latestExpiry = in.getLong();
  }

  void encode(StateWriter out) {
    out.number(removedUntil).flag(endsAtOtherWrite);
    out.number(top).number(floor).number(revision).flag(isCatchingUp);
    out.number(stretchTop).number(stretchFloor).flag(isStretchComplete).bytes(position);
    out.flag(hasGap).flag(hasOtherWrite).number(expiryRevision).number(latestExpiry);
  }

  /** Returns false if the slice is used up before it has read all writes up to now. */
  boolean advance(Slice slice) {
    long last = past.keyspace.lastRevision();
    while (isRenewable()) {
      if (revision > floor && !isStretchComplete) {
        if (past.walk(floor, revision, (newer, older) -> take(newer, older, slice))) {
          revision = floor;
        } else if (slice.isUsedUp()) {
          return false;
        }
      } else if (stretchTop != NONE) {
        if (!compareStretch(slice)) {
          return false;
        }
      } else if (top < last) {
        floor = top;
        top = last;
        revision = last;
        isCatchingUp = true;
      } else {
        break;
      }
    }
    isCatchingUp = false;
    return true;
  }

  /** Returns whether the walk goes on. */
  private boolean take(HistoryEvent newer, HistoryEvent older, Slice slice) {
    if (!slice.tryTakeRow(0)) {
      return false;
    }
    long written = newer.revision();
    hasGap |= newer.type() == null || older.type() == null || !past.isThereAt(older, written);
    if (!hasGap && past.isWrite(newer, older) && !tryTakeWrite(newer, older)) {
      isStretchComplete = true;
      return false;
    }
    revision = written - 1;
    past.recorded.charge(slice);
    return isRenewable();
  }

  /** Returns false if the open stretch must be compared first. */
  private boolean tryTakeWrite(HistoryEvent newer, HistoryEvent older) {
    long written = newer.revision();
    if (written <= removedUntil || past.isByAuthor(written)) {
      return stretchTop == NONE;
    }
    WriteMark mark = past.recorded.markOf(written);
    boolean setsExpiry = newer.expiry() != older.expiry() || mark.setsExpiry();
    if (setsExpiry) {
      expiryRevision = Math.max(expiryRevision, written);
    }
    if (setsExpiry && !mark.writesAll()) {
      latestExpiry = Math.max(latestExpiry, UndoneKey.endOf(newer.expiry()));
    }
    if (past.undos.relationOf(written) == Relation.COMPLETE) {
      return stretchTop == NONE; // An earlier run of this undo has merged the key.
    }
    if (!setsExpiry || mark.writesAll() || mark.isIncrement()) {
      hasOtherWrite = true;
    } else if (!hasOtherWrite) {
      stretchTop = stretchTop == NONE ? written : stretchTop;
      stretchFloor = written - 1;
    }
    return true;
  }

  private boolean compareStretch(Slice slice) {
    if (!hasOtherWrite) {
      UndoneKey.Version newer = past.at(stretchTop, 0);
      UndoneKey.Version older = past.at(stretchFloor, 0);
      older.entry().setExpiry(newer.entry().expiry());
      // The moment's own time hides the fields that a sweep has removed inside the stretch.
      ValueComparison values =
          new ValueComparison(
              past.at(stretchTop).keyspace(),
              newer.entry(),
              older.keyspace(),
              older.entry(),
              position,
              slice);
      ValueComparison.Result result = values.compare();
      if (result == ValueComparison.Result.UNFINISHED) {
        position = values.position();
        return false;
      }
      hasOtherWrite = result == ValueComparison.Result.DIFFERENT;
    }
    stretchTop = NONE;
    isStretchComplete = false;
    position = ValueComparison.BEGINNING;
    return true;
  }

  /** Whether it only waits for the writes that have arrived since it began. */
  boolean isCatchingUp() {
    return isCatchingUp;
  }

  /** Leaves the key alone, because its writers are faster than this trace. */
  void giveUp() {
    hasGap = true;
  }

  boolean isRenewable() {
    return !hasGap && !(hasOtherWrite && endsAtOtherWrite);
  }

  /** Whether only a good write of its value keeps the key from being renewed. */
  boolean isConflict() {
    return !hasGap && !isRenewable();
  }

  /** Whether a good write has changed more than the key's expiry. */
  boolean hasOtherWrite() {
    return hasOtherWrite;
  }

  /** Whether the newest good write of the expiry has cut it short, and that time has passed. */
  boolean hasEnded(UndoneKey.Version before) {
    long latest = Math.max(latestExpiry, UndoneKey.endOf(before.entry().expiry()));
    return expiryRevision != NONE
        && past.hasEndedEarly(latest, past.at(expiryRevision, 0).entry().expiry());
  }

  /** The expiry of the renewed key. RESTORE drops a conflict's expiry with its value. */
  long expiry(UndoneKey.Version before) {
    long old = before.entry().expiry();
    boolean isDropped = hasOtherWrite && past.scope.policy() == UndoScope.Policy.RESTORE;
    if (expiryRevision != NONE && !isDropped) {
      long good = past.at(expiryRevision, 0).entry().expiry();
      if (!past.keyspace.clock().isDue(good) || !past.keyspace.clock().isDue(old)) {
        return past.renewed(good, past.keyspace.stampOf(expiryRevision));
      }
    }
    return past.renewed(old, before.keyspace().context().stampMillis());
  }

  /** Whether an old value has an expiry, or a field with one. */
  static boolean expires(KeyEntry old) {
    return old.expiry() != KeyEntry.NO_EXPIRY || old.expiringElements() > 0;
  }
}
