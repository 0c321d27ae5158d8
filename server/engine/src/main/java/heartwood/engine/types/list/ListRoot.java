package heartwood.engine.types.list;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.collection.ElementRun;
import heartwood.storage.history.Varint;
import java.nio.ByteBuffer;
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

  private final byte[] stored;

  /**
   * Where each level of each end begins in {@link #stored}, by {@link #slot}, and where the last
   * ends. A long list has dozens of parts here, so only the levels that a command uses are decoded.
   */
  private final int[] offsets;

  /** The decoded levels, by {@link #slot}. They replace the stored ones. */
  private final @Nullable ListLevel[] levels = new ListLevel[2 * MAX_LEVELS];

  /** No higher level has parts. */
  private int maxHeight;

  private ElementRun left;
  private ElementRun right;
  private long nextRow;

  /** The root of an empty list. */
  ListRoot() {
    this(new byte[] {FORMAT, 1, 0});
  }

  /**
   * @param stored must not change
   */
  ListRoot(byte[] stored) {
    this.stored = stored;
    ByteBuffer payload = ByteBuffer.wrap(stored);
    int head = payload.get();
    if ((head & 0xf0) != FORMAT) {
      throw new IllegalStateException("format of a list: " + (head >> 4 & 0xf) + " (expected: 1)");
    }
    maxHeight = head & 0xf;
    nextRow = Varint.get(payload);
    offsets = new int[2 * maxHeight + 1];
    offsets[0] = payload.position();
    for (int slot = 0; slot < 2 * maxHeight; slot++) {
      int count = (int) Varint.get(payload);
      offsets[slot + 1] =
          slot < 2
              ? ListPart.skipChunks(stored, payload.position(), count)
              : ListPart.skipBranches(stored, payload.position(), count);
      payload.position(offsets[slot + 1]);
    }
    int middle = (int) Varint.get(payload) + payload.position();
    left = new ElementRun(payload, payload.position(), middle);
    right = new ElementRun(payload, middle, payload.limit());
  }

  private static int slot(ListEnd end, int level) {
    return 2 * (level - 1) + (end == ListEnd.LEFT ? 0 : 1);
  }

  private boolean isStored(int slot) {
    return slot < offsets.length - 1;
  }

  /** Makes this root the payload of an entry. */
  void saveIn(KeyEntry entry) {
    int height = height();
    int maxBytes = 1 + 2 * Varint.MAX_BYTES + left.byteCount() + right.byteCount();
    for (int slot = 0; slot < 2 * height; slot++) {
      maxBytes += isUnchanged(slot) ? offsets[slot + 1] - offsets[slot] : level(slot).maxBytes();
    }
    ByteBuffer target = ByteBuffer.allocate(maxBytes);
    target.put((byte) (FORMAT | height));
    Varint.put(target, nextRow);
    for (int slot = 0; slot < 2 * height; ) {
      int first = slot;
      while (slot < 2 * height && isUnchanged(slot)) {
        slot++;
      }
      if (slot > first) {
        target.put(stored, offsets[first], offsets[slot] - offsets[first]);
      } else {
        level(slot++).put(target);
      }
    }
    Varint.put(target, left.byteCount());
    right.putInto(left.putInto(target));
    entry.setPayload(target.array(), 0, target.position());
  }

  private boolean isUnchanged(int slot) {
    return levels[slot] == null && isStored(slot);
  }

  /** The highest level that has parts, or 0. */
  int height() {
    int height = maxHeight;
    while (height > 0 && !hasParts(ListEnd.LEFT, height) && !hasParts(ListEnd.RIGHT, height)) {
      height--;
    }
    return height;
  }

  boolean hasParts(ListEnd end, int level) {
    int slot = slot(end, level);
    return isUnchanged(slot) ? stored[offsets[slot]] != 0 : level(slot).count() > 0;
  }

  ElementRun elements(ListEnd end) {
    return end == ListEnd.LEFT ? left : right;
  }

  void setElements(ListEnd end, ElementRun changed) {
    if (end == ListEnd.LEFT) {
      left = changed;
    } else {
      right = changed;
    }
  }

  /** The parts of a level at an end, from left to right. The caller may change them. */
  List<ListPart> parts(ListEnd end, int level) {
    return level(end, level).parts();
  }

  ListLevel level(ListEnd end, int level) {
    if (level > MAX_LEVELS) {
      throw new IllegalStateException("a list of over " + MAX_LEVELS + " levels");
    }
    maxHeight = Math.max(maxHeight, level);
    return level(slot(end, level));
  }

  private ListLevel level(int slot) {
    ListLevel level = levels[slot];
    if (level == null) {
      ListEnd end = slot % 2 == 0 ? ListEnd.LEFT : ListEnd.RIGHT;
      if (isStored(slot)) {
        ByteBuffer source = ByteBuffer.wrap(stored).position(offsets[slot]);
        int count = (int) Varint.get(source);
        level = new ListLevel(end, stored, source.position(), offsets[slot + 1], count);
      } else {
        level = new ListLevel(end);
      }
      levels[slot] = level;
    }
    return level;
  }

  /** Allocates the number of a new row. */
  long newRow() {
    return nextRow++;
  }
}
