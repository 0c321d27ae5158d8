package heartwood.engine.history.diff;

import static java.util.Objects.requireNonNull;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.PackedElements;
import heartwood.engine.keyspace.collection.MemberType;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Compares two hashes, sets or sorted sets. Each may be packed into its key's row, or have a row
 * for each member.
 */
public final class MemberDiff {
  private record Member(byte[] name, ByteBuffer value, long expiry) {}

  /**
   * The members of one value, by id. An id is the end of the key that a member's row has, or would
   * have if the value were not packed.
   */
  private static final class Members {
    private final MemberType type;
    private final KeyLayout layout;
    private final RowRange rows;
    private final Map<ByteBuffer, Member> packedByName = new HashMap<>();

    /** Only the packed members that may differ, because an id costs a keyed hash. */
    private final Map<ByteBuffer, Member> packedById = new HashMap<>();

    Members(MemberType type, Keyspace keyspace, KeyEntry entry) {
      this.type = type;
      layout = keyspace.layout();
      rows = RowRange.of(keyspace, entry, type.memberKind());
      if (entry.isPacked()) {
        PackedElements elements = entry.packed();
        for (int at = elements.first(); at < elements.end(); at = elements.next(at)) {
          byte[] name = elements.name(at);
          packedByName.put(
              ByteBuffer.wrap(name),
              new Member(name, ByteBuffer.wrap(type.valueIn(elements, at)), KeyEntry.NO_EXPIRY));
        }
      }
    }

    boolean isPacked() {
      return !packedByName.isEmpty();
    }

    @Nullable Member packed(byte[] id) {
      return packedById.get(ByteBuffer.wrap(id));
    }

    Member decode(ByteBuffer rawKey, ByteBuffer row) {
      return new Member(type.nameIn(rawKey, row), type.valueIn(row), type.expiryIn(row));
    }

    /**
     * Adds the ids of the packed members, except those that are packed and equal in the other
     * value.
     */
    void includeIn(RowPairs pairs, Members other) {
      packedByName.forEach(
          (name, member) -> {
            Member same = other.packedByName.get(name);
            if (same == null || !same.value.equals(member.value)) {
              byte[] rawKey = layout.memberKey(0, type.memberKind(), member.name);
              byte[] id = Arrays.copyOfRange(rawKey, KeyLayout.ELEMENT_HEAD, rawKey.length);
              packedById.put(ByteBuffer.wrap(id), member);
              pairs.include(id);
            }
          });
    }
  }

  private MemberDiff() {}

  /**
   * @param shown turns a stored value into what a change shows
   */
  public static boolean diff(
      MemberType type, UnaryOperator<ByteBuffer> shown, ValuePair values, DiffPage page) {
    Members older = new Members(type, values.before(), values.was());
    Members newer = new Members(type, values.after(), values.is());
    page.spend((long) older.packedByName.size() + newer.packedByName.size());
    NavigableSet<byte[]> marks = values.sortedMarks();
    RowPairs pairs = new RowPairs(older.rows, newer.rows, marks);
    // A footprint has a mark for each write, so it repeats the mark of a second write to a place.
    if (marks != null && marks.size() == requireNonNull(values.marks()).size()) {
      pairs.expectSingleWrites(values.is().version());
    }
    older.includeIn(pairs, newer);
    newer.includeIn(pairs, older);
    return pairs.forEach(
        page,
        id -> {
          Member was = older.isPacked() ? older.packed(id) : older.rows.get(id, older::decode);
          Member is = newer.isPacked() ? newer.packed(id) : pairs.getNewer(id, newer::decode);
          ByteBuffer name = ByteBuffer.wrap(requireNonNull(is == null ? was : is).name);
          page.add(
              type.unitKind(),
              name,
              was == null ? null : shown.apply(was.value),
              is == null ? null : shown.apply(is.value));
          return page.add("field-expiry", name, expiryOf(was), expiryOf(is));
        });
  }

  private static @Nullable ByteBuffer expiryOf(@Nullable Member member) {
    return member == null ? null : Change.expiry(member.expiry);
  }
}
