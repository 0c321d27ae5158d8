package heartwood.engine.cache;

import java.util.Arrays;

/**
 * Approximates each cache key's frequency and recency of use, in four bytes a slot, so that
 * eviction can combine LFU and LRU. It ranks keys by their <i>coldness</i>, {@code (idle + 1) /
 * count^1.5}. Here {@code idle} is the number of ticks since the key's last use, and {@code count}
 * the number of ticks in which it was used, up to 15. A tick is this table's unit of time.
 *
 * <p>Any thread may call {@link #touch}: a race loses a use or a tick. The rest is confined to the
 * apply thread.
 *
 * <pre>
 *   a slot   fingerprint 12 bits │ count 4 │ tick of the last use 16
 * </pre>
 */
final class UseTable {
  /*
   * This is a set-associative cache of fingerprints. A key's hash chooses a bucket of 8 slots, and
   * a new key replaces the coldest slot there. Caffeine's policy would need every key on the heap,
   * and a cache may exceed the memory.
   *
   * A tick passes whenever 1/64 of the cache has been inserted. That goes by the cache's size and
   * not by its limit, which may be unset or far larger. While little is inserted, a tick passes
   * with a number of uses instead. A count rises at most once a tick, so a burst of reads is one
   * use. A slot outlives its key, so a key that is evicted and written again keeps its count.
   *
   * The table errs in three ways. The figures assume uniform hashes:
   *
   * 1. A key takes another key's slot for its own if their 12-bit fingerprints are equal. A lookup
   * compares at most 8 of them, so the chance is below 8 / 4096, or 0.2 %.
   *
   * 2. A full bucket forgets a key, which then counts as used once, at its last write. The keys of
   * a bucket follow a Poisson distribution. So of the keys that were ever used, 0.015 % have no
   * slot if there are four slots for each, 0.8 % with two, and 14 % with one. The table takes at
   * most 1/24 of the heap, which is 8 million slots in a heap of 1 GB.
   *
   * 3. The 16 bits of a tick wrap after 65,536 ticks, or 1,024 turnovers of the cache. A slot that
   * was idle for so long looks new for a while.
   */

  private static final int TICKS_PER_TURNOVER = 64;
  private static final int BUCKET_SLOTS = 8;
  private static final int MAX_COUNT = 15;
  private static final int TICK_MASK = 0xffff;
  private static final int FINGERPRINT_MASK = 0xfff;

  /**
   * With a limit, the table has a slot for about this many bytes of it: four for each of the
   * smallest keys.
   */
  private static final int CACHE_BYTES_PER_SLOT = 32;

  /** Without a limit, the table has about this many slots for each key. */
  private static final int SLOTS_PER_KEY = 8;

  private static final int MIN_SLOTS = 1024;
  private static final long MAX_SLOTS =
      Long.highestOneBit(Math.min(1 << 30, Runtime.getRuntime().maxMemory() / 24 / Integer.BYTES));

  /** A tick also passes when the uses in it exceed half the number of keys. */
  private static final int USES_SHARE = 2;

  private static final int MIN_USES_PER_TICK = 256;

  /** {@code 1 / count^1.5}, indexed by the count. */
  private static final double[] WEIGHTS = new double[MAX_COUNT + 1];

  static {
    Arrays.setAll(WEIGHTS, count -> Math.pow(count, -1.5));
  }

  /** Invariant: the length is a power of two. */
  private final int[] slots;

  /** A ring buffer of the revisions at which the last 256 ticks began. */
  private final long[] tickRevisions;

  private volatile int tick;
  private long insertedBytes;
  private int usesInTick;
  private int maxUsesInTick = MIN_USES_PER_TICK;

  UseTable(long revision) {
    slots = new int[MIN_SLOTS];
    tickRevisions = new long[4 * TICKS_PER_TURNOVER];
    Arrays.fill(tickRevisions, revision);
  }

  /**
   * Copies a table into a larger one. A slot lacks the hash bits that choose among the new buckets,
   * so each of those gets a copy of the old bucket.
   */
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
    long wanted = maxBytes == 0 ? keys * SLOTS_PER_KEY : maxBytes / CACHE_BYTES_PER_SLOT;
    long length = Math.min(MAX_SLOTS, Long.highestOneBit(wanted + wanted / 2));
    UseTable table = length > slots.length ? new UseTable(this, (int) length / slots.length) : this;
    table.maxUsesInTick = (int) Math.min(1 << 30, Math.max(MIN_USES_PER_TICK, keys / USES_SHARE));
    return table;
  }

  /**
   * Advances the ticks for an insertion.
   *
   * @param cacheBytes the size of the cache, including these bytes
   */
  void onInserted(long bytes, long cacheBytes, long revision) {
    long tickBytes = cacheBytes / TICKS_PER_TURNOVER + 1;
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
   * A key's rank for eviction: the higher, the sooner it should go.
   *
   * @param writtenRevision the key's last write, which counts as its only use if it has no slot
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
    // A key that is older than the remembered ticks may be as old as the table.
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
