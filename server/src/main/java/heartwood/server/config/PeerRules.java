package heartwood.server.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Checks {@code cluster-peers} and the directives that go with it. Stateless. */
final class PeerRules {
  private PeerRules() {}

  /** The reasons why a node must not start with this configuration, each as a sentence. */
  static List<String> reasonsNotToStart(ServerConfig config) {
    return ListenAddress.hasPeers(config) ? withPeers(config) : withoutPeers(config);
  }

  private static List<String> withoutPeers(ServerConfig config) {
    List<String> reasons = new ArrayList<>();
    if (config.get(Directives.NODE_ID) == Directives.AUTO) {
      reasons.add("node-id: auto needs cluster-peers; list the peers, or give a number.");
    }
    if (!config.get(Directives.CLUSTER_SELF).isEmpty()) {
      reasons.add("cluster-self: needs cluster-peers; list the peers, or remove it.");
    }
    return reasons;
  }

  private static List<String> withPeers(ServerConfig config) {
    List<String> reasons = new ArrayList<>();
    List<PeerAddress> peers = config.get(Directives.CLUSTER_PEERS);
    if (Set.copyOf(peers).size() != peers.size()) {
      reasons.add("cluster-peers: a peer is listed twice; list each one once.");
    } else if (ListenAddress.ownPeer(config) == null) {
      reasons.add(unclearSelf(config));
    }
    if (!config.get(Directives.CLUSTER_MEMBERS).isEmpty()) {
      reasons.add("cluster-members: cannot be used with cluster-peers; remove one of them.");
    }
    for (Directive<Boolean> each : List.of(Directives.CLUSTER_BOOTSTRAP, Directives.CLUSTER_JOIN)) {
      if (config.get(each)) {
        reasons.add(each + ": with cluster-peers, nodes found and join by themselves; remove it.");
      }
    }
    if (config.get(Directives.NODE_ID) != Directives.AUTO) {
      reasons.add("node-id: with cluster-peers, the cluster chooses the number; set node-id auto.");
    }

    return reasons;
  }

  private static String unclearSelf(ServerConfig config) {
    String self = config.get(Directives.CLUSTER_SELF);
    String problem =
        self.isEmpty()
            ? "is not set"
            : "'" + self + "' does not name exactly one of the cluster-peers";
    return "cluster-self: "
        + problem
        + "; set it to this node's entry in cluster-peers: "
        + config.text(Directives.CLUSTER_PEERS)
        + ".";
  }
}
