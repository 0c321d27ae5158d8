package heartwood.server.space;

import heartwood.engine.history.SpaceUse;

/**
 * What follows from one {@link Measurement}. Immutable.
 *
 * @param dataBytes the pages in use, without those that were freed
 * @param fixedBytes the part of them that does not give way to max-data-bytes now
 * @param freeableBytes the history that would give way to a copy of the state
 * @param use what the preview of an undo must know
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

    /** When a checkpoint was last wanted for the quota or for history. */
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
   * @param quotaBytes the present max-data-bytes, so that a change counts at once; 0 for none
   */
  public boolean isOverQuota(long quotaBytes) {
    return quotaBytes > 0 && fixedBytes > quotaBytes;
  }
}
