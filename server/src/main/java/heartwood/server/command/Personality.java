package heartwood.server.command;

import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;

/** How a node presents itself to a connection. It depends on the port of the connection. */
public enum Personality {
  /** A member of a Redis Cluster of one shard: followers redirect clients to the leader. */
  REDIRECT("cluster"),
  /** A single Redis master without a cluster: every node forwards commands to the leader. */
  PROXY("standalone"),
  /** A Redis Sentinel, which has no data but tells clients where the master is. */
  SENTINEL("sentinel");

  private final String mode;

  Personality(String mode) {
    this.mode = mode;
  }

  /** The personality of the port that the directive {@code port} names. */
  public static Personality ofPort(ServerConfig config) {
    return config.get(Directives.CLUSTER_ENABLED) ? REDIRECT : PROXY;
  }

  /** Redis' name for it, in HELLO and INFO. */
  public String mode() {
    return mode;
  }
}
