package heartwood.storage.version;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Keeps row numbers in the order of their keys: a tree of two levels in arrays, insert only. It
 * knows which rows are tombstones, and skips a run of them in O(log n). Not thread-safe by itself.
 * With {@link #stableSequence} and {@link #isUnchanged}, threads other than the writer can read
 * without a lock.
 */
final class OrderedIndex {
  /*
   * A leaf is a sorted block of at most 64 rows. The directory lists the leaves in key order. The
   * first 16 bytes of each row's key are stored beside the row number. So a search touches only a
   * few neighbouring cache lines. The nodes of lists and sorted sets differ only in their 17th and
   * 18th bytes, so the row number shares a word with four more bytes of the key. A search reads a
   * whole key only if all 20 are equal.
   *
   *   directory   order:  leaf 4   leaf 0   leaf 7 ...     firsts: first 16 bytes of each leaf
   *                          │        │
   *   leaf 4      rows:   [17 3 99 ...] + 4 bytes each     prefixes: 16 bytes of each row
   *
   * Why not a skip list: there, a search in 300,000 rows costs twenty dependent cache misses; here,
   * three or four. Why not three levels: the overlay is bounded. 64 MiB make some ten thousand
   * leaves, and moving the tail of the directory at a split costs a microsecond, once in 32
   * inserts. That cost grows with the overlay, so a node does not let one grow beyond 512 MiB.
   *
   * Each leaf has a bit for each row whose newest version is live, and the revision of its last
   * deletion. The bits hold for readers of that revision or a later one. An older reader must look
   * at every row of the leaf. LiveLeaves finds the next leaf that has a row to look at.
   *
   * Other threads read optimistically (a sequence lock). The writer makes the sequence odd, moves
   * rows, and makes it even again. A reader that finds the sequence odd or changed tries again. In
   * the meantime such a reader may see wrong values, but the damage is bounded: indexes come from
   * arrays that only grow, loops halve their range, and an exception is caught and leads to another
   * try.
   */
  static final int LEAF_ROWS = 64;

  /** No place: before the first row or after the last. */
  static final long NOWHERE = -1;

  private static final long HIGH_HALF = -1L << 32;

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle SEQUENCE;

  static {
    try {
      SEQUENCE = MethodHandles.lookup().findVarHandle(OrderedIndex.class, "sequence", long.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  /** Compares whole keys. Called only if the first 20 bytes are equal. */
  interface KeyOrder {
    int compare(byte[] key, int row);
  }

  private final KeyOrder keyOrder;

  /** Odd while rows are moved. Invariant: grows by two with each change. */
  private long sequence;

  /** Leaf ids in key order, of which the first {@code leafCount} are valid. */
  private int[] order = new int[16];

  /** The first 16 bytes of each leaf's first key: two words for each place of the directory. */
  private long[] firsts = new long[32];

  private int leafCount = 1;

  /** Rows in each leaf, by leaf id. */
  private int[] counts = new int[16];

  /**
   * {@code LEAF_ROWS} places for each leaf, by leaf id. The low half of a word is the row number,
   * and the high half has the four bytes of the key that follow its prefix.
   */
  private long[] rows = new long[16 * LEAF_ROWS];

  /** The first 16 bytes of each key: two words for each place of {@code rows}. */
  private long[] prefixes = new long[32 * LEAF_ROWS];

  /** By leaf id: bit n is set if the newest version of the row in slot n is live. */
  private long[] liveSlots = new long[16];

  /** By leaf id: the last revision that deleted a live row of the leaf, or 0. */
  private long[] deletedAt = new long[16];

  private final LiveLeaves liveLeaves = new LiveLeaves();

  OrderedIndex(KeyOrder keyOrder) {
    this.keyOrder = keyOrder;
  }

  /** Waits until no rows are being moved, and returns the sequence, which is then even. */
  long stableSequence() {
    for (; ; ) {
      long now = (long) SEQUENCE.getAcquire(this);
      if ((now & 1) == 0) {
        return now;
      }
      Thread.onSpinWait();
    }
  }

  /** Whether everything read since {@link #stableSequence} returned this value is valid. */
  boolean isUnchanged(long since) {
    VarHandle.loadLoadFence();
    return (long) SEQUENCE.getOpaque(this) == since;
  }

  /** Adds a row. Its key must not be in the index yet. Writer only. */
  void insert(byte[] key, int row, boolean isLive) {
    long high = word(key, 0);
    long low = word(key, 8);
    long place = find(key, high, low);
    beginChange();
    int at = directoryPlace(place);
    int slot = slot(place);
    if (counts[order[at]] == LEAF_ROWS) {
      boolean atEnd = at == leafCount - 1 && slot == LEAF_ROWS;
      split(at, atEnd ? LEAF_ROWS : LEAF_ROWS / 2);
      if (atEnd || slot > LEAF_ROWS / 2) {
        slot -= counts[order[at]];
        at++;
      }
    }
    int leaf = order[at];
    int start = leaf * LEAF_ROWS;
    int tail = counts[leaf] - slot;
    System.arraycopy(rows, start + slot, rows, start + slot + 1, tail);
    System.arraycopy(prefixes, 2 * (start + slot), prefixes, 2 * (start + slot + 1), 2 * tail);
    rows[start + slot] = (word(key, 16) & HIGH_HALF) | row;
    prefixes[2 * (start + slot)] = high;
    prefixes[2 * (start + slot) + 1] = low;
    counts[leaf]++;
    if (slot == 0) {
      firsts[2 * at] = high;
      firsts[2 * at + 1] = low;
    }
    long live = liveSlots[leaf];
    long moved = live & (-1L << slot);
    setLiveSlots(at, (live ^ moved) | moved << 1 | (isLive ? 1L << slot : 0));
    endChange();
  }

  /** Notes that a revision deleted the row of a key, or wrote it after a deletion. Writer only. */
  void setLive(byte[] key, boolean isLive, long revision) {
    long place = find(key, word(key, 0), word(key, 8));
    int at = directoryPlace(place);
    int leaf = order[at];
    long bit = 1L << slot(place);
    beginChange();
    if (!isLive) {
      deletedAt[leaf] = revision;
    }
    setLiveSlots(at, isLive ? liveSlots[leaf] | bit : liveSlots[leaf] & ~bit);
    endChange();
  }

  private void setLiveSlots(int at, long live) {
    int leaf = order[at];
    boolean wasLive = liveSlots[leaf] != 0;
    liveSlots[leaf] = live;
    if (live == 0 || !wasLive) {
      liveLeaves.set(at, live != 0 ? Long.MAX_VALUE : deletedAt[leaf] - 1);
    }
  }

  private void beginChange() {
    SEQUENCE.setOpaque(this, sequence + 1);
    VarHandle.storeStoreFence();
  }

  private void endChange() {
    SEQUENCE.setRelease(this, sequence + 1);
  }

  /** Splits a leaf: all rows after the first {@code keep} move to a new leaf that follows it. */
  private void split(int at, int keep) {
    growIfFull();
    int leaf = order[at];
    int added = leafCount;
    int moved = LEAF_ROWS - keep;
    int from = leaf * LEAF_ROWS + keep;
    int to = added * LEAF_ROWS;
    System.arraycopy(rows, from, rows, to, moved);
    System.arraycopy(prefixes, 2 * from, prefixes, 2 * to, 2 * moved);
    counts[leaf] = keep;
    counts[added] = moved;
    System.arraycopy(order, at + 1, order, at + 2, leafCount - at - 1);
    System.arraycopy(firsts, 2 * (at + 1), firsts, 2 * (at + 2), 2 * (leafCount - at - 1));
    order[at + 1] = added;
    firsts[2 * (at + 1)] = prefixes[2 * to];
    firsts[2 * (at + 1) + 1] = prefixes[2 * to + 1];
    leafCount++;
    long live = liveSlots[leaf];
    long movedLive = moved == 0 ? 0 : live >>> keep;
    liveSlots[added] = live;
    deletedAt[added] = deletedAt[leaf];
    liveLeaves.split(at);
    setLiveSlots(at, live ^ movedLive << keep);
    setLiveSlots(at + 1, movedLive);
  }

  private void growIfFull() {
    if (leafCount == order.length) {
      int size = ArrayGrowth.lengthFor(leafCount);
      order = Arrays.copyOf(order, size);
      firsts = Arrays.copyOf(firsts, 2 * size);
      counts = Arrays.copyOf(counts, size);
      liveSlots = Arrays.copyOf(liveSlots, size);
      deletedAt = Arrays.copyOf(deletedAt, size);
      rows = Arrays.copyOf(rows, size * LEAF_ROWS);
      prefixes = Arrays.copyOf(prefixes, 2 * size * LEAF_ROWS);
    }
  }

  /**
   * The place of the first row whose key is at least the given one; may be just after a leaf's last
   * row.
   */
  private long find(byte[] key, long high, long low) {
    int below = 0; // The last leaf whose first key is at most the key, or the first leaf.
    int above = leafCount;
    while (above - below > 1) {
      int middle = (below + above) >>> 1;
      int order = compare(high, low, firsts, middle);
      if (order == 0) {
        order = compareRest(key, rows[this.order[middle] * LEAF_ROWS]);
      }
      if (order >= 0) {
        below = middle;
      } else {
        above = middle;
      }
    }
    int leaf = order[below];
    int start = leaf * LEAF_ROWS;
    int from = 0;
    int to = Math.min(counts[leaf], LEAF_ROWS);
    while (from < to) {
      int middle = (from + to) >>> 1;
      int order = compare(high, low, prefixes, start + middle);
      if (order == 0) {
        order = compareRest(key, rows[start + middle]);
      }
      if (order > 0) {
        from = middle + 1;
      } else {
        to = middle;
      }
    }
    return place(below, from);
  }

  private static int compare(long high, long low, long[] words, int at) {
    int order = Long.compareUnsigned(high, words[2 * at]);
    return order != 0 ? order : Long.compareUnsigned(low, words[2 * at + 1]);
  }

  /** Compares a key with a word of {@link #rows} that has the same prefix. */
  private int compareRest(byte[] key, long row) {
    int order = Long.compareUnsigned(word(key, 16) & HIGH_HALF, row & HIGH_HALF);
    return order != 0 ? order : keyOrder.compare(key, (int) row);
  }

  /** The place of the first row whose key is at least the given one, or {@link #NOWHERE}. */
  long ceiling(byte[] key) {
    long place = find(key, word(key, 0), word(key, 8));
    return slot(place) < countAt(directoryPlace(place))
        ? place
        : firstOf(directoryPlace(place) + 1);
  }

  /** The place of the last row whose key is less than the given one, or {@link #NOWHERE}. */
  long below(byte[] key) {
    return before(find(key, word(key, 0), word(key, 8)));
  }

  /** The place of the last row whose key is at most the given one, or {@link #NOWHERE}. */
  long floor(byte[] key) {
    long place = find(key, word(key, 0), word(key, 8));
    return hasKey(place, key) ? place : before(place);
  }

  private boolean hasKey(long place, byte[] key) {
    return slot(place) < countAt(directoryPlace(place)) && keyOrder.compare(key, row(place)) == 0;
  }

  /**
   * The nearest place after or before the given one whose row may be live at a revision, or whose
   * key is at or beyond a limit; {@link #NOWHERE} if there is none.
   *
   * @param limit a key beyond that of the given place; null: no limit
   */
  long skipTombstones(long place, byte @Nullable [] limit, long revision, boolean isForward) {
    long live = nextLive(place, revision, isForward);
    if (limit == null || live == (isForward ? after(place) : before(place))) {
      return live;
    }
    if (live != NOWHERE) {
      int limitOrder = keyOrder.compare(limit, row(live));
      if (isForward ? limitOrder >= 0 : limitOrder <= 0) {
        return live;
      }
    }
    return isForward ? ceiling(limit) : floor(limit);
  }

  /** A bit for each live row that follows a place in its leaf, and is before a key or null. */
  long liveSlotsAfter(long place, byte @Nullable [] limit) {
    int at = directoryPlace(place);
    long slots = liveSlots[order[at]] & (-2L << slot(place));
    if (limit == null || keyOrder.compare(limit, row(place(at, countAt(at) - 1))) > 0) {
      return slots;
    }
    return slots & ((1L << slot(ceiling(limit))) - 1);
  }

  /** The place of the last of these slots, in the leaf of a place. That place if there is none. */
  static long lastOf(long slots, long place) {
    return slots == 0
        ? place
        : place(directoryPlace(place), LEAF_ROWS - 1 - Long.numberOfLeadingZeros(slots));
  }

  private long nextLive(long place, long revision, boolean isForward) {
    int at = directoryPlace(place);
    long beyond = isForward ? -2L << slot(place) : (1L << slot(place)) - 1;
    long slots = slotsToRead(at, revision) & beyond;
    if (slots == 0) {
      at = liveLeaves.next(at, revision, isForward);
      if (at == LiveLeaves.NO_LEAF) {
        return NOWHERE;
      }
      slots = slotsToRead(at, revision);
    }
    return place(
        at,
        isForward
            ? Long.numberOfTrailingZeros(slots)
            : LEAF_ROWS - 1 - Long.numberOfLeadingZeros(slots));
  }

  /** A bit for each row of a leaf that may be live at a revision. */
  private long slotsToRead(int at, long revision) {
    int leaf = order[at];
    return deletedAt[leaf] <= revision ? liveSlots[leaf] : -1L >>> (LEAF_ROWS - counts[leaf]);
  }

  long first() {
    return firstOf(0);
  }

  long last() {
    return counts[0] == 0 ? NOWHERE : before(place(leafCount, 0));
  }

  long after(long place) {
    int at = directoryPlace(place);
    int slot = slot(place) + 1;
    return slot < countAt(at) ? place(at, slot) : firstOf(at + 1);
  }

  long before(long place) {
    int at = directoryPlace(place);
    int slot = slot(place);
    if (slot > 0) {
      return place(at, slot - 1);
    }
    return at == 0 ? NOWHERE : place(at - 1, countAt(at - 1) - 1);
  }

  int row(long place) {
    return (int) rows[order[directoryPlace(place)] * LEAF_ROWS + slot(place)];
  }

  private long firstOf(int at) {
    return at < leafCount && countAt(at) > 0 ? place(at, 0) : NOWHERE;
  }

  private int countAt(int at) {
    return counts[order[at]];
  }

  private static long place(int directoryPlace, int slot) {
    return (long) directoryPlace << 32 | slot;
  }

  private static int directoryPlace(long place) {
    return (int) (place >>> 32);
  }

  private static int slot(long place) {
    return (int) place;
  }

  /** Removes all rows. No thread may be reading. */
  void clear() {
    Arrays.fill(counts, 0, leafCount, 0);
    order[0] = 0;
    firsts[0] = 0;
    firsts[1] = 0;
    leafCount = 1;
    liveSlots[0] = 0;
    deletedAt[0] = 0;
    liveLeaves.clear();
  }

  /** The approximate number of rows that fit. */
  int capacity() {
    return rows.length;
  }

  long bytes() {
    return 4L * (order.length + counts.length)
        + 8L * (rows.length + firsts.length + prefixes.length + liveSlots.length + deletedAt.length)
        + liveLeaves.bytes();
  }

  /**
   * Eight bytes of a key as an unsigned number with the same order. Short keys are padded with
   * zeros.
   */
  private static long word(byte[] key, int offset) {
    if (offset + 8 <= key.length) {
      return (long) LONG.get(key, offset);
    }
    long word = 0;
    for (int i = offset; i < offset + 8; i++) {
      word = word << 8 | (i < key.length ? key[i] & 0xff : 0);
    }
    return word;
  }
}
