package heartwood.server.space;

import heartwood.engine.cache.SpaceLimit;

/**
 * How large the cache may be under one cap on the state: a disk, or max-data-bytes (the quota).
 * Immutable.
 *
 * <pre>
 *   pages in use ──────────┬─────────────┬───────────┬───────────┬──────────►
 *                        shared       history      hard       refusal      all writes
 *                        ceiling      is cut      ceiling     of cache     are refused
 *                                                             writes
 * </pre>
 *
 * The cache gives way to history at the shared ceiling, but only while it is the larger of the two.
 * Then history gives way to it. If history cannot, or is too slow, the cache gives way again at the
 * hard ceiling, as far as it must.
 *
 * <p>The cache's size is counted from its rows, but the caps apply to the store's pages. Partly
 * filled pages make the ratio anything from one to three. So each limit is only a step from the
 * last checkpoint, and the next checkpoint corrects it. Voters gossip what their disks allow, and
 * the leader evicts down to the least.
 */
record CacheCeilings(long sharedBytes, long hardBytes, long refusalBytes) {
  /** An upper estimate of the bytes in pages that each counted byte of the cache takes. */
  private static final double MAX_EXPANSION = 3;

  /** The shared ceiling lies 1/16 below the size at which history is cut. */
  private static final int GAP_SHARE = 16;

  /**
   * The size of the state at one checkpoint.
   *
   * @param usedBytes all pages in use
   * @param historyBytes the part of them that history takes
   * @param cacheBytes the size of the cache, as counted from its rows
   * @param freedBytes the part of history that is freed, or about to be
   */
  record Use(long usedBytes, long historyBytes, long cacheBytes, long freedBytes) {
    Use withoutHistory(long bytes) {
      return new Use(usedBytes - bytes, historyBytes - bytes, cacheBytes, 0);
    }

    /**
     * The bytes in pages for each counted byte of the cache, from 1 to 3. Keys outside the cache
     * make this too high, which is the safe side.
     */
    double expansion() {
      return Math.max(1, Math.min(MAX_EXPANSION, (usedBytes - historyBytes + 1.0) / cacheBytes));
    }
  }

  static CacheCeilings ofQuota(long quotaBytes) {
    return between(StateSpace.targetOfQuota(quotaBytes), quotaBytes);
  }

  /**
   * The ceilings for a disk. Exports cause no eviction, so the space that history leaves for them
   * is ignored.
   *
   * @param draftBytes the size of an unfinished export, which counts as free space
   */
  static CacheCeilings ofDisk(StateSpace space, long draftBytes) {
    return between(space.targetBytes() + draftBytes, space.maxBytes() + draftBytes);
  }

  private static CacheCeilings between(long targetBytes, long maxBytes) {
    long marginBytes = maxBytes - targetBytes;
    return new CacheCeilings(
        targetBytes - Math.abs(targetBytes) / GAP_SHARE,
        targetBytes + marginBytes / 4,
        targetBytes + marginBytes / 2);
  }

  /**
   * The size above which keys are evicted; at least 1. No key is evicted for pages that are about
   * to be freed, but the cache grows into them only once they are free.
   *
   * @param boost above the hard ceiling, the cache shrinks by twice the excess times this factor
   */
  long limitBytes(Use use, int boost) {
    long keptBytes = Math.min(use.cacheBytes, sizeFor(use.withoutHistory(use.freedBytes), boost));
    return Math.max(keptBytes, sizeFor(use, boost));
  }

  /**
   * Whether the state is above the hard ceiling, so that the cache must give up even its half of
   * the space.
   */
  boolean isEmptying(Use use) {
    return use.usedBytes - use.freedBytes > hardBytes;
  }

  private long sizeFor(Use use, int boost) {
    long spareBytes = sharedBytes - use.usedBytes;
    // The counted size understates the cache's pages, so the cache keeps at least half.
    long halfBytes = (use.cacheBytes + use.historyBytes + spareBytes) / 2;
    long limitBytes = Math.max(sizeAt(sharedBytes, use, 1), halfBytes);
    return Math.max(1, Math.min(limitBytes, sizeAt(hardBytes, use, 2 * boost)));
  }

  /**
   * The size of the cache above which writes to it are refused, so that other writes are not; -1 if
   * all are. If eviction is far behind its limit, that begins at the hard ceiling. For a cache that
   * is still small, it assumes full pages, because a guess must not refuse a write that fits.
   */
  long refusedAboveBytes(Use use, long limitBytes) {
    long spareBytes = refusalBytes - use.usedBytes;
    if (spareBytes < 0) {
      return -1; // Even keys that only replace evicted ones can split pages.
    } else if (use.cacheBytes < spareBytes) {
      return Math.max(limitBytes, use.cacheBytes + spareBytes);
    }
    long laggingBytes = Math.max(sizeAt(hardBytes, use, 1), SpaceLimit.farAbove(limitBytes));
    return Math.max(limitBytes, Math.min(laggingBytes, sizeAt(refusalBytes, use, 1)));
  }

  private static long sizeAt(long ceilingBytes, Use use, int boost) {
    long spareBytes = ceilingBytes - use.usedBytes;
    return use.cacheBytes + (long) (spareBytes / use.expansion() * (spareBytes < 0 ? boost : 1));
  }
}
