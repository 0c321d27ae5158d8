package heartwood.engine.history.frozen;

import heartwood.engine.history.rewind.Units;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.collection.Unit;
import heartwood.engine.keyspace.collection.UnitType;
import heartwood.engine.keyspace.limit.Slice;
import heartwood.storage.Past;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies ONEXPIRED RENEW to a hash field with its own expiry: the field gets its old value and, if
 * that has expired, a fresh TTL. The rules are those that {@link RenewalTrace} has for a key.
 * Stateless.
 */
final class FieldRenewal {
  /** One slice reads all writes of a field. With more, the field is not renewed. */
  private static final int MAX_WRITES = 1000;

  private FieldRenewal() {}

  /**
   * The renewed field; null if it cannot be renewed, so that the usual verdict holds.
   *
   * @param now the field at the revision {@code top}
   */
  static @Nullable Unit of(
      UndoneKey past,
      UnitType type,
      byte[] id,
      WriteRun run,
      @Nullable Unit now,
      long top,
      Slice slice) {
    if (!past.scope.renews() || now == null || run.isInDoubt() || past.revivedUntilMillis != 0) {
      return null;
    }
    long damageMillis = past.damageMillis(run);
    Unit old = past.unitsAt(run.before(), type).get(id, damageMillis, slice);
    if (old == null || old.expiry() == KeyEntry.NO_EXPIRY || past.keepsMoves) {
      return null;
    }
    // Within one object, the versions of the field's row are its writes. Otherwise any write of the
    // key may be one.
    long objectId = past.unitsAt(run.before(), type).entry.objectId();
    boolean isOneObject = objectId == past.unitsAt(top, type).entry.objectId();
    List<Long> writes =
        isOneObject
            ? writesOfRow(past, Units.rawKey(type, objectId, id), run.before(), top)
            : writesOfKey(past, run.before(), top);
    if (writes == null) {
      return null;
    }
    Long goodExpiry = null;
    long newestExpiry = KeyEntry.NO_EXPIRY;
    long latestEnd = old.expiry();
    for (long written : writes) {
      slice.takeRows(2, 0);
      long stampMillis = past.keyspace.history().stampOf(written);
      Unit older = past.unitsAt(written - 1, type).get(id, stampMillis, slice);
      Unit newer = past.unitsAt(written, type).get(id, stampMillis, slice);
      if (older == null || newer == null) {
        return null; // While the field was absent, a client's HDEL would have left no trace.
      } else if ((!isOneObject && Unit.isSame(older, newer)) || past.isBadWrite(written)) {
        continue;
      } else if (!older.content().equals(newer.content())
          || past.recorded.markOf(written).replacesUnits()) {
        return null;
      } else if (goodExpiry == null) {
        newestExpiry = newer.expiry();
        goodExpiry = past.renewed(newestExpiry, stampMillis);
      }
      latestEnd = Math.max(latestEnd, UndoneKey.endOf(newer.expiry()));
    }
    if (goodExpiry != null && past.hasEndedEarly(latestEnd, newestExpiry)) {
      return null;
    }
    if (goodExpiry == null && run.isWrittenLater()) {
      // A client has written the field again with the same value, and that write must be kept.
      return null;
    }
    long expiry = goodExpiry != null ? goodExpiry : past.renewed(old.expiry(), damageMillis);
    return new Unit(old.kind(), old.name(), old.content(), expiry);
  }

  /**
   * The revisions in {@code floor < r <= top} that wrote a row, the newest first; null if there are
   * too many.
   */
  private static @Nullable List<Long> writesOfRow(
      UndoneKey past, byte[] rawKey, long floor, long top) {
    List<Long> writes = new ArrayList<>();
    try (Past.Versions versions = past.keyspace.history().past().versions(rawKey, floor, top)) {
      while (writes.size() <= MAX_WRITES && versions.next() && versions.born() > floor) {
        writes.add(versions.born());
      }
    }
    return writes.size() <= MAX_WRITES ? writes : null;
  }

  private static @Nullable List<Long> writesOfKey(UndoneKey past, long floor, long top) {
    List<Long> writes = new ArrayList<>();
    boolean isWhole =
        past.walk(
            floor,
            top,
            (newer, older) -> writes.add(newer.revision()) && writes.size() <= MAX_WRITES);
    return isWhole ? writes : null;
  }
}
