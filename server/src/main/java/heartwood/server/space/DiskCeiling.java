package heartwood.server.space;

import java.util.concurrent.TimeUnit;

/**
 * The size of the state above which history gives way to the disk. Immutable.
 *
 * <p>It is usually the disk's target. If another program takes space, the target falls, but the
 * ceiling stops at the state's size. A cut would not shrink the file, and the space may come back.
 * From there the ceiling sinks only with new writes, or to end a lasting refusal of writes.
 *
 * <p>History does not grow into the space of a drop-in's dumps, and is not cut for them either. If
 * it has taken that space already, it only does not grow back after it has shrunk.
 *
 * @param isUrgent whether refused writes wait for a cut
 * @param isHoldDue whether the disk has been full for so long that a hold must end
 * @param writtenBytes those of the last measurement
 * @param roomyNanos when the ceiling last left enough of the margin free
 * @param notFullNanos when the disk was last not full, or no cut would have helped
 * @param couldCut false if the cluster version of the last measurement had no limit for history
 */
record DiskCeiling(
    long bytes,
    boolean isUrgent,
    boolean isHoldDue,
    long writtenBytes,
    long roomyNanos,
    long notFullNanos,
    boolean couldCut) {
  /** How long a disk must be full. Another program may give the space back, or an operator act. */
  private static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(2);

  /** A cut that ends a refusal restores no larger margin, because its cause may pass. */
  private static final long MAX_RESTORED_BYTES = 256 << 20;

  static DiskCeiling before(Measurement first) {
    long nanos = first.nowNanos();
    return new DiskCeiling(Long.MAX_VALUE, false, false, Long.MAX_VALUE, nanos, nanos, true);
  }

  /** The target without the space for dumps. An export can leave the cache out. */
  static long roomyBytes(Measurement now) {
    long cacheBytes = now.evictableBytes();
    long dumpBytes = now.disk().dumpBytes(now.liveBytes() - cacheBytes);
    return now.disk().targetBytes() - Math.max(0, dumpBytes - cacheBytes);
  }

  DiskCeiling next(Measurement now) {
    StateSpace disk = now.disk();
    long nowNanos = now.nowNanos();
    long written = now.history().writtenBytes();
    long sunkBytes = bytes - Math.max(0, written - writtenBytes) / 2;
    long ceiling = Math.min(bytes, Math.max(disk.targetBytes(), sunkBytes));
    ceiling = Math.max(roomyBytes(now), Math.min(ceiling, HistoryFit.expectedBytes(now)));

    long acceptingBytes = disk.maxBytes() - restoredMargin(disk) / 2;
    boolean isRoomy = ceiling <= acceptingBytes + restoredMargin(disk) / HistoryFit.TOLERANCE;
    long roomy = isRoomy ? nowNanos : roomyNanos;
    boolean wouldHelp = disk.hasReserve() && now.liveBytes() < disk.maxBytes();
    boolean isDue = wouldHelp && now.hasRefused() && (isRoomy || hasWaited(roomy, now));
    // A release without the limit may have filled the disk, so its upgrade makes space at once.
    boolean canCut = now.keeping().control() != Measurement.Control.NONE;
    if (isDue || (wouldHelp && canCut && !couldCut)) {
      ceiling = Math.min(ceiling, acceptingBytes);
    }
    long notFull = isFull(now) ? notFullNanos : nowNanos;
    return new DiskCeiling(
        ceiling, isDue, hasWaited(notFull, now), written, roomy, notFull, canCut);
  }

  private static boolean isFull(Measurement now) {
    StateSpace disk = now.disk();
    long lastingBytes = now.liveBytes() + now.history().pendingBytes() - now.evictableBytes();
    return disk.hasReserve()
        && lastingBytes < disk.maxBytes()
        && (now.hasRefused() || lastingBytes + now.historyBytes() > disk.maxBytes());
  }

  private static boolean hasWaited(long sinceNanos, Measurement now) {
    return now.nowNanos() - sinceNanos >= PATIENCE_NANOS;
  }

  /** What the ceiling leaves free. */
  long marginBytes(StateSpace disk) {
    return bytes > disk.targetBytes() ? restoredMargin(disk) : disk.marginBytes();
  }

  private static long restoredMargin(StateSpace disk) {
    return Math.min(MAX_RESTORED_BYTES, disk.marginBytes());
  }
}
