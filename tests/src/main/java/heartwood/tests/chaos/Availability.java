package heartwood.tests.chaos;

import heartwood.tests.history.Operation;
import heartwood.tests.history.Outcome;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;

/** Measures for how long no client could write. Stateless. */
final class Availability {
  private Availability() {}

  /** The times of all successful writes, in order. */
  static long[] writeEnds(List<Operation> operations) {
    return operations.stream()
        .filter(op -> op.outcome() == Outcome.OK && !op.kind().isRead())
        .mapToLong(Operation::completeNanos)
        .sorted()
        .toArray();
  }

  /** The longest time without a successful write within an interval. */
  static long longestGapNanos(long[] writeEnds, long fromNanos, long untilNanos) {
    int found = Arrays.binarySearch(writeEnds, fromNanos);
    long last = fromNanos;
    long longest = 0;
    for (int i = found < 0 ? -1 - found : found;
        i < writeEnds.length && writeEnds[i] <= untilNanos;
        i++) {
      longest = Math.max(longest, writeEnds[i] - last);
      last = writeEnds[i];
    }
    return Math.max(longest, untilNanos - last);
  }

  /** A percentile as text; empty if there are no values. */
  static String percentile(LongStream values, int percent) {
    long[] sorted = values.sorted().toArray();
    if (sorted.length == 0) {
      return "";
    }
    return Long.toString(sorted[(int) Math.ceil((sorted.length - 1) * percent / 100.0)]);
  }
}
