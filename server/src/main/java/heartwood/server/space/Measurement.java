package heartwood.server.space;

import heartwood.engine.cache.CacheStatus;
import heartwood.engine.history.UndoHold;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * All that a node knows about its space at one moment. Immutable.
 *
 * <p>The store's pages show only the last checkpoint. So they lack the latest writes, and still
 * hold what was freed since.
 *
 * @param quotaBytes max-data-bytes, or {@link #NO_QUOTA}
 * @param isDiskLow whether the disk has less free space than disk-min-free requires
 * @param hasRefused whether a client's write was refused for that
 * @param draftBytes the disk space of an unfinished export
 * @param unwrittenBytes the memory of the writes since the last checkpoint
 * @param cache null unless the cache is counted and has a limit
 */
public record Measurement(
    long nowNanos,
    long quotaBytes,
    StateSpace disk,
    boolean isDiskLow,
    boolean hasRefused,
    long draftBytes,
    long unwrittenBytes,
    boolean hasKeys,
    History history,
    Keeping keeping,
    @Nullable Cache cache) {
  /** A quota that no state reaches, and whose sums do not overflow. */
  public static final long NO_QUOTA = Long.MAX_VALUE / 4;

  /**
   * The size of history. Its horizon is the oldest revision that can be read. What is older is
   * freed in the background, by a sweep.
   *
   * @param storedBytes the pages of old versions and of the lists of changes
   * @param garbageBytes the deleted values among the current rows. Their pages may be half empty,
   *     and then take twice as much
   * @param passedBytes the part of those two sizes that is older than the horizon
   * @param passedGarbageBytes the deleted values within {@code passedBytes}
   * @param isSweeping whether so many deleted values are older than the horizon that {@code
   *     passedBytes} has only some of them
   * @param sweptBytes the deleted values that were swept since the last checkpoint
   * @param pendingBytes the written bytes since the last checkpoint
   * @param writtenBytes all written bytes since the cluster began
   */
  public record History(
      long storedBytes,
      long garbageBytes,
      long passedBytes,
      long passedGarbageBytes,
      boolean isSweeping,
      long sweptBytes,
      long pendingBytes,
      long writtenBytes,
      long horizon,
      HistoryPieces pieces) {
    /** The written bytes since the horizon. */
    long spanBytes() {
      return pieces.spanAfter(horizon);
    }
  }

  /**
   * The settings, pins and holds that keep or limit history. A hold is the pin of an unfinished
   * undo.
   *
   * @param canCut false for data of a cluster version that did not limit history for space
   * @param limitBytes the logged limit for space, in written bytes; Long.MAX_VALUE if there is none
   * @param settingBytes what history-max-bytes allows, in written bytes; 0 if there is no limit
   * @param isSizeSet whether an operator has chosen history-max-bytes
   * @param keptBytes how much history that choice can keep; 0 while history is off
   * @param isShort whether history is shorter than its retention
   * @param isPinned whether a pin keeps more than the settings and the logged limit allow
   * @param heldRevision the highest horizon that jobs, holds and the pins of administrators allow;
   *     Long.MAX_VALUE if there are none
   * @param pinnedRevision the highest horizon that those and the pins of all users allow
   * @param isOnlyHeldByUndo whether the horizon has reached a hold, and nothing else keeps it there
   * @param holds those of unfinished undos, the oldest moment first
   */
  public record Keeping(
      boolean canCut,
      long limitBytes,
      long settingBytes,
      boolean isSizeSet,
      long keptBytes,
      boolean isShort,
      boolean isPinned,
      long heldRevision,
      long pinnedRevision,
      boolean isOnlyHeldByUndo,
      List<UndoHold> holds) {}

  /**
   * @param storedBytes the cache's counted size at the last checkpoint
   * @param checkpointIndex the last entry of that checkpoint
   * @param deletedBytes the rows that were deleted since it was first measured
   * @param isImporting whether an import runs, which stops all eviction
   */
  public record Cache(
      CacheStatus status,
      long storedBytes,
      long checkpointIndex,
      long deletedBytes,
      boolean isImporting) {}

  /** The size of the pages of the current rows and of history, at the last checkpoint. */
  long pageBytes() {
    return disk.tableBytes() + history.storedBytes;
  }

  /**
   * The bytes that were freed since the checkpoint, or can be, but still count in {@link
   * #pageBytes}.
   */
  long freedBytes() {
    return Math.min(pageBytes(), history.passedBytes + history.sweptBytes);
  }

  long usedBytes() {
    return pageBytes() - freedBytes();
  }

  /** The part of the used bytes that history takes. */
  long historyBytes() {
    return Math.max(0, history.storedBytes + history.garbageBytes - history.passedBytes);
  }

  /** The part of the used bytes that current keys take, also those of the cache. */
  long liveBytes() {
    return Math.max(0, usedBytes() - historyBytes());
  }

  /**
   * The bytes that the cache can evict, plus those that it has evicted since the checkpoint, which
   * still take their pages. They are counted from rows, as for cache-max-bytes.
   */
  long yieldingCacheBytes() {
    if (cache == null || cache.isImporting || cache.status.settings().isMisread()) {
      return 0;
    }
    long evictedBytes = Math.max(0, cache.storedBytes - cache.status.bytes());
    return Math.min(liveBytes(), cache.status.evictableBytes() + evictedBytes);
  }

  /**
   * The bytes that the cache can evict, counted from its rows. Their pages take at least as much.
   */
  long evictableBytes() {
    return cache == null ? 0 : Math.min(liveBytes(), cache.status.evictableBytes());
  }
}
