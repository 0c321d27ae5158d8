package heartwood.server.admin.status;

import heartwood.raft.message.Message;
import heartwood.raft.message.NodeId;
import heartwood.server.report.NodeReport;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Samples the messages between this node and its peers, for people who watch the dashboard.
 * Thread-safe.
 *
 * <p>It keeps every vote, but only a few of the other messages, because under load there are
 * thousands a second.
 */
final class MessageSampler {
  private static final int MAX_SAMPLES = 16;
  private static final int MAX_VOTES = 256;

  private final Clock clock;
  private final List<NodeReport.Message> samples = new ArrayList<>();

  MessageSampler(Clock clock) {
    this.clock = clock;
  }

  /** Returns and removes the samples since the last call. */
  synchronized List<NodeReport.Message> take() {
    List<NodeReport.Message> taken = List.copyOf(samples);
    samples.clear();
    return taken;
  }

  synchronized void add(NodeId from, NodeId to, Message message) {
    boolean isVote =
        message instanceof Message.RequestVote || message instanceof Message.RequestVoteReply;
    if (samples.size() < (isVote ? MAX_VOTES : MAX_SAMPLES)) {
      NodeReport.Message sample = sample(from.toString(), to.toString(), message);
      if (sample != null) {
        samples.add(sample);
      }
    }
  }

  /**
   * Describes a message. Returns null for messages that are not shown, such as heartbeats and their
   * replies.
   */
  private NodeReport.@Nullable Message sample(String from, String to, Message message) {
    String kind;
    boolean isPreVote = false;
    long index = 0;
    int entries = 0;
    if (message instanceof Message.RequestVote vote) {
      kind = "vote";
      isPreVote = vote.preVote();
      index = vote.lastLogIndex();
    } else if (message instanceof Message.RequestVoteReply reply) {
      kind = reply.granted() ? "granted" : "denied";
      isPreVote = reply.preVote();
    } else if (message instanceof Message.AppendEntries append) {
      kind = "append";
      entries = append.entries().size();
      index = append.prevLogIndex() + entries;
    } else if (message instanceof Message.AppendEntriesAccepted accepted) {
      kind = "stored";
      index = accepted.matchIndex();
    } else if (message instanceof Message.AppendEntriesRejected rejected) {
      kind = "refused";
      index = rejected.prevLogIndex();
    } else if (message instanceof Message.InstallSnapshot install) {
      kind = "snapshot";
      index = install.snapshot().lastIncludedIndex();
    } else if (message instanceof Message.TimeoutNow) {
      kind = "hand-over";
    } else {
      return null;
    }
    return new NodeReport.Message(
        clock.millis(), from, to, kind, isPreVote, message.term(), index, entries);
  }
}
