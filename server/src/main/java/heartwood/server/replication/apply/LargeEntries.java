package heartwood.server.replication.apply;

import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Records how much memory this process has needed to apply each large entry. A peer needs as much
 * to apply them. The apply thread adds entries, and any thread may read.
 */
public final class LargeEntries {
  private static final long MEGABYTE = 1 << 20;

  /**
   * An entry that needs at most this much is not recorded, because any node's heap can apply it.
   */
  private static final long SMALL_BYTES = 4 * MEGABYTE;

  /**
   * The memory that entries have needed, by their index. Invariant: the values are whole megabytes,
   * and fall as the index rises, so the map has at most as many items as the budget has megabytes.
   */
  private final ConcurrentSkipListMap<Long, Long> needed = new ConcurrentSkipListMap<>();

  void add(long index, long bytes) {
    if (bytes <= SMALL_BYTES) {
      return;
    }
    long rounded = (bytes + MEGABYTE - 1) & -MEGABYTE;
    needed.put(index, rounded);
    needed.headMap(index).values().removeIf(earlier -> earlier <= rounded);
  }

  /** The most memory that an entry after this index has needed; 0 if none was large. */
  public long bytesAfter(long index) {
    Map.Entry<Long, Long> first = needed.isEmpty() ? null : needed.higherEntry(index);
    return first == null ? 0 : first.getValue();
  }
}
