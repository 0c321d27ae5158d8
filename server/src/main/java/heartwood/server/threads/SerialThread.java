package heartwood.server.threads;

import heartwood.raft.node.StandInExecutor;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A thread that runs tasks one at a time. While it is idle, another thread may run a task in its
 * place. If that task is slow, this thread runs the following tasks itself for a while.
 *
 * <p>Thread-safe.
 */
public class SerialThread extends ThreadPoolExecutor implements StandInExecutor {
  /**
   * How many tasks this thread runs itself after a slow stand-in task. The number doubles if the
   * next stand-in task is slow too.
   */
  private static final int MIN_TASKS_AFTER_SLOW = 16;

  private static final int MAX_TASKS_AFTER_SLOW = 4096;

  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  private final long slowNanos;

  /** The number of running and queued tasks. */
  private final AtomicInteger unfinished = new AtomicInteger();

  /** Held while a task runs. */
  private final ReentrantLock turn = new ReentrantLock();

  private volatile boolean hasStandIn;

  /** The id of the thread; 0 before its first task. */
  private volatile long threadId;

  // Confined to the thread that stands in.
  private int tasksToLeave;
  private int tasksAfterSlow = MIN_TASKS_AFTER_SLOW;

  /**
   * @param slowNanos a task that takes longer than this is slow: it keeps the stand-in thread from
   *     its own work
   */
  SerialThread(ThreadFactory factory, long slowNanos) {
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

  @SuppressWarnings("deprecation") // Java 17 has no Thread.threadId().
  private void runInTurn(Runnable task) {
    if (threadId != Thread.currentThread().getId()) {
      threadId = Thread.currentThread().getId();
    }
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
      if (!turn.tryLock()) { // A task that was just submitted got the lock first.
        return false;
      }
      hasStandIn = true;
      long begin = System.nanoTime();
      try {
        run(task);
      } finally {
        hasStandIn = false;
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

  /** Whether the calling thread is running one of the tasks, perhaps as a stand-in. */
  final boolean isCurrent() {
    return turn.isHeldByCurrentThread();
  }

  /** Whether another thread is running a task in place of this one. */
  public final boolean hasStandIn() {
    return hasStandIn;
  }

  /** Whether the thread has ended, and no task can have left its data inconsistent. */
  public boolean hasEndedInOrder() {
    return isTerminated();
  }

  /** The CPU time of this thread. Where that is unknown, it seems to run all the time. */
  public final long cpuNanos() {
    long id = threadId;
    long nanos = id != 0 && THREADS.isThreadCpuTimeSupported() ? THREADS.getThreadCpuTime(id) : -1;
    return nanos < 0 ? System.nanoTime() : nanos;
  }

  /** Runs a task. The caller holds the lock. */
  void run(Runnable task) {
    task.run();
  }
}
