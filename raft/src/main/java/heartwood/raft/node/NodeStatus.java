package heartwood.raft.node;

import heartwood.raft.core.RaftCore;
import heartwood.raft.core.Role;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.NodeId;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The recent status of a node. Immutable.
 *
 * @param matchIndexes on a leader, the last index that each member is known to have; otherwise
 *     empty
 * @param diskStalledTicks how long the current write to the log has taken if it is overdue,
 *     otherwise 0
 * @param damagedEntries the number of entries of this node's log that are being repaired
 * @param isStateLost whether the node has no state until a snapshot is installed
 * @param isSuspect whether the log may lack entries that the node acknowledged
 */
public record NodeStatus(
    Role role,
    long term,
    @Nullable NodeId leader,
    long baseIndex,
    long commitIndex,
    long lastIndex,
    Configuration configuration,
    Map<NodeId, Long> matchIndexes,
    int diskStalledTicks,
    int damagedEntries,
    boolean isStateLost,
    boolean isSuspect) {

  /** The current status, from the core and from what the node knows about its disk. */
  static NodeStatus of(RaftCore core, int stalledTicks, int damagedCount, boolean isStateLost) {
    Map<NodeId, Long> matchIndexes = new TreeMap<>();
    if (core.isLeader()) {
      core.configuration()
          .members()
          .forEach(member -> matchIndexes.put(member.id(), core.matchIndex(member.id())));
      matchIndexes.put(core.self(), core.durableIndex());
    }
    return new NodeStatus(
        core.role(),
        core.currentTerm(),
        core.leader(),
        core.baseIndex(),
        core.commitIndex(),
        core.lastIndex(),
        core.configuration(),
        matchIndexes,
        stalledTicks,
        damagedCount,
        isStateLost,
        core.isSuspect());
  }
}
