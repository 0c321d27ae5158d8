package heartwood.raft.core;

import heartwood.raft.message.Configuration;
import java.util.Map;
import java.util.TreeMap;

/**
 * Tracks the configurations in the log, and the base configuration that precedes them. The last one
 * is in force, even if it is not committed yet (Raft §6). If it is cut from the log, the one before
 * it is in force again. Confined to the core.
 */
public final class ConfigurationLog {
  private final TreeMap<Long, Configuration> byIndex = new TreeMap<>();

  /**
   * @param base the configuration in force at an index that is never cut, such as the applied index
   * @param above the configurations in the log after that index, by index
   */
  public ConfigurationLog(Configuration base, Map<Long, Configuration> above) {
    byIndex.put(0L, base);
    byIndex.putAll(above);
  }

  /** Creates an instance for a log that has no configurations after the base. */
  public ConfigurationLog(Configuration base) {
    this(base, Map.of());
  }

  Configuration current() {
    return byIndex.lastEntry().getValue();
  }

  /** The index of the current configuration; 0 if it is the initial one. */
  long currentIndex() {
    return byIndex.lastKey();
  }

  /** The configuration in force at an index. */
  Configuration at(long index) {
    return byIndex.floorEntry(index).getValue();
  }

  void append(long index, Configuration configuration) {
    byIndex.put(index, configuration);
  }

  /** Removes the configurations at an index and after it. */
  void truncate(long fromIndex) {
    byIndex.tailMap(fromIndex, true).clear();
  }

  /**
   * Drops configurations that are no longer needed, because nothing up to this index will be cut.
   */
  void compact(long index) {
    Long base = byIndex.floorKey(index);
    if (base != null) {
      while (byIndex.firstKey() < base) {
        byIndex.pollFirstEntry();
      }
    }
  }

  /** Sets the configuration in force at the last index of an installed snapshot. */
  void install(long index, Configuration configuration) {
    while (!byIndex.isEmpty() && byIndex.firstKey() <= index) {
      byIndex.pollFirstEntry();
    }
    byIndex.put(index, configuration);
  }
}
