package heartwood.server.replication;

import heartwood.raft.message.NodeId;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The wall clocks of the voters, and the time on which a majority of them agrees. Not thread-safe.
 *
 * <p>A peer's clock is stored as its distance from this machine's monotonic clock, so it keeps
 * running between two messages. A delayed message makes a clock seem slow until the next one
 * arrives.
 *
 * <p>As with {@code matchIndex} and {@code commitIndex}, the value that a majority has reached is
 * in the middle of a sorted list. The list contains only the other nodes, because this node's own
 * clock is read for each call. So two values are stored for each result: one without the node's own
 * clock, and the limit to which that clock can move the result.
 */
final class VoterClocks {
  /** Later than any clock, but small enough not to overflow in sums. */
  private static final long NEVER = Long.MAX_VALUE / 4;

  private final NodeId self;

  /** For each peer, its wall clock minus this machine's monotonic clock. */
  private final Map<NodeId, Long> distances = new HashMap<>();

  /** When each peer last reported its clock, by the monotonic clock. */
  private final Map<NodeId, Long> heardMillis = new HashMap<>();

  private Set<NodeId> voters = Set.of();

  private boolean isMajorityKnown;

  /** The latest clock distance that a majority has reached, without counting this node. */
  private long reachedByOthers = -NEVER;

  /** The same if this node counts as one of that majority. */
  private long reachedWithSelf = -NEVER;

  /** The earliest clock distance that a majority has not passed, without counting this node. */
  private long notPassedByOthers = NEVER;

  /** The same if this node counts as one of that majority. */
  private long notPassedWithSelf = NEVER;

  VoterClocks(NodeId self) {
    this.self = self;
  }

  void follow(Set<NodeId> newVoters) {
    if (newVoters.equals(voters)) {
      return;
    }
    voters = Set.copyOf(newVoters);
    distances.keySet().retainAll(voters);
    heardMillis.keySet().retainAll(voters);
    count();
  }

  void heard(NodeId peer, long wallMillis, long monotonicMillis) {
    if (voters.contains(peer) && !peer.equals(self)) {
      distances.put(peer, wallMillis - monotonicMillis);
      heardMillis.put(peer, monotonicMillis);
      count();
    }
  }

  void forgetHeardBefore(long monotonicMillis) {
    if (heardMillis.values().removeIf(heard -> heard < monotonicMillis)) {
      distances.keySet().retainAll(heardMillis.keySet());
      count();
    }
  }

  private void count() {
    long[] sorted = distances.values().stream().mapToLong(Long::longValue).sorted().toArray();
    int majority = voters.size() / 2 + 1;
    boolean isVoter = voters.contains(self);
    isMajorityKnown = !voters.isEmpty() && sorted.length + (isVoter ? 1 : 0) >= majority;
    reachedByOthers = fromEnd(sorted, majority);
    reachedWithSelf = isVoter ? fromEnd(sorted, majority - 1) : reachedByOthers;
    notPassedByOthers = fromStart(sorted, majority);
    notPassedWithSelf = isVoter ? fromStart(sorted, majority - 1) : notPassedByOthers;
  }

  /** The greatest value that this many clocks have reached. */
  private static long fromEnd(long[] sorted, int count) {
    return count == 0 ? NEVER : count > sorted.length ? -NEVER : sorted[sorted.length - count];
  }

  /** The least value that this many clocks have not passed. */
  private static long fromStart(long[] sorted, int count) {
    return count == 0 ? -NEVER : count > sorted.length ? NEVER : sorted[count - 1];
  }

  /** Whether the clocks of a majority of the voters are known, this node's included. */
  boolean isMajorityKnown() {
    return isMajorityKnown;
  }

  /** The latest time that a majority's clocks have reached. Requires {@link #isMajorityKnown}. */
  long reachedMillis(long ownMillis, long monotonicMillis) {
    long own = ownMillis - monotonicMillis;
    return Math.max(reachedByOthers, Math.min(own, reachedWithSelf)) + monotonicMillis;
  }

  /**
   * The earliest time that a majority's clocks have not passed. Requires {@link #isMajorityKnown}.
   */
  long notPassedMillis(long ownMillis, long monotonicMillis) {
    long own = ownMillis - monotonicMillis;
    return Math.min(notPassedByOthers, Math.max(own, notPassedWithSelf)) + monotonicMillis;
  }

  /** The current time of each other voter's clock, if it is known. */
  Map<NodeId, Long> clocks(long monotonicMillis) {
    Map<NodeId, Long> clocks = new TreeMap<>();
    distances.forEach((peer, distance) -> clocks.put(peer, distance + monotonicMillis));
    return clocks;
  }
}
