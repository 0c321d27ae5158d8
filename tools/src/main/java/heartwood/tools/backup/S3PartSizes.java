package heartwood.tools.backup;

/**
 * Chooses one size for all parts of an upload. Cloudflare R2 requires equal parts, and S3 limits
 * their number, so the size must fit from the start. Thread-safe.
 */
final class S3PartSizes {
  private static final long MAX_PART_BYTES = 4L << 30;

  /** An object may be this many times larger than expected. */
  private static final int HEADROOM = 4;

  private final int maxCount;
  private volatile long minBytes;

  S3PartSizes() {
    this(8 << 20, 10_000);
  }

  S3PartSizes(long minBytes, int maxCount) {
    this.minBytes = minBytes;
    this.maxCount = maxCount;
  }

  long partBytes(long expectedBytes) {
    long bytes = minBytes;
    while (bytes < MAX_PART_BYTES && bytes * maxCount < HEADROOM * expectedBytes) {
      bytes *= 2;
    }
    return bytes;
  }

  int maxCount() {
    return maxCount;
  }

  /** Makes later uploads use larger parts, so that an archive does not fail for ever. */
  void onTooSmall(long partBytes) {
    minBytes = Math.min(HEADROOM * partBytes, MAX_PART_BYTES);
  }
}
