package heartwood.server.space;

import heartwood.server.space.Cutter.Cut;
import heartwood.server.space.Measurement.History;
import heartwood.server.space.Measurement.Keeping;

/**
 * How much history fits below the disk's ceiling and below the quota, which is max-data-bytes.
 * Immutable.
 *
 * <p>Above a ceiling, the oldest history is cut (dropped) until that makes up the excess. The node
 * also offers the leader a span: a limit on the written bytes that history may cover. That is only
 * a backstop for writes that outrun the measurements. A large deletion writes few bytes, so if the
 * span moved the horizon, a few writes could push a whole deletion out of history.
 *
 * @param cutRevision the horizon that is needed; 0 if the current one will do
 * @param cutBytes the bytes that this cut frees
 * @param spanBytes see {@link Offer}
 * @param isCutting whether more history is about to be freed
 * @param isPinned whether a pin stops a cut that is needed
 * @param isFull whether history has nearly all the space that it may take
 * @param awaitsCheckpoint whether the state fits only once a checkpoint releases its freed pages
 */
record HistoryFit(
    long cutRevision,
    long cutBytes,
    long spanBytes,
    boolean isCutting,
    boolean isPinned,
    boolean isFull,
    boolean awaitsCheckpoint) {
  /** An excess below 1/4 of the margin causes no cut. */
  static final int TOLERANCE = 4;

  /**
   * History keeps written bytes worth 1/8 of the margin, for feeds and undos, unless writes would
   * be refused.
   */
  private static final int LEAST_SPAN = 8;

  /** One byte of a row can take this many bytes on disk, because pages may be half empty. */
  static final int EXPANSION = 2;

  /** Freed pages below 1/1024 of the state are not worth a checkpoint. */
  private static final int LEAST_FREED = 1024;

  /** The most that the state will take after the next checkpoint. */
  static long expectedBytes(Measurement now) {
    return now.usedBytes() + EXPANSION * now.history().pendingBytes();
  }

  /**
   * The quota if history is dropped for it; otherwise {@link Measurement#NO_QUOTA}. An operator who
   * has set history-max-bytes prefers refused writes to less history. And no cut helps if the
   * current data alone exceeds the quota. A state without keys only seems to exceed it, because the
   * pages of deleted values are half empty.
   */
  static long quotaBytes(Measurement now) {
    return now.keeping().isSizeSet() || (now.hasKeys() && now.liveBytes() >= now.quotaBytes())
        ? Measurement.NO_QUOTA
        : now.quotaBytes();
  }

  /**
   * @param isOverQuota whether the quota refuses writes unless history is dropped
   * @param lastSpanBytes the span of the previous offer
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
      // The pins of all users stop a cut for the quota, but not one for a full disk.
      Cutter cutter = new Cutter(now, dueBytes, leastBytes, toleratedBytes);
      cut =
          cutter
              .toFit(onDisk, keeping.heldRevision())
              .deeper(cutter.toFit(inQuota, keeping.pinnedRevision()));
    }

    long keptBytes = history.pieces().spanAfter(Math.max(cut.revision(), history.horizon()));
    // Writes may take half of the disk's margin before the next offer. The quota does not limit the
    // span, because a dead voter's last span stays in force, even after the quota is raised.
    long headroomBytes = Math.max(0, onDisk - expectedBytes(now)) + disk.marginBytes() / 2;
    long spanBytes = keptBytes + Math.max(headroomBytes, keptBytes / VoterOffers.LEAST_CHANGE * 2);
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

  /**
   * Raises a ceiling for history while the cache has more than half of the space that the other
   * keys leave, because the cache must then shrink first.
   */
  private static long withShareOfCache(long ceilingBytes, Measurement now) {
    long cacheBytes = now.yieldingCacheBytes();
    if (cacheBytes == 0) {
      return ceilingBytes;
    }
    double expansion =
        new CacheCeilings.Use(now.usedBytes(), now.historyBytes(), cacheBytes, 0).expansion();
    long otherBytes = now.usedBytes() - now.historyBytes();
    // History is cut only to the size that the cache will have once it has shrunk too.
    long evenBytes =
        (long) ((expansion * cacheBytes + ceilingBytes - otherBytes) / (1 + expansion));
    return Math.max(ceilingBytes, otherBytes + evenBytes);
  }

  /**
   * Whether an operator waits for a copy of the state, as for a defrag, and less history would let
   * it fit.
   */
  private static boolean isForCopy(Measurement now) {
    long missingBytes = now.disk().missingBytes();
    return missingBytes != StateSpace.NO_COPY
        && missingBytes <= freeableBytes(now) + now.freedBytes();
  }

  /**
   * The size to which the state must shrink for a copy. It drops a further quarter of the history
   * that would fit, to leave room for the writes until the copy begins.
   */
  private static long sizeForCopy(Measurement now) {
    long fittingBytes = now.pageBytes() - now.disk().missingBytes();
    return fittingBytes - (fittingBytes - now.liveBytes()) / 4;
  }

  /**
   * The approximate size of the history that may be dropped. It is what no hold, running job or
   * administrator's pin keeps, and 0 if history-max-bytes is set.
   */
  static long freeableBytes(Measurement now) {
    long heldBytes = keptBytes(now, now.keeping().heldRevision());
    return now.keeping().isSizeSet() ? 0 : now.historyBytes() - heldBytes;
  }

  /**
   * The disk space of the history after a revision, estimated from its share of the written bytes.
   */
  static long keptBytes(Measurement now, long revision) {
    History history = now.history();
    if (revision == Long.MAX_VALUE) {
      return 0;
    }
    double spanBytes = history.pieces().spanAfter(Math.max(revision, history.horizon()));
    return (long) (now.historyBytes() * spanBytes / Math.max(1, history.spanBytes()));
  }

  private static boolean isAtPin(Measurement now, Cut cut) {
    return Math.max(cut.revision(), now.history().horizon()) >= now.keeping().pinnedRevision();
  }
}
