package heartwood.storage.version;

import heartwood.storage.Applied;
import heartwood.storage.StorageException;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Seals the active overlay, passes it to a checkpoint, and retires it once it is in the tables. It
 * owns the overlays' limits and the checkpoint thread. {@link VersionedStore} chooses the moment of
 * a seal, and documents the methods that it delegates here. The methods are grouped by thread.
 */
final class OverlayRotation {
  /** A written overlay that is this much above its half of the limit is not kept for reuse. */
  private static final long MAX_KEPT_EXCESS_BYTES = 8 << 20;

  /** An idle store may keep this much memory in overlays. A new overlay takes less. */
  private static final long MAX_IDLE_BYTES = 1 << 20;

  /** An idle store that still gets a few writes checkpoints an overlay that holds more memory. */
  private static final long MAX_IDLE_ACTIVE_BYTES = 8 << 20;

  private final Layers layers;
  private final CheckpointDriver driver;
  private final LongSupplier appliedIndex;
  private final @Nullable CheckpointThread checkpointThread;

  /** The {@link CheckpointDriver#tablesVersion()} that the present layers reflect. */
  private long seenTablesVersion;

  /** The present overlays. Only the apply thread replaces this object, always as a whole. */
  private volatile View view;

  private volatile boolean isCheckpointWanted;

  /** Checkpoints make no pauses until this revision is durable. */
  private volatile long awaitedRevision;

  /**
   * The active overlay's written bytes, as a share of the size that its run of history should have.
   */
  private volatile double runShare;

  /** See {@link VersionedStore#setIdle}. */
  private volatile boolean isIdle;

  /** The limits in force. The apply thread changes them, but not during a checkpoint. */
  private volatile OverlayLimits limits;

  private volatile OverlayLimits wantedLimits;

  /** See {@link VersionedStore#expectReplay}. */
  private volatile long lastReplayedIndex;

  /**
   * The overlay that receives the writes, and the one below it that is being written to the tables.
   */
  static final class View {
    final Overlay active;
    final @Nullable Checkpoint checkpoint;

    View(Overlay active, @Nullable Checkpoint checkpoint) {
      this.active = active;
      this.checkpoint = checkpoint;
    }

    @Nullable Overlay sealed() {
      return checkpoint == null ? null : checkpoint.overlay();
    }

    /** Opens the view for another thread. Its overlays cannot be reused until it is closed. */
    void open() {
      active.openView();
      if (checkpoint != null) {
        checkpoint.overlay().openView();
      }
    }

    void close() {
      active.closeView();
      if (checkpoint != null) {
        checkpoint.overlay().closeView();
      }
    }
  }

  OverlayRotation(
      Layers layers,
      CheckpointDriver driver,
      LongSupplier appliedIndex,
      long overlayLimitBytes,
      boolean ownThread) {
    this.layers = layers;
    this.driver = driver;
    this.appliedIndex = appliedIndex;
    this.limits = new OverlayLimits(overlayLimitBytes, OverlayLimits.UNLIMITED);
    this.wantedLimits = limits;
    layers.limitCache(limits.bytes() / 2);
    this.view = new View(layers.active(), null);
    this.checkpointThread = ownThread ? new CheckpointThread(driver, this::isBehind) : null;
  }

  void start() {
    if (checkpointThread != null) {
      checkpointThread.start();
    }
  }

  // ---- Apply thread ----

  void seal(Applied at, HistoryMark mark, int rules) {
    layers.requireNoCursor();
    isCheckpointWanted = false;
    runShare = 0;
    Overlay sealed = layers.active();
    layers.seal();
    if (isIdle) {
      layers.releaseMemory(); // The next overlay would be as large as the last ones.
    }
    Checkpoint checkpoint = new Checkpoint(sealed, at, mark, rules);
    view = new View(layers.active(), checkpoint);
    driver.begin(checkpoint);
    if (checkpointThread != null) {
      checkpointThread.wake();
    }
  }

  /**
   * Retires the sealed overlay once it is in the tables, and moves to the last commit of the
   * tables. A reader that stayed at the start of a checkpoint would pin every page that its slices
   * replace. Between two slices the layers show what a snapshot does: see {@link CheckpointWriter}.
   */
  void maybeAdopt() {
    View old = view;
    long version = driver.tablesVersion();
    if (old.checkpoint != null && old.checkpoint.isWritten()) {
      // A sudden drop would leave no room beside the overlay that has filled in the meantime.
      limits = wantedLimits.atLeast(limits.bytes() - limits.bytes() / 4);
      layers.adoptCheckpoint(limits.bytes() / 2 + MAX_KEPT_EXCESS_BYTES);
      driver.dropWritten();
      view = new View(old.active, null);
      seenTablesVersion = version;
    } else if (version != seenTablesVersion) {
      layers.renew();
      seenTablesVersion = version;
    }
    if (view.checkpoint == null && !limits.equals(wantedLimits)) {
      limits = wantedLimits.atLeast(limits.bytes());
    }
    layers.limitCache(isIdle ? 0 : limits.bytes() / 2);
  }

