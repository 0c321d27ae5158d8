package heartwood.engine.history;

import static java.util.Objects.requireNonNull;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.PackedElements;
import heartwood.engine.keyspace.collection.MemberType;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One event in the history of a key or a field: its value from a revision on. Immutable.
 *
 * @param type the type from the revision on; null if the key or field was deleted
 * @param objectId the id under which its element rows are stored, or {@link KeyEntry#NO_OBJECT}
 * @param size bytes of a string or of a field, elements of any other type
 * @param expiry milliseconds since 1970, or {@link KeyEntry#NO_EXPIRY}
 * @param goneAt when it disappears if it is not written again, or {@link KeyEntry#NO_EXPIRY}. A
 *     hash may disappear with its last field, and a field with its key
 * @param value the bytes of a field or a short string; null for other types, and if the caller did
 *     not request values
 * @param packed the elements of a small collection that is stored in one row, or null
 */
public record HistoryEvent(
    long revision,
    @Nullable KeyType type,
    long objectId,
    long size,
    long expiry,
    long goneAt,
    byte @Nullable [] value,
    @Nullable PackedElements packed) {

  /** The event of a revision that deleted the key or field. */
  public static HistoryEvent absence(long revision) {
    return ofType(revision, null);
  }

  /** The event of a revision that wrote a value of this type, without the other details. */
  static HistoryEvent ofType(long revision, @Nullable KeyType type) {
    return new HistoryEvent(
        revision, type, KeyEntry.NO_OBJECT, 0, KeyEntry.NO_EXPIRY, KeyEntry.NO_EXPIRY, null, null);
  }

  /** The event of a revision that wrote this metadata row. */
  static HistoryEvent ofRow(
      Keyspace keyspace, long revision, byte[] key, byte[] rawKey, ByteBuffer row) {
    return of(revision, keyspace.types().decode(key, rawKey, new Row(revision, row), 0));
  }

  /** The event of a revision after which a key had this entry. */
  public static HistoryEvent of(long revision, KeyEntry entry) {
    byte[] value = entry.type() instanceof ScalarType scalar ? scalar.inlineBytesOf(entry) : null;
    return new HistoryEvent(
        revision,
        entry.type(),
        entry.objectId(),
        entry.size(),
        entry.expiry(),
        entry.goneAt(),
        value,
        entry.isPacked() ? entry.packed() : null);
  }

  HistoryEvent in(long laterRevision) {
    return new HistoryEvent(laterRevision, type, objectId, size, expiry, goneAt, value, packed);
  }

  /**
   * A copy with other bytes as its value, such as those of a long string, which are read
   * separately.
   */
  HistoryEvent withValue(byte @Nullable [] string) {
    return new HistoryEvent(revision, type, objectId, size, expiry, goneAt, string, packed);
  }

  /**
   * Whether both events are versions of the same hash, set or sorted set, which was not replaced in
   * between.
   */
  boolean isSameObject(HistoryEvent other) {
    return hasFields() && other.hasFields() && objectId == other.objectId;
  }

  /** Whether the value is a hash, a set or a sorted set. */
  boolean hasFields() {
    return type instanceof MemberType;
  }

  /** The value's type. The event must be one that {@link #hasFields}. */
  MemberType memberType() {
    return (MemberType) requireNonNull(type);
  }

  /**
   * Whether the key or field has not expired by this time. It is true for the event of a deletion.
   */
  public boolean isThereAt(long stampMillis) {
    return goneAt == KeyEntry.NO_EXPIRY || goneAt > stampMillis;
  }
}
