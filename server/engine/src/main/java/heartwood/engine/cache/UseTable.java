package heartwood.engine.cache;

import java.util.Arrays;

/**
 * Remembers how often and how recently keys were used, in a bounded amount of memory. Any thread
 * may call {@link #touch}: a race loses a use or a tick. The rest is confined to the apply thread.
 *
 * <pre>
 *   a slot   fingerprint 12 bits │ count 4 │ tick of the last use 16
 * </pre>
 */
final class UseTable {
  /*
   * Time is measured in ticks, and a tick passes whenever 1/64 of the cache has been inserted.
   * That goes by the cache's size and not by its limit, which may be unset or far larger. While
   * little is inserted, a tick passes with a number of uses instead. A count rises at most once a
   * tick, so a burst of reads is one use. A slot outlives its key, so a key that is evicted and
   * written again keeps its count. A new key takes the coldest slot of its bucket. The 16 bits wrap
   * after 1,024 turnovers, which makes a stale slot look new for a while.
   *
   * Caffeine's policy would need every key on the heap, and a cache may exceed the memory.
   */

  private static final int TICKS_A_TURNOVER = 64;
  private static final int BUCKET_SLOTS = 8;
  private static final int MAX_COUNT = 15;
  private static final int TICK_MASK = 0xffff;
  private static final int FINGERPRINT_MASK = 0xfff;

  /** About four slots for each of the smallest keys. */
  private static final int CACHE_BYTES_A_SLOT = 32;

  /** Without a limit, the table follows the number of keys. */
  private static final int SLOTS_A_KEY = 8;

  private static final int MIN_SLOTS = 1024;
  private static final long MAX_SLOTS =
      Long.highestOneBit(Math.min(1 << 30, Runtime.getRuntime().maxMemory() / 24 / Integer.BYTES));

  /** A tick passes at the latest when there was a use for each of this part of the keys. */
  private static final int USES_SHARE = 2;

  private static final int MIN_USES_A_TICK = 256;

  /** By count: 1 / count^1.5. */
  private static final double[] WEIGHTS = new double[MAX_COUNT + 1];

  static {
    Arrays.setAll(WEIGHTS, count -> Math.pow(count, -1.5));
  }

  /** Invariant: their number is a power of two. */
  private final int[] slots;

  /** The revisions at which the last ticks began. */
  private final long[] tickRevisions;

  private volatile int tick;
  private long insertedBytes;
  private int usesInTick;
  private int maxUsesInTick = MIN_USES_A_TICK;

  UseTable(long revision) {
    slots = new int[MIN_SLOTS];
    tickRevisions = new long[4 * TICKS_A_TURNOVER];
    Arrays.fill(tickRevisions, revision);
  }

  /** A slot lacks the bits of its hash that choose among the new buckets, so each gets a copy. */
  private UseTable(UseTable smaller, int factor) {
    slots = new int[smaller.slots.length * factor];
    for (int at = 0; at < slots.length; at += BUCKET_SLOTS) {
      int from = at / BUCKET_SLOTS / factor * BUCKET_SLOTS;
      System.arraycopy(smaller.slots, from, slots, at, BUCKET_SLOTS);
    }
    tickRevisions = smaller.tickRevisions.clone();
    tick = smaller.tick;
    insertedBytes = smaller.insertedBytes;
  }

  /**
   * This table, or a larger one that knows the same uses.
   *
   * @param maxBytes the limit of the cache, or 0
   */
  UseTable fitFor(long keys, long maxBytes) {
    long wanted = maxBytes == 0 ? keys * SLOTS_A_KEY : maxBytes / CACHE_BYTES_A_SLOT;
    long length = Math.min(MAX_SLOTS, Long.highestOneBit(wanted + wanted / 2));
    UseTable table = length > slots.length ? new UseTable(this, (int) length / slots.length) : this;
    table.maxUsesInTick = (int) Math.min(1 << 30, Math.max(MIN_USES_A_TICK, keys / USES_SHARE));
    return table;
  }

  /** Lets time pass by the growth of a cache that has so many bytes with it. */
  void onInserted(long bytes, long cacheBytes, long revision) {
    long tickBytes = cacheBytes / TICKS_A_TURNOVER + 1;
    insertedBytes = Math.min(insertedBytes + bytes, cacheBytes);
    for (; insertedBytes >= tickBytes; insertedBytes -= tickBytes) {
      beginTick(revision);
    }
  }

  private void beginTick(long revision) {
    int next = tick + 1;
    tickRevisions[Math.floorMod(next, tickRevisions.length)] = revision;
    usesInTick = 0;
    tick = next;
  }

  void touch(long hash) {
    if (++usesInTick > maxUsesInTick) {
      beginTick(tickRevisions[Math.floorMod(tick, tickRevisions.length)]);
    }
    int now = tick & TICK_MASK;
    int position = find(hash);
    int count = 1;
    if (position < 0) {
      position = coldestIn(bucketOf(hash));
    } else if ((slots[position] & TICK_MASK) == now) {
      return;
    } else {
      count = Math.min(MAX_COUNT, countOf(slots[position]) + 1);
    }
    slots[position] = fingerprintOf(hash) << 20 | count << 16 | now;
  }

  /**
   * The higher, the sooner a key should be evicted.
   *
   * @param writtenRevision stands for the last use of a key that has no slot
   */
  double coldness(long hash, long writtenRevision) {
    int position = find(hash);
    return position < 0 ? ticksSince(writtenRevision) + 1 : coldnessOf(slots[position]);
  }

  private int ticksSince(long revision) {
    int low = 0;
    for (int high = tickRevisions.length; low < high; ) {
      int middle = (low + high) / 2;
      if (tickRevisions[Math.floorMod(tick - middle, tickRevisions.length)] <= revision) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    // A key that is older than these ticks may be as old as the table.
    return low < tickRevisions.length ? low : Math.max(low, Math.min(TICK_MASK, tick));
  }

  private int find(long hash) {
    int bucket = bucketOf(hash);
    for (int i = bucket; i < bucket + BUCKET_SLOTS; i++) {
      if (slots[i] >>> 20 == fingerprintOf(hash) && slots[i] != 0) {
        return i;
      }
    }
    return -1;
  }

  private int coldestIn(int bucket) {
    int coldest = bucket;
    for (int i = bucket + 1; i < bucket + BUCKET_SLOTS; i++) {
      if (coldnessOf(slots[i]) > coldnessOf(slots[coldest])) {
        coldest = i;
      }
    }
    return coldest;
  }

  /** An empty slot has the count 0, so it is infinitely cold. */
  private double coldnessOf(int slot) {
    return (((tick - slot) & TICK_MASK) + 1) * WEIGHTS[countOf(slot)];
  }

  private int bucketOf(long hash) {
    return (int) (((hash >>> Integer.SIZE) * (slots.length / BUCKET_SLOTS)) >>> Integer.SIZE)
        * BUCKET_SLOTS;
  }

  private static int fingerprintOf(long hash) {
    return (int) hash & FINGERPRINT_MASK;
  }

  private static int countOf(int slot) {
    return slot >>> 16 & MAX_COUNT;
  }
}
