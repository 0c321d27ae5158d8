package heartwood.server.space;

import heartwood.engine.history.SpaceUse;
import heartwood.server.space.Decision.Memory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The one function that decides what gives way when space is short: first the larger of cache and
 * history, then the other one, then writes to the cache, and all other writes last. It is pure. The
 * quota is max-data-bytes.
 */
public final class SpacePolicy {
  /** A cache below 1/256 of the quota counts as having nothing left to evict. */
  private static final int LEAST_CACHE = 256;

  /**
   * While cache or history is shrinking, the data may exceed the quota by a quarter, or by this
   * much if that is more. Beyond that, writes are refused, because scripts can fill the cache
   * although its own commands are refused.
   */
  private static final long LEAST_SLACK_BYTES = 64 << 20;

  private static final long CHECKPOINT_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private SpacePolicy() {}

  /**
   * @param last the previous decision; null for the first measurement of a state
   */
  public static Decision decide(Measurement now, @Nullable Decision last) {
    Memory memory =
        last != null
            ? last.memory()
            : new Memory(
                DiskCeiling.before(now), CacheFit.NONE, now.nowNanos() - CHECKPOINT_PAUSE_NANOS, 0);
    DiskCeiling ceiling = memory.ceiling.next(now);
    boolean isOverQuota = now.usedBytes() > now.quotaBytes() && !canCacheGiveWay(now);
    long lastSpanBytes = last == null ? Long.MAX_VALUE : last.offer().spanBytes();
    HistoryFit history = HistoryFit.of(now, ceiling, isOverQuota, lastSpanBytes);
    CacheFit cache = memory.cache.next(now, history.cutBytes(), yieldingHistoryBytes(now));
    long fixedBytes = fixedBytes(now, history);
    long filledBytes = SpaceReport.filledBytes(now, history, memory.filledBytes);

    // Writes take more space in memory than on disk, so only a checkpoint shows whether they fit.
    boolean mayExceedQuota = now.pageBytes() + now.unwrittenBytes() > now.quotaBytes();
    boolean needsPages =
        ((mayExceedQuota && now.unwrittenBytes() > 0) || history.awaitsCheckpoint())
            && now.disk().hasReserve()
            && now.nowNanos() - memory.checkpointNanos >= CHECKPOINT_PAUSE_NANOS;
    return new Decision(
        new Offer(
            history.spanBytes(),
            now.history().writtenBytes(),
            history.cutRevision(),
            ceiling.isHoldDue() && now.keeping().isOnlyHeldByUndo()),
        cache.limits(),
        now.usedBytes(),
        fixedBytes,
        needsPages || cache.wantsCheckpoint(),
        HistoryFit.freeableBytes(now),
        useForUndos(now),
        SpaceReport.of(now, history, cache, fixedBytes > now.quotaBytes(), filledBytes > 0),
        new Memory(
            ceiling, cache, needsPages ? now.nowNanos() : memory.checkpointNanos, filledBytes));
  }

  private static boolean canCacheGiveWay(Measurement now) {
    return now.yieldingCacheBytes() > now.quotaBytes() / LEAST_CACHE;
  }

  private static long slackBytes(long quotaBytes) {
    return Math.max(quotaBytes / 4, LEAST_SLACK_BYTES);
  }

  /**
   * The history for which the quota refuses no write to the cache: what is freed already, and what
   * can still be dropped. The latter may take only half of the slack, so that writes to the cache
   * are refused before the others.
   */
  private static long yieldingHistoryBytes(Measurement now) {
    long droppableBytes =
        HistoryFit.quotaBytes(now) == Measurement.NO_QUOTA
            ? 0
            : now.historyBytes() - HistoryFit.keptBytes(now, now.keeping().pinnedRevision());
    return now.freedBytes() + Math.min(droppableBytes, slackBytes(now.quotaBytes()) / 2);
  }

  private static long fixedBytes(Measurement now, HistoryFit history) {
    long usedBytes = now.usedBytes();
    long quotaBytes = now.quotaBytes();
    if (usedBytes > quotaBytes + slackBytes(quotaBytes)) {
      return usedBytes;
    } else if (canCacheGiveWay(now)) {
      return Math.min(quotaBytes, now.liveBytes() - now.evictableBytes());
    } else if (usedBytes > quotaBytes) {
      return history.isCutting() ? Math.min(quotaBytes, now.liveBytes()) : usedBytes;
    }
    // This matters only if the quota is lowered before the next measurement.
    return HistoryFit.quotaBytes(now) == quotaBytes ? now.liveBytes() : usedBytes;
  }

  /**
   * The sizes for the preview of an undo. They leave out the evictable cache, which shrinks before
   * a write is refused.
   */
  private static SpaceUse useForUndos(Measurement now) {
    long lastingBytes = now.usedBytes() + now.history().pendingBytes() - now.evictableBytes();
    long historyBytes = now.historyBytes();
    return new SpaceUse(
        Math.max(historyBytes, lastingBytes), historyBytes, now.disk().maxBytes(), false);
  }
}
