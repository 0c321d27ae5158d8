package heartwood.engine.version;

import heartwood.storage.version.VersionedStore;

/**
 * The cluster version: the rules by which all nodes of a cluster apply entries. It is part of the
 * state, and only an entry of the log raises it. So a node that replays old entries applies them by
 * the rules in force when they were written, whichever release it runs.
 *
 * <p>A new release that adds commands, or changes what an entry does, adds a version. The leader
 * raises the cluster's version once every member has reported that it supports the next one. From
 * then on nodes of earlier releases are refused. {@link Feature} lists what each version has
 * changed. Stateless.
 */
public final class ClusterVersion {
  /** The latest version that this release supports. */
  public static final int LATEST = VersionedStore.LAST_RULES;

  /**
   * The oldest version at which a node serves clients. Older versions exist only in stored data,
   * which is raised to this version before any command runs.
   */
  public static final int FLOOR = LATEST - 1;

  /** The first release that knows {@link #FLOOR}. */
  public static final String FLOOR_RELEASE = "0.12.0";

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
