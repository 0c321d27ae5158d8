package heartwood.storage.history;

import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The revisions below which some rows must not keep any history. Each floor applies to all keys
 * with a given prefix; no prefix begins with another one. They are all in memory; {@link
 * UrgentFloors} need not be. Immutable once filled.
 */
public final class Floors {
  public static final Floors NONE = new Floors();

  private final NavigableMap<byte[], Long> byBeginning = new TreeMap<>(Arrays::compareUnsigned);
  private long highest;

  /**
   * Adds a floor: versions under this prefix that died at or before it must be removed. Call it
   * only while building this object.
   */
  public void add(byte[] beginning, long floor) {
    byBeginning.put(beginning, floor);
    highest = Math.max(highest, floor);
  }

  /** A copy with some floors changed. A floor of 0 removes the prefix. */
  public Floors with(Map<byte[], Long> changes) {
    Floors changed = new Floors();
    byBeginning.forEach(changed::add);
    changes.forEach(
        (beginning, floor) -> {
          if (floor == 0) {
            changed.byBeginning.remove(beginning);
          } else {
            changed.add(beginning, floor);
          }
        });
    return changed.byBeginning.equals(byBeginning) ? this : changed;
  }

  /** Whether a floor is new or higher than before. */
  boolean areHigherThan(Floors before) {
    return byBeginning.entrySet().stream()
        .anyMatch(each -> each.getValue() > before.byBeginning.getOrDefault(each.getKey(), 0L));
  }

  /** Whether a version must be removed. */
  public boolean cover(byte[] key, long died) {
    if (died > highest) {
      return false;
    }
    Map.Entry<byte[], Long> nearest = byBeginning.floorEntry(key);
    return nearest != null && died <= nearest.getValue() && begins(key, nearest.getKey());
  }

  /** See {@link UrgentFloors#atOrAfter}. */
  Map.@Nullable Entry<byte[], Long> atOrAfter(byte[] key) {
    Map.Entry<byte[], Long> nearest = byBeginning.floorEntry(key);
    return nearest != null && begins(key, nearest.getKey())
        ? nearest
        : byBeginning.higherEntry(key);
  }

  private static boolean begins(byte[] key, byte[] beginning) {
    return key.length >= beginning.length
        && Arrays.equals(key, 0, beginning.length, beginning, 0, beginning.length);
  }
}
