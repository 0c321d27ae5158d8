package heartwood.storage.lmdb;

/**
 * How an environment is opened. Immutable.
 *
 * @param mapSizeBytes address space for the file, and its maximum size; the file grows as it is
 *     written
 * @param growsWithDisk whether to map more than that if the disk could hold more: see {@link
 *     MapSize}
 * @param maxReaders read transactions that can be open at one time
 * @param readAhead whether the kernel reads ahead: good for a log, bad for random reads of a state
 *     that is larger than memory
 */
public record LmdbOptions(
    long mapSizeBytes, boolean growsWithDisk, int maxReaders, boolean readAhead) {
  private static final long GIB = 1L << 30;

  /** For a log, which compaction keeps short. */
  public static LmdbOptions forLog() {
    return new LmdbOptions(16 * GIB, true, 256, true);
  }

  /** For a state, which many threads may read at a time. */
  public static LmdbOptions forState() {
    return new LmdbOptions(64 * GIB, true, 1024, false);
  }

  /** With a map of this size or, if the disk could hold more, a larger one. */
  public LmdbOptions withMinMapSizeBytes(long bytes) {
    return new LmdbOptions(bytes, true, maxReaders, readAhead);
  }

  /** With a map of exactly this size. */
  public LmdbOptions withMapSizeBytes(long bytes) {
    return new LmdbOptions(bytes, false, maxReaders, readAhead);
  }
}
