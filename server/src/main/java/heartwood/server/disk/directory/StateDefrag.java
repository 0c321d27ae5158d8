package heartwood.server.disk.directory;

import heartwood.server.replication.apply.SpaceLimiter.Share;
import heartwood.server.report.NodeStatistics.Defrag;
import heartwood.server.space.StateSpace;
import heartwood.server.threads.Daemons;
import heartwood.storage.FileFault;
import heartwood.storage.StorageException;
import heartwood.storage.snapshot.DefragProgress;
import heartwood.storage.version.VersionedStore;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the free pages of the state's file back to the disk, on request and on a thread of its own.
 * Thread-safe; its monitor is never held while the disk is used.
 *
 * <p>A defrag may be the only way out of a full disk. So it may use the space of {@code
 * disk-min-free} if the state's file will shrink by at least the margin of the DiskAccount. The
 * copy must still leave the margin free, and half of its own size.
 */
public final class StateDefrag implements AutoCloseable {
  private static final Logger logger = LoggerFactory.getLogger(StateDefrag.class);

  /** The error of work that a stop has cancelled. */
  public static final String STOPPING = "the node is stopping";

  /** Ends the error of a copy that would fit with less history. The tools append their options. */
  public static final String SHORTEN =
      "To go on with less of it, run heartwood defrag --shorten-history";

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** How long a copy waits for a history that has stopped shrinking. */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(60);

  /** Work around a defragmentation, on its thread. */
  interface Job {
    default void beforeCopy(DefragProgress progress) {}

    default void afterCopy(DefragProgress progress) {}

    /** Called last, with null after a success. */
    default void onEnd(@Nullable String error) {}
  }

  private final String node;
  private final StateFiles files;
  private final Supplier<VersionedStore> store;
  private final LongSupplier minFreeBytes;
  private final Supplier<Share> history;
  private final Consumer<Throwable> onDamage;

  /**
   * The size to which history must shrink the state for a waiting copy; otherwise Long.MAX_VALUE.
   */
  private volatile long maxShortenedBytes = Long.MAX_VALUE;

  // Guarded by the monitor.
  private @Nullable DefragProgress running;
  private CompletableFuture<?> ended = CompletableFuture.completedFuture(null);
  private boolean isClosed;
  private int percent;
  private long freeBytes;
  private long lastFreedBytes;
  private String lastError = "";

  /**
   * @param onDamage called if a row turns out to be damaged
   */
  public StateDefrag(
      String node,
      StateFiles files,
      Supplier<VersionedStore> store,
      LongSupplier minFreeBytes,
      Supplier<Share> history,
      Consumer<Throwable> onDamage) {
    this.node = node;
    this.files = files;
    this.store = store;
    this.minFreeBytes = minFreeBytes;
    this.history = history;
    this.onDamage = onDamage;
  }

  /** Begins a defragmentation. False if one is running, or if the node is stopping. */
  public boolean tryBegin(boolean shortensHistory) {
    return tryBegin(
        new Job() {
          @Override
          public void beforeCopy(DefragProgress progress) {
            if (shortensHistory) {
              shortenHistory(progress);
            }
          }
        });
  }

  synchronized boolean tryBegin(Job job) {
    if (running != null || isClosed) {
      return false;
    }
    DefragProgress progress = new DefragProgress();
    ended =
        CompletableFuture.runAsync(
            () -> run(job, progress), task -> Daemons.start(node + "-defrag", task));
    running = progress;
    return true;
  }

