package heartwood.raft.node;

import java.util.OptionalLong;

/**
 * The rolling digests of a state at the last applied indexes. Thread-safe: the state machine adds
 * digests, the raft loop reads them.
 */
public final class DigestRing {
  /** Exceeds the number of entries applied during the round trip of a digest request. */
  private static final int CAPACITY = 1 << 14;

  private final long[] digests = new long[CAPACITY];
  private long firstIndex;
  private long lastIndex;

  /**
   * Adds the digest of the next index. If the index does not follow the last one, the older digests
   * are dropped.
   */
  public synchronized void put(long index, long digest) {
    if (index != lastIndex + 1) {
      firstIndex = index;
    }
    lastIndex = index;
    digests[slot(index)] = digest;
    firstIndex = Math.max(firstIndex, index - CAPACITY + 1);
  }

  /** The last index that was added, or 0. */
  public synchronized long lastIndex() {
    return lastIndex;
  }

  /** The digest at an index. Empty if it is not applied yet, or was applied too long ago. */
  public synchronized OptionalLong at(long index) {
    return index < firstIndex || index > lastIndex || index < 1
        ? OptionalLong.empty()
        : OptionalLong.of(digests[slot(index)]);
  }

  private static int slot(long index) {
    return (int) (index & (CAPACITY - 1));
  }
}
