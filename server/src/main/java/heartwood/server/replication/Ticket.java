package heartwood.server.replication;

/**
 * Identifies a forwarded command in the log: see {@code ForwardOutcomes}. Immutable.
 *
 * @param number unique in the cluster; 0 for a command that is not logged
 * @param term only the leader of this term may execute the command; 0: any leader
 */
public record Ticket(long number, long term) {
  /** For commands that were not forwarded, and for a fence. */
  public static final Ticket NONE = new Ticket(0, 0);

  public boolean isValidIn(long leaderTerm) {
    return term == 0 || term == leaderTerm;
  }
}
