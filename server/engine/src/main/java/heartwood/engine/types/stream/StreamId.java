package heartwood.engine.types.stream;

import org.jspecify.annotations.Nullable;

/**
 * The id of a stream's entry: a time in milliseconds, and a number among the entries of that time.
 * Both are unsigned. Immutable.
 */
public record StreamId(long millis, long sequence) implements Comparable<StreamId> {
  /** An id below that of every entry. Also means "none" where an id is optional. */
  public static final StreamId ZERO = new StreamId(0, 0);

  public static final StreamId MAX = new StreamId(-1, -1);

  /** The following id, or null after the last one. */
  public @Nullable StreamId next() {
    if (sequence != -1) {
      return new StreamId(millis, sequence + 1);
    }
    return millis == -1 ? null : new StreamId(millis + 1, 0);
  }

  /** The id before this one, or null before the first one. */
  public @Nullable StreamId previous() {
    if (sequence != 0) {
      return new StreamId(millis, sequence - 1);
    }
    return millis == 0 ? null : new StreamId(millis - 1, -1);
  }

  public boolean isAfter(StreamId other) {
    return compareTo(other) > 0;
  }

  @Override
  public int compareTo(StreamId other) {
    int order = Long.compareUnsigned(millis, other.millis);
    return order != 0 ? order : Long.compareUnsigned(sequence, other.sequence);
  }

  @Override
  public String toString() {
    return Long.toUnsignedString(millis) + "-" + Long.toUnsignedString(sequence);
  }
}
