package heartwood.embedded;

import heartwood.server.NodeControl;
import heartwood.server.ServerNode;
import heartwood.server.config.Directives;
import heartwood.server.config.MemberAddress;
import heartwood.server.config.ServerConfig;
import heartwood.server.net.socket.LoopbackPorts;
import java.time.Clock;
import org.jspecify.annotations.Nullable;

/** One member of an embedded cluster. It keeps its ports and data when it restarts. Thread-safe. */
final class EmbeddedNode {
  private final MemberAddress address;
  private final ServerConfig config;
  private final Clock clock;
  private volatile @Nullable NodeControl running;

  EmbeddedNode(MemberAddress address, ServerConfig config, Clock clock) {
    this.address = address;
    this.config = config;
    this.clock = clock;
  }

  MemberAddress address() {
    return address;
  }

  /** 0 if the user has turned it off. */
  int sentinelPort() {
    return config.get(Directives.SENTINEL_PORT);
  }

  void start() {
    running = new NodeControl(ServerNode.start(config, null, clock));
  }

  /** Stops the node without a checkpoint, and keeps its ports for the next start. */
  void crash() {
    control().node().crash();
    running = null;
    LoopbackPorts.reserve(address.redirectPort());
    LoopbackPorts.reserve(address.proxyPort());
    LoopbackPorts.reserve(address.peerPort());
    if (sentinelPort() != 0) {
      LoopbackPorts.reserve(sentinelPort());
    }
  }

  boolean isStarted() {
    return running != null;
  }

  NodeControl control() {
    NodeControl control = running;
    if (control == null || control.node().hasFailed()) {
      throw new IllegalStateException("node " + address.id() + " has stopped; its log says why");
    }
    return control;
  }

  void close() {
    NodeControl control = running;
    running = null;
    if (control != null) {
      control.closeWithCluster();
    }
  }
}
