package heartwood.storage.lmdb;

import java.util.BitSet;

/**
 * The pages that one commit uses, and their numbers in a file without the other pages. Their order
 * stays, so the pages of a long value remain adjacent. Takes under a byte for each page. Immutable.
 */
final class PageMap {
  private final long[] used;

  /** For each word of {@link #used}, how many pages the words before it have. */
  private final int[] usedBefore;

  private final BitSet withHeader;

  /**
   * @param withHeader the used pages, except those that continue a long value
   */
  PageMap(BitSet used, BitSet withHeader) {
    this.used = used.toLongArray();
    this.withHeader = withHeader;
    usedBefore = new int[this.used.length + 1];
    for (int i = 0; i < this.used.length; i++) {
      usedBefore[i + 1] = usedBefore[i] + Long.bitCount(this.used[i]);
    }
  }

  long count() {
    return usedBefore[used.length];
  }

  boolean hasHeader(long oldNumber) {
    return withHeader.get((int) oldNumber);
  }

  long newNumber(long oldNumber) {
    int word = (int) (oldNumber / Long.SIZE);
    long below = (1L << (oldNumber % Long.SIZE)) - 1;
    return (long) usedBefore[word] + Long.bitCount(used[word] & below);
  }

  long oldNumber(long newNumber) {
    long low = 0;
    for (long high = (long) used.length * Long.SIZE; high - low > 1; ) {
      long middle = (low + high) / 2;
      if (newNumber(middle) <= newNumber) {
        low = middle;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
