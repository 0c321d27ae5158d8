package heartwood.server.report;

import heartwood.raft.message.NodeId;
import java.util.Set;

/**
 * The members from which a leader has heard nothing for a long time. The leader sends this set to
 * its followers, which exchange no messages with each other and so cannot know. Immutable.
 *
 * @param term the leader's term
 */
public record FailedMembers(long term, Set<NodeId> nodes) {
  public FailedMembers {
    nodes = Set.copyOf(nodes);
  }
}
