package heartwood.engine.history.frozen;

import heartwood.engine.history.rewind.Parts;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.author.CommandRecord;
import heartwood.engine.keyspace.author.PartNames;
import heartwood.engine.keyspace.collection.MemberType;
import heartwood.engine.keyspace.collection.UnitType;
import heartwood.engine.keyspace.limit.ReadBudget;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The one field, member or path whose writes a trace is judging. Valid during that call.
 *
 * @param names the name of a field, or the names on the way to a member of a tree
 */
record Part(List<byte[]> names, boolean isPath) {
  private static final int ID_HEAD = 1 + Long.BYTES;

  /**
   * The part for the id of an element. Null if that is no field or member, or if its name is so
   * long that the id holds a hash.
   */
  static @Nullable Part ofUnit(UnitType type, byte[] id) {
    return type instanceof MemberType && !KeyLayout.isHashed(id.length, ID_HEAD)
        ? new Part(List.of(KeyLayout.tail(ByteBuffer.wrap(id), ID_HEAD)), false)
        : null;
  }

  /** Null for the root. */
  static @Nullable Part ofPath(List<byte[]> path) {
    return path.isEmpty() ? null : new Part(path, true);
  }

  boolean isIn(Parts parts, ReadBudget budget) {
    return isPath ? parts.hasPath(names, budget) : parts.hasField(names.get(0), budget);
  }

  /** The hash by which a {@link CommandRecord} names this part. */
  int hash() {
    byte[] name = names.get(names.size() - 1);
    return isPath ? PartNames.hashOfPathTo(name) : PartNames.hashOfField(name);
  }
}
