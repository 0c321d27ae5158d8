package heartwood.server.space;

import static heartwood.server.space.SpaceStatus.DISK;
import static heartwood.server.space.SpaceStatus.MAX_BYTES;
import static heartwood.server.space.SpaceStatus.PIN;
import static heartwood.server.space.SpaceStatus.QUOTA;
import static heartwood.server.space.SpaceStatus.RETENTION;

import heartwood.server.space.Measurement.Keeping;
import heartwood.server.space.SpaceStatus.Shortage;
import heartwood.server.space.SpaceStatus.Step;

/**
 * Explains a decision about space to the operator, as a {@link SpaceStatus}. It decides nothing.
 */
final class SpaceReport {
  private SpaceReport() {}

  /**
   * The size that the state was allowed when history last filled its space, or 0. A cut can free
   * much more than was needed, and the report must still blame the space for the short history.
   * That ends when the allowed size has grown by a quarter.
   */
  static long filledBytes(Measurement now, HistoryFit history, long lastBytes) {
    long bytes =
        Math.min(DiskCeiling.roomyBytes(now), StateSpace.targetOfQuota(HistoryFit.quotaBytes(now)));
    if (now.keeping().isSizeSet()) {
      return 0;
    } else if (history.isFull()) {
      return Math.max(1, bytes);
    }
    return now.keeping().isShort() && bytes <= lastBytes + lastBytes / 4 ? lastBytes : 0;
  }

  static SpaceStatus of(
      Measurement now, HistoryFit history, CacheFit cache, boolean isOverQuota, boolean wasFull) {
    StateSpace disk = now.disk();
    long roomyBytes = DiskCeiling.roomyBytes(now);
    long capacityBytes = Math.max(0, roomyBytes - now.liveBytes());
    boolean isOfDisk = roomyBytes <= StateSpace.targetOfQuota(HistoryFit.quotaBytes(now));
    String ofSpace = isOfDisk ? DISK : QUOTA;
    String limitedBy = limitedBy(now, history, ofSpace);
    boolean wasCut = wasFull && now.keeping().isShort() && limitedBy.equals(RETENTION);
    // History did not shrink, as when another program took the space or on a learner. It then must
    // not count as reclaimable, or that would hide a warning.
    boolean isStuck = now.usedBytes() > disk.maxBytes() - disk.marginBytes() / 2;
    return new SpaceStatus(
        wasCut ? ofSpace : limitedBy,
        capacityBytes,
        isStuck ? 0 : HistoryFit.freeableBytes(now),
        heldBy(now, capacityBytes),
        now.historyBytes() + now.freedBytes(),
        keptInQuotaBy(now),
        now.keeping().holds(),
        shortage(now, cache, limitedBy, isOverQuota));
  }

  private static String limitedBy(Measurement now, HistoryFit history, String ofSpace) {
    Keeping keeping = now.keeping();
    long spanBytes = now.history().spanBytes();
    long settingBytes = keeping.settingBytes();
    if (keeping.isPinned() || history.isPinned()) {
      return PIN;
    } else if (!keeping.isShort()) {
      return RETENTION;
    } else if (settingBytes > 0
        && settingBytes < keeping.limitBytes()
        && spanBytes >= settingBytes - settingBytes / 4 - 1) {
      return MAX_BYTES;
    } else if (history.isFull() && !keeping.isSizeSet()) {
      return ofSpace;
    }
    // The logged limit may be that of another voter's disk.
    return spanBytes >= keeping.limitBytes() / 2 ? DISK : RETENTION;
  }

  private static String heldBy(Measurement now, long capacityBytes) {
    Keeping keeping = now.keeping();
    if (HistoryFit.keptBytes(now, keeping.heldRevision()) > capacityBytes / 2) {
      return PIN;
    }
    boolean mayOutgrow = keeping.isSizeSet() && keeping.keptBytes() > capacityBytes;
    return mayOutgrow && now.historyBytes() > capacityBytes / 2 ? MAX_BYTES : "";
  }

  private static String keptInQuotaBy(Measurement now) {
    Keeping keeping = now.keeping();
    if (keeping.isSizeSet()) {
      return MAX_BYTES;
    }
    return HistoryFit.keptBytes(now, keeping.pinnedRevision()) > now.historyBytes() / 2 ? PIN : "";
  }

  private static Shortage shortage(
      Measurement now, CacheFit fit, String historyLimit, boolean isOverQuota) {
    Measurement.Cache cache = now.cache();
    boolean isOfDisk = fit.limits().isOfDisk();
    if (now.isDiskLow() || isOverQuota) {
      return Shortage.of(Step.REFUSE_WRITES, now.isDiskLow());
    } else if (cache != null && cache.status().bytes() > fit.limits().refusedAboveBytes()) {
      return Shortage.of(Step.REFUSE_CACHE_WRITES, isOfDisk);
    } else if (fit.isEmptying()) {
      return Shortage.of(Step.EMPTY_CACHE, isOfDisk);
    } else if (historyLimit.equals(DISK) || historyLimit.equals(QUOTA)) {
      return new Shortage(Step.DROP_HISTORY, historyLimit);
    } else if (cache != null && cache.status().isLimitedBySpace()) {
      return Shortage.of(Step.SHRINK_CACHE, cache.status().space().isOfDisk());
    }
    return Shortage.NONE;
  }
}
