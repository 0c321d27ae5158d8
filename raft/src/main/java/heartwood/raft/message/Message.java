package heartwood.raft.message;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The messages between peers (Raft figure 2, thesis §3–§6). The sender's id is in the frame. All
 * are immutable.
 */
public sealed interface Message {
  /** The sender's term. A pre-vote request has the term of the intended election. */
  long term();

  /**
   * A candidate asks for a vote (Raft §5.2). With {@code preVote} it only asks whether it would get
   * one (thesis §9.6).
   *
   * @param transfer whether the current leader asked for this election, so that voters need not
   *     protect that leader
   */
  record RequestVote(
      long term, long lastLogIndex, long lastLogTerm, boolean preVote, boolean transfer)
      implements Message {}

  record RequestVoteReply(long term, boolean preVote, boolean granted) implements Message {}

  /** A leader sends entries, or probes a follower's log without entries (Raft §5.3). */
  record AppendEntries(
      long term, long prevLogIndex, long prevLogTerm, long leaderCommit, List<LogEntry> entries)
      implements Message {
    @Override
    public String toString() {
      return "AppendEntries[term="
          + term
          + ", prev="
          + prevLogIndex
          + "/"
          + prevLogTerm
          + ", leaderCommit="
          + leaderCommit
          + ", entries="
          + entries
          + "]";
    }
  }

  /**
   * The follower's log is durable and equal to the leader's up to {@code matchIndex}.
   *
   * @param term the follower's term, which is also the term of the leader it answers
   */
  record AppendEntriesAccepted(long term, long matchIndex) implements Message {}

  /**
   * The follower has no entry with this previous index and term, or the sender's term is outdated.
   *
   * @param prevLogIndex as in the request
   * @param conflictTerm the term of the follower's entry at {@code prevLogIndex}; 0 if its log is
   *     shorter
   * @param conflictIndex the first index of {@code conflictTerm}, or the index after the follower's
   *     log
   */
  record AppendEntriesRejected(long term, long prevLogIndex, long conflictTerm, long conflictIndex)
      implements Message {}

  /**
   * A leader's heartbeat. It is separate from entries, so that it never waits for a disk.
   *
   * @param leaderCommit at most the last entry that the leader knows this follower to have
   * @param round the read round that a reply confirms (thesis §6.4)
   * @param asksPromise whether a lease may rest on the reply. The follower then votes for no other
   *     node for an election timeout, even if the leader seems dead
   */
  record Heartbeat(long term, long leaderCommit, long round, boolean asksPromise)
      implements Message {
    /** A heartbeat that asks for a promise. */
    public Heartbeat(long term, long leaderCommit, long round) {
      this(term, leaderCommit, round, true);
    }

    @Override
    public String toString() {
      String fields = "term=" + term + ", leaderCommit=" + leaderCommit + ", round=" + round;
      return "Heartbeat[" + fields + (asksPromise ? "]" : ", no promise]");
    }
  }

  record HeartbeatReply(long term, long round) implements Message {}

  /**
   * A leader offers its snapshot to a follower that needs entries the log no longer has. The
   * follower pulls it (Raft §7).
   */
  record InstallSnapshot(long term, SnapshotId snapshot) implements Message {}

  /**
   * A follower cannot rebuild its state from its log, and asks its leader for a snapshot.
   *
   * @param fromIndex the snapshot must have at least this index
   * @param commitIndex the follower's commit index. The leader may not know it yet, and cannot
   *     commit anything with the help of a follower that has lost its state
   */
  record SnapshotWanted(long term, long fromIndex, long commitIndex) implements Message {}

  /**
   * A node asks for entries that are damaged in its own log. Any node answers; the term is ignored.
   */
  record PullEntries(long term, long fromIndex, long toIndex) implements Message {}

  /**
   * The requested entries of which the sender has undamaged copies. They are consecutive and start
   * at {@code fromIndex}. The list may be empty.
   */
  record PulledEntries(long term, long fromIndex, List<LogEntry> entries) implements Message {}

  /** A leader asks its successor to start an election at once (thesis §3.10). */
  record TimeoutNow(long term) implements Message {}

  /**
   * A follower may have lost entries that it acknowledged in this term. It asks the leader to stand
   * again, because it can only follow the leader of a later term.
   */
  record TermWanted(long term) implements Message {}

  /**
   * A follower asks its leader for an index at which its waiting reads are linearizable (thesis
   * §6.4).
   *
   * @param requestId never used before in this term, not even by an earlier process of the sender,
   *     so that a reply cannot be matched to the wrong request
   */
  record ReadIndexRequest(long term, long requestId) implements Message {}

  /**
   * The reply, sent once a majority has confirmed the leader after the request arrived.
   *
   * @param readIndex the commit index at that time, or {@link #NONE} if the receiver of the request
   *     is not the leader
   * @param leaderCommit at most the last entry that the leader knows this follower to have
   */
  record ReadIndexReply(long term, long requestId, long readIndex, long leaderCommit)
      implements Message {
    public static final long NONE = -1;
  }

  /**
   * The sender has reads that depend on a time which the log has not reached yet. It asks the
   * leader to advance the log's time. The term is ignored.
   */
  record TimeRequest(long term) implements Message {}

  /**
   * The digest of the sender's state at an index. The term is ignored.
   *
   * @param index an applied index, so it is committed
   * @param digest rolling hash of all writes up to there
   * @param isQuestion whether the receiver should reply with its own digest
   */
  record StateDigest(long term, long index, long digest, boolean isQuestion) implements Message {}

  /**
   * A follower asks for a piece of an offered snapshot. The term is ignored.
   *
   * @param maxBytes 0 asks for no data: the message then only tells the other nodes that the
   *     snapshot is being pulled, so that they keep the log after it
   */
  record PullSnapshot(long term, SnapshotId snapshot, long offset, int maxBytes)
      implements Message {}

  /**
   * A piece of a snapshot.
   *
   * @param bytes null if the snapshot is no longer offered, or if the log no longer has the entries
   *     after it
   */
  record SnapshotChunk(long term, SnapshotId snapshot, long offset, byte @Nullable [] bytes)
      implements Message {
    @Override
    public boolean equals(Object other) {
      return other instanceof SnapshotChunk that
          && snapshot.equals(that.snapshot)
          && offset == that.offset;
    }

    @Override
    public int hashCode() {
      return Long.hashCode(offset);
    }

    @Override
    public String toString() {
      return "SnapshotChunk[" + snapshot + " at " + offset + "]";
    }
  }
}
