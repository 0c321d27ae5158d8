package heartwood.raft.node;

import heartwood.raft.core.Role;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.NodeId;
import org.jspecify.annotations.Nullable;

/** Receives events of a node. Called on the raft loop. */
public interface NodeListener {
  void onRoleChanged(Role role, long term, @Nullable NodeId leader);

  /** A new configuration is in force, committed or not. */
  void onConfigurationChanged(Configuration configuration);

  /** {@link RaftNode#hasProposalSlot} may have become true. */
  void onProposalSlot();

  /**
   * A follower's reads wait for an entry that advances the log's time. Only called on the leader.
   */
  default void onTimeRequest() {}

  /**
   * Whether anything on this follower may wait for the next entries to be applied. If not, a busy
   * follower applies them with its next tick. A read that has asked Raft never waits for that tick.
   */
  default boolean awaitsEntries() {
    return true;
  }

  /**
   * This node's digest differs from another's, so its stored state should be checked for damage.
   * Until then, the node takes no side.
   *
   * @param onSound to be run on the raft loop if the state is sound. Otherwise call {@link
   *     RaftNode#fail}
   */
  default void checkState(Runnable onSound) {
    onSound.run();
  }

  /** The node has failed: its disk failed, or an invariant was violated. It does nothing more. */
  void onFailure(Throwable failure);

  /**
   * Runs a task on the raft loop after a delay, which may be shorter than a tick. If this does
   * nothing, distant nodes send at most one more entry and one more read round in each tick.
   */
  default void schedule(long delayNanos, Runnable task) {}
}
