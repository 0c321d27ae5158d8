package heartwood.server.cluster.leadership;

import heartwood.raft.message.Member;
import org.jspecify.annotations.Nullable;

/**
 * Which node leads, as far as this node knows. Immutable.
 *
 * @param isSelf this node leads
 * @param leader the leader; null if none is known
 * @param lastLeader the last known leader, which CLUSTER SLOTS names while there is none; null if
 *     there never was one
 * @param sinceNanos when the present leader became known, or the last one was lost, by the
 *     monotonic clock
 */
public record Leadership(
    boolean isSelf,
    long term,
    @Nullable Member leader,
    @Nullable Member lastLeader,
    long sinceNanos) {
  public boolean isKnown() {
    return leader != null;
  }
}
