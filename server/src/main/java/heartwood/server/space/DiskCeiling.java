package heartwood.server.space;

import java.util.concurrent.TimeUnit;

/**
 * The size of the state above which old history is dropped to save disk space. Immutable.
 *
 * <p>It is usually the disk's {@linkplain StateSpace#targetBytes target}. If another program takes
 * space, the target falls, but the ceiling stops at the state's size. Dropping history would not
 * shrink the file, and the space may come back. From there the ceiling sinks only with new writes,
 * or to end a lasting refusal of writes.
 *
 * <p>History does not grow into the space that a drop-in needs for its exports, and is not dropped
 * for them either. If it has taken that space already, it only does not grow back after it has
 * shrunk.
 *
 * @param isUrgent whether writes are refused until history is dropped
 * @param isHoldDue whether the disk has been full for so long that an undo must lose its hold on
 *     history
 * @param writtenBytes all bytes that the cluster had written at the last measurement
 * @param roomyNanos when the ceiling was last low enough to accept writes
 * @param notFullNanos when the disk was last not full, or dropping history would not have helped
 * @param couldCut whether the cluster version at the last measurement could limit history for space
 */
record DiskCeiling(
    long bytes,
    boolean isUrgent,
    boolean isHoldDue,
    long writtenBytes,
    long roomyNanos,
    long notFullNanos,
    boolean couldCut) {
  /**
   * How long a disk must be full before history is dropped for it. Meanwhile another program may
   * give the space back, or an operator may act.
   */
  private static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(2);

  /**
   * The largest margin that is restored to end a refusal of writes. It is small, because the cause
   * may pass.
   */
  private static final long MAX_RESTORED_BYTES = 256 << 20;

  static DiskCeiling before(Measurement first) {
    long nanos = first.nowNanos();
    return new DiskCeiling(Long.MAX_VALUE, false, false, Long.MAX_VALUE, nanos, nanos, true);
  }

  /**
   * The disk's target for the state, minus the space for a drop-in's exports. The cache needs no
   * such space, because an export can leave it out.
   */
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
    // An older release without this limit may have filled the disk, so the upgrade makes space at
    // once.
    boolean canCut = now.keeping().canCut();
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

  /**
   * The margin that applies at this ceiling: the disk's own, or a smaller one while the ceiling is
   * above the target.
   */
  long marginBytes(StateSpace disk) {
    return bytes > disk.targetBytes() ? restoredMargin(disk) : disk.marginBytes();
  }

  private static long restoredMargin(StateSpace disk) {
    return Math.min(MAX_RESTORED_BYTES, disk.marginBytes());
  }
}
