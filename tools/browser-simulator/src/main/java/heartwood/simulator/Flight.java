package heartwood.simulator;

import heartwood.raft.message.LogEntry;
import heartwood.raft.message.Message;
import heartwood.raft.message.Message.AppendEntries;
import heartwood.raft.message.Message.AppendEntriesRejected;
import heartwood.raft.message.Message.Heartbeat;
import heartwood.raft.message.Message.InstallSnapshot;
import heartwood.raft.message.Message.RequestVote;
import heartwood.raft.message.Message.RequestVoteReply;
import org.jspecify.annotations.Nullable;

/**
 * A message in flight. Immutable.
 *
 * @param snapshot the snapshot being transferred, or null for an ordinary Raft message
 */
record Flight(
    int from,
    int to,
    long sentMillis,
    long dueMillis,
    long term,
    @Nullable Message message,
    @Nullable PlaySnapshot snapshot) {

  /** The kind of symbol that the page draws for this message. */
  private String kind() {
    if (snapshot != null) {
      return "snapshot";
    }
    if (message instanceof RequestVote) {
      return "ask";
    }
    if (message instanceof RequestVoteReply reply) {
      return reply.granted() ? "vote" : "refuse";
    }
    if (message instanceof AppendEntriesRejected) {
      return "refuse";
    }
    boolean isFromLeader =
        message instanceof AppendEntries
            || message instanceof Heartbeat
            || message instanceof InstallSnapshot;
    return isFromLeader ? "append" : "ack";
  }

  void write(Json json) {
    json.open(null, '{').put("from", from).put("to", to).put("at", sentMillis);
    json.put("due", dueMillis).put("term", term).put("kind", kind());
    json.open("entries", '[');
    if (message instanceof AppendEntries append) {
      for (LogEntry entry : append.entries()) {
        json.put(null, entry.term());
      }
    }
    json.close(']').close('}');
  }
}
