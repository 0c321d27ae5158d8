package heartwood.storage.lmdb;

import com.kenai.jffi.MemoryIO;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;
import org.lmdbjava.Txn;

/**
 * Finds the address of the leaf page that holds a key, without reading that page. LMDB has no such
 * function, so this class descends the branch pages itself. {@link DataFileCheck} has their layout.
 *
 * <p>It reads only pages that LMDB's own lookup of the key would read, and refuses the same page
 * numbers. Each page is read through a buffer of its size, which checks all offsets. The result is
 * good only as a hint. Valid until its transaction is renewed or closed, and confined to its
 * thread.
 */
final class LeafFinder {
  /** What {@link #leafOf} returns when a page is damaged. */
  static final long UNKNOWN = 0;

  private static final int DEPTH_OFFSET = 6;
  private static final int FLAGS_OFFSET = 10;
  private static final int KEY_SIZE_OFFSET = 6;
  private static final int KEY_OFFSET = 8;

  private final long mapAddress;
  private final int pageBytes;
  private final long lastPage;
  private final long root;
  private final int depth;

  LeafFinder(long mapAddress, int pageBytes, long lastPage, long root, int depth) {
    this.mapAddress = mapAddress;
    this.pageBytes = pageBytes;
    this.lastPage = lastPage;
    this.root = root;
    this.depth = depth;
  }

  /**
   * Returns null if the table is empty, or its pages cannot be found.
   *
   * @param txn a read transaction, whose pages are all in the map
   */
  static @Nullable LeafFinder of(
      LmdbEnvironment file, Txn<ByteBuffer> txn, LmdbTables.LmdbTable table, int systemPageBytes) {
    int pageBytes = file.env().stat().pageSize;
    if (pageBytes > systemPageBytes) {
      return null; // The file comes from another system, and its pages may not be aligned here.
    }
    ByteBuffer name =
        new KeyBuffer().of(ByteBuffer.wrap(table.name().getBytes(StandardCharsets.UTF_8)));
    // The unnamed table has a record for each other table.
    ByteBuffer record = file.catalog().get(txn, name);
    if (record == null || record.remaining() != DataFileCheck.TABLE_BYTES) {
      return null;
    }
    // LMDB does not report the address of its map, but each page begins with its own number. A
    // damaged number would lead outside the map, so two pages must agree.
    long mapAddress = mapAddress(record, pageBytes);
    try (Cursor<ByteBuffer> rows = table.dbi().openCursor(txn)) {
      if (!rows.first() || mapAddress(rows.key(), pageBytes) != mapAddress) {
        return null;
      }
    }
    ByteBuffer fields = record.slice().order(ByteOrder.nativeOrder());
    return new LeafFinder(
        mapAddress,
        pageBytes,
        file.env().info().lastPageNumber,
        fields.getLong(DataFileCheck.TABLE_BYTES - Long.BYTES),
        fields.getShort(DEPTH_OFFSET));
  }

  /** The address of the file's first page, or {@link #UNKNOWN}. It is good only for hints. */
  static long mapAddress(LmdbEnvironment file, Txn<ByteBuffer> txn, int systemPageBytes) {
    int pageBytes = file.env().stat().pageSize;
    try (Cursor<ByteBuffer> names = file.catalog().openCursor(txn)) {
      return pageBytes <= systemPageBytes && names.first()
          ? mapAddress(names.key(), pageBytes)
          : UNKNOWN;
    }
  }

  private static long mapAddress(ByteBuffer inPage, int pageBytes) {
    long page = ReadAhead.addressOf(inPage) & -pageBytes;
    return page - pageAt(page, pageBytes).getLong(0) * pageBytes;
  }

  /** The address of the leaf where a key is or would be, or {@link #UNKNOWN}. */
  long leafOf(byte[] key) {
    long number = root;
    for (int level = 1; number >= 0 && number <= lastPage; level++) {
      long address = mapAddress + number * pageBytes;
      if (level >= depth) {
        return address;
      }
      number = childFor(key, pageAt(address, pageBytes));
    }
    return UNKNOWN;
  }

  /** The last child whose key is not greater. The first child has no key. -1 if damaged. */
  private static long childFor(byte[] key, ByteBuffer page) {
    if ((page.getShort(FLAGS_OFFSET) & DataFileCheck.BRANCH) == 0) {
      return -1;
    }
    try {
      int low = 0;
      int high = DataFileCheck.nodeCount(page) - 1;
      while (low < high) {
        int middle = (low + high + 1) >>> 1;
        if (compareKey(page, nodeAt(page, middle), key) <= 0) {
          low = middle;
        } else {
          high = middle - 1;
        }
      }
      return DataFileCheck.childOf(page, nodeAt(page, low));
    } catch (IndexOutOfBoundsException e) {
      return -1; // The lookup itself will meet the damage.
    }
  }

  private static int nodeAt(ByteBuffer page, int position) {
    return page.getShort(DataFileCheck.HEADER_BYTES + Short.BYTES * position) & 0xFFFF;
  }

  private static int compareKey(ByteBuffer page, int node, byte[] key) {
    int length = page.getShort(node + KEY_SIZE_OFFSET) & 0xFFFF;
    for (int i = 0; i < Math.min(length, key.length); i++) {
      int order = Byte.compareUnsigned(page.get(node + KEY_OFFSET + i), key[i]);
      if (order != 0) {
        return order;
      }
    }
    return length - key.length;
  }

  private static ByteBuffer pageAt(long address, int pageBytes) {
    return MemoryIO.getInstance()
        .newDirectByteBuffer(address, pageBytes)
        .order(ByteOrder.nativeOrder());
  }
}
