package heartwood.storage.lmdb;

import heartwood.storage.RowBatch;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A copy of a branch or leaf page of LMDB. {@link DataFileCheck} has the layout. Its nodes may be
 * read once {@link #isSound} has held. Confined to one thread.
 */
final class TreePage {
  private static final int LEAF = 0x02;
  private static final int NODE_HEADER_BYTES = 8;

  private final ByteBuffer page;
  private final boolean hasIntegerKeys;

  TreePage(ByteBuffer page, boolean hasIntegerKeys) {
    this.page = page;
    this.hasIntegerKeys = hasIntegerKeys;
  }

  /**
   * Whether this is the page that its parent describes.
   *
   * @param low the lowest key that a search looks for here
   * @param high the lowest key that it looks for in a later page; null if there is none
   */
  boolean isSound(long number, boolean isLeaf, byte[] low, byte @Nullable [] high) {
    return page.getLong(0) == number
        && unsigned(10) == (isLeaf ? LEAF : DataFileCheck.BRANCH)
        && isFilledExactly(isLeaf)
        && areKeysWithin(isLeaf ? 0 : 1, low, high);
  }

  /** LMDB leaves no gaps between the nodes, so a lost or resized node shows. */
  boolean isFilledExactly(boolean isLeaf) {
    int lower = unsigned(12);
    int upper = unsigned(14);
    if (nodeCount() < 1 || lower % 2 != 0 || lower > upper || upper > page.limit()) {
      return false;
    }
    long filled = 0;
    for (int i = 0; i < nodeCount(); i++) {
      int node = node(i);
      if (node < upper || node + NODE_HEADER_BYTES > page.limit()) {
        return false;
      }
      long size = NODE_HEADER_BYTES + keyBytes(i) + (isLeaf ? storedBytes(i) : 0L);
      if ((isLeaf && valueBytes(i) < 0) || node + size > page.limit()) {
        return false;
      }
      filled += size + size % 2;
    }
    return upper + filled == page.limit();
  }

  private boolean areKeysWithin(int first, byte[] low, byte @Nullable [] high) {
    byte[] former = low;
    for (int i = first; i < nodeCount(); i++) {
      if (hasIntegerKeys && keyBytes(i) != Long.BYTES) {
        return false;
      }
      byte[] key = key(i);
      int order = Arrays.compareUnsigned(key, former);
      if (order < 0 || (order == 0 && i > 0)) {
        return false;
      }
      former = key;
    }
    return high == null || Arrays.compareUnsigned(former, high) < 0;
  }

  long number() {
    return page.getLong(0);
  }

  boolean isOverflow() {
    return unsigned(10) == PageCheck.OVERFLOW;
  }

  /** Also true if one bit of a leaf's flags has flipped. */
  boolean mayBeLeaf() {
    return Integer.bitCount(unsigned(10) ^ LEAF) <= 1;
  }

  int nodeCount() {
    return DataFileCheck.nodeCount(page);
  }

  /** An integer key is returned in big endian, so that all keys compare as bytes. */
  byte[] key(int i) {
    int at = node(i) + NODE_HEADER_BYTES;
    if (hasIntegerKeys) {
      return ByteBuffer.allocate(Long.BYTES).putLong(page.getLong(at)).array();
    }
    byte[] key = new byte[keyBytes(i)];
    page.get(at, key);
    return key;
  }

  long child(int i) {
    return DataFileCheck.childOf(page, node(i));
  }

  int flags(int i) {
    return unsigned(node(i) + 4);
  }

  int valueBytes(int i) {
    return page.getInt(node(i));
  }

  /** The value, or the number of its first overflow page. */
  ByteBuffer value(int i) {
    return page.slice(node(i) + NODE_HEADER_BYTES + keyBytes(i), storedBytes(i))
        .order(page.order());
  }

  /**
   * Lists the rows of a leaf that follow a key, up to the first large value. The page may be
   * damaged: the caller must check each row.
   */
  void listRowsAfter(int keyOffset, RowBatch target) {
    int nodes = nodeCount();
    if (unsigned(10) != LEAF || nodes < 1 || unsigned(12) > page.limit()) {
      return;
    }
    int first = 1;
    while (first < nodes && node(first - 1) + NODE_HEADER_BYTES != keyOffset) {
      first++;
    }

    for (int i = first; i < nodes; i++) {
      int key = node(i) + NODE_HEADER_BYTES;
      if (key > page.limit() || flags(i) != 0) {
        break;
      }
      int value = key + keyBytes(i);
      long end = value + Integer.toUnsignedLong(valueBytes(i));
      if (end > page.limit()) {
        break;
      }
      target.add(key, value, (int) end);
    }
  }

  /** Rewrites each reference to another page. */
  void renumberChildren(PageMap pages) {
    for (int i = 0; i < nodeCount(); i++) {
      if (unsigned(10) == DataFileCheck.BRANCH) {
        long child = pages.newNumber(child(i));
        page.putInt(node(i), (int) child).putShort(node(i) + 4, (short) (child >>> 32));
      } else if (flags(i) == DataFileCheck.NODE_IS_OVERFLOW) {
        value(i).putLong(0, pages.newNumber(value(i).getLong(0)));
      } else if (flags(i) == DataFileCheck.NODE_IS_TABLE) {
        renumberRoot(value(i), 0, pages);
      }
    }
  }

  /** Rewrites the root in the record of a table, unless the table is empty. */
  static void renumberRoot(ByteBuffer bytes, int tableOffset, PageMap pages) {
    int at = tableOffset + DataFileCheck.TABLE_BYTES - Long.BYTES;
    if (bytes.getLong(at) != -1) {
      bytes.putLong(at, pages.newNumber(bytes.getLong(at)));
    }
  }

  private int storedBytes(int i) {
    return flags(i) == DataFileCheck.NODE_IS_OVERFLOW ? Long.BYTES : valueBytes(i);
  }

  private int keyBytes(int i) {
    return unsigned(node(i) + 6);
  }

  private int node(int i) {
    return unsigned(DataFileCheck.HEADER_BYTES + Short.BYTES * i);
  }

  private int unsigned(int at) {
    return page.getShort(at) & 0xFFFF;
  }
}
