package heartwood.raft.core;

import heartwood.raft.message.ConfigurationCodec;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.raft.message.MalformedException;
import heartwood.raft.message.Message;
import heartwood.raft.message.Message.AppendEntries;
import heartwood.raft.message.Message.AppendEntriesAccepted;
import heartwood.raft.message.Message.AppendEntriesRejected;
import heartwood.raft.message.Message.Heartbeat;
import heartwood.raft.message.Message.HeartbeatReply;
import heartwood.raft.message.Message.InstallSnapshot;
import heartwood.raft.message.Message.PullEntries;
import heartwood.raft.message.Message.PullSnapshot;
import heartwood.raft.message.Message.PulledEntries;
import heartwood.raft.message.Message.ReadIndexReply;
import heartwood.raft.message.Message.ReadIndexRequest;
import heartwood.raft.message.Message.RequestVote;
import heartwood.raft.message.Message.RequestVoteReply;
import heartwood.raft.message.Message.SnapshotChunk;
import heartwood.raft.message.Message.SnapshotWanted;
import heartwood.raft.message.Message.StateDigest;
import heartwood.raft.message.Message.TermWanted;
import heartwood.raft.message.Message.TimeRequest;
import heartwood.raft.message.Message.TimeoutNow;
import heartwood.raft.message.NodeId;
import heartwood.raft.message.SnapshotId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Detects messages that no correct node could have sent. Pure functions.
 *
 * <pre>
 *   bytes ──► Frame, MessageCodec ──► MessageRules ──► RaftCore
 *             is it a message?         could a correct   trusts the message; stops if
 *             if not, close the        node send it?     it proves that safety is lost
 *             connection               if not, drop it
 * </pre>
 *
 * <p>The core stops when an invariant is violated. Without these checks a single faulty node could
 * stop every node that receives its messages (redisraft#643 to #651 are such crashes). So the
 * receiver checks each message first and drops it if a check fails. The sender's next message may
 * be correct again. The checks only compare numbers with each other and with the receiver's term
 * and log. They cannot detect a false message that is plausible: Raft trusts its members (Raft §2).
 *
 * <p>Two kinds of messages are let through even though they prove that majorities made conflicting
 * decisions. The core must then stop, because any further reply may be wrong. Either a leader hears
 * from another leader of its own term (§5.2, Election Safety), or an entry differs from one that is
 * committed here (§5.4.3, Leader Completeness). A follower that hears from a second leader of the
 * same term keeps following the first; what it has acknowledged stays true.
 */
public final class MessageRules {
  /** The largest plausible increase in the term: thirteen years of one election every 100 ms. */
  static final long MAX_TERM_STEP = 1L << 32;

  /**
   * The largest plausible index: ten million entries a second for fourteen thousand years. The sum
   * of two indexes does not overflow.
   */
  static final long MAX_INDEX = 1L << 62;

  /**
   * The most that a snapshot can be ahead of a log: a hundred thousand entries a second for ninety
   * years.
   */
  static final long MAX_INDEX_STEP = 1L << 48;

  private MessageRules() {}

  /**
   * Says why no correct node could have sent a message.
   *
   * @return null if there is no objection
   */
  public static @Nullable String objection(RaftCore receiver, NodeId from, Message message) {
    if (from.equals(receiver.self())) {
      return "the sender claims to be this node";
    }
    if (message instanceof PullSnapshot pull) {
      return objection(pull);
    }
    if (message instanceof SnapshotChunk chunk) {
      return objection(from, chunk);
    }
    if (message instanceof StateDigest told) {
      return isIndex(told.index()) ? null : "invalid index";
    }
    if (message instanceof PullEntries pull) {
      boolean isRange = isIndex(pull.fromIndex()) && pull.toIndex() >= pull.fromIndex();
      return isRange ? null : "invalid range of entries";
    }
    if (message instanceof PulledEntries pulled) {
      return isIndex(pulled.fromIndex())
          ? objection(pulled.entries(), pulled.fromIndex(), 1)
          : "invalid range of entries";
    }
    if (message instanceof TimeRequest) {
      return null; // It has no contents to check.
    }
    if (message.term() < 0 || message.term() - receiver.currentTerm() > MAX_TERM_STEP) {
      return "implausible term";
    }
    if (message instanceof RequestVote request) {
      return objection(request);
    }
    if (message instanceof RequestVoteReply
        || message instanceof ReadIndexRequest
        || message instanceof TermWanted) {
      return null;
    }
    if (message instanceof ReadIndexReply reply) {
      return objection(receiver, reply);
    }
    return isFromLeader(message)
        ? objectionToLeader(receiver, from, message)
        : objectionToFollower(receiver, message);
  }

  private static boolean isFromLeader(Message message) {
    return message instanceof AppendEntries
        || message instanceof Heartbeat
        || message instanceof InstallSnapshot
        || message instanceof TimeoutNow;
  }

  /** A candidate's term is higher than the terms of all its entries (Raft §5.2). */
  private static @Nullable String objection(RequestVote request) {
    if (!isPlace(request.lastLogIndex(), request.lastLogTerm())) {
      return "invalid last log index and term";
    }
    return request.lastLogTerm() >= request.term()
        ? "the last log term is not below the candidate's term"
        : null;
  }

  // ---- From leaders ----

  private static @Nullable String objectionToLeader(
      RaftCore receiver, NodeId from, Message message) {
    if (message.term() < 1) {
      return "term 0 has no leader";
    }
    if (message.term() < receiver.currentTerm()) {
      return null; // The contents do not matter: the receiver only replies with its newer term.
    }
    boolean isOfThisTerm = message.term() == receiver.currentTerm();
    NodeId leader = receiver.leader();
    if (isOfThisTerm && !receiver.isLeader() && leader != null && !leader.equals(from)) {
      return leader + " already leads this term"; // Raft §5.2: one leader a term.
    }
    if (message instanceof AppendEntries append) {
      return objection(append);
    }
    if (message instanceof Heartbeat heartbeat) {
      return objection(receiver, heartbeat);
    }
    return message instanceof InstallSnapshot install ? objection(receiver, from, install) : null;
  }

  private static @Nullable String objection(AppendEntries append) {
    if (!isPlace(append.prevLogIndex(), append.prevLogTerm())) {
      return "invalid previous log index and term";
    }
    if (append.leaderCommit() < 0 || append.leaderCommit() > MAX_INDEX) {
      return "invalid commit index";
    }
    String objection = objection(append.entries(), append.prevLogIndex() + 1, append.prevLogTerm());
    if (objection != null) {
      return objection;
    }
    int count = append.entries().size();
    long lastTerm = count == 0 ? append.prevLogTerm() : append.entries().get(count - 1).term();
    return lastTerm > append.term() ? "an entry has a higher term than its leader" : null;
  }

  /**
   * Entries must have consecutive indexes, terms that never decrease, and readable configurations.
   */
  private static @Nullable String objection(
      List<LogEntry> entries, long fromIndex, long leastTerm) {
    long index = fromIndex;
    long term = Math.max(1, leastTerm);
    for (LogEntry entry : entries) {
      if (entry.index() != index || index > MAX_INDEX) {
        return "entry " + entry + " has the wrong index (expected: " + index + ")";
      }
      if (entry.term() < term) {
        return "entry " + entry + " has a lower term than the entry before it";
      }
      if (entry.kind() == EntryKind.CONFIGURATION && !isConfiguration(entry.payload())) {
        return "entry " + entry + " contains no valid configuration";
      }
      index++;
      term = entry.term();
    }
    return null;
  }

  private static boolean isConfiguration(byte[] payload) {
    try {
      return ConfigurationCodec.decode(payload).isConsistent();
    } catch (MalformedException e) {
      return false;
    }
  }

  /**
   * The commit index in a heartbeat must not be higher than what the receiver has acknowledged. The
   * receiver cannot just use a lower one, because then it does not know whether its later entries
   * are the leader's.
   */
  private static @Nullable String objection(RaftCore receiver, Heartbeat heartbeat) {
    if (!isHeld(receiver, heartbeat.leaderCommit())) {
      return "the commit index is beyond the entries of this node";
    }
    return heartbeat.round() < 0 ? "invalid round" : null;
  }

  /** The commit index in the current leader's reply must meet the same rule as in a heartbeat. */
  private static @Nullable String objection(RaftCore receiver, ReadIndexReply reply) {
    if (reply.term() == receiver.currentTerm() && !isHeld(receiver, reply.leaderCommit())) {
      return "the commit index is beyond the entries of this node";
    }
    boolean isIndex = reply.readIndex() >= ReadIndexReply.NONE && reply.readIndex() <= MAX_INDEX;
    return isIndex ? null : "invalid read index";
  }

  private static boolean isHeld(RaftCore receiver, long commitIndex) {
    return commitIndex >= 0 && (commitIndex <= receiver.lastIndex() || receiver.isSuspect());
  }

  private static @Nullable String objection(
      RaftCore receiver, NodeId from, InstallSnapshot install) {
    SnapshotId snapshot = install.snapshot();
    if (!isSnapshot(snapshot) || !snapshot.node().equals(from)) {
      return "invalid snapshot id";
    }
    if (snapshot.lastIncludedIndex() - receiver.lastIndex() > MAX_INDEX_STEP) {
      return "implausible snapshot index";
    }
    return snapshot.lastIncludedTerm() > install.term()
        ? "the snapshot has a higher term than its leader"
        : null;
  }

  // ---- From followers ----

  /** A reply to a leader of this term can only refer to entries in the leader's log. */
  private static @Nullable String objectionToFollower(RaftCore receiver, Message message) {
    boolean isToLeader = receiver.isLeader() && message.term() == receiver.currentTerm();
    long lastIndex = isToLeader ? receiver.lastIndex() : MAX_INDEX;
    if (message instanceof AppendEntriesAccepted accepted) {
      return accepted.matchIndex() < 0 || accepted.matchIndex() > lastIndex
          ? "the follower acknowledges entries that the leader does not have"
          : null;
    }
    if (message instanceof AppendEntriesRejected rejected) {
      return objection(rejected, lastIndex);
    }
    if (message instanceof HeartbeatReply reply) {
      return reply.round() < 0 ? "invalid round" : null;
    }
    if (message instanceof SnapshotWanted wanted) {
      return objection(wanted, lastIndex);
    }
    throw new AssertionError(message);
  }

  /** Leader completeness (Raft §5.4.3): the leader's log has all committed entries. */
  private static @Nullable String objection(SnapshotWanted wanted, long lastIndex) {
    if (wanted.fromIndex() < 0 || wanted.fromIndex() > MAX_INDEX) {
      return "invalid index";
    }
    boolean isHeld = wanted.commitIndex() >= 0 && wanted.commitIndex() <= lastIndex;
    return isHeld ? null : "the commit index is beyond the leader's log";
  }

  private static @Nullable String objection(AppendEntriesRejected rejected, long lastIndex) {
    if (rejected.prevLogIndex() < 0 || rejected.prevLogIndex() > lastIndex) {
      return "the follower rejects entries that were never sent";
    }
    if (rejected.conflictIndex() < 0 || rejected.conflictIndex() > rejected.prevLogIndex()) {
      return "the conflict index is after the rejected entry";
    }
    boolean isTerm = rejected.conflictTerm() >= 0 && rejected.conflictTerm() <= rejected.term();
    return isTerm ? null : "invalid conflict term";
  }

  // ---- Messages handled outside the core ----

  private static @Nullable String objection(PullSnapshot pull) {
    if (!isSnapshot(pull.snapshot())) {
      return "invalid snapshot id";
    }
    boolean isPiece =
        pull.offset() >= 0 && pull.offset() <= pull.snapshot().byteCount() && pull.maxBytes() >= 0;
    return isPiece ? null : "invalid range of a snapshot";
  }

  /**
   * Any node may say that a snapshot is unavailable, but only the node that staged it sends its
   * bytes.
   */
  private static @Nullable String objection(NodeId from, SnapshotChunk chunk) {
    SnapshotId snapshot = chunk.snapshot();
    byte[] bytes = chunk.bytes();
    if (!isSnapshot(snapshot) || (bytes != null && !snapshot.node().equals(from))) {
      return "invalid snapshot id";
    }
    int length = bytes == null ? 0 : bytes.length;
    boolean isPiece = chunk.offset() >= 0 && chunk.offset() <= snapshot.byteCount() - length;
    return isPiece ? null : "invalid range of a snapshot";
  }

  private static boolean isSnapshot(SnapshotId snapshot) {
    return isPlace(snapshot.lastIncludedIndex(), snapshot.lastIncludedTerm())
        && snapshot.byteCount() >= 0;
  }

  private static boolean isIndex(long index) {
    return index >= 1 && index <= MAX_INDEX;
  }

  /**
   * Whether an index and a term can belong together. Index 0, before the first entry, has term 0.
   */
  private static boolean isPlace(long index, long term) {
    return index == 0 ? term == 0 : index > 0 && index <= MAX_INDEX && term > 0;
  }
}
