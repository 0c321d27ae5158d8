package heartwood.server.keyspace;

import heartwood.storage.version.VersionedStore;

/**
 * The version of the rules by which all nodes of a cluster apply entries. It is part of the state,
 * and only an entry of the log raises it. So a node that replays old entries applies them by the
 * rules in force when they were written, whichever release it runs.
 *
 * <p>A new release that adds commands, or changes what an entry does, adds a version. The leader
 * raises the cluster's version once every member has reported that it supports the next one. From
 * then on nodes of earlier releases are refused. The versions:
 *
 * <pre>
 *   0  the commands of the first releases
 *   1  transactions, pub/sub, scripts, lists, sets and sorted sets
 *   2  streams, places, HyperLogLog, SORT, and commands that wait for elements
 *   3  the command budget comes from the log; large work goes in slices
 *   4  pins have owners, and replies to followers say whether a command ran
 * </pre>
 *
 * Stateless.
 */
public final class ClusterVersion {
  /** The latest version that this release supports. */
  public static final int LATEST = VersionedStore.LAST_RULES;

  /** The first version in which the configuration counts the node numbers that it has given out. */
  public static final int COUNTED_NODES = 3;

  /**
   * The peer protocol that came with cluster version 1. Each later version raises the protocol by
   * one.
   */
  private static final int PROTOCOL_OF_VERSION_1 = 2;

  private ClusterVersion() {}

  /** The latest version that a peer supports, derived from the protocol number in its frames. */
  public static int knownTo(int peerProtocol) {
    return Math.max(0, Math.min(LATEST, peerProtocol - PROTOCOL_OF_VERSION_1 + 1));
  }
}
