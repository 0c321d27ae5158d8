package heartwood.engine.keyspace.limit;

/**
 * The work that one revision may do for a {@code Job}, in bytes of the rows that it reads or
 * copies. The first row is always allowed, so a row that is larger than a slice gets a slice of its
 * own. Confined to the thread of its keyspace, valid within one revision.
 */
public final class Slice {
  /** What a row costs in addition to its key and value. */
  private static final int ROW_BYTES = 128;

  private final long maxBytes;
  private long takenBytes;
  private boolean isUsedUp;

  public Slice(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** A slice for work that is done in one revision, whatever its size. */
  public static Slice unlimited() {
    return new Slice(Long.MAX_VALUE);
  }

  /** A slice for about this many short rows. */
  public static Slice ofRows(long count) {
    return new Slice(ROW_BYTES * count);
  }

  /** Counts a row. Returns false if the row must wait for the next slice. */
  public boolean tryTakeRow(long keyAndValueBytes) {
    return tryTake(ROW_BYTES + keyAndValueBytes);
  }

  /** Like {@link #tryTakeRow}, for short rows that must be read together. */
  public boolean tryTakeRows(long count) {
    return tryTake(ROW_BYTES * count);
  }

  /** Like {@link #tryTakeRow}, for work that is not a row. */
  public boolean tryTake(long bytes) {
    if (takenBytes > 0 && bytes > maxBytes - takenBytes) {
      isUsedUp = true;
      return false;
    }
    takenBytes += bytes;
    return true;
  }

  /** Counts work that is done already, even if it is more than the slice has left. */
  public void takeRows(long count, long bytes) {
    takenBytes += ROW_BYTES * count + bytes;
  }

  public long takenBytes() {
    return takenBytes;
  }

  /** Whether it has refused some work. */
  public boolean isUsedUp() {
    return isUsedUp;
  }

  /** Whether it has done more work than it allows. */
  public boolean isOverdrawn() {
    return takenBytes > maxBytes;
  }
}
