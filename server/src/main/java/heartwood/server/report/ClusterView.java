package heartwood.server.report;

import heartwood.engine.command.Connection;

/** What this node knows about its cluster. Thread-safe and never blocks. */
public interface ClusterView {
  /**
   * The members and their leader at one moment. MOVED uses the same data, so a client that requests
   * the slots after a redirect finds the same leader.
   */
  Topology topology();

  /**
   * The topology for a client. If this node's own address is unknown, the topology has the address
   * that the client connected to.
   */
  default Topology topology(Connection client) {
    return topology().seenBy(client);
  }

  LeaderLink leaderLink();

  /** Describes the health of the cluster in a readable sentence. */
  String explain();

  /** Whether an import has begun and not ended. */
  boolean isImporting();

  RaftStatus raft();
}
