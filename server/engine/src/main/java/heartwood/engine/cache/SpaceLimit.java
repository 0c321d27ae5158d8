package heartwood.engine.cache;

/**
 * The size of the cache that {@code max-data-bytes} and the disks allow. Immutable.
 *
 * @param bytes in the unit of {@code cache-max-bytes}; above 0
 * @param node the node whose disk sets this limit; empty if {@code max-data-bytes} sets it
 */
public record SpaceLimit(long bytes, String node) {
  public static final SpaceLimit NONE = new SpaceLimit(Long.MAX_VALUE, "");

  /** The limit plus 1/16. A larger cache shows that eviction is far behind. */
  public static long farAbove(long limitBytes) {
    return limitBytes + Math.min(limitBytes / 16, Long.MAX_VALUE - limitBytes);
  }

  public boolean isOfDisk() {
    return !node.isEmpty();
  }

  public SpaceLimit min(SpaceLimit other) {
    return other.bytes < bytes ? other : this;
  }
}
