package heartwood.engine.history.frozen;

import heartwood.engine.history.HistoryEvent;
import heartwood.engine.history.StateWriter;
import heartwood.engine.history.frozen.EarlierUndos.Relation;
import heartwood.engine.history.rewind.KeyPast;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.ValueComparison;
import heartwood.engine.keyspace.author.WriteMark;
import heartwood.engine.keyspace.limit.Slice;
import java.nio.ByteBuffer;

/**
 * Finds out whether ONEXPIRED RENEW may give a key its old value with a fresh TTL, and with which
 * expiry. It reads, in slices, the key's events since the first <i>bad</i> write. The undo takes
 * those back, and keeps the <i>good</i> ones. Confined to one thread.
 *
 * <p>A key that was absent at any time is not renewed. A logout of an absent key leaves no trace,
 * so the old value may belong to a session that has ended.
 *
 * <p>Good writes that changed only the expiry are no conflict. But a transaction of HSET and EXPIRE
 * has the same {@link WriteMark} as EXPIRE alone. So the values at both ends of each
 * <i>stretch</i>, an unbroken series of such writes, must be equal too.
 */
final class RenewalTrace {
  private static final long NONE = 0;

  private final UndoneKey past;

  /** No write up to this revision counts as good, because earlier undos have removed those. */
  private final long removedUntil;

  /**
   * Whether a good write of more than the expiry prevents the renewal. It does not with RESTORE or
   * a merge.
   */
  private final boolean endsAtOtherWrite;

  /** All events up to {@code top} were read, except those in {@code floor < r <= revision}. */
  private long top;

  private long floor;
  private long revision;
  private boolean isCatchingUp;

  /** The stretch to compare next has the writes in {@code stretchFloor < r <= stretchTop}. */
  private long stretchTop = NONE;

  private long stretchFloor;
  private boolean isStretchComplete;
  private byte[] position = ValueComparison.BEGINNING;

  private boolean hasGap;
  private boolean hasOtherWrite;

  /** The revision of the newest good write that set the expiry. */
  private long expiryRevision = NONE;

  /** The latest expiry that a good write has set, where none counts as Long.MAX_VALUE. */
  private long latestExpiry;

  /**
   * @param key the run of the whole key, traced up to the revision {@code top}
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
    long last = past.keyspace.history().lastRevision();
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

  /** Processes the next older event. Returns whether the walk goes on. */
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

  /** Processes a write. Returns false if it ends a stretch, which must be compared first. */
  private boolean tryTakeWrite(HistoryEvent newer, HistoryEvent older) {
    long written = newer.revision();
    if (written <= removedUntil || past.isBadWrite(written)) {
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
      KeyPast.Version newer = past.at(stretchTop, 0);
      KeyPast.Version older = past.at(stretchFloor, 0);
      older.entry().setExpiry(newer.entry().expiry());
      // Reading at the time of the stretch's last write hides, in both values, the fields that
      // expired inside the stretch.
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

  /** Whether the only work left is to read the writes that have arrived since the trace began. */
  boolean isCatchingUp() {
    return isCatchingUp;
  }

  /** Rules out the renewal, because clients write the key faster than this trace can read. */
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

  /** Whether the newest good write of the expiry shortened the TTL, and that TTL has run out. */
  boolean hasEnded(KeyPast.Version before) {
    long latest = Math.max(latestExpiry, UndoneKey.endOf(before.entry().expiry()));
    return expiryRevision != NONE
        && past.hasEndedEarly(latest, past.at(expiryRevision, 0).entry().expiry());
  }

  /**
   * The expiry of the renewed key. A good write's expiry wins, unless RESTORE drops that write. If
   * both that expiry and the old one have passed, the old TTL starts again.
   */
  long expiry(KeyPast.Version before) {
    long old = before.entry().expiry();
    boolean isDropped = hasOtherWrite && past.scope.policy() == UndoScope.Policy.RESTORE;
    if (expiryRevision != NONE && !isDropped) {
      long good = past.at(expiryRevision, 0).entry().expiry();
      if (!past.keyspace.clock().isDue(good) || !past.keyspace.clock().isDue(old)) {
        return past.renewed(good, past.keyspace.history().stampOf(expiryRevision));
      }
    }
    return past.renewed(old, before.keyspace().context().stampMillis());
  }

  /** Whether an old value has an expiry, or a field with one. */
  static boolean expires(KeyEntry old) {
    return old.expiry() != KeyEntry.NO_EXPIRY || old.expiringElements() > 0;
  }
}
