package heartwood.server.threads;

import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;

/**
 * A thread that runs no more tasks after one has failed. The tasks share data, which may be
 * inconsistent after a failure, so later tasks could give wrong answers. A failure of a task from
 * {@code submit} only goes to its future, and does not stop the thread.
 *
 * <p>Thread-safe.
 */
final class FailStopThread extends SerialThread {
  private static final long SLOW_NANOS = 500_000;

  private final Consumer<Throwable> onFailure;

  /** Confined to the thread that is running a task. */
  private boolean hasFailed;

  /**
   * @param onFailure called with the first failure, on the thread that ran the task
   */
  FailStopThread(ThreadFactory factory, Consumer<Throwable> onFailure) {
    super(factory, SLOW_NANOS);
    this.onFailure = onFailure;
  }

  @Override
  public boolean hasEndedInOrder() {
    return super.hasEndedInOrder() && !hasFailed;
  }

  @Override
  void run(Runnable task) {
    if (hasFailed) {
      if (task instanceof Future<?> awaited) {
        awaited.cancel(false);
      }
      return;
    }
    try {
      task.run();
    } catch (RuntimeException | Error failure) {
      hasFailed = true;
      onFailure.accept(failure);
    }
  }
}
