package heartwood.engine.history.frozen;

import heartwood.engine.history.HistoryEvent;
import heartwood.engine.history.StateWriter;
import heartwood.engine.history.frozen.EarlierUndos.Relation;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.author.WriteMark;
import heartwood.engine.keyspace.collection.MemberType;
import heartwood.engine.keyspace.collection.UnitType;
import java.nio.ByteBuffer;

/**
 * Finds out whether a merged key may be wrong although each of its <i>units</i>, such as its
 * fields, was judged. It is given the key's writes from the newest to the oldest: the <i>bad</i>
 * ones, which the undo takes back, and the <i>good</i> ones. Confined to one thread. A key is in
 * doubt if:
 *
 * <ul>
 *   <li>a good write has read the key while it held bad data, as ZPOPMIN does;
 *   <li>a bad write has changed state that belongs to no unit, such as a stream's last id;
 *   <li>the bad writes may have decided whether the key expired, or whether it became empty and so
 *       lost its expiry.
 * </ul>
 */
final class Doubts {
  /** Flags in the first stored byte. */
  private static final int IS_FOUND = 1;

  private static final int HAS_OUTLIVED = 2;

  private boolean isFound;

  /**
   * Under ONEXPIRED RENEW: whether a bad write changed an expiry that has passed by now. That is a
   * doubt unless the key is renewed.
   */
  private boolean hasOutlived;

  /** Whether a good write has replaced the key, so that older writes do not matter. */
  private boolean isReplaced;

  private boolean isRead;

  private boolean hasExpiry;
  private boolean isEmptied;

  /**
   * The fewest units that the key needs before the good writes read so far, so that they never find
   * or leave it empty.
   */
  private long neededSize;

  /** Whether the key may have become empty only with the bad writes, or only without them. */
  private boolean mayRunEmpty;

  /** The revision of the oldest good write read so far that added a unit, or 0. */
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

  /** Processes a good write, or the removal of expired fields. */
  void onOtherEvent(UndoneKey past, HistoryEvent newer, HistoryEvent older, boolean isWrite) {
    // An undo of other writes says nothing about these bad writes, and nor do the writes that it
    // took back.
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
   * Processes an earlier merge that took back some of the bad writes. If it emptied the key, it has
   * dropped an expiry that may have been right.
   */
  void onPartialUndo(HistoryEvent newer, HistoryEvent older) {
    isFound |= !isReplaced && newer.type() == null && older.expiry() != KeyEntry.NO_EXPIRY;
  }

  /** Processes an earlier undo that may have written bad data for later writes to read. */
  void onReturnedDamage() {
    isFound |= !isReplaced && isRead;
  }

  /** Notes that the traces of single units may miss some of the older writes. */
  void onUnreadWrites() {
    isFound |= !isReplaced;
  }

  /** Processes a write that has arrived since the undo began. */
  void onLaterWrite(UndoneKey past, long revision) {
    isFound |= readsDamage(past, revision, past.recorded.markOf(revision));
  }

  private static boolean readsDamage(UndoneKey past, long revision, WriteMark mark) {
    return mark.readsKey() && (!past.scope.hasParts() || past.recorded.maySeeParts(revision));
  }

  /** Processes the bad writes in {@code before < r <= after}. */
  void onDamage(UndoneKey past, long before, long after) {
    if (isReplaced || isFound) {
      return;
    } else if (past.scope.hasParts()) {
      // An undo of some parts claims nothing about the key's expiry or its other parts.
      isFound = isRead;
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
      isFound |= units.outlastsMerge(was, is, next, past.keyspace.history().stampOf(after));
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
