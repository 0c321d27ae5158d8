package heartwood.engine.command.once;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The ranges of time in which a token may have been deleted. Their number is bounded, so they may
 * cover more than was added, but never less. Immutable.
 *
 * @param ranges the oldest first; they do not overlap
 */
record TokenRanges(List<Range> ranges) {
  static final int MAX_RANGES = 8;
  static final TokenRanges NONE = new TokenRanges(List.of());

  /** Ranges that are closer become one. */
  private static final long NEAR_MILLIS = 60_000;

  /**
   * @param toMillis exclusive
   */
  record Range(long fromMillis, long toMillis) {}

  boolean contains(long millis) {
    return ranges.stream().anyMatch(each -> each.fromMillis <= millis && millis < each.toMillis);
  }

  /** The end of the last range; 0 if there is none. */
  long endMillis() {
    return ranges.isEmpty() ? 0 : ranges.get(ranges.size() - 1).toMillis;
  }

  TokenRanges with(long fromMillis, long toMillis) {
    List<Range> next = new ArrayList<>(ranges);
    next.add(new Range(fromMillis, toMillis));
    next.sort(Comparator.comparingLong(Range::fromMillis));
    for (int i = 1; i < next.size(); ) {
      if (gapMillis(next, i) <= NEAR_MILLIS) {
        closeGap(next, i);
      } else {
        i++;
      }
    }
    if (next.size() > MAX_RANGES) {
      int best = 1;
      for (int i = 2; i < next.size(); i++) {
        best = weight(next, i) < weight(next, best) ? i : best;
      }
      closeGap(next, best);
    }
    return new TokenRanges(next);
  }

  /** The clocks most likely return into a gap that is long for its age. */
  private static double weight(List<Range> ranges, int position) {
    long ageMillis = ranges.get(ranges.size() - 1).toMillis - ranges.get(position).fromMillis;
    return (double) gapMillis(ranges, position) / (ageMillis + NEAR_MILLIS);
  }

  private static long gapMillis(List<Range> ranges, int position) {
    return ranges.get(position).fromMillis - ranges.get(position - 1).toMillis;
  }

  /** Merges a range into the one before it. */
  private static void closeGap(List<Range> ranges, int position) {
    Range first = ranges.get(position - 1);
    long toMillis = Math.max(first.toMillis, ranges.remove(position).toMillis);
    ranges.set(position - 1, new Range(first.fromMillis, toMillis));
  }
}
