package heartwood.server.report;

import heartwood.engine.command.PortKind;

/**
 * A member of the cluster as another member sees it. Immutable.
 *
 * @param id 40 hex digits, which never change
 * @param number the node id that operators use
 * @param vote its role in votes
 * @param host the address for clients; empty for the node itself if none is configured, see {@link
 *     Topology#seenBy}
 * @param hostname for clients that prefer a name; empty if there is none
 * @param redirectPort the port with the {@link PortKind#REDIRECT} personality
 * @param proxyPort the port with the {@link PortKind#PROXY} personality; 0 if there is none
 * @param peerPort the port for connections between members
 * @param isConnected whether this node is connected to it; true for the node itself
 * @param appliedIndex the last log index that it is known to have, which is its replication offset;
 *     0 if this node does not know
 * @param lagSeconds the seconds since its last message to this node; 0 for the node itself
 * @param lastPingMillis when this node last sent it a message, on this node's clock; 0 if never
 * @param lastPongMillis when its last message arrived, on this node's clock; 0 if never
 */
public record ClusterMember(
    String id,
    int number,
    Vote vote,
    String host,
    String hostname,
    int redirectPort,
    int proxyPort,
    int peerPort,
    Health health,
    boolean isConnected,
    long appliedIndex,
    long lagSeconds,
    long lastPingMillis,
    long lastPongMillis) {

  /** A member's role in the votes of the cluster. */
  public enum Vote {
    VOTER("voter"),
    /** It votes until the current change of members is complete. */
    LEAVING("leaving"),
    /** It will count as a voter once it has caught up and the change of members is complete. */
    JOINING("joining"),
    LEARNER("learner"),
    /** It is not a member, or not yet one. */
    NONE("none");

    private final String word;

    Vote(String word) {
      this.word = word;
    }

    public String word() {
      return word;
    }
  }

  /** Whether a member can be reached, as far as this node knows. */
  public enum Health {
    ONLINE("online", ""),
    /** There is no connection, or no message has arrived for longer than an election timeout. */
    SUSPECT("online", "fail?"),
    /**
     * This node considers the member failed. Either this node leads and has received no message
     * from the member for a long time, or it reaches a majority but has had no connection to the
     * member for a long time. Clients are not sent there.
     */
    FAILED("fail", "fail"),
    /** The member is fetching a snapshot. */
    LOADING("loading", "");

    private final String word;
    private final String flag;

    Health(String word, String flag) {
      this.word = word;
      this.flag = flag;
    }

    /** The word for it in CLUSTER SHARDS. */
    public String word() {
      return word;
    }

    /** The flag for it in CLUSTER NODES. May be empty. */
    public String flag() {
      return flag;
    }
  }

  /** The index for operators, where 0 would look like an empty log: -1 if it is unknown. */
  public long matchIndex() {
    return appliedIndex == 0 ? -1 : appliedIndex;
  }

  public ClusterMember withHost(String otherHost) {
    return new ClusterMember(
        id,
        number,
        vote,
        otherHost,
        hostname,
        redirectPort,
        proxyPort,
        peerPort,
        health,
        isConnected,
        appliedIndex,
        lagSeconds,
        lastPingMillis,
        lastPongMillis);
  }

  /** The port that a connection of a personality would use. */
  public int port(PortKind portKind) {
    return portKind.isProxied() && proxyPort != 0 ? proxyPort : redirectPort;
  }
}
