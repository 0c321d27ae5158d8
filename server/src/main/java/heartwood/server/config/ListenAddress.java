package heartwood.server.config;

import heartwood.engine.keyspace.settings.DataTraits;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The addresses on which a node listens. If {@code bind}, {@code port}, {@code proxy-port} or
 * {@code admin-port} is not set, its value comes from the node's own address in {@code
 * cluster-members}. So these directives are needed only if the network maps the announced address
 * to another one. With {@code cluster-peers}, only the host comes from the list, and the node
 * announces its own ports. Stateless.
 */
public final class ListenAddress {
  private ListenAddress() {}

  /** The value of a directive that is not set. */
  static Object valueOf(Directive<?> directive, ServerConfig config) {
    if (directive == Directives.CLUSTER_ALLOW_CROSS_SLOT) {
      return isStandalone(config); // A single node serves plain clients on its only port.
    }
    if (directive == Directives.CLUSTER_ENABLED) {
      DataTraits traits = config.traits();
      return traits == null || !traits.isPlain();
    }
    if (directive == Directives.PUBLISH_UNCERTAIN) {
      DataTraits traits = config.traits();
      return traits == null || traits.repliesZero() ? "zero" : "error";
    }
    if (directive == Directives.NODE_ID && hasPeers(config)) {
      return Directives.AUTO;
    }
    Object ofDashboard = DashboardDefaults.of(directive, config);
    if (ofDashboard != null) {
      return ofDashboard;
    }
    boolean isPort =
        directive == Directives.PORT
            || directive == Directives.PROXY_PORT
            || directive == Directives.ADMIN_PORT;
    boolean isAnnounced = directive == Directives.BIND || (isPort && !hasPeers(config));
    MemberAddress own = isAnnounced ? own(config) : null;
    return own == null
        ? directive.defaultValue()
        : complete(ServerConfig.defaults(), own).get(directive);
  }

  /** The configuration, completed with the node's announced address. */
  public static ServerConfig complete(ServerConfig config, MemberAddress announced) {
    ServerConfig complete = config;
    if (!config.isGiven(Directives.PORT) && announced.redirectPort() != 0) {
      complete = complete.with(Directives.PORT, announced.redirectPort());
    }
    if (!config.isGiven(Directives.PROXY_PORT)) {
      complete = complete.with(Directives.PROXY_PORT, announced.proxyPort());
    }
    if (!config.isGiven(Directives.ADMIN_PORT) && announced.adminPort() != 0) {
      complete = complete.with(Directives.ADMIN_PORT, announced.adminPort());
    }
    List<String> addresses = new ArrayList<>(Directives.BIND.defaultValue());
    if (!config.isGiven(Directives.BIND) && !addresses.contains(announced.host())) {
      addresses.add(
          "-"
              + announced
                  .host()); // Optional, because it may be another name for an address in the list.
      complete = complete.with(Directives.BIND, List.copyOf(addresses));
    }
    return complete;
  }

  /**
   * The best port for clients that do not know Redis Cluster; 0 if no port serves them.
   *
   * @param isSingle whether the node has no peer port, so that it never redirects a client
   */
  public static int plainPort(ServerConfig config, boolean isSingle, int port, int proxyPort) {
    if (!config.get(Directives.CLUSTER_ENABLED)) {
      return port;
    }
    boolean servesBoth = isSingle && config.get(Directives.CLUSTER_ALLOW_CROSS_SLOT);
    return proxyPort == 0 && servesBoth ? port : proxyPort;
  }

  /**
   * Whether the node is configured as a single server, without peers or members. Its data may still
   * have other members.
   */
  public static boolean isStandalone(ServerConfig config) {
    return config.get(Directives.CLUSTER_MEMBERS).isEmpty() && !hasPeers(config);
  }

  /** Whether the settings name neither a cluster nor any of its nodes. */
  public static boolean isUnnamed(ServerConfig config) {
    return isStandalone(config) && config.get(Directives.CLUSTER_ID).isEmpty();
  }

  /** Whether {@code cluster-peers} is set. */
  public static boolean hasPeers(ServerConfig config) {
    return !config.get(Directives.CLUSTER_PEERS).isEmpty();
  }

  /**
   * The entry of {@code cluster-peers} that {@code cluster-self} names; null unless exactly one.
   */
  public static @Nullable PeerAddress ownPeer(ServerConfig config) {
    String self = config.get(Directives.CLUSTER_SELF);
    List<PeerAddress> named =
        config.get(Directives.CLUSTER_PEERS).stream().filter(peer -> peer.isNamed(self)).toList();
    return named.size() == 1 ? named.get(0) : null;
  }

  /**
   * The node's own address, or null. If it comes from {@code cluster-peers}, its id is {@link
   * Directives#AUTO}: only the node's data has the number.
   */
  public static @Nullable MemberAddress own(ServerConfig config) {
    PeerAddress peer = ownPeer(config);
    if (peer != null) {
      return new MemberAddress(
          Directives.AUTO,
          peer.host(),
          config.get(Directives.PORT),
          config.get(Directives.PROXY_PORT),
          peer.port(),
          config.get(Directives.ADMIN_PORT));
    }
    for (MemberAddress member : config.get(Directives.CLUSTER_MEMBERS)) {
      if (member.id() == config.get(Directives.NODE_ID)) {
        return member;
      }
    }
    return null;
  }
}
