package heartwood.server.disk.directory;

import heartwood.storage.lmdb.LmdbTables;
import heartwood.storage.version.Preloader;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the state's whole file into the page cache, if it fits there and commands find their pages
 * on disk. A disk reads a file in order about ten times as fast as its pages at random. A load ends
 * by itself when its file is closed. Thread-safe; its monitor is never held while the disk is used.
 *
 * <p>A load begins once commands have waited for 1/64 of the file.
 */
final class StatePreload implements Preloader {
  private static final Logger logger = LoggerFactory.getLogger(StatePreload.class);

  private static final int PAGE_BYTES = 4096;

  /** A load begins when commands have read one in this many of the file's pages from the disk. */
  private static final int COLD_SHARE = 64;

  /** Fewer pages than this are not worth a load: they are read in a fraction of a second. */
  private static final int MIN_COLD_PAGES = 4096;

  /** The size of one read. It is small, because the log's next fsync may have to wait for it. */
  private static final int STEP_BYTES = 4 << 20;

  /** If the system evicts the pages again, loads still take only a tenth of the time. */
  private static final int REST_FACTOR = 9;

  private final Supplier<LmdbTables> file;
  private final LongSupplier cacheBytes;
  private final Executor thread;
  private final LongSupplier clockNanos;

  // As of the last refresh.
  private volatile long fileBytes;
  private volatile boolean isPossible;

  // Guarded by the monitor.
  private long coldPages;
  private boolean isLoading;
  private long restEndNanos;

  /**
   * @param cacheBytes how much the page cache can hold for this node
   */
  StatePreload(
      Supplier<LmdbTables> file,
      LongSupplier cacheBytes,
      Executor thread,
      LongSupplier clockNanos) {
    this.file = file;
    this.cacheBytes = cacheBytes;
    this.thread = thread;
    this.clockNanos = clockNanos;
    this.restEndNanos = clockNanos.getAsLong();
  }

  /** Measures the file and the memory. Called regularly. */
  void refresh() {
    long bytes = file.get().usedBytes();
    fileBytes = bytes;
    isPossible = bytes > 0 && bytes <= cacheBytes.getAsLong();
  }

  @Override
  public boolean isPossible() {
    return isPossible;
  }

  @Override
  public synchronized void onDiskReads(long pages) {
    coldPages += pages;
    if (coldPages >= Math.max(MIN_COLD_PAGES, fileBytes / PAGE_BYTES / COLD_SHARE)) {
      maybeLoad();
    }
  }

  /** Begins a load, unless the file does not fit or was loaded a short time ago. */
  synchronized void maybeLoad() {
    if (isPossible && !isLoading && clockNanos.getAsLong() - restEndNanos >= 0) {
      isLoading = true;
      thread.execute(this::load);
    }
  }

  private void load() {
    long began = clockNanos.getAsLong();
    LmdbTables tables = file.get();
    long bytes = fileBytes;
    for (long at = 0; at < bytes && tables.load(at, STEP_BYTES); at += STEP_BYTES) {}
    long nanos = clockNanos.getAsLong() - began;
    logger.info(
        "state loaded into the page cache stateBytes={} durationMs={}",
        bytes,
        TimeUnit.NANOSECONDS.toMillis(nanos));
    rest(REST_FACTOR * nanos);
  }

  private synchronized void rest(long nanos) {
    isLoading = false;
    coldPages = 0;
    restEndNanos = clockNanos.getAsLong() + nanos;
  }
}
