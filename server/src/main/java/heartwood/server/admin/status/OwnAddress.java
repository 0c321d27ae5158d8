package heartwood.server.admin.status;

import heartwood.raft.message.Member;
import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.NodeData;
import java.util.function.IntSupplier;

/**
 * The address of this node for its clients. A single node that was started without {@code
 * cluster-members} has only a placeholder in its Raft configuration: loopback, and the port of its
 * first start. Instead of this, its clients get the ports on which it listens now. Thread-safe.
 */
public final class OwnAddress {
  private final ServerConfig config;

  /** Whether any recorded address is that of a cluster which has shrunk to this node. */
  private final boolean ignoresRecord;

  private final IntSupplier redirectPort;
  private final IntSupplier proxyPort;

  /**
   * @param started the address with which the node has started
   * @param redirectPort the port on which the node listens
   * @param proxyPort the proxy port on which the node listens; 0 if there is none
   */
  public OwnAddress(
      ServerConfig config, Member started, IntSupplier redirectPort, IntSupplier proxyPort) {
    this.config = config;
    this.ignoresRecord =
        NodeData.namesNoCluster(config) && NodeData.hasPlaceholder(config, started);
    this.redirectPort = redirectPort;
    this.proxyPort = proxyPort;
  }

  /**
   * This node with its address for clients. The host is empty if none is configured.
   *
   * @param self this node as it is in the Raft configuration
   */
  public Member told(Member self) {
    if (!ignoresRecord && !NodeData.hasPlaceholder(config, self)) {
      return self;
    }
    int announced = config.get(Directives.CLUSTER_ANNOUNCE_PORT);
    return new Member(
        self.id(),
        config.get(Directives.CLUSTER_ANNOUNCE_IP),
        announced != 0 ? announced : redirectPort.getAsInt(),
        proxyPort.getAsInt(),
        0,
        0);
  }
}
