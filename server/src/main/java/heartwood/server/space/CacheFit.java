package heartwood.server.space;

import heartwood.engine.cache.CacheStatus;
import heartwood.server.space.CacheCeilings.Use;

/**
 * The cache's limits under the {@link CacheCeilings} of max-data-bytes and of the disk, and what
 * the next decision must remember of them. Immutable.
 *
 * @param isEmptying whether the cache must give up even its half of the space
 * @param wantsCheckpoint whether the cache is near its limit, and has changed much since the last
 *     checkpoint measured its pages
 * @param boost multiplies the next reduction of the limit. It doubles while an excess remains,
 *     because small values free their pages late
 * @param checkpointIndex the last entry of the checkpoint that was measured
 * @param hadReserve whether enough was free outside the state's file at that measurement
 */
record CacheFit(
    CacheLimits limits,
    boolean isEmptying,
    boolean wantsCheckpoint,
    int boost,
    long checkpointIndex,
    boolean hadReserve) {
  static final CacheFit NONE = new CacheFit(CacheLimits.NONE, false, false, 1, 0, true);

  /** Near the limit, a change by 1/64 of the allowed space is worth a checkpoint. */
  private static final int STEP_SHARE = 64;

  /** Keys that replace evicted ones change the pages in use by at most 1/16 of their size. */
  private static final int CHURN_SHARE = 16;

  private static final int MAX_BOOST = 64;

  /**
   * Decides for a new measurement.
   *
   * @param cutBytes the bytes that dropping history is about to free
   * @param yieldingBytes the history for which the quota refuses no write. A disk must hold its
   *     pages until they are free
   */
  CacheFit next(Measurement now, long cutBytes, long yieldingBytes) {
    Measurement.Cache cache = now.cache();
    if (cache == null) {
      return NONE;
    }
    CacheStatus status = cache.status();
    StateSpace disk = now.disk();
    long historyBytes = now.historyBytes() + now.freedBytes();
    Use use =
        new Use(now.pageBytes(), historyBytes, cache.storedBytes(), now.freedBytes() + cutBytes);
    CacheCeilings ofQuota = CacheCeilings.ofQuota(now.quotaBytes());
    CacheCeilings ofDisk = CacheCeilings.ofDisk(disk, now.draftBytes());
    boolean isOver = ofQuota.isEmptying(use) || ofDisk.isEmptying(use);
    int newBoost = boost;
    if (cache.checkpointIndex() != checkpointIndex) {
      boolean hasStepped = status.space().bytes() >= use.cacheBytes();
      newBoost = isOver ? Math.min(MAX_BOOST, hasStepped ? 2 * boost : boost) : 1;
    }

    // If too little is free outside the state's file, writes are refused however small the state
    // is. So the cache only stops growing. A limit that followed its size would sink with each
    // eviction.
    long diskBytes = limits.diskBytes();
    if (disk.hasReserve()) {
      diskBytes = ofDisk.limitBytes(use, newBoost);
    } else if (hadReserve) {
      diskBytes = Math.min(diskBytes, Math.max(1, status.bytes()));
    }
    long quotaBytes = ofQuota.limitBytes(use, newBoost);
    long limitBytes = Math.min(quotaBytes, diskBytes);
    boolean isOfDisk = ofDisk.refusalBytes() < ofQuota.refusalBytes() + yieldingBytes;
    CacheCeilings tighter = isOfDisk ? ofDisk : ofQuota;
    Use counted = isOfDisk ? use : use.withoutHistory(yieldingBytes);
    // Nothing is evicted during an import, so a refusal would never end.
    long refusedAboveBytes =
        cache.isImporting() ? Long.MAX_VALUE : tighter.refusedAboveBytes(counted, limitBytes);

    long pendingBytes = now.history().pendingBytes();
    long changedBytes =
        Math.abs(status.bytes() - use.cacheBytes())
            + pendingBytes
            + cache.deletedBytes() / CHURN_SHARE;
    // The cache is near its limit at 7/8 of it, or halfway there from its size at the checkpoint.
    boolean isNear =
        status.bytes() + pendingBytes
            >= Math.min(limitBytes - limitBytes / 8, (use.cacheBytes() + limitBytes) / 2);
    boolean isStale = changedBytes > (isOver ? 0 : tighter.sharedBytes() / STEP_SHARE);
    return new CacheFit(
        new CacheLimits(quotaBytes, diskBytes, refusedAboveBytes, isOfDisk),
        isOver && status.evictableBytes() > 0,
        isNear && isStale && disk.hasReserve(),
        newBoost,
        cache.checkpointIndex(),
        disk.hasReserve());
  }
}