  private void run(Job job, DefragProgress progress) {
    long began = System.nanoTime();
    long freedBytes = 0;
    String error = "";
    try {
      job.beforeCopy(progress);
      logger.info("defragmentation started node={} stateBytes={}", node, files.usedBytes());
      checkpoint(progress);
      freedBytes = copy(progress);
      await(files::closeFormerFiles, progress);
      refresh();
      job.afterCopy(progress);
      logger.info(
          "defragmentation finished node={} freedBytes={} durationMs={}",
          node,
          freedBytes,
          TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began));
    } catch (CancellationException stopping) {
      error = STOPPING;
    } catch (RuntimeException | Error failure) {
      error = FileFault.describe(failure);
      logger.warn("defragmentation failed node={} reason=\"{}\"", node, error);
      if (failure instanceof StorageException.Corrupt) {
        onDamage.accept(failure);
      }
    }
    end(freedBytes, error);
    job.onEnd(error.isEmpty() ? null : error);
  }

  private long copy(DefragProgress progress) {
    boolean hasTried = maxShortenedBytes != Long.MAX_VALUE;
    maxShortenedBytes = Long.MAX_VALUE;
    try {
      return files.defragment(files.dataBytes() <= maxWayOutBytes() ? 0 : keptBytes(), progress);
    } catch (StorageException.Full full) {
      throw new StorageException.Full(
          "%s. A copy of the state does not fit. New writes still reuse its %s bytes of free pages. %s"
              .formatted(full.getMessage(), files.room().reusableBytes(), advice(!hasTried)),
          full.getCause());
    }
  }

  /**
   * The space that a copy must leave free. The log cannot be compacted during the copy, and a
   * follower cannot refuse writes.
   */
  private long keptBytes() {
    return minFreeBytes.getAsLong() + store.get().overlayLimitBytes();
  }

  /**
   * The largest copy that may use the space of disk-min-free. A small copy is the way out of a full
   * disk, and ends before much is written. It must shrink the file by the margin of the {@code
   * DiskAccount}, and leave half as much free as it takes.
   */
  private long maxWayOutBytes() {
    long marginBytes = files.marginBytes();
    long spareBytes = files.spareBytes(0);
    return Math.min(
        files.usedBytes() - marginBytes, Math.min(spareBytes, (spareBytes + marginBytes) / 3 * 2));
  }

  private long maxCopyBytes() {
    return Math.max(files.spareBytes(keptBytes()), maxWayOutBytes());
  }

  /** How to get the space for an export, as sentences. May block. */
  public String exportAdvice() {
    long gainedBytes = files.usedBytes() - Math.min(files.dataBytes(), maxCopyBytes());
    long liveBytes = files.dataBytes() - history.get().bytes();
    return advice(files.spareBytes(minFreeBytes.getAsLong()) + gainedBytes >= liveBytes);
  }

  /**
   * @param mayShorten false if a defrag with less history would not help
   */
  private String advice(boolean mayShorten) {
    Share share = history.get();
    long missingBytes = files.dataBytes() - maxCopyBytes();
    String size = share.bytes() < 1 << 20 ? "" : "History takes " + (share.bytes() >> 20) + " MB. ";
    if (missingBytes > share.freeableBytes() && missingBytes <= share.bytes()) {
      size +=
          "To let it shrink, run CONFIG SET history-max-bytes auto, and remove the pins that TIMELINE PINS lists. ";
    }
    return mayShorten && missingBytes <= share.bytes() && !size.isEmpty()
        ? size + SHORTEN
        : size
            + "Free disk space, or find large keys with heartwood usage, and remove them with heartwood erase --delete";
  }

  /**
   * Has old history dropped until a copy fits, and waits for that. It keeps all history if that
   * would not help.
   */
  void shortenHistory(DefragProgress progress) {
    checkpoint(progress);
    if (maxShortenedBytes == Long.MAX_VALUE && files.dataBytes() <= maxCopyBytes()) {
      return;
    }
    long leastBytes = Long.MAX_VALUE;
    long shrunkNanos = 0;
    while (true) {
      maxShortenedBytes = maxCopyBytes();
      long bytes = missingBytes();
      shrunkNanos = bytes < leastBytes ? System.nanoTime() : shrunkNanos;
      leastBytes = Math.min(leastBytes, bytes);
      // This figure lags by a second or so.
      boolean mayHelp = bytes <= history.get().freeableBytes();
      if (bytes <= 0 || System.nanoTime() - shrunkNanos > PATIENCE_NANOS / (mayHelp ? 1 : 12)) {
        return;
      }
      progress.requireNotCancelled();
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  /** See {@link StateSpace#missingBytes}. Never blocks. */
  public long missingBytes() {
    long maxBytes = maxShortenedBytes;
    return maxBytes == Long.MAX_VALUE ? StateSpace.NO_COPY : files.dataBytes() - maxBytes;
  }

  /** Frees the pages of recent deletes, and empties the overlay for the writes during the copy. */
  void checkpoint(DefragProgress progress) {
    long index = store.get().applied().index();
    await(
        () -> {
          VersionedStore present = store.get();
          boolean isDurable = present.durable().index() >= index;
          if (!isDurable && !present.isCheckpointPending()) {
            present.requestCheckpoint();
          }
          return isDurable;
        },
        progress);
  }

  static void await(BooleanSupplier condition, DefragProgress progress) {
    while (!condition.getAsBoolean()) {
      progress.requireNotCancelled();
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private synchronized void end(long freedBytes, String error) {
    running = null;
    maxShortenedBytes = Long.MAX_VALUE;
    percent = 0;
    lastFreedBytes = freedBytes;
    lastError = error;
  }

  /** Measures the free pages and the progress. Called regularly. */
  public void refresh() {
    DefragProgress progress;
    synchronized (this) {
      progress = running;
    }
    long bytes = files.room().reusableBytes();
    double done = progress == null ? 0 : progress.done();
    synchronized (this) {
      freeBytes = bytes;
      percent = progress == running ? (int) (100 * done) : 0;
    }
  }

  public synchronized Defrag present() {
    return new Defrag(freeBytes, running != null, percent, lastFreedBytes, lastError);
  }

  /** Cancels a defragmentation, and blocks until its thread has stopped using the files. */
  @Override
  public void close() {
    CompletableFuture<?> last;
    synchronized (this) {
      isClosed = true;
      last = ended;
      if (running != null) {
        running.cancel();
      }
    }
    last.join();
  }
}
