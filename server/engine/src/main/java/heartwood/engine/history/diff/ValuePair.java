package heartwood.engine.history.diff;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Two values of one type, each with the view of the past that has its rows. One of them may be
 * absent.
 *
 * @param isEdit whether the old value was changed in place, and not replaced
 * @param marks the footprint of the change: the beginnings of the keys of the rows that it wrote.
 *     Null if the values may differ anywhere
 */
public record ValuePair(
    Keyspace before,
    KeyEntry was,
    Keyspace after,
    KeyEntry is,
    boolean isEdit,
    @Nullable List<byte[]> marks) {
  /** The marks in a new set; null if there is no footprint. */
  public @Nullable NavigableSet<byte[]> sortedMarks() {
    if (marks == null) {
      return null;
    }
    NavigableSet<byte[]> sorted = new TreeSet<>(Arrays::compareUnsigned);
    sorted.addAll(marks);
    return sorted;
  }
}
