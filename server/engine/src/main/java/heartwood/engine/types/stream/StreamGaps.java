package heartwood.engine.types.stream;

import heartwood.storage.history.Varint;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Where a long stream has places without an entry, so that a trim counts entries in one section at
 * most. It is part of a {@link StreamHead}, and confined like it.
 *
 * <p>Section n has the places from {@code n * width} on. The gaps before {@link #firstSection} are
 * not recorded: they are all that the stream's size leaves over. So a trim needs no count of the
 * gaps that it passes, and recording can begin in a stream that has gaps already.
 *
 * <pre>
 *   varint    width │ varint   the first section │ varint   the number of counts │ varints   counts
 * </pre>
 */
final class StreamGaps {
  private static final int MAX_SECTIONS = 32;

  static final int MAX_BYTES = (3 + MAX_SECTIONS) * Varint.MAX_BYTES;

  /** A multiple of the block size. It doubles when the sections do not suffice. */
  private long width;

  private long firstSection;

  /** The gaps in each section from the first on. Later sections have none. */
  private long[] counts = {};

  /** Records the gaps in the sections after that of a place. They must have none yet. */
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

  /** Records gaps in the block of a place. */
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

  /** Forgets the sections up to that of the stream's first entry. */
  void forgetUpTo(long firstPlace) {
    long passed = firstPlace / width + 1 - firstSection;
    if (passed > 0) {
      counts = Arrays.copyOfRange(counts, (int) Math.min(passed, counts.length), counts.length);
      firstSection += passed;
    }
  }

  /** How many sections have a count. */
  int sectionCount() {
    return counts.length;
  }

  /** The first place of a section, by its position among the counts. */
  long startOf(int position) {
    return (firstSection + position) * width;
  }

  long countIn(int position) {
    return position < counts.length ? counts[position] : 0;
  }
}
