package heartwood.engine.cache;

/** The size of some cache keys, or a change of it. Confined to the apply thread. */
final class Amount {
  long bytes;
  long keys;

  /** The number of those keys that {@code cache-evicts} allows to be evicted. */
  long evictableKeys;

  void add(Amount other) {
    bytes += other.bytes;
    keys += other.keys;
    evictableKeys += other.evictableKeys;
  }

  void clear() {
    bytes = 0;
    keys = 0;
    evictableKeys = 0;
  }
}
