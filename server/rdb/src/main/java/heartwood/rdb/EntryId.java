package heartwood.rdb;

/** The id of a stream's entry. Both parts are unsigned. Immutable. */
public record EntryId(long millis, long sequence) implements Comparable<EntryId> {
  public static final EntryId ZERO = new EntryId(0, 0);

  @Override
  public int compareTo(EntryId other) {
    int order = Long.compareUnsigned(millis, other.millis);
    return order != 0 ? order : Long.compareUnsigned(sequence, other.sequence);
  }

  @Override
  public String toString() {
    return Long.toUnsignedString(millis) + "-" + Long.toUnsignedString(sequence);
  }
}
