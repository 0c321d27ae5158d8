package heartwood.engine.history.patch;

import heartwood.engine.history.BytesType;
import heartwood.engine.history.TreeType;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.PackedElements;
import heartwood.engine.keyspace.collection.GroupedType;
import heartwood.engine.keyspace.collection.MemberType;
import heartwood.engine.keyspace.collection.Unit;
import heartwood.engine.keyspace.collection.UnitType;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the values and parts of keys, now or in the past. It shows what has expired too. Confined
 * to the thread of its keyspace, valid within one command.
 */
final class PastValues {
  private static final int MAX_OPEN_VIEWS = 64;

  /** A key in a view. The entry stays valid after writes. */
  record Value(Keyspace view, KeyEntry entry) {

    static Value of(Keyspace view, byte[] key) {
      KeyEntry entry = view.find(key);
      entry.detach();
      return new Value(view, entry);
    }

    /** A field, member, entry or group; null if it is absent. */
    @Nullable Unit unit(UnitType type, byte[] id, List<byte[]> names) {
      if (entry.type() != type) {
        return null;
      } else if (entry.isPacked()) {
        int position = entry.packed().find(names.get(0));
        return position == PackedElements.NONE
            ? null
            : ((MemberType) type).unitIn(entry.packed(), position);
      }
      byte[] object = KeyLayout.objectPosition(entry.objectId());
      ByteBuffer rawKey = ByteBuffer.allocate(object.length + id.length).put(object).put(id).flip();
      Row row = entry.linkedRows(view.reads()).get(rawKey.array());
      return row == null ? null : type.unitIn(view, entry, rawKey, row.value());
    }

    /** The part that an edit names, in any type, as commands show it; null if it is absent. */
    @Nullable Unit shown(KeyType type, PartEdit edit) {
      if (entry.type() != type) {
        return null;
      } else if (type instanceof TreeType trees) {
        TreeType.Tree tree = trees.tree(view, entry);
        return tree.shape(edit.names()) == TreeType.Shape.ABSENT
            ? null
            : of(tree.shown(edit.names(), Integer.MAX_VALUE).start());
      } else if (type instanceof BytesType strings) {
        return of(strings.bytesOf(view, entry));
      } else if (type instanceof GroupedType streams && edit.id().length == 0) {
        return new Unit("", edit.id(), streams.headOf(entry), KeyEntry.NO_EXPIRY);
      }
      Unit unit = unit((UnitType) type, edit.id(), edit.names());
      return unit != null && type instanceof MemberType members
          ? new Unit(unit.kind(), unit.name(), members.shownContent(unit, true), unit.expiry())
          : unit;
    }

    private static Unit of(byte[] text) {
      return new Unit("", new byte[0], List.of(ByteBuffer.wrap(text)), KeyEntry.NO_EXPIRY);
    }
  }

  private final Keyspace present;
  private final Map<Long, Keyspace> views = new HashMap<>();

  PastValues(Keyspace present) {
    this.present = present;
  }

  /**
   * @throws BelowFloorException if history lacks the value
   */
  Value at(long revision, byte[] key) {
    if (views.size() == MAX_OPEN_VIEWS) {
      views.clear();
    }
    return Value.of(views.computeIfAbsent(revision, each -> present.at(each, 0)), key);
  }

  /** The present value. It is absent if it has expired. */
  Value now(byte[] key) {
    return Value.of(present, key);
  }
}
