package heartwood.raft.node;

import heartwood.raft.core.Input;

/**
 * Asks the leader for a snapshot if this node cannot rebuild its state from the log. Confined to
 * the raft loop.
 */
final class SnapshotRequester {
  /** If no offer arrives for this long, the request or the reply is presumed lost. */
  private static final int RETRY_TICKS = 20;

  private final RaftNode node;
  private int ticksSinceAsked = RETRY_TICKS;

  SnapshotRequester(RaftNode node) {
    this.node = node;
  }

  void tick() {
    ticksSinceAsked++;
  }

  /**
   * Call this as long as the node needs a snapshot and none is being pulled.
   *
   * @param fromIndex the snapshot must have at least this index
   */
  void request(long fromIndex) {
    if (ticksSinceAsked >= RETRY_TICKS) {
      ticksSinceAsked = 0;
      node.step(new Input.WantSnapshot(fromIndex));
    }
  }
}
