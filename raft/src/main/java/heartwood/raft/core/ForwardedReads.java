package heartwood.raft.core;

import heartwood.raft.message.Message.ReadIndexReply;
import heartwood.raft.message.Message.ReadIndexRequest;
import heartwood.raft.message.NodeId;
import java.util.Objects;

/**
 * Forwards a follower's reads to its leader, and handles the replies (thesis §6.4). {@link
 * FollowerReads} keeps the waiting reads. Confined to the core.
 */
final class ForwardedReads {
  /** How many election timeouts a read may wait for the leader or for this node's log. */
  private static final int READ_TIMEOUTS = 4;

  private final RaftState state;
  private final Outbox outbox;
  private final FollowerReads reads;

  ForwardedReads(RaftState state, Outbox outbox, FollowerReads reads) {
    this.state = state;
    this.outbox = outbox;
    this.reads = reads;
  }

  void add(long readId) {
    reads.add(readId);
  }

  void allowOverlap() {
    reads.allowOverlap();
  }

  void maybeAsk() {
    if (reads.canAsk()) {
      askLeader(reads.ask());
    }
  }

  private void askLeader(long requestId) {
    NodeId leader = Objects.requireNonNull(state.leader());
    outbox.send(leader, new ReadIndexRequest(state.currentTerm(), requestId));
  }

  void onReply(NodeId from, ReadIndexReply reply) {
    if (!state.isLedBy(from) || !reads.isOut(reply.requestId())) {
      return;
    }
    if (reply.readIndex() == ReadIndexReply.NONE) {
      fail();
      return;
    }
    state.learnCommitIndex(Math.min(reply.leaderCommit(), state.log().lastIndex()));
    // The read index is committed. An entry of this term at that index is the leader's (Raft §5.3).
    if (state.log().matches(reply.readIndex(), state.currentTerm())) {
      state.learnCommitIndex(reply.readIndex());
    }
    reads.confirm(reply.requestId(), reply.readIndex());
  }

  void tick() {
    if (reads.isOverdue(READ_TIMEOUTS * state.options().electionTimeoutTicks())) {
      fail();
    } else if (reads.tick(state.options().heartbeatTicks())) {
      askLeader(reads.requestId());
    }
  }

  boolean hasReads() {
    return reads.hasReads();
  }

  /** Reports the reads whose index is applied by now. */
  void gatherReady() {
    long readId = reads.takeReady(state.appliedIndex());
    if (readId > 0) {
      outbox.add(new Effect.ReadReady(readId, state.appliedIndex()));
    }
  }

  /**
   * Fails all waiting reads: their read index came from a former leader, and a new one may have
   * committed more.
   */
  void fail() {
    long readId = reads.fail();
    if (readId > 0) {
      outbox.add(new Effect.ReadFailed(readId));
    }
  }
}
