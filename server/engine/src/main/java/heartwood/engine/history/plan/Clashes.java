package heartwood.engine.history.plan;

import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Notes where later writes have met the damage of the selected ones, for the report of conflicts.
 * No planned value depends on it. Confined to one thread.
 */
final class Clashes {
  /** Further parts are counted, and not listed. */
  private static final long MAX_BYTES = 16 << 20;

  /** A part's right content, and the wrong one that the first later write has found. */
  record Clash(@Nullable Content before, @Nullable Content after) {}

  final NavigableMap<PartId, Clash> parts = new TreeMap<>();
  long unlistedCount;

  /** Whether a later write has replaced a wrong key as a whole, or RESTORE drops such a write. */
  boolean isOfKey;

  /** The key before the first selected write that still matters; null if there is none. */
  @Nullable Version before;

  /** The last selected write. */
  long afterRevision;

  private long heapBytes;

  /**
   * @param isRight whether the key had no damage before the write
   */
  void onSelected(Write write, boolean isRight) {
    if (before == null || (isRight && parts.isEmpty())) {
      before = write.older();
      isOfKey = false;
    }
    afterRevision = write.revision;
  }

  void add(PartId part, @Nullable Content right, @Nullable Content wrong) {
    if (parts.containsKey(part)) {
      return;
    } else if (heapBytes > MAX_BYTES) {
      unlistedCount++;
      return;
    }
    parts.put(part, new Clash(right, wrong));
    heapBytes +=
        part.heapBytes()
            + (right == null ? 0 : right.heapBytes())
            + (wrong == null ? 0 : wrong.heapBytes());
  }

  void clear() {
    parts.clear();
    unlistedCount = 0;
    heapBytes = 0;
    isOfKey = false;
  }
}
