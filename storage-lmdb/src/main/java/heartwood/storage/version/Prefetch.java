package heartwood.storage.version;

/**
 * Brings rows of an overlay into the processor's cache before they are needed. It changes no
 * result.
 *
 * <p>An overlay is much larger than that cache, and reaching a row takes several reads that depend
 * on each other. Row by row, the processor waits for each of them. Here each step is taken for many
 * rows in one short loop, so the waits overlap (Chen et al., "Improving hash join performance
 * through prefetching", 2004). Java has no instruction for this, so the bytes are really read.
 *
 * <p>Confined to one thread. The overlay must be sealed, unless that thread is its writer.
 */
final class Prefetch {
  /** The number of rows fetched together. They must still be in the cache when they are used. */
  static final int ROWS = 64;

  private static final int CACHE_LINE_BYTES = 64;

  /**
   * The number of versions fetched per row at most. Only a few hot keys have more, so few waits
   * would overlap.
   */
  private static final int MAX_DEPTH = 32;

  private final int[] rows;
  private final int[] keys;
  private final int[] versions;
  private int count;

  /** Keeps the compiler from removing the reads. */
  @SuppressWarnings("unused")
  private int sum;

  Prefetch(int rowCount) {
    rows = new int[rowCount];
    keys = new int[rowCount];
    versions = new int[rowCount];
  }

  /** Prefetches what a scan reads, starting at its cursor. The cursor does not move. */
  void newestVersions(Overlay overlay, OverlayCursor from) {
    count = from.peekRows(rows);
    fetchKeys(overlay);
    read(overlay, versions, CACHE_LINE_BYTES / 2);
  }

  /** Prefetches the keys of the changes, starting at a position in the overlay's log. */
  void changedKeys(Overlay overlay, int fromChange) {
    OverlayLog log = overlay.log();
    count = Math.min(rows.length, log.changeCount() - fromChange);
    for (int i = 0; i < count; i++) {
      rows[i] = log.changeRow(fromChange + i);
    }
    fetchKeys(overlay);
  }

  /**
   * Prefetches the keys and versions of the rows, starting at a cursor. The cursor does not move.
   */
  void allVersions(Overlay overlay, OverlayCursor from) {
    count = from.peekRows(rows);
    fetchKeys(overlay);
    for (int depth = 0; depth < MAX_DEPTH && count > 0; depth++) {
      read(overlay, versions, 2 * CACHE_LINE_BYTES);
      int older = 0;
      for (int i = 0; i < count; i++) {
        int previous = overlay.previous(versions[i]);
        versions[older] = previous;
        older += previous == Overlay.NONE ? 0 : 1;
      }
      count = older;
    }
  }

  private void fetchKeys(Overlay overlay) {
    for (int i = 0; i < count; i++) {
      long head = overlay.head(rows[i]);
      keys[i] = (int) (head >>> 32);
      versions[i] = (int) head;
    }
    read(overlay, keys, CACHE_LINE_BYTES / 2);
  }

  /** Reads the start, middle and end of a range of the given length at each address. */
  private void read(Overlay overlay, int[] addresses, int bytes) {
    int read = 0;
    for (int i = 0; i < count; i++) {
      read += overlay.byteNear(addresses[i], 0);
      read += overlay.byteNear(addresses[i], bytes / 2);
      read += overlay.byteNear(addresses[i], bytes);
    }
    sum = read;
  }
}
