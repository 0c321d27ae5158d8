package heartwood.server.space;

/**
 * The limits that the free space sets for the cache, in the unit of cache-max-bytes. Immutable.
 *
 * @param quotaBytes the size above which keys are evicted for max-data-bytes
 * @param diskBytes the size above which they are evicted for this node's disk; Long.MAX_VALUE if it
 *     is unknown
 * @param refusedAboveBytes the size above which commands that add only to the cache are refused
 * @param isOfDisk whether the disk is the tighter limit, and not max-data-bytes
 */
public record CacheLimits(
    long quotaBytes, long diskBytes, long refusedAboveBytes, boolean isOfDisk) {
  public static final CacheLimits NONE =
      new CacheLimits(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, false);

  long bytes() {
    return Math.min(quotaBytes, diskBytes);
  }
}
