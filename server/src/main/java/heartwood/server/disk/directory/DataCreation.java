package heartwood.server.disk.directory;

import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.ConfigurationCodec;
import heartwood.raft.message.NodeId;
import heartwood.server.cluster.founding.ClusterIds;
import heartwood.server.config.Directives;
import heartwood.server.config.ListenAddress;
import heartwood.server.config.MemberAddress;
import heartwood.server.config.ServerConfig;
import heartwood.server.dispatch.consensus.MembershipRequests;
import heartwood.storage.Applied;
import heartwood.storage.StorageException;
import heartwood.storage.lmdb.LmdbLogStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Creates the data directory of a new node, if its settings allow that. Stateless. */
final class DataCreation {
  private DataCreation() {}

  static void requireWritable(Path directory) {
    Path parent = directory.getParent();
    if (!Files.exists(directory) && parent != null) {
      requireWritable(parent);
    } else if (!Files.isDirectory(directory)) {
      throw new StorageException.WrongDirectory(directory + ": is a file, not a directory");
    } else if (!Files.isWritable(directory)) {
      throw new StorageException.WrongDirectory(
          directory + ": not a writable directory" + FileOwner.advice(directory));
    }
  }

  static void requireMayCreate(ServerConfig config, Path directory) {
    if (NodeFile.RESTORE_WORK.isIn(directory)) {
      throw new UnusableDirectoryException(
          directory,
          "a restore is running, or was interrupted. Let it finish, or run heartwood restore again.");
    }
    if (NodeFile.RECOVERY_WORK.isIn(directory)) {
      throw new UnusableDirectoryException(
          directory,
          "a recovery was interrupted, and log.recovered is incomplete. No recovery has moved the log: put it back, and run heartwood recover again.");
    }
    if (ListenAddress.hasPeers(config)) {
      return; // The peers decide whether this node founds a cluster or joins one.
    }
    if (config.get(Directives.CLUSTER_JOIN)) {
      requireJoinable(config);
    } else if (RedisFiles.areImported(directory)) {
      throw new UnusableDirectoryException(
          "dir %s: the node's data is missing, and Redis' files lack all writes since their import. If an import was interrupted, start heartwood redis-server again. Otherwise restore a backup into another directory, or delete %s to import Redis' files again."
                  .formatted(directory, NodeFile.IMPORTED.fileName())
              + (NodeFile.STATE.isIn(directory) ? " " + SalvageAdvice.of(directory) : ""));
    } else if (ClusterIds.expected(config).isPresent()) {
      throw new UnusableDirectoryException(
          "dir "
              + directory
              + " holds no data, and cluster-expect-id forbids a new cluster. Mount its volume, or correct one of the two directives.");
    } else if (!config.get(Directives.CLUSTER_MEMBERS).isEmpty()
        && !config.get(Directives.CLUSTER_BOOTSTRAP)) {
      throw new UnusableDirectoryException(
          "dir "
              + directory
              + " holds no data. To start a new cluster, set cluster-bootstrap yes. To join an"
              + " existing one, set cluster-join yes. If this node has lost its disk, give it a new"
              + " node-id: its votes are lost with the disk, so the old id is not safe.");
    }
  }

  static NodeData create(ServerConfig config) {
    requireMayCreate(config, NodeData.directoryOf(config));
    NodeId self = new NodeId(config.get(Directives.NODE_ID));
    return create(config, NodeData.newIdentity(config, self), firstMembers(config, self));
  }

  static NodeData create(ServerConfig config, NodeIdentity identity, Configuration configuration) {
    Path directory = NodeData.directoryOf(config);
    DirectoryModes.tighten(config);
    if (!Files.notExists(NodeFile.LOG.in(directory))) { // A volume may have been mounted meanwhile.
      throw new UnusableDirectoryException(
          directory,
          "a log already exists, or the directory cannot be read. Start the node again.");
    }
    StateFiles.create(
        NodeFile.STATE.in(directory),
        new Applied(0, 0, 0, 0, 0, ConfigurationCodec.encode(configuration)),
        NodeData.stateOptions(config));
    LmdbLogStore log =
        LmdbLogStore.create(NodeFile.LOG.in(directory), identity, NodeData.logOptions(config));
    return new DataOpening(config).open(log);
  }

  private static void requireJoinable(ServerConfig config) {
    if (config.get(Directives.CLUSTER_ID).isEmpty() || ListenAddress.own(config) == null) {
      throw new UnusableDirectoryException(
          "cluster-join needs the cluster-id, and the address of this node, "
              + config.get(Directives.NODE_ID)
              + ", in cluster-members.");
    }
  }

  private static Configuration firstMembers(ServerConfig config, NodeId self) {
    if (config.get(Directives.CLUSTER_JOIN)) {
      return Configuration.NONE;
    }
    List<MemberAddress> members = config.get(Directives.CLUSTER_MEMBERS);
    return members.isEmpty()
        ? NodeData.alone(config, self)
        : Configuration.of(members.stream().map(MembershipRequests::member).toList());
  }
}
