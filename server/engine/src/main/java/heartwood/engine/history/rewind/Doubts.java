package heartwood.engine.history.rewind;

import heartwood.engine.history.HistoryEvent;
import heartwood.engine.history.rewind.EarlierUndos.Relation;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.author.WriteMark;
import heartwood.engine.keyspace.collection.MemberType;
import heartwood.engine.keyspace.collection.UnitType;
import java.nio.ByteBuffer;

/**
 * Finds out whether a merged key may be wrong although each of its units was judged. It learns the
 * key's writes from the newest to the oldest. Confined to one thread. A key is in doubt if:
 *
 * <ul>
 *   <li>a good write has read the damaged value, as ZPOPMIN does;
 *   <li>the damage has reached state that belongs to no unit;
 *   <li>the key may have expired, or have lost its expiry by running empty, only with the damage or
 *       only without it.
 * </ul>
 */
final class Doubts {
  /** Flags in the first stored byte. */
  private static final int IS_FOUND = 1;

  private static final int HAS_OUTLIVED = 2;

  private boolean isFound;

  /** Only under {@link OnExpired#RENEW}: a doubt that counts unless the key is renewed. */
  private boolean hasOutlived;

  /** Whether a good write has replaced the key, so that older writes do not matter. */
  private boolean isReplaced;

  private boolean isRead;

  private boolean hasExpiry;
  private boolean isEmptied;

  /** With this many units before them, the good writes so far never find or leave the key empty. */
  private long neededSize;

  /** Whether that is in doubt, if the oldest damage so far is the first. */
  private boolean mayRunEmpty;

  /** The oldest good write so far that added a unit, or 0. */
  private long nextAddition;

  Doubts() {}

  Doubts(ByteBuffer in) {
    int flags = in.get();
    isFound = (flags & IS_FOUND) != 0;
    hasOutlived = (flags & HAS_OUTLIVED) != 0;
    isReplaced = StateWriter.flagIn(in);
    isRead = StateWriter.flagIn(in);
    hasExpiry = StateWriter.flagIn(in);
    isEmptied = StateWriter.flagIn(in);
    mayRunEmpty = StateWriter.flagIn(in);
    neededSize = in.getLong();
    nextAddition = in.getLong();
  }

  void encode(StateWriter out) {
    out.flags((isFound ? IS_FOUND : 0) | (hasOutlived ? HAS_OUTLIVED : 0));
    out.flag(isReplaced).flag(isRead).flag(hasExpiry);
    out.flag(isEmptied).flag(mayRunEmpty).number(neededSize).number(nextAddition);
  }

  boolean exist(boolean isRenewed) {
    return isFound || mayRunEmpty || (hasOutlived && !isRenewed);
  }

  boolean isComplete() {
    return isReplaced;
  }

  /** Takes a write of someone else, or a sweep of expired fields. */
  void onOtherEvent(UndoneKey past, HistoryEvent newer, HistoryEvent older, boolean isWrite) {
    // An undo of other writes proves nothing about this damage, and nor do the writes that it took.
    boolean counts =
        !past.undos.haveTaken(newer.revision())
            && !(past.rules.checksSequences()
                && past.undos.relationOf(newer.revision()) == Relation.OTHER);
    if (isWrite) {
      if (past.recorded.isLaterMerge(newer.revision())) {
        return;
      }
      WriteMark mark = past.recorded.markOf(newer.revision());
      isReplaced |= counts && mark.replacesKey();
      isRead |=
          readsDamage(past, newer.revision(), mark) && !past.recorded.setsValue(newer.revision());
    }
    hasExpiry |= newer.expiry() != KeyEntry.NO_EXPIRY || older.expiry() != KeyEntry.NO_EXPIRY;
    isEmptied |= newer.type() == null;
    long growth = newer.size() - older.size();
    growth = counts ? growth : Math.min(0, growth);
    nextAddition = growth > 0 ? newer.revision() : nextAddition;
    neededSize = Math.max(1, neededSize);
    neededSize = growth >= neededSize ? 0 : neededSize + Math.max(0, -growth);
  }

  /**
   * Takes an undo of a part of the damage. If it emptied the key, it has dropped an expiry that may
   * be good.
   */
  void onPartialUndo(HistoryEvent newer, HistoryEvent older) {
    isFound |= !isReplaced && newer.type() == null && older.expiry() != KeyEntry.NO_EXPIRY;
  }

  /** Takes an undo that may have brought damage back. */
  void onReturnedDamage() {
    isFound |= !isReplaced && isRead;
  }

  /** Notes that a trace of units may miss some of the older writes. */
  void onUnreadWrites() {
    isFound |= !isReplaced;
  }

  /** Takes a write that is newer than all that it has seen. */
  void onLaterWrite(UndoneKey past, long revision) {
    isFound |= readsDamage(past, revision, past.recorded.markOf(revision));
  }

  private static boolean readsDamage(UndoneKey past, long revision, WriteMark mark) {
    return mark.readsKey() && (!past.scope.hasParts() || past.recorded.maySeeParts(revision));
  }

  /** Takes the damage between two revisions. */
  void onDamage(UndoneKey past, long before, long after) {
    if (isReplaced || isFound) {
      return;
    } else if (past.scope.hasParts()) {
      isFound = isRead; // Such an undo claims nothing about the key's expiry or its other parts.
      return;
    }
    KeyEntry was = past.at(before).entry();
    KeyEntry is = past.at(after).entry();
    if (was.version() == is.version() && was.objectId() == is.objectId()) {
      return;
    }
    KeyType type = is.exists() ? is.type() : was.type();
    hasExpiry |= was.expiry() != KeyEntry.NO_EXPIRY;
    boolean outlives = was.expiry() != is.expiry() && past.keyspace.clock().isDue(was.expiry());
    hasOutlived |= outlives && past.scope.renews();
    isFound = isRead || (outlives && !past.scope.renews());
    if (type instanceof MemberType) {
      boolean hasLostAllFields =
          past.rules.doubtsEmptyValues()
              && was.goneAt() != was.expiry()
              && past.keyspace.clock().isDue(was.goneAt());
      mayRunEmpty = hasExpiry && (isEmptied || (hasLostAllFields ? 0 : was.size()) < neededSize);
    } else if (type instanceof UnitType units) {
      mayRunEmpty = !was.exists() && neededSize > 0;
      KeyEntry next = nextAddition == 0 ? null : past.at(nextAddition).entry();
      isFound |= units.outlastsMerge(was, is, next, past.keyspace.stampOf(after));
      // A merge that has no unit to restore does not bring the last id of a deleted stream back.
      isFound |=
          past.rules.doubtsEmptyValues()
              && was.exists()
              && was.size() == 0
              && !is.exists()
              && next == null
              && neededSize > 0;
    }
  }
}
