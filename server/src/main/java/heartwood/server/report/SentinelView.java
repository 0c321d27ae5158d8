package heartwood.server.report;

/** The data for Sentinel replies, apart from the member list. Thread-safe and never blocks. */
public interface SentinelView {
  /**
   * The number of the member that clients should use as the master. 0 until this node has heard of
   * one.
   */
  int master();

  /**
   * Whether this node has been without a leader for so long that the others may have another
   * master.
   */
  boolean isCutOff();

  /** Whether the leader has not heard from a member for so long that it could not be the master. */
  boolean isSilent(int member);

  /** The port on which a member answers like Redis Sentinel; 0 if none is known. */
  int port(int member);

  /** The port on which a member says that it is a replica; 0 if none is known. */
  int replicaPort(int member);
}
