package heartwood.server.disk.directory;

import heartwood.server.disk.directory.StateFiles.ScrubStep;
import heartwood.server.report.NodeStatistics.Scrub;
import heartwood.server.threads.Daemons;
import heartwood.storage.DiskFault;
import heartwood.storage.FileFault;
import heartwood.storage.StorageException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks every page and row of the state at regular intervals. Without this check, damage in rows
 * that clients never read could stay unnoticed until no other node has a good copy. It runs slowly,
 * in short slices, on its own thread.
 *
 * <p>Damage stops the node. A failed read is repeated, and stops it only if it keeps failing. Any
 * thread may read the progress.
 */
public final class StateScrub implements AutoCloseable {
  private static final Logger logger = LoggerFactory.getLogger(StateScrub.class);

  /**
   * The most bytes that one slice reads. This takes a millisecond or two if the pages are in
   * memory.
   */
  private static final long SLICE_BYTES = 1 << 20;

  private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /**
   * The speed of the check. It is low, to leave disk and CPU to the clients: a gigabyte takes a
   * minute.
   */
  private static final long BYTES_PER_SECOND = 16 << 20;

  private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /**
   * The longest delay before the first check. It is long enough not to disturb the start, and short
   * enough to check nodes that restart often.
   */
  private static final long FIRST_SECONDS = 600;

  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(60);
  private static final int CLOSE_SECONDS = 10;

  /** A read is tried this often, once a second. */
  private static final int MAX_TRIES = 10;

  private final String node;
  private final StateFiles files;
  private final boolean beginsAtOnce;
  private final LongSupplier intervalSeconds;
  private final LongSupplier clockMillis;
  private final Consumer<Throwable> onFailure;
  private final ScheduledExecutorService thread;

  // Confined to the scrub thread.
  private final long startedNanos = System.nanoTime();
  private long beganNanos;
  private long reportedNanos;
  private boolean hasBegun;

  /** Shortens each wait, so that nodes that start together do not scrub together. */
  private double waitFactor = ThreadLocalRandom.current().nextDouble(0.5, 1);

  private Runnable onPass = () -> {};

  private volatile boolean isInDoubt;
  private volatile Scrub present = new Scrub(false, 0, 0, 0, 0, 0, 0, 0);

  /**
   * @param beginsAtOnce whether to check at once, because the last process crashed
   * @param intervalSeconds the time between the beginnings of two passes, or 0 for no checks
   * @param clockMillis the clock for the end times of passes
   * @param onFailure called on a separate thread after a failure that must stop the node
   */
  public StateScrub(
      String node,
      StateFiles files,
      boolean beginsAtOnce,
      LongSupplier intervalSeconds,
      LongSupplier clockMillis,
      Consumer<Throwable> onFailure) {
    this.node = node;
    this.files = files;
    this.beginsAtOnce = beginsAtOnce;
    this.intervalSeconds = intervalSeconds;
    this.clockMillis = clockMillis;
    this.onFailure = onFailure;
    this.thread =
        new ScheduledThreadPoolExecutor(
            1, Daemons.named(node + "-scrub"), new ThreadPoolExecutor.DiscardPolicy());
  }

  /**
   * @param afterPass called on the scrub thread whenever a pass has found no damage
   */
  public void start(Runnable afterPass) {
    onPass = afterPass;
    next(0);
  }

  /** The progress, and the result of the last pass. */
  public Scrub present() {
    return present;
  }

  private void next(long afterNanos) {
    thread.schedule(this::step, afterNanos, TimeUnit.NANOSECONDS);
  }

  private void step() {
    long now = System.nanoTime();
    if (!present.isRunning() && !isDue(now)) {
      next(IDLE_NANOS);
      return;
    }
    if (!present.isRunning()) {
      hasBegun = true;
      waitFactor = ThreadLocalRandom.current().nextDouble(0.9, 1);
      beganNanos = now;
      reportedNanos = now;
    }
    continuePass(1);
  }

  private void continuePass(int tries) {
    long now = System.nanoTime();
    long bytesBefore = present.isRunning() ? present.bytes() : 0;
    ScrubStep done;
    try {
      done = files.scrub(SLICE_BYTES, SLICE_NANOS);
      noteReadable();
    } catch (RuntimeException | Error failure) {
      retryOrFail(failure, () -> continuePass(tries + 1), tries);
      return;
    }
    if (done == null) {
      next(IDLE_NANOS); // A snapshot is replacing the state, or has failed to.
      return;
    }
    note(done);
    long read = Math.max(0, done.bytes() - bytesBefore);
    long pause = TimeUnit.SECONDS.toNanos(read) / BYTES_PER_SECOND - (System.nanoTime() - now);
    next(Math.max(MIN_PAUSE_NANOS, pause));
  }

  /** Checks the whole state at full speed, and calls back on the scrub thread if it is sound. */
  public void checkNow(Runnable onSound) {
    thread.execute(() -> check(onSound, 1));
  }

  private void check(Runnable onSound, int tries) {
    try {
      files.check(this::requireOpen);
      noteReadable();
      onSound.run();
    } catch (RuntimeException | Error failure) {
      retryOrFail(failure, () -> check(onSound, tries + 1), tries);
    }
  }

  /** Whether the last read has failed. */
  public boolean isInDoubt() {
    return isInDoubt;
  }

  private void noteReadable() {
    if (isInDoubt) {
      isInDoubt = false;
      logger.info("state can be read again node={}", node);
    }
  }

  private void requireOpen() {
    if (thread.isShutdown()) {
      throw new CancellationException();
    }
  }

  private void retryOrFail(Throwable failure, Runnable retry, int tries) {
    boolean mayPass = DiskFault.mayPass(failure);
    if (failure instanceof StorageException.Corrupt && !mayPass) {
      present = present.damaged();
    } else if (thread.isShutdown()) {
      return; // Closing has interrupted a read.
    } else if (mayPass && tries < MAX_TRIES) {
      isInDoubt = true;
      logger.warn(
          "state cannot be read, will retry node={} reason=\"{}\"",
          node,
          FileFault.describe(failure));
      thread.schedule(retry, IDLE_NANOS, TimeUnit.NANOSECONDS);
      return;
    }
    onFailure.accept(failure);
  }

  private boolean isDue(long now) {
    long interval = intervalSeconds.getAsLong();
    long since = hasBegun ? beganNanos : startedNanos;
    long first = beginsAtOnce ? 0 : Math.min(interval, FIRST_SECONDS);
    long wait = hasBegun ? interval : first;
    return interval > 0 && now - since >= TimeUnit.SECONDS.toNanos(wait) * waitFactor;
  }

  private void note(ScrubStep done) {
    long now = System.nanoTime();
    long millis = TimeUnit.NANOSECONDS.toMillis(now - beganNanos);
    if (done.isLast()) {
      onPass.run();
      present = present.ended(done.rows(), clockMillis.getAsLong(), millis);
      logger.info(
          "state scrub finished, no damage node={} rows={} durationMs={}",
          node,
          done.rows(),
          millis);
      return;
    }
    present = present.running(done.rows(), done.bytes());
    if (now - reportedNanos >= REPORT_NANOS) {
      reportedNanos = now;
      logger.info(
          "state scrub in progress node={} rows={} bytes={}", node, done.rows(), done.bytes());
    }
  }

  /** Stops the check, and blocks until its thread has stopped reading. */
  @Override
  public void close() {
    thread.shutdownNow();
    if (!Daemons.awaitEnd(thread, CLOSE_SECONDS)) {
      logger.warn("state scrub did not stop in time node={}", node);
    }
  }
}
