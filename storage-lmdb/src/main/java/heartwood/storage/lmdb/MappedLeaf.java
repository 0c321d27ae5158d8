package heartwood.storage.lmdb;

import com.kenai.jffi.MemoryIO;
import heartwood.storage.KeySpan;
import heartwood.storage.StorageException;
import heartwood.storage.Tables;

/**
 * Reads single keys of a leaf page where it is mapped. {@link DataFileCheck} has the layout. The
 * page may be damaged, so each offset is checked. Valid as long as its read transaction.
 */
record MappedLeaf(long address, int pageBytes) {
  private static final MemoryIO MEMORY = MemoryIO.getInstance();
  private static final int POINTERS_END_OFFSET = 12;
  private static final int NODE_HEADER_BYTES = 8;

  int rowCount() {
    return (unsigned(POINTERS_END_OFFSET) - DataFileCheck.HEADER_BYTES) / Short.BYTES;
  }

  /** The position of the row whose key has this address. */
  int rowAt(long keyAddress) {
    for (int row = 0, count = rowCount(); row < count; row++) {
      if (keyAddress(row) == keyAddress) {
        return row;
      }
    }
    throw damaged();
  }

  /** The last row of a range whose key is before a limit, or else the first row. */
  int lastBefore(KeySpan limit, int first, int last) {
    int low = first;
    int high = last;
    for (int row = high; low < high; row = (low + high + 1) >>> 1) {
      if (new KeySpan(key(row)).compareWith(limit) < 0) {
        low = row;
      } else {
        high = row - 1;
      }
    }
    return low;
  }

  long keyAddress(int row) {
    return address + keyOffset(row);
  }

  byte[] key(int row) {
    int offset = keyOffset(row);
    int length = unsigned(offset - Short.BYTES);
    if (length < 1 || length > Tables.MAX_KEY_BYTES || offset + length > pageBytes) {
      throw damaged();
    }
    byte[] key = new byte[length];
    MEMORY.getByteArray(address + offset, key, 0, length);
    return key;
  }

  private int keyOffset(int row) {
    return unsigned(DataFileCheck.HEADER_BYTES + Short.BYTES * row) + NODE_HEADER_BYTES;
  }

  private int unsigned(int offset) {
    if (offset + Short.BYTES > pageBytes) {
      throw damaged();
    }
    return MEMORY.getShort(address + offset) & 0xFFFF;
  }

  static StorageException.Corrupt damaged() {
    return new StorageException.Corrupt("a leaf page is damaged");
  }
}
