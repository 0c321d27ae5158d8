package heartwood.rdb;

/**
 * Hears of each allocation before a reader makes it, and may throw to end the reading. The sum of
 * all amounts also bounds the reader's time, since compressed input can grow 88-fold.
 */
@FunctionalInterface
public interface MemoryLimit {
  MemoryLimit NONE = bytes -> {};

  void willAllocate(long bytes);
}
