package heartwood.server;

import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import java.util.ArrayList;
import java.util.List;

/** The lines of the start log that say which port is for which client. Stateless. */
final class PortGuide {
  private static final String PLAIN = "plain clients (redis-cli, Jedis, redis-py, BullMQ)";
  private static final String CLUSTER = "cluster clients (redis-cli -c, JedisCluster)";

  private PortGuide() {}

  /**
   * The ports are those on which the node listens; 0: there is none.
   *
   * @param isSingle whether the node has no peer port, so that it never redirects a client
   */
  static List<String> lines(
      ServerConfig config,
      boolean isSingle,
      int port,
      int proxyPort,
      int sentinelPort,
      int replicaPort) {
    List<String> lines = new ArrayList<>();
    if (!config.get(Directives.CLUSTER_ENABLED)) {
      lines.add(line(port, PLAIN));
    } else if (isSingle && config.get(Directives.CLUSTER_ALLOW_CROSS_SLOT)) {
      lines.add(line(port, PLAIN + " and " + CLUSTER));
    } else if (proxyPort == 0) {
      lines.add(line(port, CLUSTER + "; plain clients need proxy-port or cluster-enabled no"));
    } else {
      lines.add(line(port, CLUSTER));
    }
    if (proxyPort != 0) {
      lines.add(line(proxyPort, PLAIN));
    }
    if (sentinelPort != 0) {
      String name = config.get(Directives.SENTINEL_MASTER_NAME);
      lines.add(line(sentinelPort, "Sentinel clients, with the master name " + name));
    }
    if (replicaPort != 0) {
      lines.add(line(replicaPort, "Sentinel clients that ask for a replica"));
    } else if (sentinelPort != 0 && !isSingle) {
      lines.add("ioredis and redis-rb need sentinel-replica-port to use this node as a replica");
    }
    return lines;
  }

  private static String line(int port, String clients) {
    return "port " + port + " is for " + clients;
  }
}
