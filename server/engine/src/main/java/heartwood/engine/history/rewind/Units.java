package heartwood.engine.history.rewind;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.PackedElements;
import heartwood.engine.keyspace.collection.MemberType;
import heartwood.engine.keyspace.collection.PackedLayout;
import heartwood.engine.keyspace.collection.Unit;
import heartwood.engine.keyspace.collection.UnitType;
import heartwood.engine.keyspace.limit.Slice;
import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads the <i>units</i> of one value: the parts that a merge judges separately, such as fields.
 * They are packed into the key's row, or have a row each. A unit's id is the raw key of its row
 * after the object id. Units that have expired by now are absent. Confined to the thread of its
 * keyspace, valid within one command, and only while the value does not change.
 */
public final class Units {
  /** Below and above every id. */
  public static final byte[] FIRST = {};

  @SuppressWarnings("MutablePublicArray") // Callers must not change an id.
  public static final byte[] END = {(byte) 0xff};

  private static final int OBJECT_BYTES = KeyLayout.ELEMENT_HEAD - 1;

  /**
   * A merge needs memory for this many copies of a unit: its values before, after and now, and the
   * one that it writes.
   */
  private static final int COPIES = 4;

  public final Keyspace keyspace;
  public final KeyEntry entry;

  private final Keyspace present;
  private final UnitType type;
  private final ReadTxn rows;
  private final NavigableMap<byte[], Unit> packed = new TreeMap<>(Arrays::compareUnsigned);

  /**
   * @throws NotMergeableException if the value has another type
   */
  public Units(Keyspace present, KeyPast.Version version, UnitType type) {
    this(present, version, type, version.entry().linkedRows(version.keyspace().reads()));
  }

  /**
   * Also includes the units that were cut off as a range, as by a stream's trim, while their rows
   * are still stored.
   */
  public static Units withUnlinked(Keyspace present, KeyPast.Version version, UnitType type) {
    return new Units(present, version, type, version.keyspace().reads());
  }

  private Units(Keyspace present, KeyPast.Version version, UnitType type, ReadTxn rows) {
    this.rows = rows;
    this.present = present;
    this.keyspace = version.keyspace();
    this.entry = version.entry();
    this.type = type;
    if (entry.exists() && entry.type() != type) {
      throw new NotMergeableException();
    }
    for (Unit unit : packedUnits()) {
      packed.put(idOf(keyspace, type, unit.name()), unit);
    }
  }

  /** The units of a packed value in the order in which commands list them; otherwise none. */
  public List<Unit> packedUnits() {
    List<Unit> units = new ArrayList<>();
    if (entry.isPacked()) {
      PackedElements members = entry.packed();
      for (int at = members.first(); at < members.end(); at = members.next(at)) {
        units.add(((MemberType) type).unitIn(members, at));
      }
    }
    return units;
  }

  /** The id of a member of a packed value. */
  public static byte[] idOf(Keyspace keyspace, UnitType type, byte[] member) {
    return idIn(keyspace.layout().memberKey(0, type.firstUnitKind(), member));
  }

  public static byte[] idIn(byte[] rawKey) {
    return Arrays.copyOfRange(rawKey, OBJECT_BYTES, rawKey.length);
  }

  public static byte[] max(byte[] id, byte[] other) {
    return Arrays.compareUnsigned(id, other) < 0 ? other : id;
  }

  /** The raw key of an id, or of a bound of ids, within the rows of an object's units. */
  public static byte[] rawKey(UnitType type, long objectId, byte[] id) {
    if (id.length == 0) {
      return KeyLayout.elementPosition(objectId, type.firstUnitKind());
    }
    if (Arrays.equals(id, END)) {
      return KeyLayout.after(KeyLayout.elementPosition(objectId, type.lastUnitKind()));
    }
    byte[] object = KeyLayout.objectPosition(objectId);
    return ByteBuffer.allocate(OBJECT_BYTES + id.length).put(object).put(id).array();
  }

  /** The first ids {@code from <= id < end}. They may include those of expired units. */
  public List<byte[]> ids(byte[] from, byte[] end, int max) {
    if (!entry.hasElementRows()) {
      return packed.subMap(from, end).keySet().stream().limit(max).toList();
    }
    List<byte[]> ids = new ArrayList<>();
    long object = entry.objectId();
    try (Cursor cursor = rows.scan(rawKey(type, object, from), rawKey(type, object, end))) {
      while (ids.size() < max && cursor.next()) {
        ids.add(idIn(KeyLayout.bytes(cursor.key())));
      }
    }
    return ids;
  }

  /** A unit, or null if it is absent or has expired by now. Its bytes count against the slice. */
  public @Nullable Unit get(byte[] id, Slice slice) {
    Unit unit = get(id, 0, slice);
    return unit == null || present.clock().isDue(unit.expiry()) ? null : unit;
  }

  /** A unit, or null if it is absent or had expired by {@code stampMillis}. */
  public @Nullable Unit get(byte[] id, long stampMillis, Slice slice) {
    if (!entry.hasElementRows()) {
      return packed.get(id);
    }
    byte[] rawKey = rawKey(type, entry.objectId(), id);
    Row row = rows.get(rawKey);
    if (row == null) {
      return null;
    }
    present.meter().requireFree((long) COPIES * row.value().remaining());
    slice.takeRows(0, row.value().remaining());
    Unit unit = type.unitIn(keyspace, entry, ByteBuffer.wrap(rawKey), row.value());
    return unit.expiry() != KeyEntry.NO_EXPIRY && unit.expiry() <= stampMillis ? null : unit;
  }

  /**
   * For a value that has just changed from packed to rows: whether a command wrote this unit in
   * that revision, and did not merely carry it over.
   */
  public boolean isWrittenAtUnpacking(byte[] id) {
    Row row = rows.get(rawKey(type, entry.objectId(), id));
    return row != null && !PackedLayout.isCarried(row.value());
  }
}
