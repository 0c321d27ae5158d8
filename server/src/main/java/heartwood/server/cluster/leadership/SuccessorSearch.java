package heartwood.server.cluster.leadership;

import heartwood.raft.message.NodeId;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the node that should take over from a leader without disk space. Confined to the raft
 * loop.
 *
 * <p>A node that has no disk space either ignores the request without a reply, and each request
 * stops all proposals for an election timeout. So each node gets only one request, beginning with
 * the node of the highest rank. If no node takes over, the next round of requests begins only after
 * a long time.
 */
final class SuccessorSearch {
  /** The time between two requests. It is long enough for a node to take over. */
  static final int NEXT_TICKS = 500;

  /** The time until the next round of requests. */
  static final int AGAIN_TICKS = 60_000;

  private final Set<NodeId> asked = new TreeSet<>();
  private int waitTicks;

  /**
   * Must be called when there is disk space again or another node leads. The next search then
   * begins at once.
   */
  void reset() {
    asked.clear();
    waitTicks = 0;
  }

  /**
   * Must be called once a tick while this node leads without disk space.
   *
   * @param others the voters that could lead
   * @param rank higher for a better successor, such as one that has more of the log
   * @return the node that should take over now, or null for none
   */
  @Nullable NodeId tick(Collection<NodeId> others, ToLongFunction<NodeId> rank) {
    if (waitTicks > 0) {
      waitTicks--;
      return null;
    }
    NodeId best = null;
    for (NodeId each : others) {
      boolean isBetter = best == null || rank.applyAsLong(each) > rank.applyAsLong(best);
      if (!asked.contains(each) && isBetter) {
        best = each;
      }
    }
    if (best == null) {
      asked.clear();
      waitTicks = AGAIN_TICKS;
    } else {
      asked.add(best);
      waitTicks = NEXT_TICKS;
    }
    return best;
  }
}
