package heartwood.server.report;

import heartwood.raft.message.NodeId;
import java.util.Map;

/**
 * How far each member is, as a leader sees it at one moment. The leader sends this to its
 * followers, which cannot know it otherwise. Immutable.
 *
 * @param term the leader's term
 * @param atMillis the leader's wall clock
 * @param lastIndex the leader's last entry. No write that was acknowledged before {@code atMillis}
 *     comes after it
 */
public record ReplicationProgress(
    long term, long atMillis, long lastIndex, Map<NodeId, Position> members) {
  public ReplicationProgress {
    members = Map.copyOf(members);
  }

  /**
   * @param matchIndex the last entry that the member has confirmed; 0 if it has confirmed none to
   *     this leader
   * @param silentMillis the time since its last message to the leader
   */
  public record Position(long matchIndex, long silentMillis) {}
}
