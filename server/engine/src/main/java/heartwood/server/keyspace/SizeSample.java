package heartwood.server.keyspace;

/** Estimates the memory of a collection from some of its elements. Confined to one command. */
final class SizeSample {
  /** The approximate memory that Redis needs for an entry of a hash table. */
  static final long ENTRY_BYTES = 24;

  private final long overheadBytes;
  private long count;
  private long bytes;

  /**
   * @param overheadBytes what each element needs besides its own bytes
   */
  SizeSample(long overheadBytes) {
    this.overheadBytes = overheadBytes;
  }

  /** Adds an element, and returns the number of elements so far. */
  long add(long elementBytes) {
    bytes += overheadBytes + elementBytes;
    return ++count;
  }

  long scaledTo(long size) {
    return count == 0 ? overheadBytes * size : bytes * size / count;
  }
}
