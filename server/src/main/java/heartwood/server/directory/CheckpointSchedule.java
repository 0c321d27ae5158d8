package heartwood.server.directory;

import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import heartwood.storage.version.VersionedStore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Decides how much a node writes between two checkpoints: lets the overlay and the log grow with
 * the data, limits the replay after a crash, and checkpoints and trims the log when the node is
 * idle. One thread calls {@link #refresh}; any thread may call the rest.
 */
public final class CheckpointSchedule {
  private final Supplier<ServerConfig> config;
  private final Supplier<VersionedStore> store;
  private final LongSupplier overlayBytes;
  private final LongConsumer limitLog;
  private final LongConsumer trimLog;
  private final LongSupplier clockNanos;

  /** The store's revision at the last look, and since when it has had that one. */
  private long revision = -1;

  private long revisionSinceNanos;

  /**
   * @param overlayBytes the size of overlay that suits the data
   * @param limitLog sets the size above which the log is compacted
   * @param trimLog sets the size to which the log shrinks if no peer or archive needs its entries
   */
  public CheckpointSchedule(
      Supplier<ServerConfig> config,
      Supplier<VersionedStore> store,
      LongSupplier overlayBytes,
      LongConsumer limitLog,
      LongConsumer trimLog,
      LongSupplier clockNanos) {
    this.config = config;
    this.store = store;
    this.overlayBytes = overlayBytes;
    this.limitLog = limitLog;
    this.trimLog = trimLog;
    this.clockNanos = clockNanos;
  }

  /** Called about twice a second. */
  public void refresh() {
    VersionedStore present = store.get();
    int replaySeconds = config.get().get(Directives.REPLAY_MAX_SECONDS);
    present.limitOverlays(overlayBytes.getAsLong(), TimeUnit.SECONDS.toNanos(replaySeconds));
    limitLog.accept(logLimitBytes());
    boolean isIdle = isIdle(present.applied().revision());
    trimLog.accept(isIdle ? config.get().get(Directives.LOG_MAX_BYTES) : Long.MAX_VALUE);
    if (isIdle && present.durable().revision() < revision && !present.isCheckpointPending()) {
      present.requestCheckpoint();
    }
  }

  /**
   * The size above which the log is compacted. A log smaller than the overlay forces checkpoints.
   */
  public long logLimitBytes() {
    ServerConfig settings = config.get();
    long bytes = settings.get(Directives.LOG_MAX_BYTES);
    return settings.isGiven(Directives.LOG_MAX_BYTES)
        ? bytes
        : Math.max(bytes, store.get().overlayLimitBytes());
  }

  private boolean isIdle(long presentRevision) {
    long now = clockNanos.getAsLong();
    if (presentRevision != revision) {
      revision = presentRevision;
      revisionSinceNanos = now;
    }
    int seconds = config.get().get(Directives.CHECKPOINT_IDLE_SECONDS);
    return seconds > 0 && now - revisionSinceNanos >= TimeUnit.SECONDS.toNanos(seconds);
  }
}
