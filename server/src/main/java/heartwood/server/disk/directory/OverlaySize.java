package heartwood.server.disk.directory;

import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;

/**
 * The range in which a node's overlay grows with its data. Immutable.
 *
 * <p>A checkpoint rewrites each page that has a changed row. With few changed rows for the size of
 * the table, that is a page for each row. An overlay as large as the table changes several rows of
 * each page, whatever the size is.
 */
record OverlaySize(long minBytes, long maxBytes, boolean isFixed) {
  /** Beyond this, inserts into an overlay's index become slow. */
  private static final long MAX_GROWN_BYTES = 1L << 30;

  /**
   * An overlay grows to at most 1/8 of the free disk space, because its writes count against that
   * space, and the log grows as much as they do.
   */
  private static final int FREE_DISK_SHARE = 8;

  /** On a small disk, the overlay takes at most 1/32 of it, or else {@link #LEAST_BYTES}. */
  private static final int DISK_SHARE = 32;

  private static final long LEAST_BYTES = 8 << 20;

  /**
   * @param affordableBytes the most that the heap allows
   */
  static OverlaySize of(ServerConfig config, long affordableBytes) {
    long min = Math.min(config.get(Directives.OVERLAY_MAX_BYTES), affordableBytes);
    boolean isFixed = config.isGiven(Directives.OVERLAY_MAX_BYTES);
    return new OverlaySize(
        min, isFixed ? min : Math.min(MAX_GROWN_BYTES, affordableBytes), isFixed);
  }

  /**
   * @param tableBytes the size of the current rows on disk, without their history
   */
  long bytesFor(long tableBytes, long freeDiskBytes, long diskBytes) {
    long wanted = Math.min(tableBytes, freeDiskBytes / FREE_DISK_SHARE);
    long bytes = Math.max(minBytes, Math.min(maxBytes, wanted));
    return isFixed ? bytes : Math.min(bytes, maxBytesOn(diskBytes));
  }

  static long maxBytesOn(long diskBytes) {
    return Math.max(LEAST_BYTES, diskBytes / DISK_SHARE);
  }
}
