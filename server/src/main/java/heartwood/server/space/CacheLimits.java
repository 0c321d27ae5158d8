package heartwood.server.space;

/**
 * What space allows the cache, in its counted bytes. Immutable.
 *
 * @param quotaBytes the size above which max-data-bytes needs keys evicted
 * @param diskBytes the same for this node's disk; Long.MAX_VALUE if it is unknown
 * @param refusedAboveBytes the size above which commands that add only to the cache are refused
 * @param isOfDisk whether the disk is tighter than the quota
 */
public record CacheLimits(
    long quotaBytes, long diskBytes, long refusedAboveBytes, boolean isOfDisk) {
  public static final CacheLimits NONE =
      new CacheLimits(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, false);

  long bytes() {
    return Math.min(quotaBytes, diskBytes);
  }
}
