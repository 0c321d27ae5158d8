package heartwood.simulation;

import heartwood.raft.message.Configuration;
import heartwood.raft.message.NodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Whether the nodes that stay healthy have a majority in every configuration that may be in force.
 * Stateless.
 */
final class HealthyQuorum {
  private HealthyQuorum() {}

  /**
   * Whether each configuration has a healthy majority. Nodes that are joining count as voters too,
   * because the message that they have caught up may already have been sent.
   */
  static boolean remains(
      Set<Configuration> possible, List<SimNode> nodes, Predicate<SimNode> isHealthy) {
    Set<NodeId> healthy = new HashSet<>();
    nodes.stream().filter(isHealthy).forEach(node -> healthy.add(node.id()));
    return possible.stream()
        .allMatch(
            configuration ->
                healthy.containsAll(configuration.joining())
                    && isMajority(configuration.voters(), healthy)
                    && (!configuration.isJoint() || isMajority(configuration.outgoing(), healthy)));
  }

  private static boolean isMajority(Set<NodeId> voters, Set<NodeId> healthy) {
    return voters.stream().filter(healthy::contains).count() > voters.size() / 2;
  }
}
