package heartwood.engine.types.list;

import heartwood.storage.history.Varint;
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
      part.put(target, before);
      before = part.row;
    }
  }

  /** Writes this part, and then one or more encoded parts. */
  void putBefore(ByteBuffer others, ByteBuffer target) {
    put(target, 0);
    Varint.put(target, Varint.zigzag(Varint.unzigzag(Varint.get(others)) - row));
    target.put(others);
  }

  /** Writes encoded parts, and then this part. */
  void putAfter(ByteBuffer others, ByteBuffer target) {
    target.put(others.duplicate());
    long before = 0;
    while (others.hasRemaining()) {
      before = get(others, before).row;
    }
    put(target, before);
  }

  private void put(ByteBuffer target, long rowBefore) {
    Varint.put(target, Varint.zigzag(row - rowBefore));
    Varint.put(target, 2 * count + (skipped > 0 ? 1 : 0));
    if (skipped > 0) {
      Varint.put(target, skipped);
    }
  }

  /** The offset after a number of branches. They skip no elements, so each has two numbers. */
  static int skipBranches(byte[] source, int offset, int count) {
    return Varint.skip(source, offset, 2 * count);
  }

  /** The offset after a number of chunks. */
  static int skipChunks(byte[] source, int offset, int count) {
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
    List<ListPart> parts = new ArrayList<>(ListTree.MAX_PARTS + 1);
    long before = 0;
    while (parts.size() < maxParts && source.hasRemaining()) {
      ListPart part = get(source, before);
      parts.add(part);
      before = part.row;
    }
    return parts;
  }

  private static ListPart get(ByteBuffer source, long rowBefore) {
    long row = rowBefore + Varint.unzigzag(Varint.get(source));
    long count = Varint.get(source);
    return new ListPart(row, count >>> 1, (count & 1) == 0 ? 0 : (int) Varint.get(source));
  }
}
