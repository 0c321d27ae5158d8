package heartwood.raft.node;

/** Keeps entries in the log beyond its size limit, for readers outside Raft, such as a backup. */
public interface LogHold {
  /** Keeps nothing. */
  LogHold NONE = (baseIndex, excessBytes) -> Long.MAX_VALUE;

  /**
   * The index after which the log must be kept, or {@code Long.MAX_VALUE}. Called on the raft loop
   * before each compaction; must not block.
   *
   * @param baseIndex the last entry that is deleted already
   * @param excessBytes how far the log is above its limit
   */
  long keepAfterIndex(long baseIndex, long excessBytes);
}
