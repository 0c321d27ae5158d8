package heartwood.engine.types.list;

import heartwood.storage.history.Varint;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parts of one level at one end of a {@link ListRoot}. A long list has dozens of parts in its
 * root, and most pushes add one at most. So the parts stay encoded until a caller asks for them.
 * Confined to the thread of its keyspace.
 */
final class ListLevel {
  private final ListEnd end;
  private final byte[] payload;
  private final int from;
  private final int to;
  private final int storedCount;

  /**
   * A part that is nearer to the end than the stored ones. Invariant: null once they are decoded.
   */
  private @Nullable ListPart added;

  private @Nullable List<ListPart> decoded;

  /** A level without parts. */
  ListLevel(ListEnd end) {
    this(end, new byte[0], 0, 0, 0);
  }

  ListLevel(ListEnd end, byte[] payload, int from, int to, int count) {
    this.end = end;
    this.payload = payload;
    this.from = from;
    this.to = to;
    this.storedCount = count;
  }

  int count() {
    return decoded != null ? decoded.size() : storedCount + (added == null ? 0 : 1);
  }

  /** Adds a part on the side of this level's end. */
  void add(ListPart part) {
    if (decoded == null && added == null && storedCount > 0) {
      added = part;
    } else {
      end.add(parts(), part);
    }
  }

  /** From left to right. The caller may change them. */
  List<ListPart> parts() {
    if (decoded == null) {
      decoded = ListPart.getAll(stored(), storedCount);
      if (added != null) {
        end.add(decoded, added);
        added = null;
      }
    }
    return decoded;
  }

  private ByteBuffer stored() {
    return ByteBuffer.wrap(payload, from, to - from);
  }

  int maxBytes() {
    if (decoded != null) {
      return Varint.length(count()) + count() * ListPart.MAX_BYTES;
    }
    return Varint.length(count())
        + to
        - from
        + (added == null ? 0 : ListPart.MAX_BYTES + Varint.MAX_BYTES);
  }

  /** Writes the number of parts, and the parts. */
  void put(ByteBuffer target) {
    Varint.put(target, count());
    if (decoded != null) {
      ListPart.putAll(target, decoded);
    } else if (added != null && end == ListEnd.LEFT) {
      added.putBefore(stored(), target);
    } else if (added != null) {
      added.putAfter(stored(), target);
    } else if (storedCount > 0) {
      target.put(payload, from, to - from);
    }
  }
}
