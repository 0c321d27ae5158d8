package heartwood.server.start;

import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import java.util.LinkedHashMap;
import java.util.Map;

/** Says which port is for which clients, for the start log. Stateless. */
public final class PortGuide {
  private static final String PLAIN = "plain clients (redis-cli, Jedis, redis-py, BullMQ)";
  private static final String CLUSTER = "cluster clients (redis-cli -c, JedisCluster)";

  private PortGuide() {}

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
