package heartwood.engine.types.stream;

import heartwood.storage.history.Varint;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Counts the gaps of a long stream by section, so that a trim scans at most one section. A gap is a
 * place (see {@link StreamHead}) without an entry. This is part of the head, and confined like it.
 *
 * <p>Section n begins at the place {@code n * width}. The gaps before {@link #firstSection} are not
 * recorded, because their number follows from the stream's size. So a trim need not count the gaps
 * that it removes, and recording can begin in a stream that has gaps already.
 *
 * <pre>
 *   varint    width │ varint   the first section │ varint   the number of counts │ varints   counts
 * </pre>
 */
final class StreamGaps {
  private static final int MAX_SECTIONS = 32;

  static final int MAX_BYTES = (3 + MAX_SECTIONS) * Varint.MAX_BYTES;

  /**
   * The number of places in a section, a multiple of the block size. It doubles when {@link
   * #MAX_SECTIONS} would be exceeded.
   */
  private long width;

  private long firstSection;

  /** The number of gaps in each section from {@link #firstSection} on. Later sections have none. */
  private long[] counts = {};

  /**
   * Begins to record with the section after the one that contains a place. There must be no gaps
   * from that section on.
   */
  StreamGaps(long width, long place) {
    this.width = width;
    firstSection = place / width + 1;
  }

  static StreamGaps decode(ByteBuffer source) {
    StreamGaps gaps = new StreamGaps(Varint.get(source), 0);
    gaps.firstSection = Varint.get(source);
    gaps.counts = new long[(int) Varint.get(source)];
    Arrays.setAll(gaps.counts, i -> Varint.get(source));
    return gaps;
  }

  void encode(ByteBuffer target) {
    Varint.put(target, width);
    Varint.put(target, firstSection);
    Varint.put(target, counts.length);
    for (long count : counts) {
      Varint.put(target, count);
    }
  }

  /** Adds to the count of the section that contains a place, if that section is recorded. */
  void add(long place, long count) {
    while (place / width - firstSection >= MAX_SECTIONS) {
      doubleWidth();
    }
    long position = place / width - firstSection;
    if (position >= 0) {
      counts = position < counts.length ? counts : Arrays.copyOf(counts, (int) position + 1);
      counts[(int) position] += count;
    }
  }

  private void doubleWidth() {
    int skipped = (int) (firstSection % 2);
    long[] merged = new long[(counts.length - skipped + 1) / 2];
    for (int i = skipped; i < counts.length; i++) {
      merged[(i - skipped) / 2] += counts[i];
    }
    counts = merged;
    width *= 2;
    firstSection = (firstSection + 1) / 2;
  }

  /** Drops the counts up to and including the section of the stream's first entry. */
  void forgetUpTo(long firstPlace) {
    long passed = firstPlace / width + 1 - firstSection;
    if (passed > 0) {
      counts = Arrays.copyOfRange(counts, (int) Math.min(passed, counts.length), counts.length);
      firstSection += passed;
    }
  }

  int sectionCount() {
    return counts.length;
  }

  /** The first place of the section at this position of {@link #counts}. */
  long startOf(int position) {
    return (firstSection + position) * width;
  }

  long countIn(int position) {
    return position < counts.length ? counts[position] : 0;
  }
}
