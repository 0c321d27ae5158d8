package heartwood.server.replication.apply;

import heartwood.server.history.DiskLimit;
import heartwood.server.keyspace.GarbageSize;
import heartwood.server.report.HistorySpace;
import heartwood.server.version.Feature;
import heartwood.storage.version.HistorySize;
import heartwood.storage.version.VersionedStore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Measures how much history fits on this node's disk, and into max-data-bytes. Confined to the
 * apply thread.
 */
final class HistoryFit {
  /*
   * The state may grow to a ceiling, which is usually the disk's target. Below the ceiling, the node
   * offers the present span plus the spare bytes, so the limit is logged before writes reach it.
   * Above the ceiling, it asks for a cut, and waits until that cut has reached the disk.
   *
   * If another program takes space, the target falls, but the ceiling stops at the state's size. A
   * cut would not shrink the file, and the space may come back. From there the ceiling sinks only
   * with new writes, or to end a lasting refusal of writes.
   *
   * History does not grow into the space of a drop-in's dumps, and is not cut for them either. If it has
   * taken that space already, it only does not grow back after it has shrunk.
   * Only an operator's request cuts it to where a copy of the state fits.
   *
   * The quota is a second ceiling, with a margin of its own. No other program takes its space, so
   * a cut for it waits for nothing. It does not apply while the current data alone exceeds it,
   * because no cut would then end the refusal of writes.
   */

  /** How long writes are refused before history makes up for space that others have taken. */
  private static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(2);

  /** An excess below this part of the margin only stops the growth of history. */
  private static final int TOLERANCE = 4;

  /** This part of the margin stays for feeds and undos, unless writes are refused. */
  private static final int LEAST_SPAN = 8;

  /** A written byte can take this many on disk, because pages may be half empty. */
  private static final int EXPANSION = 2;

  private static final int MAX_BOOST = 64;

  /** A cut that ends a refusal restores no larger margin, because its cause may pass. */
  private static final long MAX_RESTORED_BYTES = 256 << 20;

  private final VersionedStore store;
  private final Sweeper sweeper;
  private final LongSupplier evictableBytes;

  /** An earlier release may have filled the disk, so the first measurement makes space at once. */
  private boolean isUpgrading;

  private long ceilingBytes = Long.MAX_VALUE;
  private long seenWrittenBytes = Long.MAX_VALUE;
  private long seenLimitBytes = Long.MAX_VALUE;

  /**
   * The span at which history has stopped growing. The horizon passes whole entries, so a limit
   * that followed the present span would lose a large old entry for each small new one.
   */
  private long peakSpanBytes;

  /** When the ceiling last left enough of the margin free. */
  private long roomyNanos;

  /** The horizon after the last cut, and the index at which it was swept; -1 until then. */
  private long cutHorizon;

  private long sweptIndex = -1;

  /** The oldest writes may free little, so each further cut for one excess is twice as deep. */
  private int boost = 1;

  private boolean wantsCut;
  private boolean wasPinned;
  private HistorySpace status = HistorySpace.UNKNOWN;
  private DiskLimiter.Share share = DiskLimiter.Share.NONE;

  HistoryFit(VersionedStore store, Sweeper sweeper, LongSupplier evictableBytes) {
    this.store = store;
    this.sweeper = sweeper;
    this.evictableBytes = evictableBytes;
    isUpgrading = !Feature.DISK_LIMIT.isIn(store.rules());
    cutHorizon = store.horizon();
  }

