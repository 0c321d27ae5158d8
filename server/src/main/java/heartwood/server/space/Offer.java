package heartwood.server.space;

/**
 * How much history a node can keep. It gossips this. Immutable.
 *
 * @param spanBytes in written bytes; above 0. It bounds history until the next offer, so also while
 *     the node is down
 * @param writtenBytes all that the node had applied when it measured
 * @param cutRevision the horizon that the node needs now; 0 if the present one will do
 * @param isBlockedByHold whether its disk is full, and only an undo's hold keeps it so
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
