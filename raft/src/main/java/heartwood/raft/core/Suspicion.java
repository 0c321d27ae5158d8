package heartwood.raft.core;

/**
 * Whether this node is a suspect: its log may have lost entries that it acknowledged. Confined to
 * the core.
 */
final class Suspicion {
  /*
   * A voter refuses candidates that lack what it has acknowledged (Raft §5.4.1). A suspect cannot
   * do that, so it neither votes nor stands [1]. It knows only that it acknowledged the lost entries
   * in term T or earlier.
   *
   *   1. It follows no leader of term T, which may count on the lost entries. It answers with
   *      TermWanted, and that leader stands again at once.
   *   2. The leader of a later term was elected without the suspect, so it has all committed entries
   *      (§5.4.3). It ignores acknowledgements of earlier terms, even those still in flight.
   *   3. The suspect receives an entry of a term after T. Its log now equals that leader's up to
   *      there (§5.3), as it would have without the loss. So it is an ordinary node again.
   *
   * [1] Alagappan et al., "Protocol-Aware Recovery for Consensus-Based Storage", FAST 2018.
   */

  /** T, or 0 if the node is no suspect. The log store keeps it across restarts. */
  private long suspectTerm;

  void begin(long term) {
    suspectTerm = Math.max(suspectTerm, term);
  }

  boolean holds() {
    return suspectTerm > 0;
  }

  /** Whether the leader of this term may count on entries that are lost. */
  boolean covers(long term) {
    return holds() && term <= suspectTerm;
  }

  void maybeEnd(RaftLog log, long durableIndex) {
    if (holds() && log.holds(durableIndex) && log.termAt(durableIndex) > suspectTerm) {
      suspectTerm = 0;
    }
  }
}