  void awaitCheckpoint() {
    Checkpoint pending = view.checkpoint;
    if (pending != null && !pending.isWritten()) {
      if (checkpointThread != null) {
        checkpointThread.await(pending, this::maybeAdopt);
      } else {
        while (!pending.isWritten() && driver.maybeCheckpoint(WorkThrottle.HURRIED)) {
          maybeAdopt();
        }
      }
      driver.requireHealthy();
      if (!pending.isWritten()) {
        throw new StorageException(
            "checkpoint "
                + pending.applied().index()
                + ": not written: the log is not durable up to this index");
      }
    }
    maybeAdopt();
  }

  boolean hasMemoryToRelease() {
    return isIdle && view.checkpoint == null && layers.heldBytes() > MAX_IDLE_BYTES;
  }

  /** Drops the overlays that an idle store keeps. It clears none, so open snapshots keep theirs. */
  void releaseMemory(boolean isAllDurable) {
    if (isAllDurable) {
      layers.releaseMemory();
      view = new View(layers.active(), null);
    } else {
      layers.releaseKept();
      if (view.active.heldBytes() > MAX_IDLE_ACTIVE_BYTES) {
        requestCheckpoint();
      }
    }
  }

  void setRunShare(double share) {
    runShare = share;
  }

  void addReplayNanos(long nanos) {
    view.active.addReplayNanos(nanos);
  }

  void close() {
    if (checkpointThread != null) {
      checkpointThread.close();
    }
  }

  // ---- Any thread ----

  View view() {
    return view;
  }

  /** Whether a sealed overlay has not been retired yet. No other can be sealed until then. */
  boolean hasSealed() {
    return view.checkpoint != null;
  }

  boolean isSealDue() {
    return limits.isSealDue(view.active);
  }

  boolean isSealNear() {
    return limits.isSealNear(view.active);
  }

  boolean isRequestDue() {
    return (isCheckpointWanted || runShare >= 1) && !driver.isQuiet();
  }

  void requestCheckpoint() {
    isCheckpointWanted = true;
  }

  void hurryTo(long revision) {
    awaitedRevision = revision;
    requestCheckpoint();
  }

  void wakeCheckpointThread() {
    if (checkpointThread != null) {
      checkpointThread.wake();
    }
  }

  void limitOverlays(long bytes, long replayNanos) {
    wantedLimits =
        new OverlayLimits(bytes, replayNanos == 0 ? OverlayLimits.UNLIMITED : replayNanos);
  }

  void expectReplay(long lastIndex) {
    lastReplayedIndex = lastIndex;
  }

  void setIdle(boolean isIdle) {
    this.isIdle = isIdle;
  }

  boolean isAtRest() {
    return isIdle && view.checkpoint == null && overlayBytes() <= MAX_IDLE_ACTIVE_BYTES;
  }

  boolean isBehind(double done) {
    return isFull()
        || driver.durable().revision() < awaitedRevision
        || done <= 1.25 * Math.max(usedShare(view), runShare);
  }

  long writeDelayNanos() {
    View now = view;
    boolean isExempt = checkpointThread == null || appliedIndex.getAsLong() < lastReplayedIndex;
    return isExempt || now.checkpoint == null || !driver.isPending()
        ? 0
        : OverlayLimits.delayNanos(usedShare(now), now.checkpoint.done());
  }

  private double usedShare(View now) {
    Overlay sealed = now.sealed();
    return limits.usedShare(now.active, sealed == null ? 0 : sealed.bytes());
  }

  boolean isFull() {
    return driver.isPending() && overlayBytes() >= limits.bytes();
  }

  long overlayLimitBytes() {
    return limits.bytes();
  }

  long overlayBytes() {
    return ofUnwrittenOverlays(Overlay::bytes);
  }

  long replayNanos() {
    return ofUnwrittenOverlays(Overlay::replayNanos);
  }

  private long ofUnwrittenOverlays(ToLongFunction<Overlay> measure) {
    View now = view;
    Checkpoint checkpoint = now.checkpoint;
    long sum = measure.applyAsLong(now.active);
    if (checkpoint != null && !checkpoint.isWritten()) {
      sum += measure.applyAsLong(checkpoint.overlay());
    }
    return sum;
  }
}
