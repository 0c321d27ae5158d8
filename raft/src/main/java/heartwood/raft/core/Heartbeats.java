package heartwood.raft.core;

import heartwood.raft.message.Message.Heartbeat;
import heartwood.raft.message.NodeId;

/**
 * A leader's heartbeats (Raft §5.2). They also tell followers what is committed, and carry the
 * number of the current read round, which followers confirm. Confined to the core.
 */
final class Heartbeats {
  private final RaftState state;
  private final Outbox outbox;
  private final Followers followers;
  private final ReadIndexQueue reads;

  private int elapsedTicks;
  private boolean allowsEarlyVotes;

  /** Whether the leader has a newer commit index than it has sent to the followers. */
  private boolean commitNoticeDue;

  /**
   * @param reads provides the number of the round
   */
  Heartbeats(RaftState state, Outbox outbox, Followers followers, ReadIndexQueue reads) {
    this.state = state;
    this.outbox = outbox;
    this.followers = followers;
    this.reads = reads;
  }

  void allowEarlyVotes() {
    allowsEarlyVotes = true;
  }

  /** Counts a tick of the leader. */
  void tick() {
    boolean isDue = ++elapsedTicks >= state.options().heartbeatTicks();
    if (isDue || commitNoticeDue || reads.isOut()) {
      reads.advanceNumber();
      broadcast();
    }
  }

  /** The ticks until the next heartbeat. */
  int ticksLeft() {
    return commitNoticeDue || reads.isOut() ? 1 : state.options().heartbeatTicks() - elapsedTicks;
  }

  /** Adds ticks that the runner missed, so that the next heartbeat is sent sooner. */
  void onTicksMissed(int count) {
    elapsedTicks += count;
  }

  /** Makes the next tick send the new commit index, unless heartbeats are broadcast before then. */
  void onCommitAdvanced() {
    commitNoticeDue = true;
  }

  void broadcast() {
    elapsedTicks = 0;
    commitNoticeDue = false;
    followers.forEach(this::send);
  }

  /**
   * Sends a heartbeat. Its commit index is not higher than the last entry the receiver is known to
   * have.
   */
  void send(NodeId peer, Progress progress) {
    long known = Math.min(state.commitIndex(), progress.matchIndex());
    progress.onCommitSent(known);
    boolean asksPromise = !allowsEarlyVotes || reads.backsLease();
    outbox.send(peer, new Heartbeat(state.currentTerm(), known, reads.round(), asksPromise));
  }
}
