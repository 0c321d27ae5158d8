package heartwood.server.disk.directory;

import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import heartwood.storage.version.VersionedStore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Decides how much a node writes between two checkpoints: lets the overlay and the log grow with
 * the data, limits the replay after a crash, checkpoints and trims the log when the node is idle,
 * and frees the overlays when it is nearly idle. One thread calls {@link #refresh}; any thread may
 * call the rest.
 */
public final class CheckpointSchedule {
  /** With more reads between two refreshes, the last overlay is worth its memory as a cache. */
  private static final int MAX_IDLE_READS = 100;

  /** A nearly idle node's overlay grows by less than this between two refreshes, on average. */
  private static final long MAX_IDLE_GROWTH_BYTES = 32 << 10;

  /** The growth beyond that average which counts as a load. An overlay grows in steps. */
  private static final long MAX_BURST_BYTES = 2 << 20;

  private final Supplier<ServerConfig> config;
  private final Supplier<VersionedStore> store;
  private final LongSupplier overlayBytes;
  private final LongSupplier diskBytes;
  private final LongConsumer limitLog;
  private final LongConsumer trimLog;
  private final LongSupplier readCount;
  private final LongSupplier clockNanos;

  /** The size of log that suited the disk at the last refresh. */
  private volatile long affordableLogBytes = Long.MAX_VALUE;

  /** The store's revision at the last refresh, and since when it has had that one. */
  private long revision = -1;

  private long revisionSinceNanos;

  /** The count of reads at the last refresh, and when a refresh last found many new ones. */
  private long seenReadCount;

  private long manyReadsNanos;

  /**
   * The overlays' size at the last refresh, their growth beyond the idle rate, and when that last
   * exceeded {@link #MAX_BURST_BYTES}.
   */
  private long seenOverlayBytes;

  private long burstBytes;
  private long manyWritesNanos;

  /**
   * @param overlayBytes the size of overlay that suits the data
   * @param diskBytes the size of the disk, without what other files take; may block
   * @param limitLog sets the size above which the log is compacted
   * @param trimLog sets the size to which the log shrinks if no peer or archive needs its entries
   * @param readCount how many keys the clients have read
   */
  public CheckpointSchedule(
      Supplier<ServerConfig> config,
      Supplier<VersionedStore> store,
      LongSupplier overlayBytes,
      LongSupplier diskBytes,
      LongConsumer limitLog,
      LongConsumer trimLog,
      LongSupplier readCount,
      LongSupplier clockNanos) {
    this.config = config;
    this.store = store;
    this.overlayBytes = overlayBytes;
    this.diskBytes = diskBytes;
    this.limitLog = limitLog;
    this.trimLog = trimLog;
    this.readCount = readCount;
    this.clockNanos = clockNanos;
    this.manyReadsNanos = clockNanos.getAsLong();
    this.manyWritesNanos = manyReadsNanos;
  }

  /** Called about twice a second. */
  public void refresh() {
    VersionedStore present = store.get();
    int replaySeconds = config.get().get(Directives.REPLAY_MAX_SECONDS);
    present.limitOverlays(overlayBytes.getAsLong(), TimeUnit.SECONDS.toNanos(replaySeconds));
    affordableLogBytes = 2 * OverlaySize.maxBytesOn(diskBytes.getAsLong());
    limitLog.accept(logLimitBytes());
    boolean isIdle = isIdle(present.applied().revision());
    trimLog.accept(isIdle ? config.get().get(Directives.LOG_MAX_BYTES) : Long.MAX_VALUE);
    if (isIdle && present.durable().revision() < revision && !present.isCheckpointPending()) {
      present.requestCheckpoint();
    }
    boolean isNearlyIdle = hasFewWrites(present.overlayBytes()) || isIdle;
    present.setIdle(hasFewReads() && isNearlyIdle);
  }

  /**
   * The size above which the log is compacted. A log smaller than the overlay forces checkpoints.
   */
  public long logLimitBytes() {
    ServerConfig settings = config.get();
    long bytes = settings.get(Directives.LOG_MAX_BYTES);
    return settings.isGiven(Directives.LOG_MAX_BYTES)
        ? bytes
        : Math.max(Math.min(bytes, affordableLogBytes), store.get().overlayLimitBytes());
  }

  private boolean isIdle(long presentRevision) {
    if (presentRevision != revision) {
      revision = presentRevision;
      revisionSinceNanos = clockNanos.getAsLong();
    }
    return isLongAgo(revisionSinceNanos);
  }

  private boolean hasFewWrites(long presentBytes) {
    long grownBytes = Math.max(0, presentBytes - seenOverlayBytes);
    seenOverlayBytes = presentBytes;
    burstBytes = Math.max(0, burstBytes + grownBytes - MAX_IDLE_GROWTH_BYTES);
    if (burstBytes > MAX_BURST_BYTES) {
      burstBytes = 0;
      manyWritesNanos = clockNanos.getAsLong();
    }
    return isLongAgo(manyWritesNanos);
  }

  private boolean hasFewReads() {
    long count = readCount.getAsLong();
    if (count - seenReadCount > MAX_IDLE_READS) {
      manyReadsNanos = clockNanos.getAsLong();
    }
    seenReadCount = count;
    return isLongAgo(manyReadsNanos);
  }

  private boolean isLongAgo(long nanos) {
    int seconds = config.get().get(Directives.CHECKPOINT_IDLE_SECONDS);
    return seconds > 0 && clockNanos.getAsLong() - nanos >= TimeUnit.SECONDS.toNanos(seconds);
  }
}
