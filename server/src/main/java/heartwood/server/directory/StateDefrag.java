package heartwood.server.directory;

import heartwood.server.report.NodeStatistics.Defrag;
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
 */
public final class StateDefrag implements AutoCloseable {
  private static final Logger logger = LoggerFactory.getLogger(StateDefrag.class);

  /** The error of work that a stop has cancelled. */
  public static final String STOPPING = "the node is stopping";

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final long LARGE_GAIN_BYTES = 64 << 20;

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
  private final Consumer<Throwable> onDamage;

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
      Consumer<Throwable> onDamage) {
    this.node = node;
    this.files = files;
    this.store = store;
    this.minFreeBytes = minFreeBytes;
    this.onDamage = onDamage;
  }

  /** Begins a defragmentation. False if one is running, or if the node is stopping. */
  public boolean tryBegin() {
    return tryBegin(new Job() {});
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
    // The log cannot be compacted during the copy, and a follower cannot refuse writes.
    long reservedBytes = minFreeBytes.getAsLong() + store.get().overlayLimitBytes();
    long reusableBytes = files.room().reusableBytes();
    if (reusableBytes >= LARGE_GAIN_BYTES) {
      // This is the way out of a full disk, and a small copy ends before much is written.
      reservedBytes = Math.min(reservedBytes, files.usedBytes() - reusableBytes);
    }
    try {
      return files.defragment(reservedBytes, progress);
    } catch (StorageException.Full full) {
      throw new StorageException.Full(
          full.getMessage()
              + ". A copy of the state does not fit. New writes still reuse its "
              + reusableBytes
              + " bytes of free pages. To make the copy smaller, find large keys with heartwood"
              + " usage, and remove them with heartwood erase --delete",
          full.getCause());
    }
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
