package heartwood.engine.search.aggregate;

import heartwood.engine.command.OptionCursor;
import heartwood.engine.search.find.SearchMeter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/**
 * SORTBY and LIMIT. They are one stage, so that a sort keeps only the rows that it will pass on.
 */
final class Ordering implements Stage {
  /** What RediSearch passes on from a SORTBY without MAX or LIMIT. */
  private static final int DEFAULT_SORTED_ROWS = 10;

  record Key(String property, boolean isDescending) {
    /** Takes the direction, if that is the next word. */
    static Key of(String property, OptionCursor words) {
      return new Key(property, !words.tryTake("asc") && words.tryTake("desc"));
    }
  }

  private record Kept(Row row, List<Datum> values) {}

  private final List<Key> keys = new ArrayList<>();
  private final List<Kept> kept = new ArrayList<>();
  private final PeakMemory memory;
  private long offset;
  private long count = DEFAULT_SORTED_ROWS;
  private boolean hasCount;
  private long keptBytes;
  private long position;

  Ordering(SearchMeter meter) {
    memory = new PeakMemory(meter);
  }

  boolean sorts() {
    return !keys.isEmpty();
  }

  Key firstKey() {
    return keys.get(0);
  }

  /** The offset plus the count. Rows from this position on are dropped. */
  long end() {
    return offset + count;
  }

  boolean hasCount() {
    return hasCount;
  }

  void sortBy(Key key) {
    keys.add(key);
  }

  void limit(int newOffset, int newCount) {
    offset = newOffset;
    count = newCount;
    hasCount = true;
  }

  @Override
  public void accept(Row row, Consumer<Row> next) {
    if (!sorts()) {
      passIfWithinLimit(row, next);
      return;
    }
    List<Datum> values = keys.stream().map(key -> row.read(key.property())).toList();
    kept.add(new Kept(row, values));
    int comparisons = Integer.SIZE - Integer.numberOfLeadingZeros(kept.size());
    row.steps(comparisons * values.stream().mapToLong(Datum::bytes).sum());
    row.allocate(Datum.OVERHEAD_BYTES + (long) Long.BYTES * values.size());
    keptBytes += row.bytes();
    memory.holds(keptBytes);
    if (kept.size() > 2 * (offset + count)) {
      kept.sort(this::compare);
      while (kept.size() > offset + count) {
        keptBytes -= kept.remove(kept.size() - 1).row().bytes();
      }
    }
  }

  @Override
  public void finish(Consumer<Row> next) {
    kept.sort(this::compare);
    Collections.reverse(kept);
    while (!kept.isEmpty()) { // Later stages enlarge a row, so it must not stay here.
      passIfWithinLimit(kept.remove(kept.size() - 1).row(), next);
    }
  }

  private void passIfWithinLimit(Row row, Consumer<Row> next) {
    if (position >= offset && position < offset + count) {
      next.accept(row);
    }
    position++;
  }

  private int compare(Kept a, Kept b) {
    int order = 0;
    for (int i = 0; i < keys.size() && order == 0; i++) {
      order = Datum.compare(a.values().get(i), b.values().get(i), keys.get(i).isDescending());
    }
    return order;
  }
}
