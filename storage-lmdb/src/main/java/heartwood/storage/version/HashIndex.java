package heartwood.storage.version;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Arrays;

/**
 * Maps key hashes to row numbers: open addressing, insert only. A slot holds half of the hash
 * beside the row number, so a lookup of an absent key seldom reads a row.
 *
 * <pre>
 *   slot   63 ............... 32 31 ....... 0
 *          upper half of the hash row            0: free; the upper half also chooses the slot
 * </pre>
 *
 * <p>One thread writes. Readers on any thread need no lock: a slot is published in one write, and a
 * larger table is published only when it is filled. A reader that still uses the old table misses
 * only rows that are newer than its view.
 */
final class HashIndex {
  private static final VarHandle SLOT = MethodHandles.arrayElementVarHandle(long[].class);
  private static final long UPPER_HALF = 0xffffffff00000000L;

  private long[] slots;
  private int size;

  /** Checks whether a row with a matching hash has the key. */
  interface KeyCheck {
    boolean hasKey(int row, byte[] key);
  }

  /**
   * @param expectedRows at least 1
   */
  HashIndex(int expectedRows) {
    slots = new long[Integer.highestOneBit(expectedRows) * 4];
  }

  /** The row of a key, or 0. */
  int find(byte[] key, long hash, KeyCheck check) {
    long[] table = slots;
    int mask = table.length - 1;
    for (int i = (int) (hash >>> 32) & mask; ; i = (i + 1) & mask) {
      long slot = (long) SLOT.getAcquire(table, i);
      if (slot == 0) {
        return 0;
      }
      if (((slot ^ hash) & UPPER_HALF) == 0 && check.hasKey((int) slot, key)) {
        return (int) slot;
      }
    }
  }

  /** Adds a row. Its key must not be in the index yet. */
  void add(long hash, int row) {
    if (++size * 2 > slots.length) {
      long[] grown = new long[slots.length * 2];
      for (long slot : slots) {
        if (slot != 0) {
          insert(grown, slot);
        }
      }
      VarHandle.releaseFence();
      slots = grown;
    }
    insert(slots, (hash & UPPER_HALF) | row);
  }

  private static void insert(long[] table, long slot) {
    int mask = table.length - 1;
    int i = (int) (slot >>> 32) & mask;
    while (table[i] != 0) {
      i = (i + 1) & mask;
    }
    SLOT.setRelease(table, i, slot);
  }

  /** Removes all rows. No thread may be reading. */
  void clear() {
    Arrays.fill(slots, 0);
    size = 0;
  }

  long bytes() {
    return 8L * slots.length;
  }
}
