package heartwood.server.disk;

import heartwood.server.threads.Daemons;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats the named tasks of {@link DiskUpkeep}, also after they fail. Tasks that read files have
 * their own thread, because a check of the free space may be due in 10 ms. Thread-safe.
 */
final class UpkeepTasks implements AutoCloseable {
  private static final Logger logger = LoggerFactory.getLogger(UpkeepTasks.class);

  private static final long PAUSE_MILLIS = 500;

  private final String node;
  private final ScheduledExecutorService measuring;
  private final ScheduledExecutorService reading;

  UpkeepTasks(String node) {
    this.node = node;
    measuring = newThread(node + "-disk-space");
    reading = newThread(node + "-file-checks");
  }

  private static ScheduledExecutorService newThread(String name) {
    ScheduledThreadPoolExecutor thread =
        new ScheduledThreadPoolExecutor(
            1, Daemons.named(name), new ThreadPoolExecutor.DiscardPolicy());
    thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    return thread;
  }

  /**
   * Runs a measurement on the caller's thread, and then repeats it in the background.
   *
   * @param task returns the milliseconds until its next run
   */
  void measureNowAndRepeat(String name, LongSupplier task) {
    run(measuring, name, task);
  }

  void repeatMeasurement(String name, Runnable task) {
    repeat(measuring, name, task);
  }

  void repeatFileCheck(String name, Runnable task) {
    repeat(reading, name, task);
  }

  /** Runs one part of a task, so that its failure does not skip the other parts. */
  void attempt(String name, Runnable part) {
    try {
      part.run();
      // The task must run again: writes that were refused for a full disk would otherwise stay
      // refused.
    } catch (RuntimeException | Error e) {
      logger.warn("disk upkeep failed, will retry node={} task={}", node, name, e);
    }
  }

  private void repeat(ScheduledExecutorService thread, String name, Runnable task) {
    LongSupplier withPause =
        () -> {
          task.run();
          return PAUSE_MILLIS;
        };
    thread.execute(() -> run(thread, name, withPause));
  }

  private void run(ScheduledExecutorService thread, String name, LongSupplier task) {
    if (thread.isShutdown()) {
      return; // An executor still runs the tasks that were due at its shutdown.
    }
    long[] pauseMillis = {PAUSE_MILLIS};
    attempt(name, () -> pauseMillis[0] = task.getAsLong());
    // Tasks with the same pause fall due together, and share a wake-up.
    long pauseNanos = TimeUnit.MILLISECONDS.toNanos(pauseMillis[0]);
    long delayNanos =
        pauseMillis[0] == PAUSE_MILLIS
            ? pauseNanos - Math.floorMod(System.nanoTime(), pauseNanos)
            : pauseNanos;
    thread.schedule(() -> run(thread, name, task), delayNanos, TimeUnit.NANOSECONDS);
  }

  /** Does not interrupt a running task, or wait for it. */
  @Override
  public void close() {
    measuring.shutdown();
    reading.shutdown();
  }
}
