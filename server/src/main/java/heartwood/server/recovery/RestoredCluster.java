package heartwood.server.recovery;

import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.NodeId;
import heartwood.server.config.Directives;
import heartwood.server.config.ListenAddress;
import heartwood.server.config.ServerConfig;
import heartwood.server.directory.NodeData;
import heartwood.server.directory.UnusableDirectoryException;
import heartwood.server.founding.ClusterIds;
import java.security.SecureRandom;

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
  static RestoredCluster of(ServerConfig config, long oldClusterId) {
    if (ClusterIds.expected(config).isPresent()) {
      throw new UnusableDirectoryException(
          "a restore founds a cluster with a new id: remove cluster-expect-id");
    }
    if (config.get(Directives.CLUSTER_MEMBERS).size() > 1) {
      throw new UnusableDirectoryException(
          "the restored cluster begins with one node: list only this one in cluster-members, and add the others later");
    }
    long clusterId = clusterId(config, new SecureRandom().nextLong());
    if (clusterId == oldClusterId) {
      throw new UnusableDirectoryException(
          "cluster-id "
              + config.get(Directives.CLUSTER_ID)
              + " is the name of the old cluster, whose nodes must not reach the restored one: choose another");
    }
    int number = config.get(Directives.NODE_ID);
    NodeId self = new NodeId(number == Directives.AUTO ? 1 : number);
    return new RestoredCluster(NodeData.newIdentity(clusterId, self), NodeData.alone(config, self));
  }

  /**
   * Nodes with {@code cluster-join} compute the id from the name; peers learn it when they join.
   */
  private static long clusterId(ServerConfig config, long random) {
    String name = config.get(Directives.CLUSTER_ID);
    if (ListenAddress.hasPeers(config)) {
      return ClusterIds.founded(NodeData.clusterId(name), random);
    }
    return name.isEmpty() ? random : NodeData.clusterId(name);
  }
}
