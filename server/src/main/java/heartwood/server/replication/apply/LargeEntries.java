package heartwood.server.replication.apply;

import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * How much memory the large entries have needed that this process has applied. A peer needs as much
 * to apply them. The apply thread adds entries, and any thread may read.
 */
public final class LargeEntries {
  private static final long MEGABYTE = 1 << 20;

  /** Every heap with which a node starts affords this much. */
  private static final long SMALL_BYTES = 4 * MEGABYTE;

  /**
   * Bytes by index. Invariant: they are whole megabytes, and fall as the index rises, so the map
   * has at most as many items as the budget has megabytes.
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

  /** The most that an entry after this index has needed; 0 if none was large. */
  public long bytesAfter(long index) {
    Map.Entry<Long, Long> first = needed.isEmpty() ? null : needed.higherEntry(index);
    return first == null ? 0 : first.getValue();
  }
}
