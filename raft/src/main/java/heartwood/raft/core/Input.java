package heartwood.raft.core;

import heartwood.raft.message.Configuration;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.raft.message.Message;
import heartwood.raft.message.NodeId;
import heartwood.raft.message.SnapshotId;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The events that the core handles. All are immutable. */
public sealed interface Input {
  /**
   * The first input. The core then asks the runner to apply the entries that are known to be
   * committed.
   */
  record Start() implements Input {}

  /**
   * One unit of time has passed. The runner decides how long that is. It must never shorten the
   * time between two ticks, nor make up for missed ones, because voters count ticks to measure how
   * long they must not vote.
   */
  record Tick() implements Input {}

  /**
   * The runner missed {@code count} ticks because it was busy or suspended. The only effect is that
   * a leader sends its next heartbeat sooner, because the followers' clocks did not stop.
   */
  record TicksMissed(int count) implements Input {}

  record Receive(NodeId from, Message message) implements Input {}

  /**
   * Part of a long message has arrived from a peer. So the peer is alive, whatever the message will
   * say. Its term is not known yet.
   */
  record PartReceived(NodeId from) implements Input {}

  /**
   * Asks a leader to append an entry. The answer is {@code Proposed} or {@code ProposalRejected}.
   */
  record Propose(EntryKind kind, byte[] payload) implements Input {}

  /**
   * Asks a leader to change the configuration. The answer is {@code Proposed} with the index of the
   * first configuration entry, or {@code ProposalRejected}. A change of the voters begins with a
   * joint configuration; the leader appends the second entry by itself.
   */
  record ChangeMembership(MembershipChange change) implements Input {}

  /** The persist with this sequence number and all earlier ones are durable. */
  record Persisted(long sequence) implements Input {}

  /**
   * Asks for an index at which a read is linearizable (thesis §6.4). The answer is {@code
   * ReadReady} or {@code ReadFailed} with the same or a higher id. Ids must ascend. A follower asks
   * its leader.
   *
   * @param backsLease whether a lease will rest on the answer, so that the voters must promise not
   *     to vote early
   */
  record ReadIndex(long readId, boolean backsLease) implements Input {
    /** A read on which a lease may rest. */
    public ReadIndex(long readId) {
      this(readId, true);
    }
  }

  /** Lets the next reads be confirmed without waiting for earlier ones, as each tick does. */
  record ReadSlot() implements Input {}

  /** Messages to a peer may have been lost, because its connection broke or its queue was full. */
  record Unreachable(NodeId peer) implements Input {}

  /**
   * The connection to a peer has closed, and a new one was refused. Its process is probably dead.
   */
  record ConnectionRefused(NodeId peer) implements Input {}

  /**
   * All members can decode heartbeats that ask for no promise. Until this input, each heartbeat of
   * this node asks for one.
   */
  record AllowEarlyVotes() implements Input {}

  /** The runner has staged a snapshot for followers that need entries the log no longer has. */
  record SnapshotStaged(SnapshotId snapshot) implements Input {}

  /** The runner could not stage a snapshot. The core will ask again later. */
  record SnapshotNotStaged() implements Input {}

  /** The runner has deleted its snapshot on purpose, so the core may ask for another at once. */
  record SnapshotDeleted() implements Input {}

  /**
   * A pulled snapshot has durably replaced the state, and the log was reset if it did not match the
   * snapshot.
   */
  record SnapshotInstalled(SnapshotId snapshot, Configuration configuration) implements Input {}

  /** The log has deleted its entries up to an index, which becomes the base. */
  record Compacted(long index) implements Input {}

  /**
   * Hands the leadership over (thesis §3.10). If the target is null, the core chooses the most
   * up-to-date voter, and prefers those that are not {@link Behind}.
   */
  record TransferLeadership(@Nullable NodeId target) implements Input {}

  /** A write to this node's log has stalled, or a stalled write has finished. */
  record DiskStalled(boolean isStalled) implements Input {}

  /**
   * The entry at this index of this node's log is damaged, and perhaps later ones, too. {@link
   * Long#MAX_VALUE} means that no entry is damaged any more.
   */
  record LogDamaged(long fromIndex) implements Input {}

  /** This node's log may have lost entries that it acknowledged in this term or an earlier one. */
  record LogSuspect(long term) implements Input {}

  /** A damaged entry of this node's log has been repaired. */
  record EntryRepaired(LogEntry entry) implements Input {}

  /**
   * This node has lost its state and waits for a snapshot. In the meantime the runner does not
   * apply entries. The node still votes only for candidates whose logs are as up to date as its
   * own. The core still asks the runner to apply committed entries; the runner defers them.
   */
  record StateLost() implements Input {}

  /**
   * This node cannot rebuild its state from its log. The core asks the leader for a snapshot of
   * this index or later.
   */
  record WantSnapshot(long fromIndex) implements Input {}

  /**
   * This node's disk is nearly full, or has enough space again. While it is nearly full, the node
   * does not take over the leadership.
   */
  record DiskLow(boolean isLow) implements Input {}

  /** These members are slow or stuck, and should lead only if no other can. */
  record Limping(Set<NodeId> members) implements Input {}

  /** These members would not serve at once, mostly because they must first apply their logs. */
  record Behind(Set<NodeId> members) implements Input {}

  /** These voters lack a link with a voter that this node has, so other successors are better. */
  record PoorlyLinked(Set<NodeId> voters) implements Input {}

  /**
   * A client is waiting for all followers to catch up, so the leader must not hold entries back.
   */
  record ReplicateNow() implements Input {}
}
