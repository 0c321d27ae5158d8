package heartwood.storage.history;

import heartwood.storage.TablesView;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Urgent floors in memory. No prefix may begin with another one. Not thread-safe. */
final class Floors implements UrgentFloors {
  private final NavigableMap<byte[], Long> byPrefix = new TreeMap<>(Arrays::compareUnsigned);

  /** Versions under this prefix that died at or before the floor must be removed. */
  void add(byte[] prefix, long floor) {
    byPrefix.put(prefix, floor);
  }

  /** Whether a version must be removed. */
  boolean cover(byte[] key, long died) {
    Map.Entry<byte[], Long> nearest = byPrefix.floorEntry(key);
    return nearest != null && died <= nearest.getValue() && begins(key, nearest.getKey());
  }

  @Override
  public Map.@Nullable Entry<byte[], Long> atOrAfter(TablesView view, byte[] key) {
    Map.Entry<byte[], Long> nearest = byPrefix.floorEntry(key);
    return nearest != null && begins(key, nearest.getKey()) ? nearest : byPrefix.higherEntry(key);
  }

  private static boolean begins(byte[] key, byte[] prefix) {
    return key.length >= prefix.length
        && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
  }
}
