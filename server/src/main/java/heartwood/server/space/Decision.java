package heartwood.server.space;

import heartwood.engine.history.SpaceUse;

/**
 * What a node does about its space, as decided from one {@link Measurement}. Immutable.
 *
 * @param dataBytes the pages in use, without those that were freed
 * @param fixedBytes the size that is compared with max-data-bytes. It leaves out cache and history
 *     that can still make room
 * @param freeableBytes the history that could be dropped to make room for a copy of the state, as
 *     for a defrag
 * @param use the sizes that the preview of an undo needs
 */
public record Decision(
    Offer offer,
    CacheLimits cacheLimits,
    long dataBytes,
    long fixedBytes,
    boolean wantsCheckpoint,
    long freeableBytes,
    SpaceUse use,
    SpaceStatus status,
    Memory memory) {
  /** What the next decision must know of this one. Immutable. */
  public static final class Memory {
    final DiskCeiling ceiling;
    final CacheFit cache;

    /** When a checkpoint was last requested for max-data-bytes or for history. */
    final long checkpointNanos;

    /** See {@link SpaceReport#filledBytes}. */
    final long filledBytes;

    Memory(DiskCeiling ceiling, CacheFit cache, long checkpointNanos, long filledBytes) {
      this.ceiling = ceiling;
      this.cache = cache;
      this.checkpointNanos = checkpointNanos;
      this.filledBytes = filledBytes;
    }
  }

  /**
   * Whether commands that add data are refused.
   *
   * @param quotaBytes the current max-data-bytes, so that a change counts at once; 0 for none
   */
  public boolean isOverQuota(long quotaBytes) {
    return quotaBytes > 0 && fixedBytes > quotaBytes;
  }
}
