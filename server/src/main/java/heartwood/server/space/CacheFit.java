package heartwood.server.space;

import heartwood.engine.cache.CacheStatus;
import heartwood.server.space.CacheCeilings.Use;

/**
 * How the cache fits below the {@link CacheCeilings} of the quota and of the disk. Immutable.
 *
 * @param isEmptying whether the cache must give up even its half of the space
 * @param wantsCheckpoint whether the cache is near its limit, and the pages are out of date
 * @param boost small values free their pages late, so each further step for one excess is twice as
 *     deep
 * @param checkpointIndex that of the last measurement
 * @param hadReserve whether the disk had its reserve then
 */
record CacheFit(
    CacheLimits limits,
    boolean isEmptying,
    boolean wantsCheckpoint,
    int boost,
    long checkpointIndex,
    boolean hadReserve) {
  static final CacheFit NONE = new CacheFit(CacheLimits.NONE, false, false, 1, 0, true);

  /** Near the limit, a change by this part of the space is worth a checkpoint. */
  private static final int STEP_SHARE = 64;

  /** Keys that replace evicted ones change the pages in use by at most this part of their size. */
  private static final int CHURN_SHARE = 16;

  private static final int MAX_BOOST = 64;

  /**
   * @param cutBytes what history is about to free
   */
  CacheFit next(Measurement now, long cutBytes) {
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

    // Without its reserve, the disk refuses writes however small the state is. So the cache only
    // stops growing. A limit that followed its size would sink with each eviction.
    long diskBytes = limits.diskBytes();
    if (disk.hasReserve()) {
      diskBytes = ofDisk.limitBytes(use, newBoost);
    } else if (hadReserve) {
      diskBytes = Math.min(diskBytes, Math.max(1, status.bytes()));
    }
    long quotaBytes = ofQuota.limitBytes(use, newBoost);
    long limitBytes = Math.min(quotaBytes, diskBytes);
    boolean isOfDisk = ofDisk.refusalBytes() < ofQuota.refusalBytes();
    CacheCeilings tighter = isOfDisk ? ofDisk : ofQuota;
    // Nothing is evicted during an import, so a refusal would not pass.
    long refusedAboveBytes =
        cache.isImporting() ? Long.MAX_VALUE : tighter.refusedAboveBytes(use, limitBytes);

    long pendingBytes = now.history().pendingBytes();
    long changedBytes =
        Math.abs(status.bytes() - use.cacheBytes())
            + pendingBytes
            + cache.deletedBytes() / CHURN_SHARE;
    // The writes since the checkpoint have used half of what the limit has allowed.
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
