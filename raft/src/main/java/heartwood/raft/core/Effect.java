package heartwood.raft.core;

import heartwood.raft.message.Configuration;
import heartwood.raft.message.LogEntry;
import heartwood.raft.message.Message;
import heartwood.raft.message.NodeId;
import heartwood.raft.message.SnapshotId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the core asks its runner to do, in the given order. All effects are immutable. */
public sealed interface Effect {
  /** A message and its addressee. */
  record Send(NodeId to, Message message) implements Effect {}

  /**
   * Send AppendEntries with the entries {@code fromIndex..toIndex}, or with none if {@code
   * fromIndex} is higher than {@code toIndex}. The runner adds the payloads.
   */
  record SendEntries(
      NodeId to,
      long term,
      long prevLogIndex,
      long prevLogTerm,
      long leaderCommit,
      long fromIndex,
      long toIndex)
      implements Effect {}

  /**
   * Write to the log, and answer with {@link Input.Persisted} once the write is durable. Only then
   * may the messages be sent. Persists must be done in the order of their sequence; several may be
   * joined into one write.
   *
   * @param entries the entries to write; may be empty. First truncate the log at the index of the
   *     first one
   * @param hardStateChanged whether term or vote differ from the previous persist. If not, and if
   *     there are no entries, there is nothing to write, and only the order of the messages matters
   */
  record Persist(
      long sequence,
      List<LogEntry> entries,
      boolean hardStateChanged,
      long currentTerm,
      @Nullable NodeId votedFor,
      long commitIndex,
      List<Send> messages)
      implements Effect {}

  /** The entries up to {@code toIndex} are committed: apply them in order. */
  record Apply(long fromIndex, long toIndex) implements Effect {}

  /** The leader has appended the proposal of this step to its log at this index. */
  record Proposed(long index, long term) implements Effect {}

  /** The proposal of this step was not appended anywhere. */
  record ProposalRejected(Reason reason) implements Effect {
    /** Why nothing was appended. */
    public enum Reason {
      NOT_LEADER,
      TRANSFERRING,
      /** Too many bytes are waiting for a majority. */
      FULL,
      /** Another change of the configuration is in progress. */
      CHANGING,
      /** The new leader does not know yet which entries are committed. */
      NOT_READY,
      NO_SUCH_MEMBER,
      MEMBER_ALREADY,
      /** The configuration already matches the request. */
      NOTHING_TO_CHANGE,
      /** Too few of the future voters are reachable. */
      NO_QUORUM
    }
  }

  /** Every read up to this id may be answered from a state that has applied {@code index}. */
  record ReadReady(long readId, long index) implements Effect {}

  /** The reads up to this id that are still waiting have failed: this node cannot answer them. */
  record ReadFailed(long readId) implements Effect {}

  /** The role, the term or the known leader has changed. */
  record RoleChanged(Role role, long term, @Nullable NodeId leader, String why) implements Effect {}

  /** A new configuration is in force, committed or not. It names the peers and their addresses. */
  record ConfigurationChanged(Configuration configuration) implements Effect {}

  /** Stage a snapshot, because a follower needs entries that the log no longer has. */
  record StageSnapshot() implements Effect {}

  /** Pull this snapshot from its node and install it. */
  record PullSnapshot(SnapshotId snapshot) implements Effect {}
}
