package heartwood.storage.version;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.DoublePredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes sealed overlays as they arrive, and merges runs of the history in between. The apply
 * thread calls its methods; {@link #run} is the checkpoint thread.
 */
final class CheckpointThread implements Runnable {
  private static final Logger logger = LoggerFactory.getLogger(CheckpointThread.class);

  /** How often to poll whether the log is durable. It usually is at the first check. */
  private static final long LOG_POLL_NANOS = 500_000;

  /**
   * Without urgent work the thread rests nine times as long as it works: it uses a tenth of a CPU.
   */
  private static final int REST_FACTOR = 9;

  private static final long MAX_REST_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /**
   * How often a resting thread checks for urgent work. Fast writers fill an overlay within one
   * rest.
   */
  private static final long REST_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final CheckpointDriver driver;
  private final DoublePredicate isBehind;
  private final Thread thread;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private boolean isClosing;

  /** Whether the apply thread is waiting for a checkpoint. */
  private boolean isAwaited;

  /** When the thread last began to work. Checkpoint thread. */
  private long workingSince;

  /**
   * @param isBehind whether a checkpoint that has completed this fraction must continue without
   *     pauses
   */
  CheckpointThread(CheckpointDriver driver, DoublePredicate isBehind) {
    this.driver = driver;
    this.isBehind = isBehind;
    this.thread = new Thread(this, "checkpoint");
    thread.setDaemon(true);
  }

  void start() {
    thread.start();
  }

  /** Tells the other thread that there is a new checkpoint, or a new slice. */
  void wake() {
    lock.lock();
    try {
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Blocks until a checkpoint is written or has failed.
   *
   * @param afterSlice runs on the calling thread when slices have been written
   */
  void await(Checkpoint checkpoint, Runnable afterSlice) {
    lock.lock();
    try {
      isAwaited = true;
      changed.signalAll();
      while (!checkpoint.isWritten() && driver.isPending() && !isClosing) {
        changed.awaitUninterruptibly();
        afterSlice.run();
      }
    } finally {
      isAwaited = false;
      lock.unlock();
    }
  }

  @Override
  public void run() {
    while (awaitWork()) {
      workingSince = System.nanoTime();
      try {
        if (driver.isPending()) {
          writeCheckpoint();
        } else if (driver.isQuiet() && !driver.isMergeUrgent()) {
          rest(MAX_REST_NANOS, driver::isPending);
        } else if (driver.maybeMerge() && !driver.isMergeUrgent()) {
          rest(driver::isPending);
        }
      } catch (RuntimeException | Error e) {
        // The driver remembers the failure and stops the apply thread.
        logger.error("checkpoint failed", e);
      }
      wake();
    }
  }

  private void writeCheckpoint() {
    long began = System.nanoTime();
    while (!isClosing() && driver.maybeCheckpoint(this::restUnlessBehind)) {
      if (!driver.isPending()) {
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
        logger.debug(
            "checkpoint finished index={} durationMs={}", driver.durable().index(), millis);
        return;
      }
      wake();
    }
    LockSupport.parkNanos(LOG_POLL_NANOS); // The log is not durable yet.
  }

  private void restUnlessBehind(double done) {
    rest(() -> driver.isQuiet() || isBehind.test(done));
  }

  private void rest(BooleanSupplier isUrgent) {
    long worked = System.nanoTime() - workingSince;
    rest(Math.min(REST_FACTOR * worked, MAX_REST_NANOS), isUrgent);
  }

  /** Leaves the CPU and the disk to other threads, for this long or until work is urgent. */
  void rest(long nanos, BooleanSupplier isUrgent) {
    long left = nanos;
    lock.lock();
    try {
      while (left > 0 && !isAwaited && !isClosing && !isUrgent.getAsBoolean()) {
        long step = Math.min(left, REST_POLL_NANOS);
        left -= step - changed.awaitNanos(step);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // Not expected. The thread skips the pause.
    } finally {
      lock.unlock();
    }
    workingSince = System.nanoTime();
  }

  private boolean isClosing() {
    lock.lock();
    try {
      return isClosing;
    } finally {
      lock.unlock();
    }
  }

  private boolean awaitWork() {
    lock.lock();
    try {
      while (!isClosing && !driver.isPending() && !driver.wantsMerge()) {
        changed.awaitUninterruptibly();
      }
      return !isClosing;
    } finally {
      lock.unlock();
    }
  }

  /** Finishes the present slice or merge step, then ends the thread. */
  void close() {
    lock.lock();
    try {
      isClosing = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
    boolean interrupted = false;
    while (thread.isAlive()) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
