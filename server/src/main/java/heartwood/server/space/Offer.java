package heartwood.server.space;

/**
 * How much history a node has space for. It gossips this, and the leader logs the least offer of
 * all voters. Immutable.
 *
 * @param spanBytes the written bytes that history may cover; above 0. It bounds history until the
 *     next offer, so also while the node is down
 * @param writtenBytes all bytes that the node had applied when it measured
 * @param cutRevision the revision before which the node needs history dropped now; 0 for none
 * @param isBlockedByHold whether its disk is full, and only an unfinished undo prevents a cut
 */
public record Offer(long spanBytes, long writtenBytes, long cutRevision, boolean isBlockedByHold) {
  public Offer(long spanBytes, long writtenBytes) {
    this(spanBytes, writtenBytes, 0, false);
  }

  public Offer withCut(long revision) {
    return new Offer(spanBytes, writtenBytes, revision, isBlockedByHold);
  }

  public Offer blockedByHold() {
    return new Offer(spanBytes, writtenBytes, cutRevision, true);
  }
}
