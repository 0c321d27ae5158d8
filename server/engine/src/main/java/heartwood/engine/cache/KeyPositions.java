package heartwood.engine.cache;

import heartwood.engine.keyspace.KeyLayout;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Remembers where the evictable keys of a database are stored, so that a search need not walk over
 * the other keys. Changes take effect with {@link #keep}. Confined to the apply thread.
 *
 * <pre>
 *   a position   the key's hash slot 14 bits │ the first 49 bits of its hash │ 1
 * </pre>
 */
final class KeyPositions {
  /*
   * A hash table with linear probing, in which 0 is a free slot. Two keys can have the same
   * position, which is then stored twice.
   */

  private static final int MIN_SLOTS = 16;
  private static final int HASH_SLOT_BITS = 14;
  private static final int HASH_SLOT_SHIFT = Long.SIZE - HASH_SLOT_BITS;

  /** The bits of a key's hash that its position lacks. */
  private static final long LOST_BITS = (1L << (HASH_SLOT_BITS + 1)) - 1;

  private long[] slots = new long[MIN_SLOTS];
  private int count;

  /** The slot at which the next call of {@link #next} continues. */
  private int hand;

  /** The changes of the present revision, in their order. A removal has the last bit cleared. */
  private long[] pending = new long[MIN_SLOTS];

  private int pendingCount;

  int count() {
    return count;
  }

  /** Adds a key, or with a sign of -1 removes it. */
  void add(byte[] metadataKey, int sign) {
    if (pendingCount == pending.length) {
      pending = Arrays.copyOf(pending, 2 * pendingCount);
    }
    long hashSlot = ByteBuffer.wrap(metadataKey).getShort(1 + Integer.BYTES);
    long position = hashSlot << HASH_SLOT_SHIFT | KeyLayout.hashOf(metadataKey) >>> HASH_SLOT_BITS;
    pending[pendingCount++] = sign > 0 ? position | 1 : position & ~1L;
  }

  void keep() {
    for (int i = 0; i < pendingCount; i++) {
      if ((pending[i] & 1) == 0) {
        remove(pending[i] | 1);
      } else {
        insert(pending[i]);
        count++;
      }
      if (count > slots.length / 4 * 3) {
        resize(2 * slots.length);
      } else if (count < slots.length / 8 && slots.length > MIN_SLOTS) {
        resize(slots.length / 2);
      }
    }
    discard();
  }

  void discard() {
    pendingCount = 0;
    if (pending.length > CacheSize.PAGE_ROWS) {
      pending = new long[MIN_SLOTS];
    }
  }

  private void insert(long position) {
    int at = homeOf(position);
    while (slots[at] != 0) {
      at = after(at);
    }
    slots[at] = position;
  }

  /**
   * Deletes by backward shifting: later positions move into the gap, so that no probe ends there
   * too early.
   */
  private void remove(long position) {
    int gap = homeOf(position);
    for (; slots[gap] != position; gap = after(gap)) {
      if (slots[gap] == 0) {
        return; // It is missing. The tally will notice that the counts differ.
      }
    }
    int mask = slots.length - 1;
    for (int at = after(gap); slots[at] != 0; at = after(at)) {
      if (((at - homeOf(slots[at])) & mask) >= ((at - gap) & mask)) {
        slots[gap] = slots[at];
        gap = at;
      }
    }
    slots[gap] = 0;
    count--;
  }

  private void resize(int length) {
    long[] old = slots;
    slots = new long[length];
    hand &= length - 1;
    for (long each : old) {
      if (each != 0) {
        insert(each);
      }
    }
  }

  private int homeOf(long position) {
    return (int) (position >>> 1) & (slots.length - 1);
  }

  private int after(int slot) {
    return (slot + 1) & (slots.length - 1);
  }

  /** Up to {@code maxCount} positions, sorted. Successive calls cycle through all of them. */
  long[] next(long maxCount) {
    long[] positions = new long[(int) Math.min(maxCount, count)];
    for (int found = 0; found < positions.length; hand = after(hand)) {
      if (slots[hand] != 0) {
        positions[found++] = slots[hand];
      }
    }
    Arrays.sort(positions); // Adjacent keys may share a page of the store.
    return positions;
  }

  /** The first raw key that a key with this position can have. */
  static byte[] startOf(int namespace, long position) {
    return rawKey(namespace, position, 0);
  }

  /** The first raw key after the keys with this position. */
  static byte[] endOf(int namespace, long position) {
    return KeyLayout.after(rawKey(namespace, position, LOST_BITS));
  }

  private static byte[] rawKey(int namespace, long position, long lostBits) {
    long hash = (position << HASH_SLOT_BITS & ~LOST_BITS) | lostBits;
    return KeyLayout.directoryPosition(namespace, (int) (position >>> HASH_SLOT_SHIFT), hash);
  }
}
