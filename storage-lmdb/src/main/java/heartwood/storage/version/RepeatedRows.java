package heartwood.storage.version;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Caches the small rows of a table that are read repeatedly, and the absence of such rows. No
 * overlay has these rows, because they seldom change. A lookup here waits for memory twice, and one
 * in the table about ten times.
 *
 * <p>A row is cached at its second read, so few keys that are read once cost a copy. The row is
 * copied, because a mapped page may be evicted and come back damaged. A full cache is emptied.
 * Confined to one thread.
 *
 * <p>The cache takes up to 32 MB.
 */
final class RepeatedRows implements HashIndex.KeyCheck {
  // A piece of the slabs:  key's length(2)  row's length(2), or ABSENT  key ...  row ...
  private static final int HEADER_BYTES = 4;
  private static final short ABSENT = -1;
  private static final VarHandle SHORT =
      MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.LITTLE_ENDIAN);

  private static final int MAX_ROW_BYTES = 2048;
  private static final long MIN_BYTES = 2 << 20;
  private static final long MAX_BYTES = 32 << 20;
  private static final int FIRST_ROWS = 256;
  private static final int SEEN_BITS = 1 << 20;

  /**
   * Each miss counts as this many bytes, plus its row's size, towards {@link #isRepeated}'s limit.
   */
  private static final int BYTES_PER_MISS = 256;

  private final Function<byte[], @Nullable ByteBuffer> table;

  /** A bit for the hash of each recent miss. At most an eighth of them are set. */
  private final BitSet seen = new BitSet(SEEN_BITS);

  private int seenCount;
  private long maxBytes = MIN_BYTES;

  /** Never reused, because callers may still hold their buffers. */
  private Slabs slabs = new Slabs();

  /** Maps a key to its address in the slabs, in place of a row number. */
  private HashIndex index = new HashIndex(FIRST_ROWS);

  private boolean isEmpty = true;

  /**
   * @param table returns a row, or null if it is absent
   */
  RepeatedRows(Function<byte[], @Nullable ByteBuffer> table) {
    this.table = table;
  }

  /** Says how much memory the overlays leave unused. */
  void limit(long unusedBytes) {
    maxBytes = Math.max(MIN_BYTES, Math.min(MAX_BYTES, unusedBytes));
    maybeEmpty();
  }

  @Nullable ByteBuffer get(byte[] key, long keyHash) {
    int address = index.find(key, keyHash, this);
    if (address != 0) {
      int length = (short) SHORT.get(slabs.slab(address), Slabs.offset(address) + Short.BYTES);
      return length == ABSENT ? null : slabs.view(address, HEADER_BYTES + key.length, length);
    }
    ByteBuffer row = table.apply(key);
    int rowBytes = row == null ? 0 : row.remaining();
    if (rowBytes <= MAX_ROW_BYTES && isRepeated(keyHash, rowBytes)) {
      maybeEmpty();
      index.add(keyHash, copy(key, row, rowBytes));
      isEmpty = false;
    }
    return row;
  }

  @Override
  public boolean hasKey(int address, byte[] key) {
    byte[] slab = slabs.slab(address);
    int from = Slabs.offset(address) + HEADER_BYTES;
    int length = (short) SHORT.get(slab, Slabs.offset(address));
    return Arrays.equals(slab, from, from + length, key, 0, key.length);
  }

  /**
   * Notes a read, and returns whether the key was read recently. It forgets all reads once their
   * rows would have filled the cache.
   */
  private boolean isRepeated(long keyHash, int rowBytes) {
    int bit = (int) keyHash & (SEEN_BITS - 1);
    if (seen.get(bit)) {
      return true;
    }
    seenCount += 1 + rowBytes / BYTES_PER_MISS;
    if (seenCount > maxBytes / BYTES_PER_MISS) {
      forgetReads();
    }
    seen.set(bit);
    return false;
  }

  private int copy(byte[] key, @Nullable ByteBuffer row, int rowBytes) {
    int address = slabs.allocate(HEADER_BYTES + key.length + rowBytes);
    byte[] slab = slabs.slab(address);
    int offset = Slabs.offset(address);
    SHORT.set(slab, offset, (short) key.length);
    SHORT.set(slab, offset + Short.BYTES, row == null ? ABSENT : (short) rowBytes);
    System.arraycopy(key, 0, slab, offset + HEADER_BYTES, key.length);
    if (row != null) {
      row.get(row.position(), slab, offset + HEADER_BYTES + key.length, rowBytes);
    }
    return address;
  }

  private void maybeEmpty() {
    if (slabs.bytes() + index.bytes() > maxBytes) {
      clear();
    }
  }

  /** Must be called whenever a row that callers ask for may have changed in the table. */
  void clear() {
    if (!isEmpty) {
      slabs = new Slabs();
      index = new HashIndex(FIRST_ROWS);
      isEmpty = true;
      forgetReads();
    }
  }

  private void forgetReads() {
    seen.clear();
    seenCount = 0;
  }
}
