package heartwood.server.cluster.health;

/** The work of a node outside Raft, as the watchdog sees it. Any thread; no method blocks. */
public interface NodeProgress {
  long appliedIndex();

  /** Queues a task for the apply thread. */
  void onApplyThread(Runnable task);

  /** The CPU time that the apply thread has used. */
  long applyCpuNanos();

  /** A number that changes with each slice of a checkpoint; -1 if no checkpoint is pending. */
  long checkpointProgress();

  /** Whether writes must wait for the pending checkpoint. */
  boolean isThrottled();

  /** Whether the last check of the log or the state could not read a file. */
  default boolean hasUnreadableFiles() {
    return false;
  }

  /** What to blame if the raft loop stands still: the work that it runs inline, or else itself. */
  Problem loopProblem();
}
