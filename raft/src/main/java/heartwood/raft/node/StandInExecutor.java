package heartwood.raft.node;

import java.util.concurrent.Executor;

/**
 * A single-threaded executor that, while idle, lets a caller run a task on the caller's own thread.
 * Meant for tasks that take less time than a thread switch.
 */
public interface StandInExecutor extends Executor {
  /**
   * Runs a task on the calling thread, in place of this executor's thread. Tasks still run one at a
   * time, and each sees what the ones before it did.
   *
   * @return false if the task was not run, because other tasks are running or queued, or because it
   *     might delay the calling thread too long
   */
  boolean tryStandIn(Runnable task);
}
