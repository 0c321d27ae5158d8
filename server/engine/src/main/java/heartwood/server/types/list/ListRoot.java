package heartwood.server.types.list;

import heartwood.server.keyspace.KeyLayout;
import heartwood.server.keyspace.Varint;
import heartwood.server.keyspace.collection.ElementRun;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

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
    final List<Level> levels = new ArrayList<>();
  }

  /**
   * The parts of one level at one end. A long list has dozens of parts in its root, and a push or a
   * pop seldom needs more than one level. So the others stay encoded.
   */
  private static final class Level {
    private final byte[] payload;
    private final int from;
    private final int to;
    private final int storedCount;
    private @Nullable List<ListPart> decoded;

    /** A level without parts. */
    Level() {
      this(new byte[0], 0, 0);
    }

    Level(byte[] payload, int from, int count) {
      this.payload = payload;
      this.from = from;
      this.to = ListPart.skipAll(payload, from, count);
      this.storedCount = count;
    }

    int count() {
      return decoded == null ? storedCount : decoded.size();
    }

    List<ListPart> parts() {
      if (decoded == null) {
        decoded = ListPart.getAll(ByteBuffer.wrap(payload, from, to - from), storedCount);
      }
      return decoded;
    }

    int maxBytes() {
      return Varint.MAX_BYTES + (decoded == null ? to - from : count() * ListPart.MAX_BYTES);
    }

    void put(ByteBuffer target) {
      Varint.put(target, count());
      if (decoded == null) {
        target.put(payload, from, to - from);
      } else {
        ListPart.putAll(target, decoded);
      }
    }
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
      for (ListEnd end : ListEnd.values()) {
        int count = (int) Varint.get(payload);
        Level parts = new Level(bytes, payload.position(), count);
        root.at(end).levels.add(parts);
        payload.position(parts.to);
      }
    }
    int leftBytes = (int) Varint.get(payload);
    root.left.elements = new ElementRun(payload.slice(payload.position(), leftBytes));
    payload.position(payload.position() + leftBytes);
    root.right.elements = new ElementRun(payload);
    return root;
  }

  byte[] encode() {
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
    return Arrays.copyOf(target.array(), target.position());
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

  private Level level(ListEnd end, int level) {
    if (level > MAX_LEVELS) {
      throw new IllegalStateException("a list of over " + MAX_LEVELS + " levels");
    }
    List<Level> levels = at(end).levels;
    while (levels.size() < level) {
      levels.add(new Level());
    }
    return levels.get(level - 1);
  }

  /** Allocates the number of a new row. */
  long newRow() {
    return nextRow++;
  }
}
