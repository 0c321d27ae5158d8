package heartwood.engine.types.zset;

import heartwood.engine.keyspace.KeyLayout;
import heartwood.storage.history.Varint;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Searches and edits a row of a {@link ScoreTree} as bytes, without an object for each entry.
 * {@link ScoreNode} has the layouts. An edit returns a new row, with the bytes that {@link
 * ScoreNode#encode} would make. Valid as long as the row's buffer is. Confined to one command.
 */
final class ScoreRow {
  /**
   * A step from an inner node to one of its children.
   *
   * @param nextOffset where the next child begins in the row
   */
  record Step(int at, long child, boolean isLast, int nextOffset) {}

  /** A child's position, and the number of members before it. */
  record Share(int at, long before) {}

  /** A longer row has few and long entries, so a search takes few steps in it. */
  private static final int MAX_COPIED_BYTES = 4096;

  private final ByteBuffer row;
  private final int begin;
  private final int end;

  /** The next byte to read. Each search starts after the format byte. */
  private int offset;

  ScoreRow(ByteBuffer stored) {
    // Stored rows come in several kinds of buffer. With only one kind, the JIT inlines each read.
    this.row =
        stored.remaining() <= MAX_COPIED_BYTES
            ? ByteBuffer.wrap(KeyLayout.bytes(stored))
            : stored.duplicate();
    this.begin = row.position();
    this.end = row.limit();
  }

  boolean isInner() {
    return row.get(begin) == ScoreNode.INNER;
  }

  /** The whole row, to decode it. */
  ByteBuffer bytes() {
    return row.duplicate().position(begin);
  }

  // An inner node.

  /** Finds the child that holds the members just before a point. */
  Step stepBefore(ScorePoint point) {
    offset = begin + 1;
    long child = varint();
    skipEntry();
    return stepBefore(point, new Step(0, child, offset == end, offset));
  }

  /** The same, but goes on from the step to a point that is not later. */
  Step stepBefore(ScorePoint point, Step earlier) {
    int at = earlier.at();
    long child = earlier.child();
    int nextOffset = earlier.nextOffset();
    for (offset = nextOffset; offset < end; nextOffset = offset) {
      long next = varint();
      if (!trySkipEntryBefore(point)) {
        break;
      }
      child = next;
      at++;
    }
    return new Step(at, child, nextOffset == end, nextOffset);
  }

  long[] childIds() {
    long[] ids = new long[ScoreTree.MAX_CHILDREN];
    int count = 0;
    for (offset = begin + 1; offset < end; skipEntry()) {
      ids[count++] = varint();
    }
    return Arrays.copyOf(ids, count);
  }

  long childId(int at) {
    offset = begin + 1;
    for (int i = 0; i < at; i++) {
      varint();
      skipEntry();
    }
    return varint();
  }

  // A leaf.

  /** Decodes the members with the ranks {@code from <= rank < to}. */
  List<ScoredMember> members(long from, long to) {
    List<ScoredMember> members = new ArrayList<>();
    ByteBuffer in = row.duplicate().position(offsetOf(from));
    for (long rank = from; rank < to && in.hasRemaining(); rank++) {
      members.add(ScoreNode.get(in));
    }
    return members;
  }

  /** The leaf without those members. */
  byte[] withoutRanks(long from, long to) {
    return copyWithGap(offsetOf(from), offsetOf(to), 0);
  }

  private int offsetOf(long rank) {
    offset = begin + 1;
    for (long i = 0; i < rank && offset < end; i++) {
      skipEntry();
    }
    return offset;
  }

  /** The number of members before a point. Leaves the offset at the next member. */
  int membersBefore(ScorePoint point) {
    offset = begin + 1;
    int count = 0;
    while (offset < end && trySkipEntryBefore(point)) {
      count++;
    }
    return count;
  }

  /** The leaf with one more member, whatever its size becomes. */
  byte[] with(ScoredMember member) {
    seek(member);
    byte[] copy = copyWithGap(offset, offset, ScoreNode.encodedBytes(member));
    ScoreNode.put(ByteBuffer.wrap(copy).position(offset - begin), member);
    return copy;
  }

  /** The leaf without one of its members. */
  byte[] without(ScoredMember member) {
    seek(member);
    return copyWithGap(offset, offset + ScoreNode.encodedBytes(member), 0);
  }

  private void seek(ScoredMember member) {
    membersBefore(ScorePoint.ofMember(member.score(), member.member(), false));
  }

  // The counts of an inner node.

  /** The child that has all ranks {@code from <= rank < to} and some more, or null. */
  @Nullable Share shareOf(long from, long to) {
    offset = begin + 1;
    long before = 0;
    for (int at = 0; offset < end && before <= from; at++) {
      long count = varint();
      if (to <= before + count) {
        return to - from < count ? new Share(at, before) : null;
      }
      before += count;
    }
    return null;
  }

  /** The number of members below the children before one. */
  long countBefore(int child) {
    offset = begin + 1;
    long sum = 0;
    for (int i = 0; i < child; i++) {
      sum += varint();
    }
    return sum;
  }

  /**
   * The counts after a child has gained members, or lost them if the number is negative.
   *
   * @param counts a copy of the row, which this may change and return
   */
  static byte[] withMore(byte[] counts, int child, long members) {
    int from = Varint.skip(counts, 1, child);
    long lowBits = (counts[from] & 0x7f) + members;
    if (lowBits >= 0 && lowBits <= 0x7f) {
      counts[from] += (byte) members;
      return counts;
    }
    long[] decoded = ScoreNode.decodeCounts(ByteBuffer.wrap(counts));
    decoded[child] += members;
    return ScoreNode.encodeCounts(decoded);
  }

  // Bytes.

  /** Copies the row with a gap in the place of a range. */
  private byte[] copyWithGap(int from, int to, int gapBytes) {
    int head = from - begin;
    byte[] copy = new byte[head + gapBytes + end - to];
    row.get(begin, copy, 0, head);
    row.get(to, copy, head + gapBytes, end - to);
    return copy;
  }

  /** Moves past a member or limit if it is before a point. */
  private boolean trySkipEntryBefore(ScorePoint point) {
    int entry = offset;
    offset += Double.BYTES;
    int length = (int) varint();
    boolean isBefore = point.isAfter(row.getDouble(entry), row, offset, length);
    offset = isBefore ? offset + length : entry;
    return isBefore;
  }

  private void skipEntry() {
    offset += Double.BYTES;
    int length = (int) varint();
    offset += length;
  }

  /** Like {@link Varint#get}, which is slower because it moves the buffer's position. */
  private long varint() {
    long value = 0;
    for (int shift = 0; ; shift += 7) {
      byte next = row.get(offset++);
      value |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return value;
      }
    }
  }
}
