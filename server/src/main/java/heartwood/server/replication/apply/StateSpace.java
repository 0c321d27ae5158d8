package heartwood.server.replication.apply;

/**
 * The disk space for a node's state. Immutable.
 *
 * @param tableBytes what the current rows take, with deleted values that are not swept yet
 * @param maxBytes a state of up to this size leaves enough space to accept writes; may be negative
 * @param marginBytes the part of that which stays free for checkpoints, merges and bursts
 * @param hasReserve whether enough is free outside the state's file. If not, no smaller state helps
 */
public record StateSpace(long tableBytes, long maxBytes, long marginBytes, boolean hasReserve) {
  long targetBytes() {
    return maxBytes - marginBytes;
  }
}
