package heartwood.raft.node;

/**
 * Why a snapshot could not be completed. The node keeps trying. Immutable.
 *
 * @param reason a clause about this node
 */
public record SnapshotObstacle(Kind kind, String reason) {
  /** Each kind has another remedy. */
  public enum Kind {
    /** The snapshot could not be read, or the log after it could not be kept. */
    SENDING,
    /** The snapshot could not be stored. */
    RECEIVING,
    /** The snapshot fits only in place of the state, which the cluster may still need. */
    NO_MAJORITY
  }
}
