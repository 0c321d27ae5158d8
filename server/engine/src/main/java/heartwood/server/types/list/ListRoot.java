package heartwood.server.types.list;

import heartwood.server.keyspace.KeyEntry;
import heartwood.server.keyspace.KeyLayout;
import heartwood.server.keyspace.Varint;
import heartwood.server.keyspace.collection.ElementRun;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The payload of a list's metadata row: the elements near both ends, and the parts of the list that
 * are in rows of their own. Confined to the thread of its keyspace.
 *
 * <p>Both ends have parts on several levels. Those of level 1 are chunks, which hold elements.
 * Those of level n + 1 are branches, which hold parts of level n. The whole list, from left to
 * right:
 *
 * <pre>
 *   left elements │ left parts 1 │ left parts 2 │ … │ right parts 2 │ right parts 1 │ right elements
 * </pre>
 *
 * <p>The payload:
 *
 * <pre>
 *   1        format 1 (high four bits) │ number of levels (low four bits)
 *   varint   the number of the next new row
 *   for each level, from 1:
 *     varint   number of left parts   │ the parts, see ListPart
 *     varint   number of right parts  │ the parts
 *   varint   bytes of the left elements
 *            the left elements, see ElementRun
 *   rest     the right elements
 * </pre>
 */
final class ListRoot {
  private static final int FORMAT = 1 << 4;
  private static final int MAX_LEVELS = 15;

  /** The elements and parts at one end of the list. */
  private static final class End {
    ElementRun elements = ElementRun.NONE;

    /** From level 1 on. */
    final List<ListLevel> levels = new ArrayList<>();
  }

  private final End left = new End();
  private final End right = new End();
  private long nextRow = 1;

  static ListRoot decode(ByteBuffer stored) {
    byte[] bytes = KeyLayout.bytes(stored);
    ByteBuffer payload = ByteBuffer.wrap(bytes);
    int head = payload.get();
    if ((head & 0xf0) != FORMAT) {
      throw new IllegalStateException("format of a list: " + (head >> 4 & 0xf) + " (expected: 1)");
    }
    ListRoot root = new ListRoot();
    root.nextRow = Varint.get(payload);
    for (int level = 1; level <= (head & 0xf); level++) {
      root.left.levels.add(nextLevel(bytes, payload, ListEnd.LEFT, level));
      root.right.levels.add(nextLevel(bytes, payload, ListEnd.RIGHT, level));
    }
    int leftBytes = (int) Varint.get(payload);
    root.left.elements = new ElementRun(payload.slice(payload.position(), leftBytes));
    payload.position(payload.position() + leftBytes);
    root.right.elements = new ElementRun(payload);
    return root;
  }

  private static ListLevel nextLevel(byte[] bytes, ByteBuffer payload, ListEnd end, int level) {
    int count = (int) Varint.get(payload);
    int from = payload.position();
    int to =
        level == 1
            ? ListPart.skipChunks(bytes, from, count)
            : ListPart.skipBranches(bytes, from, count);
    payload.position(to);
    return new ListLevel(end, bytes, from, to, count);
  }

  /** Makes this root the payload of an entry. */
  void saveIn(KeyEntry entry) {
    int height = height();
    int maxBytes = 1 + 2 * Varint.MAX_BYTES + left.elements.byteCount();
    maxBytes += right.elements.byteCount();
    for (int level = 1; level <= height; level++) {
      maxBytes += level(ListEnd.LEFT, level).maxBytes() + level(ListEnd.RIGHT, level).maxBytes();
    }
    ByteBuffer target = ByteBuffer.allocate(maxBytes);
    target.put((byte) (FORMAT | height));
    Varint.put(target, nextRow);
    for (int level = 1; level <= height; level++) {
      level(ListEnd.LEFT, level).put(target);
      level(ListEnd.RIGHT, level).put(target);
    }
    Varint.put(target, left.elements.byteCount());
    target.put(left.elements.bytes());
    target.put(right.elements.bytes());
    entry.setPayload(target.array(), 0, target.position());
  }

  /** The highest level that has parts, or 0. */
  int height() {
    int height = Math.max(left.levels.size(), right.levels.size());
    while (height > 0
        && level(ListEnd.LEFT, height).count() == 0
        && level(ListEnd.RIGHT, height).count() == 0) {
      height--;
    }
    return height;
  }

  private End at(ListEnd end) {
    return end == ListEnd.LEFT ? left : right;
  }

  ElementRun elements(ListEnd end) {
    return at(end).elements;
  }

  void setElements(ListEnd end, ElementRun changed) {
    at(end).elements = changed;
  }

  /** The parts of a level at an end, from left to right. The caller may change them. */
  List<ListPart> parts(ListEnd end, int level) {
    return level(end, level).parts();
  }

  ListLevel level(ListEnd end, int level) {
    if (level > MAX_LEVELS) {
      throw new IllegalStateException("a list of over " + MAX_LEVELS + " levels");
    }
    List<ListLevel> levels = at(end).levels;
    while (levels.size() < level) {
      levels.add(new ListLevel(end));
    }
    return levels.get(level - 1);
  }

  /** Allocates the number of a new row. */
  long newRow() {
    return nextRow++;
  }
}
