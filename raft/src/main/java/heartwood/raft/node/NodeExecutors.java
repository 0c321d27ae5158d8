package heartwood.raft.node;

import java.util.concurrent.Executor;

/**
 * The executors of a node. Each runs its tasks one at a time, in order.
 *
 * @param loop the raft loop, which runs the core and owns the node's state
 * @param log blocks on the log's disk
 * @param apply runs the state machine
 * @param snapshot blocks on snapshot files
 * @param logReads reads old entries for followers that are behind
 */
public record NodeExecutors(
    Executor loop, Executor log, Executor apply, Executor snapshot, Executor logReads) {
  /** The log's executor also reads old entries. */
  public NodeExecutors(Executor loop, Executor log, Executor apply, Executor snapshot) {
    this(loop, log, apply, snapshot, log);
  }
}
