package heartwood.server.replication;

/**
 * Names a forwarded blocking command in the log: see {@link WaitOutcomes}. Immutable.
 *
 * @param number unique in the cluster
 * @param term only the leader of this term may execute the command
 */
public record WaitTicket(long number, long term) {
  /** For commands that were not forwarded, or that only read. */
  public static final WaitTicket NONE = new WaitTicket(0, 0);

  public boolean isValidIn(long leaderTerm) {
    return number == 0 || term == leaderTerm;
  }
}
