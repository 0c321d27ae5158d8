package heartwood.engine.keyspace;

/**
 * Estimates the disk space of a row from its length. Every node gets the same result. Stateless.
 */
public final class RowSize {
  /** What the store adds to a row: its revision, its checksum and a header. */
  static final int OVERHEAD_BYTES = 22;

  /** A row of more than half a page takes whole pages. */
  public static final int PAGE_BYTES = 4096;

  private RowSize() {}

  /** The space that a row takes in the state's file. */
  public static long storedBytes(int keyBytes, int valueBytes) {
    long restBytes = (long) valueBytes + OVERHEAD_BYTES;
    boolean hasOwnPages = keyBytes + restBytes > PAGE_BYTES / 2;
    return keyBytes + (hasOwnPages ? (restBytes / PAGE_BYTES + 1) * PAGE_BYTES : restBytes);
  }
}
