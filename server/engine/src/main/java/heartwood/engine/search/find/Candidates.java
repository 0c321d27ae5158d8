package heartwood.engine.search.find;

import heartwood.engine.search.vector.VectorBlock;
import java.util.Arrays;

/**
 * A set of documents that includes all matches of a query. Immutable.
 *
 * @param numbers distinct and ascending
 * @param isComplement whether the set has all documents except these
 * @param isExact whether each document of the set is known to match
 */
record Candidates(long[] numbers, boolean isComplement, boolean isExact) {
  static final Candidates ALL = new Candidates(new long[0], true, true);

  private static final int STEPS_A_MERGED_NUMBER = 5;
  private static final int STEPS_A_SORTED_NUMBER = 30;

  boolean contains(long number) {
    return (Arrays.binarySearch(numbers, number) >= 0) != isComplement;
  }

  /** The positions of the members in ascending documents, from one number until before another. */
  int[] positionsIn(long[] documents, long from, long to) {
    int first = VectorBlock.firstFrom(documents, from);
    int[] positions = new int[VectorBlock.firstFrom(documents, to) - first];
    int count = 0;
    int next = VectorBlock.firstFrom(numbers, from);
    for (int i = first; i < first + positions.length; i++) {
      while (next < numbers.length && numbers[next] < documents[i]) {
        next++;
      }
      if ((next < numbers.length && numbers[next] == documents[i]) != isComplement) {
        positions[count++] = i;
      }
    }
    return count == positions.length ? positions : Arrays.copyOf(positions, count);
  }

  long size(long documentCount) {
    return isComplement ? documentCount - numbers.length : numbers.length;
  }

  Candidates inexact() {
    return new Candidates(numbers, isComplement, false);
  }

  /** The other documents. They are the candidates of a negation only if this set is exact. */
  Candidates complement() {
    return new Candidates(numbers, !isComplement, isExact);
  }

  Candidates intersect(Candidates other, SearchMeter meter) {
    long[] others = other.numbers;
    int count = numbers.length + others.length;
    meter.steps((long) STEPS_A_MERGED_NUMBER * count);
    boolean listsAbsent = isComplement && other.isComplement;
    long[] merged = new long[count];
    int length = 0;
    for (int i = 0, j = 0; i + j < count; ) {
      long left = i < numbers.length ? numbers[i] : Long.MAX_VALUE;
      long right = j < others.length ? others[j] : Long.MAX_VALUE;
      boolean isInBoth = (left <= right) != isComplement && (right <= left) != other.isComplement;
      if (isInBoth != listsAbsent) {
        merged[length++] = Math.min(left, right);
      }
      i += left <= right ? 1 : 0;
      j += right <= left ? 1 : 0;
    }
    return new Candidates(Arrays.copyOf(merged, length), listsAbsent, isExact && other.isExact);
  }

  /** Collects numbers in any order and with repeats. Confined to the thread of its meter. */
  static final class Builder {
    private final SearchMeter meter;
    private long[] numbers = new long[16];
    private int length;

    Builder(SearchMeter meter) {
      this.meter = meter;
    }

    void add(long number) {
      if (length == numbers.length) {
        meter.collect(2L * length * Long.BYTES); // Also covers the copies of an intersection.
        numbers = Arrays.copyOf(numbers, 2 * length);
      }
      numbers[length++] = number;
    }

    Candidates build() {
      meter.steps((long) STEPS_A_SORTED_NUMBER * length);
      Arrays.sort(numbers, 0, length);
      int distinct = 0;
      for (int i = 0; i < length; i++) {
        if (i == 0 || numbers[i] != numbers[i - 1]) {
          numbers[distinct++] = numbers[i];
        }
      }
      return new Candidates(Arrays.copyOf(numbers, distinct), false, true);
    }
  }
}
