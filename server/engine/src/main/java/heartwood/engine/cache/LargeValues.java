package heartwood.engine.cache;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the sizes of values that take long to measure, by their object ids. Changes take effect
 * at once, and {@link #discard} undoes those since the last {@link #keep}. Confined to the apply
 * thread.
 */
final class LargeValues {
  private final Map<Long, ValueSize> sizes = new HashMap<>();

  /** The changes of the current revision; null stands for a removal. */
  private Map<Long, @Nullable ValueSize> changed = new HashMap<>();

  /** The object ids of the values that are not fully measured yet, the oldest first. */
  private final Set<Long> incomplete = new LinkedHashSet<>();

  /** Invariant: the sum of {@link ValueSize#countedBytes} over the kept sizes. */
  private long countedBytes;

  @Nullable ValueSize get(long objectId) {
    return !changed.isEmpty() && changed.containsKey(objectId)
        ? changed.get(objectId)
        : sizes.get(objectId);
  }

  void put(long objectId, @Nullable ValueSize size) {
    changed.put(objectId, size);
  }

  void keep() {
    if (!changed.isEmpty()) {
      changed.forEach(this::keep);
      discard();
    }
  }

  private void keep(Long objectId, @Nullable ValueSize size) {
    ValueSize before = size == null ? sizes.remove(objectId) : sizes.put(objectId, size);
    countedBytes -= before == null ? 0 : before.countedBytes();
    countedBytes += size == null ? 0 : size.countedBytes();
    if (size == null || size.isComplete()) {
      incomplete.remove(objectId);
    } else {
      incomplete.add(objectId);
    }
  }

  void discard() {
    if (!changed.isEmpty()) {
      // Clearing would take time in proportion to the map's largest size so far.
      changed = new HashMap<>();
    }
  }

  // The following methods ignore the changes since the last keep().

  int count() {
    return sizes.size();
  }

  long countedBytes() {
    return countedBytes;
  }

  int incompleteCount() {
    return incomplete.size();
  }

  long oldestIncomplete() {
    return incomplete.iterator().next();
  }

  /**
   * Forgets the sizes of the fully measured values that take less than this work to measure again.
   */
  void forgetBelow(long workRows) {
    sizes.values().removeIf(each -> each.isComplete() && each.workRows() < workRows);
    countedBytes = sizes.values().stream().mapToLong(ValueSize::countedBytes).sum();
  }
}