  /** See {@link DiskLimiter#measure}. */
  HistorySpace.Offer measure(
      StateSpace space, long durableIndex, boolean hasRefused, boolean isOverQuota, long nowNanos) {
    roomyNanos = ceilingBytes == Long.MAX_VALUE ? nowNanos : roomyNanos;
    HistorySize size = store.historySize();
    long historyBytes = size.storedBytes() + GarbageSize.bytes(store.read());
    long usedBytes = space.tableBytes() + size.storedBytes();
    long liveBytes = Math.max(0, usedBytes - historyBytes);
    long expectedBytes = usedBytes + EXPANSION * size.pendingBytes();
    long writtenBytes = store.past().writtenBytes(store.applied().revision());
    long spanBytes = sweeper.retention().keptBytes();
    DiskLimit limit = DiskLimit.read(store.read());
    long limitBytes = limit.spanBytes();
    // An export can leave the cache out, and the cache may take the export's space.
    long cacheBytes = Math.min(liveBytes, evictableBytes.getAsLong());
    long roomyBytes =
        space.targetBytes() - Math.max(0, space.dumpBytes(liveBytes - cacheBytes) - cacheBytes);
    long quotaBytes = sweeper.retention().quotaBytes();
    quotaBytes = liveBytes < quotaBytes ? quotaBytes : Long.MAX_VALUE;
    long quotaCeilingBytes = StateSpace.targetOfQuota(quotaBytes);
    long quotaMarginBytes = quotaBytes - quotaCeilingBytes;
    long capacityBytes = Math.max(0, roomyBytes - liveBytes);
    status =
        sweeper.retention().status(historyBytes, capacityBytes, quotaCeilingBytes < roomyBytes);
    share = new DiskLimiter.Share(historyBytes, status.reclaimableBytes());
    if (usedBytes > space.maxBytes() - space.marginBytes() / 2) {
      // History has not given way to another program, or on a learner, so it must hide no warning.
      status = status.withNothingReclaimable();
    }

    long sunkBytes = ceilingBytes - Math.max(0, writtenBytes - seenWrittenBytes) / 2;
    ceilingBytes = Math.min(ceilingBytes, Math.max(space.targetBytes(), sunkBytes));
    seenWrittenBytes = writtenBytes;
    ceilingBytes = Math.max(roomyBytes, Math.min(ceilingBytes, expectedBytes));
    boolean canMakeSpace = space.hasReserve() && liveBytes < space.maxBytes();
    boolean isUrgent =
        maybeMakeSpace(space, canMakeSpace, hasRefused, nowNanos)
            || (isOverQuota && quotaBytes < Long.MAX_VALUE);
    followLimit(limitBytes);

    long missingBytes = space.missingBytes();
    boolean isForCopy = missingBytes != StateSpace.NO_COPY && missingBytes <= share.freeableBytes();
    long allowedBytes = Math.min(ceilingBytes, quotaCeilingBytes);
    if (!isUrgent && !isForCopy) {
      // While the cache has more than half of what lasting data leaves, it gives way first.
      allowedBytes += Math.max(0, (cacheBytes - historyBytes - (allowedBytes - usedBytes)) / 2);
    } else if (isForCopy) { // A quarter of what would fit is for the writes until the copy begins.
      allowedBytes =
          Math.min(allowedBytes, usedBytes - missingBytes - (historyBytes - missingBytes) / 4);
      isUrgent = true;
    }
    long excessBytes = usedBytes - allowedBytes;
    long leastBytes = Math.min(space.marginBytes(), quotaMarginBytes) / LEAST_SPAN;
    boolean mayCut = historyBytes > 0 && !limit.isForbidden() && !wasPinned;
    boolean hasSpare = expectedBytes < allowedBytes;
    peakSpanBytes = Math.min(limitBytes, hasSpare ? spanBytes : Math.max(peakSpanBytes, spanBytes));
    long offered = peakSpanBytes;
    long marginBytes =
        ceilingBytes > space.targetBytes() ? restoredMargin(space) : space.marginBytes();
    // With the tolerated excess, the data stays below the alert at 90 % of the quota.
    marginBytes = Math.min(marginBytes, quotaMarginBytes / 2);
    if (excessBytes <= marginBytes / TOLERANCE && !(isForCopy && missingBytes > 0)) {
      boost = 1;
      wantsCut = false;
      offered = Math.max(offered, spanBytes + allowedBytes - expectedBytes);
    } else if (mayCut && (isUrgent || offered > leastBytes) && isCutDone(durableIndex)) {
      wantsCut = true;
      offered = (long) (spanBytes * (1 - (double) boost * excessBytes / historyBytes));
    }
    if (quotaCeilingBytes < roomyBytes && usedBytes <= ceilingBytes && !isForCopy) {
      // A cut for the quota alone ends well before a pin, which is then in the older half.
      offered = Math.max(offered, sweeper.retention().bytesSinceUsersPin() / 2 * 3);
    }
    return new HistorySpace.Offer(Math.max(offered, isUrgent ? 1 : leastBytes), writtenBytes);
  }

  /**
   * Lowers the ceiling to where writes are accepted. Returns whether refused ones wait for that.
   */
  private boolean maybeMakeSpace(
      StateSpace space, boolean canMakeSpace, boolean hasRefused, long nowNanos) {
    long roomyBytes = space.maxBytes() - restoredMargin(space) / 2;
    boolean isRoomy = ceilingBytes <= roomyBytes + restoredMargin(space) / TOLERANCE;
    roomyNanos = isRoomy ? nowNanos : roomyNanos;
    boolean isDue = hasRefused && (isRoomy || nowNanos - roomyNanos >= PATIENCE_NANOS);
    boolean isUpgraded = isUpgrading && Feature.DISK_LIMIT.isIn(store.rules());
    isUpgrading &= !isUpgraded;
    if (canMakeSpace && (isDue || isUpgraded)) {
      ceilingBytes = Math.min(ceilingBytes, roomyBytes);
    }
    return canMakeSpace && isDue;
  }

  private static long restoredMargin(StateSpace space) {
    return Math.min(MAX_RESTORED_BYTES, space.marginBytes());
  }

  private void followLimit(long limitBytes) {
    // The end of a pin is a cut too.
    boolean isPinned = status.limitedBy().equals(HistorySpace.PIN) && sweeper.retention().isHeld();
    if (limitBytes < seenLimitBytes || wasPinned) {
      cutHorizon = store.horizon();
      sweptIndex = -1;
      boost = wantsCut ? Math.min(MAX_BOOST, 2 * boost) : boost;
      wantsCut = false;
    }
    seenLimitBytes = limitBytes;
    wasPinned = isPinned;
  }

  /** Until the last cut is swept and checkpointed, the state's size would call for it again. */
  private boolean isCutDone(long durableIndex) {
    if (sweptIndex < 0 && sweeper.hasSwept(cutHorizon)) {
      sweptIndex = store.applied().index();
      store.requestCheckpoint();
    }
    return sweptIndex >= 0 && durableIndex >= sweptIndex;
  }

  DiskLimiter.Share share() {
    return share;
  }

  /** The result of the last measurement. */
  HistorySpace status() {
    return status;
  }
}
