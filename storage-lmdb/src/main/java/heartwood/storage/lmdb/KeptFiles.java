package heartwood.storage.lmdb;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The journal's files that hold payloads of entries in LMDB. Immutable.
 *
 * @param lastIndexes the last entry of each file. The file is free once the log begins after it
 */
record KeptFiles(Map<Integer, Long> lastIndexes) {
  static final KeptFiles NONE = new KeptFiles(Map.of());

  KeptFiles with(Map<Integer, Long> added) {
    Map<Integer, Long> more = new TreeMap<>(lastIndexes);
    added.forEach((file, index) -> more.merge(file, index, Math::max));
    return new KeptFiles(more);
  }

  KeptFiles after(long baseIndex) {
    Map<Integer, Long> rest = new TreeMap<>(lastIndexes);
    rest.values().removeIf(lastIndex -> lastIndex <= baseIndex);
    return rest.size() == lastIndexes.size() ? this : new KeptFiles(rest);
  }

  Set<Integer> numbers() {
    return lastIndexes.keySet();
  }
}
