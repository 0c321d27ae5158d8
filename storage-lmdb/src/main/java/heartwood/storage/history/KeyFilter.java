package heartwood.storage.history;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Rules out most of the keys that a run does not contain. It is a Bloom filter in blocks of one
 * cache line, so a query costs one memory access (Putze, Sanders, Singler: "Cache-, Hash- and
 * Space-Efficient Bloom Filters", 2007). With ten bits per key, about one answer in fifty is a
 * false positive.
 *
 * <p>Immutable once filled.
 */
final class KeyFilter {
  private static final int BITS_PER_KEY = 10;
  private static final int WORDS_PER_LINE = 8;
  private static final int PROBES = 6;

  /**
   * A shrinkable filter has a multiple of this many lines, so it can shrink by any factor up to 8.
   */
  private static final int DIVISIBLE_LINES = 840;

  /** For a run that has no filter yet: it may contain any key. */
  static final KeyFilter EVERYTHING = everything();

  private final long[] words;

  /** Creates an empty filter for a number of different keys. */
  KeyFilter(long keyCount) {
    this.words = new long[Math.toIntExact(linesFor(keyCount) * WORDS_PER_LINE)];
  }

  private KeyFilter(long[] words) {
    this.words = words;
  }

  /** Creates an empty filter for at most this many keys, which can be {@link #shrunkFor shrunk}. */
  static KeyFilter shrinkable(long maxKeys) {
    long lines = (linesFor(maxKeys) + DIVISIBLE_LINES - 1) / DIVISIBLE_LINES * DIVISIBLE_LINES;
    return new KeyFilter(new long[Math.toIntExact(lines * WORDS_PER_LINE)]);
  }

  private static long linesFor(long keyCount) {
    return Math.max(1, (keyCount * BITS_PER_KEY + 511) / 512);
  }

  /** The number of keys that it was made for, or more. */
  long capacity() {
    return (long) words.length * Long.SIZE / BITS_PER_KEY;
  }

  /**
   * A smaller filter with the same keys. {@link #line} scales a hash, so with a third of the lines,
   * each has the keys of three neighbours.
   */
  KeyFilter shrunkFor(long keyCount) {
    int lines = words.length / WORDS_PER_LINE;
    int factor = (int) Math.max(1, lines / linesFor(keyCount));
    while (lines % factor != 0) {
      factor--;
    }
    if (factor == 1) {
      return this;
    }
    long[] joined = new long[words.length / factor];
    for (int i = 0; i < words.length; i++) {
      joined[i / WORDS_PER_LINE / factor * WORDS_PER_LINE + i % WORDS_PER_LINE] |= words[i];
    }
    return new KeyFilter(joined);
  }

  private static KeyFilter everything() {
    long[] words = new long[WORDS_PER_LINE];
    Arrays.fill(words, -1);
    return new KeyFilter(words);
  }

  void add(long keyHash) {
    int line = line(keyHash);
    long bits = keyHash;
    for (int i = 0; i < PROBES; i++) {
      words[line + (int) (bits >>> 6 & 7)] |= 1L << (bits & 63);
      bits >>>= 9;
    }
  }

  boolean mayHold(long keyHash) {
    int line = line(keyHash);
    long bits = keyHash;
    for (int i = 0; i < PROBES; i++) {
      if ((words[line + (int) (bits >>> 6 & 7)] & 1L << (bits & 63)) == 0) {
        return false;
      }
      bits >>>= 9;
    }
    return true;
  }

  /** Chooses the cache line from a remixed hash, so that it is independent of the probes. */
  private int line(long keyHash) {
    long lineCount = words.length / WORDS_PER_LINE;
    long spread = (keyHash * 0x9e3779b97f4a7c15L) >>> 32;
    return (int) ((spread * lineCount) >>> 32) * WORDS_PER_LINE;
  }

  int byteCount() {
    return words.length * 8;
  }

  /** Fills the buffer with the filter's bytes, beginning with byte {@code from}. */
  void copyTo(int from, ByteBuffer target) {
    for (int i = from / 8; target.hasRemaining(); i++) {
      target.putLong(words[i]);
    }
  }

  /** Creates a filter from the joined pieces that {@link #copyTo} wrote. */
  static KeyFilter of(ByteBuffer bytes) {
    long[] words = new long[bytes.remaining() / 8];
    bytes.asLongBuffer().get(words);
    return new KeyFilter(words);
  }
}
