package heartwood.raft.node;

import heartwood.raft.log.LogException;
import heartwood.raft.log.SnapshotStore;
import heartwood.raft.message.Message;
import heartwood.raft.message.NodeId;
import heartwood.raft.message.SnapshotId;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Gives up this node's state, or one that it has put aside, when the disk cannot hold a snapshot
 * beside it. The log and the vote stay, so elections are as safe as before. But the state may be
 * one of the last copies of the data, so the others must first prove that they are an intact
 * majority.
 *
 * <p>The proof is an entry that they commit without this node, because a node with a lost state or
 * a damaged log acknowledges none. So this node asks for the leader's commit index (thesis §6.4),
 * asks for an entry, and waits for the index to rise. That does not depend on its own
 * configuration, which may be outdated. Confined to the raft loop.
 */
final class StateDiscard {
  private static final int ASK_TICKS = 10;

  /** After this time an attempt ends, so that no proof is old. The next offer begins another. */
  private static final int ATTEMPT_TICKS = 300;

  private final RaftNode node;
  private final SnapshotStore store;
  private final Transport transport;
  private final SnapshotWork work;

  /** The snapshot that needs the space; null between attempts. */
  private @Nullable SnapshotId wanted;

  private int ticks;

  /** The same for all requests of one attempt. */
  private long requestId;

  /** The first commit index that the attempt has learned, or 0. */
  private long firstIndex;

  StateDiscard(
      RaftNode node, SnapshotStore store, Transport transport, SnapshotWork work, long seed) {
    this.node = node;
    this.store = store;
    this.transport = transport;
    this.work = work;
    this.requestId = new Random(~seed).nextLong(); // Apart from the ids of the core's reads.
  }

  void begin(SnapshotId snapshot) {
    if (wanted == null) {
      ticks = 0;
      firstIndex = 0;
      requestId++;
    }
    wanted = snapshot;
  }

  void cancel() {
    wanted = null;
  }

  void tick() {
    NodeId leader = node.core().leader();
    if (!isWanted()) {
      cancel();
    } else if (ticks >= ATTEMPT_TICKS) {
      cancel();
      work.report(
          SnapshotObstacle.Kind.NO_MAJORITY,
          "it has space for the snapshot only in place of its state, and the other nodes commit nothing without it");
    } else if (!node.core().isWritingVote() && ticks++ % ASK_TICKS == 0 && leader != null) {
      // The core does not hold this message, so the check above waits for a durable term.
      transport.send(leader, new Message.ReadIndexRequest(node.core().currentTerm(), requestId));
      transport.flush();
    }
  }

  boolean needsTicks() {
    return wanted != null;
  }

  private boolean isWanted() {
    return wanted != null && !node.isLeader() && node.wantsSnapshot(wanted.lastIncludedIndex());
  }

  void onReply(Message.ReadIndexReply reply) {
    if (reply.requestId() != requestId || reply.readIndex() <= 0 || !isWanted()) {
      return;
    }
    boolean isWithoutThisNode =
        reply.readIndex() > node.core().lastIndex()
            || node.status().damagedEntries() > 0
            || node.status().isStateLost();
    if (firstIndex == 0) {
      firstIndex = reply.readIndex();
      node.requestTime(); // An idle leader appends nothing by itself.
    } else if (reply.readIndex() > firstIndex && isWithoutThisNode) {
      SnapshotId snapshot = Objects.requireNonNull(wanted);
      cancel();
      work.run(SnapshotObstacle.Kind.RECEIVING, () -> discard(snapshot), () -> {});
    }
  }

  private void discard(SnapshotId snapshot) {
    if (store.tryDiscardStatesAside(snapshot)) {
      return; // The next offer begins the pull.
    }
    store.discardState();
    LogException stop =
        new LogException(
            "the outdated state was given up to make space for a snapshot. Start the node again");
    work.onLoop(() -> node.fail(stop));
  }
}
