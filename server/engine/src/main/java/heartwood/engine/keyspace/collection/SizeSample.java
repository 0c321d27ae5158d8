package heartwood.engine.keyspace.collection;

/** Estimates the memory of a collection from some of its elements. Confined to one command. */
public final class SizeSample {
  /** The approximate memory that Redis needs for an entry of a hash table. */
  public static final long ENTRY_BYTES = 24;

  private final long overheadBytes;
  private long count;
  private long bytes;

  /**
   * @param overheadBytes what each element needs besides its own bytes
   */
  public SizeSample(long overheadBytes) {
    this.overheadBytes = overheadBytes;
  }

  /** Adds an element, and returns the number of elements so far. */
  public long add(long elementBytes) {
    bytes += overheadBytes + elementBytes;
    return ++count;
  }

  public long scaledTo(long size) {
    return count == 0 ? overheadBytes * size : bytes * size / count;
  }
}
