package heartwood.server.space;

import heartwood.server.space.Cutter.Cut;
import heartwood.server.space.Measurement.Control;
import heartwood.server.space.Measurement.History;
import heartwood.server.space.Measurement.Keeping;

/**
 * How history fits below the disk's ceiling and the quota's. Immutable.
 *
 * <p>Above a ceiling, the oldest pieces are cut until they make up the excess. The offered span is
 * only a backstop for writes that outrun the measurements. It counts written bytes, so if it moved
 * the horizon, a few writes could push a whole deletion out of history.
 *
 * @param cutRevision the horizon that is needed; 0 if the present one will do
 * @param cutBytes what that cut frees
 * @param spanBytes see {@link Offer}
 * @param isCutting whether more is about to be freed
 * @param isPinned whether a pin stops a cut that is needed
 * @param isFull whether history has nearly all the space that it may take
 * @param awaitsCheckpoint whether pages that were freed are needed
 */
record HistoryFit(
    long cutRevision,
    long cutBytes,
    long spanBytes,
    boolean isCutting,
    boolean isPinned,
    boolean isFull,
    boolean awaitsCheckpoint) {
  /** An excess below this part of the margin causes no cut. */
  static final int TOLERANCE = 4;

  /** This part of the margin stays for feeds and undos, unless writes would be refused. */
  private static final int LEAST_SPAN = 8;

  /** A byte of a row can take this many on disk, because pages may be half empty. */
  static final int EXPANSION = 2;

  /** Freed pages below this part of the state are not worth a checkpoint. */
  private static final int LEAST_FREED = 1024;

  /** The most that the state will take after the next checkpoint. */
  static long expectedBytes(Measurement now) {
    return now.usedBytes() + EXPANSION * now.history().pendingBytes();
  }

  /**
   * The quota, if history gives way to it. An operator who has chosen how much history to keep
   * prefers refused writes to less of it. And no cut helps if the current data exceeds the quota.
   * Without keys, it only seems to, because the pages of deleted values are half empty.
   */
  static long quotaBytes(Measurement now) {
    boolean isChosen = now.keeping().isRetentionSet() || now.keeping().isSizeSet();

    return isChosen || (now.hasKeys() && now.liveBytes() >= now.quotaBytes())
        ? Measurement.NO_QUOTA
        : now.quotaBytes();
  }

  /**
   * @param isOverQuota whether the quota refuses writes unless history gives way
   * @param lastSpanBytes the last offer
   */
  static HistoryFit of(
      Measurement now, DiskCeiling ceiling, boolean isOverQuota, long lastSpanBytes) {
    History history = now.history();
    Keeping keeping = now.keeping();
    StateSpace disk = now.disk();
    long quotaBytes = quotaBytes(now);
    long quotaMarginBytes = quotaBytes - StateSpace.targetOfQuota(quotaBytes);
    boolean isForCopy = isForCopy(now);
    boolean isUrgent =
        ceiling.isUrgent() || isForCopy || (isOverQuota && quotaBytes < Measurement.NO_QUOTA);
    long onDisk = isForCopy ? Math.min(ceiling.bytes(), sizeForCopy(now)) : ceiling.bytes();
    long inQuota = StateSpace.targetOfQuota(quotaBytes);
    if (!isUrgent) {
      onDisk = withShareOfCache(onDisk, now);
      inQuota = withShareOfCache(inQuota, now);
    }
    // With the tolerated excess, the data stays below the alert at 90 % of the quota.
    long toleratedBytes =
        isForCopy && disk.missingBytes() > 0
            ? 0
            : Math.min(ceiling.marginBytes(disk), quotaMarginBytes / 2) / TOLERANCE;
    long marginBytes = Math.min(disk.marginBytes(), quotaMarginBytes);
    long leastBytes = isUrgent ? 1 : marginBytes / LEAST_SPAN;

    // Pending writes may compress well, so only a few of them count before their checkpoint.
    long dueBytes = now.usedBytes() + Math.min(history.pendingBytes(), 2 * toleratedBytes);
    long allowedBytes = Math.min(onDisk, inQuota);
    boolean isOver = dueBytes > allowedBytes + toleratedBytes && !keeping.isSizeSet();
    Cut cut = Cut.NONE;
    if (isOver && !history.isSweeping()) {
      Cutter cutter = new Cutter(now, dueBytes, leastBytes, toleratedBytes);
      cut =
          cutter
              .toFit(onDisk, keeping.heldRevision())
              .deeper(cutter.toFit(inQuota, pinnedRevision(now)));
    }

    long keptBytes = history.pieces().spanAfter(Math.max(cut.revision(), history.horizon()));
    long spanBytes = keptBytes;
    if (cut.revision() == 0 || keeping.control() == Control.CUTS) {
      // Writes may take half of the disk's margin before the next offer.
      long expectedBytes = expectedBytes(now);
      long headroomBytes = Math.max(0, onDisk - expectedBytes) + disk.marginBytes() / 2;
      if (keeping.control() != Control.CUTS) {
        // With cuts, the quota stays out of the span, which would outlast it on a dead voter.
        headroomBytes = Math.min(headroomBytes, Math.max(0, inQuota - expectedBytes) + quotaBytes);
      }
      spanBytes += Math.max(headroomBytes, keptBytes / VoterOffers.LEAST_CHANGE * 2);
    }
    boolean isWaiting = isOver && history.isSweeping();
    long leastFreedBytes = isForCopy ? 0 : now.pageBytes() / LEAST_FREED;
    return new HistoryFit(
        cut.revision(),
        cut.bytes(),
        Math.max(1, isWaiting ? Math.min(spanBytes, lastSpanBytes) : spanBytes),
        cut.revision() > 0
            || isWaiting
            || (isOver && history.passedGarbageBytes() + history.sweptBytes() > leastFreedBytes),
        isOver && !isWaiting && dueBytes - cut.bytes() > allowedBytes && isAtPin(now, cut),
        allowedBytes - dueBytes <= Math.max(now.historyBytes() / 4, marginBytes),
        now.pageBytes() > allowedBytes + toleratedBytes && now.freedBytes() > leastFreedBytes);
  }

  /** While the cache has more than half of what lasting data leaves, it gives way first. */
  private static long withShareOfCache(long ceilingBytes, Measurement now) {
    long cacheBytes = now.yieldingCacheBytes();
    if (cacheBytes == 0) {
      return ceilingBytes;
    }
    double expansion =
        new CacheCeilings.Use(now.usedBytes(), now.historyBytes(), cacheBytes, 0).expansion();
    long otherBytes = now.usedBytes() - now.historyBytes();
    // History is cut no further than to where it equals the cache, once that has shrunk too.
    long evenBytes =
        (long) ((expansion * cacheBytes + ceilingBytes - otherBytes) / (1 + expansion));
    return Math.max(ceilingBytes, otherBytes + evenBytes);
  }

  /** Whether an operator waits for a copy of the state, and less history would let it fit. */
  private static boolean isForCopy(Measurement now) {
    long missingBytes = now.disk().missingBytes();
    return missingBytes != StateSpace.NO_COPY
        && missingBytes <= freeableBytes(now) + now.freedBytes();
  }

  /** A quarter of the history that would fit is for the writes until the copy begins. */
  private static long sizeForCopy(Measurement now) {
    long fittingBytes = now.pageBytes() - now.disk().missingBytes();
    return fittingBytes - (fittingBytes - now.liveBytes()) / 4;
  }

  /** About how much of history neither an operator's setting nor a hold or a pin of one keeps. */
  static long freeableBytes(Measurement now) {
    long heldBytes = keptBytes(now, now.keeping().heldRevision());
    return now.keeping().isSizeSet() ? 0 : now.historyBytes() - heldBytes;
  }

  /** The share of history after a revision, estimated from the written bytes. */
  static long keptBytes(Measurement now, long revision) {
    History history = now.history();
    if (revision == Long.MAX_VALUE) {
      return 0;
    }
    double spanBytes = history.pieces().spanAfter(Math.max(revision, history.horizon()));
    return (long) (now.historyBytes() * spanBytes / Math.max(1, history.spanBytes()));
  }

  /**
   * Only a full disk passes a user's pin. Without cuts, the limit moves the horizon on until it is
   * raised again, so it must end well before the pin.
   */
  private static long pinnedRevision(Measurement now) {
    Keeping keeping = now.keeping();
    long pinned = keeping.pinnedRevision();
    if (keeping.control() == Control.CUTS || pinned == keeping.heldRevision()) {
      return pinned;
    }
    HistoryPieces pieces = now.history().pieces();
    long spanBytes = pieces.spanAfter(Math.max(pinned, now.history().horizon()));
    return Math.min(pinned, pieces.revisionKeeping(spanBytes / 2 * 3));
  }

  private static boolean isAtPin(Measurement now, Cut cut) {
    return Math.max(cut.revision(), now.history().horizon()) >= pinnedRevision(now);
  }
}
