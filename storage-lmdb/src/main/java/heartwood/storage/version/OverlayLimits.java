package heartwood.storage.version;

import java.util.concurrent.TimeUnit;

/**
 * How much may be in the two overlays, and how writes slow down before that. Immutable.
 *
 * <p>An overlay is sealed when it has used its part of either limit. The next one gets the rest
 * while the checkpoint runs. It may use a quarter of that at once, and more as the checkpoint
 * advances. Writes that are ahead of this line are delayed, the more the nearer the limit is. So
 * they settle at the speed of the checkpoint, and do not run into the limit and stop there.
 *
 * @param bytes the memory of both overlays
 * @param replayNanos the time that it took to apply their entries, which a restart after a crash
 *     takes again
 */
record OverlayLimits(long bytes, long replayNanos) {
  static final long UNLIMITED = Long.MAX_VALUE;

  /** The delay of one entry at the limit. */
  static final long MAX_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** More than half, because a larger checkpoint writes fewer pages for each row. */
  private static final double SEALED_REPLAY_SHARE = 0.6;

  // The share of its capacity that the next overlay may use without delay, at the start and at the
  // end of a checkpoint.
  private static final double FIRST_FREE_SHARE = 0.25;
  private static final double LAST_FREE_SHARE = 0.9;

  /** An overlay that has 90 % of the size or time for its seal will be sealed soon. */
  private static final double NEAR_SEAL_SHARE = 0.9;

  boolean isSealDue(Overlay active) {
    return active.bytes() >= bytes / 2 || active.replayNanos() >= SEALED_REPLAY_SHARE * replayNanos;
  }

  boolean isSealNear(Overlay active) {
    return active.bytes() >= NEAR_SEAL_SHARE * bytes / 2
        || active.replayNanos() >= NEAR_SEAL_SHARE * SEALED_REPLAY_SHARE * replayNanos;
  }

  /**
   * The share of its room that the active overlay has used; 1 at a limit. That room is less than
   * half of the memory if the sealed overlay has taken more.
   */
  double usedShare(Overlay active, long sealedBytes) {
    return Math.max(
        active.filledShare(bytes - Math.max(bytes / 2, sealedBytes)),
        active.replayNanos() / ((1 - SEALED_REPLAY_SHARE) * replayNanos));
  }

  /** How long the next entry should wait for a checkpoint that has completed a fraction. */
  static long delayNanos(double usedShare, double done) {
    double free = FIRST_FREE_SHARE + (LAST_FREE_SHARE - FIRST_FREE_SHARE) * done;
    return usedShare <= free
        ? 0
        : (long) (MAX_DELAY_NANOS * Math.min(1, (usedShare - free) / (1 - free)));
  }

  /** These limits with at least this much memory. */
  OverlayLimits atLeast(long minBytes) {
    return bytes >= minBytes ? this : new OverlayLimits(minBytes, replayNanos);
  }
}
