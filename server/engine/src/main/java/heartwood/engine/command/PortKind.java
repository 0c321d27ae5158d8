package heartwood.engine.command;

/** How a node presents itself to a connection. It depends on the port of the connection. */
public enum PortKind {
  /** A member of a Redis Cluster of one shard: followers redirect clients to the leader. */
  REDIRECT("cluster"),
  /**
   * One of the primaries of a Redis Cluster, among which the slots are divided. It serves keys of
   * any slot and never redirects, so nodes that divide the slots differently cannot cause a loop.
   */
  PRIMARY("cluster"),
  /** A single Redis master without a cluster: every node forwards commands to the leader. */
  PROXY("standalone"),
  /**
   * Serves like {@link #PROXY}, but says that it is a replica. Some clients check that after a
   * Sentinel has named them a replica.
   */
  REPLICA("standalone"),
  /** A Redis Sentinel, which has no data but tells clients where the master is. */
  SENTINEL("sentinel");

  private final String mode;

  PortKind(String mode) {
    this.mode = mode;
  }

  /** Whether the node answers like a Redis Cluster. */
  public boolean isCluster() {
    return this == REDIRECT || this == PRIMARY;
  }

  /** Whether the node forwards this connection's commands to the leader, and ignores slots. */
  public boolean isProxied() {
    return this == PROXY || this == REPLICA;
  }

  /** Whether the node calls itself a master on this connection. */
  public boolean isMaster(boolean isLeader) {
    return this == PROXY || this == PRIMARY || (this == REDIRECT && isLeader);
  }

  /** Redis' name for it, in HELLO and INFO. */
  public String mode() {
    return mode;
  }
}
