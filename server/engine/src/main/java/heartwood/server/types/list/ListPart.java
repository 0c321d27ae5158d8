package heartwood.server.types.list;

import heartwood.server.keyspace.Varint;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A part of a list that is stored in one row, or below it. Immutable.
 *
 * <p>Parts are stored as a sequence. Rows that were written one after the other have neighbouring
 * numbers, so a part usually takes two or three bytes:
 *
 * <pre>
 *   varint   the row's number minus that of the part before, as a zigzag number
 *   varint   2 × count, + 1 if something is skipped
 *   varint   skipped
 * </pre>
 *
 * @param row the number of the row, unique within the list
 * @param count how many elements of the list are here, at least one
 * @param skipped how many elements at the beginning of a chunk no longer belong to the list. A
 *     chunk may also have such elements at its end
 * @param filter the {@link ListFilter} of a chunk. Only branches store it
 */
record ListPart(long row, long count, int skipped, int filter) {
  static final int MAX_BYTES = 3 * Varint.MAX_BYTES;

  ListPart(long row, long count, int skipped) {
    this(row, count, skipped, ListFilter.UNKNOWN);
  }

  ListPart withFilter(int newFilter) {
    return new ListPart(row, count, skipped, newFilter);
  }

  static long count(List<ListPart> parts) {
    long count = 0;
    for (ListPart part : parts) {
      count += part.count;
    }
    return count;
  }

  /** Writes the parts, without a count in front. */
  static void putAll(ByteBuffer target, List<ListPart> parts) {
    long before = 0;
    for (ListPart part : parts) {
      Varint.put(target, Varint.zigzag(part.row - before));
      Varint.put(target, 2 * part.count + (part.skipped > 0 ? 1 : 0));
      if (part.skipped > 0) {
        Varint.put(target, part.skipped);
      }
      before = part.row;
    }
  }

  /** The offset after a number of parts. */
  static int skipAll(byte[] source, int offset, int count) {
    int next = offset;
    for (int i = 0; i < count; i++) {
      next = Varint.skip(source, next);
      boolean hasSkipped = (source[next] & 1) != 0;
      next = Varint.skip(source, next);
      next = hasSkipped ? Varint.skip(source, next) : next;
    }
    return next;
  }

  /** Reads up to {@code maxParts} parts, stopping at the end of the buffer. */
  static List<ListPart> getAll(ByteBuffer source, long maxParts) {
    List<ListPart> parts = new ArrayList<>();
    long before = 0;
    while (parts.size() < maxParts && source.hasRemaining()) {
      long row = before + Varint.unzigzag(Varint.get(source));
      long count = Varint.get(source);
      int skipped = (count & 1) == 0 ? 0 : (int) Varint.get(source);
      parts.add(new ListPart(row, count >>> 1, skipped));
      before = row;
    }
    return parts;
  }
}
