package heartwood.engine.history.rewind;

import heartwood.engine.keyspace.Footprints;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.MetadataRow;
import heartwood.engine.keyspace.collection.MemberType;
import heartwood.engine.keyspace.limit.Slice;
import heartwood.storage.Past;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the few members of a large value that some revisions have written, from their {@link
 * Footprints}. The cost does not depend on the size of the value. Stateless.
 */
public final class ChangedMembers {
  /**
   * The most members to return. One revision must write them all, and each slice of a merge stores
   * their state.
   */
  public static final int MAX_MEMBERS = 256;

  /** The most versions of a key to read, because the search cannot be split into slices. */
  private static final int MAX_VERSIONS = 10_000;

  private ChangedMembers() {}

  /**
   * The ids of the members that revisions in {@code floor < r <= top} have written, and maybe some
   * more. Null if they are too many, if the value is not stored in rows, or if it was replaced
   * meanwhile.
   *
   * @param counts tests whether the writes of a revision are wanted
   */
  public static @Nullable Set<byte[]> find(
      Keyspace keyspace, KeyEntry now, long floor, long top, LongPredicate counts, Slice slice) {
    if (!now.hasElementRows() || !(now.type() instanceof MemberType type)) {
      return null;
    }
    Set<byte[]> marks = marksOf(keyspace, now, floor, top, counts, slice);
    if (marks == null) {
      return null;
    }
    Set<byte[]> ids = new TreeSet<>(Arrays::compareUnsigned);
    for (byte[] mark : marks) {
      byte[] first = Units.rawKey(type, now.objectId(), mark);
      slice.takeRows(1, 0);
      keyspace
          .history()
          .past()
          .keys(first, KeyLayout.after(first), floor, top, MAX_MEMBERS + 1)
          .forEach(rawKey -> ids.add(Units.idIn(rawKey)));
    }
    return ids.size() <= MAX_MEMBERS ? ids : null;
  }

  private static @Nullable Set<byte[]> marksOf(
      Keyspace keyspace, KeyEntry now, long floor, long top, LongPredicate counts, Slice slice) {
    Set<byte[]> marks = new TreeSet<>(Arrays::compareUnsigned);
    long youngerBorn = top + 1;
    byte[] rawKey = keyspace.rowKey(keyspace.databases().selected(), now.key);
    // A copy reads each member, so it costs less than reading more versions than that.
    long versionsLeft = Math.min(MAX_VERSIONS, now.size());
    try (Past.Versions versions = keyspace.history().past().versions(rawKey, floor, top)) {
      while (versionsLeft-- > 0 && marks.size() <= MAX_MEMBERS && versions.next()) {
        slice.takeRows(1, 0);
        ByteBuffer row = versions.value();
        if (versions.died() < youngerBorn
            || MetadataRow.objectIdOf(row) != now.objectId()
            || MetadataRow.isPacked(row)) {
          return null;
        }
        youngerBorn = versions.born();
        if (youngerBorn <= floor) {
          return marks;
        }
        List<byte[]> written = Footprints.read(keyspace, new Row(youngerBorn, row));
        if (written == null) {
          return null;
        } else if (counts.test(youngerBorn)) {
          marks.addAll(written);
        }
      }
    }
    return null;
  }
}
