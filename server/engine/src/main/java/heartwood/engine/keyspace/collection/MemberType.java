package heartwood.engine.keyspace.collection;

import heartwood.engine.keyspace.EarlyRefusal;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.PackedElements;
import heartwood.engine.keyspace.ValueComparison;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A type whose elements are members: they are found by their bytes, and each has a history. Small
 * values are packed ({@link PackedLayout}). Others have a row for each member, under {@link
 * KeyLayout#memberKey}, whose first byte holds flags.
 */
public interface MemberType extends UnitType {
  /** Receives the members of a walk. The value is in its packed form, and valid during the call. */
  @FunctionalInterface
  interface Visitor {
    void member(byte[] name, ByteBuffer value, long expiry);
  }

  /** The kind of the members' rows. */
  byte memberKind();

  /** Visits all members of a value in rows, in the order in which commands list them. */
  void forEach(Keyspace keyspace, KeyEntry entry, Visitor visitor);

  /** Whether commands list the members in the order of their rows. */
  default boolean isListedByHash(Keyspace keyspace, KeyEntry entry) {
    return !entry.isPacked();
  }

  @Override
  default ValueComparison.Result compare(ValueComparison values) {
    return values.is().isPacked() || values.was().isPacked()
        ? LayoutComparison.compare(this, values)
        : values.compareRows(
            this::comparedRows,
            (left, right) -> PackedLayout.isSameElement(left.value(), right.value()));
  }

  @Override
  default long leastCopyBytes(Keyspace keyspace, KeyEntry entry) {
    long lasting = entry.hasElementRows() ? entry.size() - entry.expiringElements() : 0;
    return lasting * EarlyRefusal.MEMBER_ROW_BYTES;
  }

  /** The prefix of an object's rows that a comparison reads. */
  default byte[] comparedRows(long objectId) {
    return KeyLayout.objectPosition(objectId);
  }

  // History.

  /** The kind and half of the hash. A diff also compares the rare members that share them. */
  @Override
  default int markedBytes(byte kind) {
    return kind == memberKind() ? 1 + Integer.BYTES : 0;
  }

  /** A view of a member's value in its row. */
  ByteBuffer valueIn(ByteBuffer row);

  /** A member's value in a packed value, in the same form as in a row. */
  default byte[] valueIn(PackedElements packed, int position) {
    return packed.copyOfValue(position);
  }

  default long expiryIn(ByteBuffer row) {
    return KeyEntry.NO_EXPIRY;
  }

  /** A member's value as HISTORY shows it. */
  default byte[] shown(byte[] value, boolean hasLargeIntegers) {
    return value;
  }

  /** The opposite of {@link #shown}, for a number or a value that it has shown. */
  default byte[] valueOfShown(byte[] text) {
    return text;
  }

  /** The number of members that HISTORY shows for a key, whose metadata row has the given size. */
  default long shownSize(Keyspace then, byte[] key, long storedSize) {
    return storedSize;
  }

  /**
   * Whether a member of two successive objects of a key only stayed while its value moved, as with
   * {@link BulkRemoval}. That is no event in the member's history.
   */
  default boolean hasStayed(long sizeBefore, long sizeAfter, BooleanSupplier hasSameValue) {
    return false;
  }

  /** Whether a purge follows packed values to their former names in cluster version 3 already. */
  default boolean purgesFormerNames() {
    return false;
  }

  // A merge. Each member is a unit.

  /** The member in a row. */
  byte[] nameIn(ByteBuffer rawKey, ByteBuffer row);

  /** The value that stands for an integer; null if a member cannot hold it exactly. */
  default byte @Nullable [] valueOf(long number) {
    return null;
  }

  /** What a report of conflicts calls a member. */
  default String unitKind() {
    return "member";
  }

  @Override
  default byte firstUnitKind() {
    return memberKind();
  }

  @Override
  default byte lastUnitKind() {
    return memberKind();
  }

  @Override
  default Unit unitIn(Keyspace keyspace, KeyEntry entry, ByteBuffer rawKey, ByteBuffer row) {
    ByteBuffer value = ByteBuffer.wrap(KeyLayout.bytes(valueIn(row)));
    return new Unit(unitKind(), nameIn(rawKey, row), List.of(value), expiryIn(row));
  }

  default Unit unitIn(PackedElements packed, int position) {
    ByteBuffer value = ByteBuffer.wrap(valueIn(packed, position));
    return new Unit(unitKind(), packed.name(position), List.of(value), KeyEntry.NO_EXPIRY);
  }

  @Override
  default List<ByteBuffer> shownContent(Unit unit, boolean hasLargeIntegers) {
    return List.of(ByteBuffer.wrap(shown(unit.content().get(0).array(), hasLargeIntegers)));
  }
}
