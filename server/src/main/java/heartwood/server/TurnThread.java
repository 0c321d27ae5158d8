package heartwood.server;

import heartwood.raft.node.StandInExecutor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A thread that runs tasks one at a time, and for which another thread may stand in while it is
 * idle. Once such a task was slow, the others are left to this thread for a while.
 *
 * <p>Thread-safe.
 */
class TurnThread extends ThreadPoolExecutor implements StandInExecutor {
  /** After a slow task, this many are left to the thread; twice as many if the next is slow too. */
  private static final int MIN_TASKS_AFTER_SLOW = 16;

  private static final int MAX_TASKS_AFTER_SLOW = 4096;

  private final long slowNanos;

  /** Tasks that run or wait. */
  private final AtomicInteger unfinished = new AtomicInteger();

  /** Held while a task runs. */
  private final ReentrantLock turn = new ReentrantLock();

  // Confined to the thread that stands in.
  private int tasksToLeave;
  private int tasksAfterSlow = MIN_TASKS_AFTER_SLOW;

  /**
   * @param slowNanos a task that takes longer keeps the other thread from its own work
   */
  TurnThread(ThreadFactory factory, long slowNanos) {
    super(1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory);
    this.slowNanos = slowNanos;
  }

  @Override
  public final void execute(Runnable task) {
    unfinished.incrementAndGet();
    try {
      super.execute(() -> runInTurn(task));
    } catch (RejectedExecutionException e) {
      unfinished.decrementAndGet();
      throw e;
    }
  }

  private void runInTurn(Runnable task) {
    turn.lock(); // Free, unless another thread is standing in.
    try {
      run(task);
    } finally {
      turn.unlock();
      unfinished.decrementAndGet();
    }
  }

  /** {@inheritDoc} Only one thread may call this. */
  @Override
  public final boolean tryStandIn(Runnable task) {
    if (tasksToLeave > 0) {
      tasksToLeave--;
      return false;
    }
    if (!unfinished.compareAndSet(0, 1)) {
      return false;
    }
    try {
      if (!turn.tryLock()) { // A task that has come just now was faster.
        return false;
      }
      long begin = System.nanoTime();
      try {
        run(task);
      } finally {
        turn.unlock();
      }
      if (System.nanoTime() - begin > slowNanos) {
        tasksToLeave = tasksAfterSlow;
        tasksAfterSlow = Math.min(2 * tasksAfterSlow, MAX_TASKS_AFTER_SLOW);
      } else {
        tasksAfterSlow = MIN_TASKS_AFTER_SLOW;
      }
      return true;
    } finally {
      unfinished.decrementAndGet();
    }
  }

  /** Runs a task in its turn. */
  void run(Runnable task) {
    task.run();
  }
}
