package heartwood.simulation;

import heartwood.raft.core.Role;
import heartwood.raft.log.SnapshotStore;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.Message;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.RaftNode;
import heartwood.raft.node.StateMachine;
import heartwood.raft.node.Ticker;
import org.jspecify.annotations.Nullable;

/**
 * The part of a node above Raft: its state, the durable part of that state, and the requests of its
 * clients. There is one per node, for all of its processes. Confined to the simulation.
 */
public interface SimServer extends StateMachine, SnapshotStore {
  /**
   * Starts a process with the durable state of the previous process, and returns that state's
   * configuration.
   */
  Configuration open(SimThreads threads);

  /** Receives the Raft node of the process before it is started. */
  void attach(RaftNode raft);

  /** See {@link Ticker.Host#tick}. */
  default void onTick(int count) {}

  /** See {@link Ticker.Host#idleTicks}. */
  default int idleTicks() {
    return 0;
  }

  /** Called on the raft loop when the role, the term or the known leader changes. */
  default void onRoleChanged(Role role, long term, @Nullable NodeId leader) {}

  /** Receives a peer's wall-clock time. Raft loop. */
  default void heardClock(NodeId peer, long wallMillis) {}

  /** Whether a peer is admitted to a message of Raft. Raft loop. */
  default boolean maySend(NodeId peer, Message message) {
    return true;
  }

  /** Called on the raft loop when a new configuration takes effect. */
  default void onConfigurationChanged(Configuration configuration) {}

  /** Called on the raft loop when the node may be ready for another proposal. */
  default void onProposalSlot() {}

  /** Called on the leader when reads of a follower wait for log time to advance. Raft loop. */
  default void onTimeRequest() {}

  /** Deletes the state but not the log. Call it only while no process runs. */
  void loseState();

  /** Whether the state was lost and no snapshot has replaced it yet. */
  boolean isStateLost();

  /**
   * Called when the process has died. Everything that is not durable is lost, and its clients get
   * no more answers.
   */
  void die();

  /** A request that was accepted but not answered; null if there is none. */
  @Nullable String unanswered();

  /** Throws unless the state is the right one for its applied index. */
  void requireAgrees();

  /** A short description for {@link SimNode#describe}. */
  default String describe() {
    return "applied=" + appliedIndex() + " durable=" + durableIndex();
  }
}
