package heartwood.server.start;

import heartwood.raft.message.Member;
import heartwood.server.config.BindAddress;
import heartwood.server.config.Directives;
import heartwood.server.config.ListenAddress;
import heartwood.server.config.PeerAddress;
import heartwood.server.config.ServerConfig;
import heartwood.server.config.TlsDirectives;
import heartwood.server.config.TlsMode;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Says which port is for which clients, for the start log. Stateless. */
public final class PortGuide {
  private static final String PLAIN = "plain clients (redis-cli, Jedis, redis-py, BullMQ)";
  private static final String CLUSTER = "cluster clients (redis-cli -c, JedisCluster)";

  private PortGuide() {}

  public static String url(String host, int port, boolean isTls) {
    return (isTls ? "rediss://" : "redis://") + new PeerAddress(host, port);
  }

  /**
   * The URL for plain clients; null if no port serves them.
   *
   * @param told the node's address for clients
   */
  public static @Nullable String plainUrl(ServerConfig config, Member told) {
    int port =
        ListenAddress.plainPort(
            config, told.peerPort() == 0, told.redirectPort(), told.proxyPort());
    boolean isTls = TlsMode.of(config, TlsDirectives.CLIENTS) == TlsMode.REQUIRE;
    return port == 0 ? null : url(host(config, told), port, isTls);
  }

  /** A single node may announce no host. Then one from {@code bind} counts. */
  public static String host(ServerConfig config, Member told) {
    if (!told.host().isEmpty()) {
      return told.host();
    }
    String host =
        BindAddress.parse(config.get(Directives.BIND)).stream()
            .map(BindAddress::host)
            .findFirst()
            .orElse("*");
    return switch (host) {
      case "*", "0.0.0.0" -> "127.0.0.1";
      case "::*", "::" -> "::1";
      default -> host;
    };
  }

  /**
   * The ports are those on which the node listens; 0: there is none.
   *
   * @param isSingle whether the node has no peer port, so that it never redirects a client
   */
  public static Map<Integer, String> clientsByPort(
      ServerConfig config,
      boolean isSingle,
      int port,
      int proxyPort,
      int sentinelPort,
      int replicaPort) {
    Map<Integer, String> clients = new LinkedHashMap<>();
    if (!config.get(Directives.CLUSTER_ENABLED)) {
      clients.put(port, PLAIN);
    } else if (isSingle && config.get(Directives.CLUSTER_ALLOW_CROSS_SLOT)) {
      clients.put(port, PLAIN + " and " + CLUSTER);
    } else if (proxyPort == 0) {
      clients.put(port, CLUSTER + "; plain clients need proxy-port or cluster-enabled no");
    } else {
      clients.put(port, CLUSTER);
    }
    if (proxyPort != 0) {
      clients.put(proxyPort, PLAIN);
    }
    if (sentinelPort != 0) {
      String name = config.get(Directives.SENTINEL_MASTER_NAME);
      clients.put(sentinelPort, "Sentinel clients, with the master name " + name);
    }
    if (replicaPort != 0) {
      clients.put(replicaPort, "Sentinel clients that ask for a replica");
    } else if (sentinelPort != 0 && !isSingle) {
      clients.merge(
          sentinelPort,
          "; ioredis and redis-rb need sentinel-replica-port to use this node as a replica",
          String::concat);
    }
    return clients;
  }
}
