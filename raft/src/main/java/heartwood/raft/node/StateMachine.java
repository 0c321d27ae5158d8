package heartwood.raft.node;

import heartwood.raft.message.LogEntry;
import org.jspecify.annotations.Nullable;

/**
 * The state machine that the log drives: a function of the log's entries, in order.
 *
 * <p>The apply thread calls its methods, unless a method says otherwise.
 */
public interface StateMachine {
  /** The {@link #appliedIndex} of a state that was lost and must be replaced by a snapshot. */
  long LOST = -1;

  /**
   * The index of the last applied entry, from which the log is replayed after a start; {@link
   * #LOST} if the state was lost.
   */
  long appliedIndex();

  /** The term of that entry; 0 if nothing was ever applied. */
  long appliedTerm();

  /**
   * The applied index that would survive a crash. The log may be compacted up to it. Any thread.
   */
  long durableIndex();

  /** The digests of the state at the last indexes. Always the same object. */
  DigestRing digests();

  /**
   * Asks for a checkpoint, so that {@link #durableIndex} advances and the log can be compacted. Any
   * thread.
   */
  void requestDurable();

  /**
   * Whether {@link #apply} would do nothing now but apply the entry: it would neither wait for free
   * space nor run other work that is waiting for an entry. Called on the apply thread.
   */
  default boolean isUnburdened() {
    return false;
  }

  /** Whether a {@linkplain Proposal#isQuick quick} proposal is also quick in the current state. */
  default boolean appliesQuickly(Proposal proposal) {
    return true;
  }

  /**
   * Runs a task of the apply thread on the raft loop, which calls this while the apply thread is
   * idle. The state machine may limit what the task does there.
   */
  default void runInline(Runnable task) {
    task.run();
  }

  /**
   * Applies a committed entry of any kind.
   *
   * @param proposal this node's proposal that became the entry; null if the entry came from another
   *     node or from before a restart
   */
  void apply(LogEntry entry, @Nullable Proposal proposal);
}
