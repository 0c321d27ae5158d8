package heartwood.server.disk.recovery;

import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.NodeId;
import heartwood.server.cluster.founding.ClusterIds;
import heartwood.server.config.Directives;
import heartwood.server.config.ListenAddress;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.disk.directory.UnusableDirectoryException;
import java.security.SecureRandom;
import java.util.List;

/**
 * The new cluster that a restore founds. It has one member, and an id that the nodes of the old
 * cluster refuse. Immutable.
 */
record RestoredCluster(NodeIdentity identity, Configuration configuration) {
  /**
   * @param config of the node that will run the restored directory
   * @throws UnusableDirectoryException if the node could meet the old cluster under the same id, or
   *     if other nodes with this configuration could found a second cluster
   */
  static RestoredCluster of(ServerConfig config, List<Long> oldClusterIds) {
    if (ClusterIds.expected(config).isPresent()) {
      throw new UnusableDirectoryException(
          "a restore founds a cluster with a new id: remove cluster-expect-id");
    }
    if (config.get(Directives.CLUSTER_MEMBERS).size() > 1) {
      throw new UnusableDirectoryException(
          "the restored cluster begins with one node: list only this one in cluster-members, and add the others later");
    }
    long clusterId = clusterId(config, config.get(Directives.CLUSTER_ID));
    if (oldClusterIds.contains(clusterId)) {
      throw new UnusableDirectoryException(
          "cluster-id "
              + config.get(Directives.CLUSTER_ID)
              + " is the name of the old cluster, whose nodes must not reach the restored one: choose another");
    }
    NodeId self = firstNode(config);
    return new RestoredCluster(NodeData.newIdentity(clusterId, self), NodeData.alone(config, self));
  }

  static NodeId firstNode(ServerConfig config) {
    int number = config.get(Directives.NODE_ID);
    return new NodeId(number == Directives.AUTO ? 1 : number);
  }

  /**
   * The new cluster's id. It has random bits only with {@code cluster-peers}, whose nodes learn it
   * when they join. Nodes with {@code cluster-join} must compute it from the name. Without a name
   * it is random.
   */
  static long clusterId(ServerConfig config, String name) {
    long random = new SecureRandom().nextLong();
    if (ListenAddress.hasPeers(config)) {
      return ClusterIds.founded(NodeData.clusterId(name), random);
    }
    return name.isEmpty() ? random : NodeData.clusterId(name);
  }
}
