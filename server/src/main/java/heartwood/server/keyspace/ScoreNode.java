package heartwood.server.keyspace;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A node of a {@link ScoreTree}. Confined to one command.
 *
 * <pre>
 *   leaf         format 1 (high four bits) │ 0 │ members
 *   inner node   format 1 (high four bits) │ 1 │ for each child: id (varint), limit
 *   counts       format 1 (high four bits) │ 2 │ for each child: its members (varint)
 *
 *   member and limit: score 8 │ length (varint) │ bytes
 * </pre>
 *
 * <p>All members below a child are at or after its limit, and before the limit of the next child.
 * The first child's limit is ignored. The counts are in a row of their own, because they change
 * more often than the rest and are much shorter. A varint has seven bits in each byte, the least
 * significant first; the high bit is set in all bytes but the last.
 */
final class ScoreNode {
  private static final int FORMAT = 1 << 4;
  private static final int LEAF = FORMAT;
  private static final int INNER = FORMAT | 1;
  private static final int COUNTS = FORMAT | 2;

  static final byte[] NOT_COMPARED = {};

  final long id;

  /** In a leaf, the members in order; in an inner node, the limits of the children. */
  final List<ScoredMember> entries;

  /** Null in a leaf. */
  final @Nullable List<Child> children;

  /** A child and the number of members below it. */
  record Child(long id, long count) {}

  /** A step from an inner node to one of its children. */
  record Step(int at, long child) {}

  ScoreNode(long id, List<ScoredMember> entries, @Nullable List<Child> children) {
    this.id = id;
    this.entries = entries;
    this.children = children;
  }

  /** The number of members in this node and below it. */
  long count() {
    return children == null ? entries.size() : children.stream().mapToLong(Child::count).sum();
  }

  /** The number of members of a leaf that are before a point. */
  int membersBefore(ScorePoint point) {
    int from = 0;
    int to = entries.size();
    while (from < to) {
      int middle = (from + to) >>> 1;
      if (point.isAfter(entries.get(middle))) {
        from = middle + 1;
      } else {
        to = middle;
      }
    }
    return from;
  }

  /** Moves the entries at and after {@code place} to a new node. */
  ScoreNode splitAt(int place, long newId) {
    List<ScoredMember> moved = entries.subList(place, entries.size());
    List<Child> movedChildren = children == null ? null : children.subList(place, entries.size());
    ScoreNode right =
        new ScoreNode(
            newId,
            new ArrayList<>(moved),
            movedChildren == null ? null : new ArrayList<>(movedChildren));
    moved.clear();
    if (movedChildren != null) {
      movedChildren.clear();
    }
    return right;
  }

  static boolean isInner(ByteBuffer row) {
    return row.get(row.position()) == INNER;
  }

  // An inner node is searched directly in its row, to avoid allocating an object per child.

  /** Finds the child that holds the members just before a point. */
  static Step stepBefore(ScorePoint point, ByteBuffer inner) {
    ByteBuffer in = afterFormat(inner);
    long child = varint(in);
    skip(in, 8);
    skip(in, (int) varint(in));
    int at = 0;
    while (in.hasRemaining()) {
      long next = varint(in);
      double score = in.getDouble();
      byte[] bytes = NOT_COMPARED;
      int length = (int) varint(in);
      if (point.comparesBytesAt(score)) {
        bytes = new byte[length];
        in.get(in.position(), bytes);
      }
      skip(in, length);
      if (!point.isAfter(new ScoredMember(bytes, score))) {
        break;
      }
      child = next;
      at++;
    }
    return new Step(at, child);
  }

  static long[] childIds(ByteBuffer inner) {
    ByteBuffer in = afterFormat(inner);
    LongStream.Builder ids = LongStream.builder();
    while (in.hasRemaining()) {
      ids.add(varint(in));
      skip(in, 8);
      skip(in, (int) varint(in));
    }
    return ids.build().toArray();
  }

  private static ByteBuffer afterFormat(ByteBuffer row) {
    ByteBuffer in = row.slice();
    in.get();
    return in;
  }

  private static void skip(ByteBuffer in, int bytes) {
    in.position(in.position() + bytes);
  }

  static long[] decodeCounts(ByteBuffer row) {
    ByteBuffer in = afterFormat(row);
    long[] counts = new long[in.remaining()];
    int size = 0;
    while (in.hasRemaining()) {
      counts[size++] = varint(in);
    }
    return Arrays.copyOf(counts, size);
  }

  /**
   * @param counts the counts of an inner node, null for a leaf
   */
  static ScoreNode decode(long id, ByteBuffer node, long @Nullable [] counts) {
    ByteBuffer in = afterFormat(node);
    List<ScoredMember> entries = new ArrayList<>();
    List<Child> children = counts == null ? null : new ArrayList<>();
    while (in.hasRemaining()) {
      if (counts != null && children != null) {
        children.add(new Child(varint(in), counts[children.size()]));
      }
      double score = in.getDouble();
      byte[] bytes = new byte[(int) varint(in)];
      in.get(bytes);
      entries.add(new ScoredMember(bytes, score));
    }
    return new ScoreNode(id, entries, children);
  }

  byte[] encode() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(children == null ? LEAF : INNER);
    for (int i = 0; i < entries.size(); i++) {
      if (children != null) {
        putVarint(out, children.get(i).id);
      }
      ScoredMember entry = entries.get(i);
      byte[] score = new byte[8];
      KeyLayout.putLong(score, 0, Double.doubleToLongBits(entry.score()));
      out.writeBytes(score);
      putVarint(out, entry.member().length);
      out.writeBytes(entry.member());
    }
    return out.toByteArray();
  }

  static byte[] encodeCounts(long[] counts) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(COUNTS);
    for (long count : counts) {
      putVarint(out, count);
    }
    return out.toByteArray();
  }

  private static long varint(ByteBuffer in) {
    long value = 0;
    for (int shift = 0; ; shift += 7) {
      byte next = in.get();
      value |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return value;
      }
    }
  }

  private static void putVarint(ByteArrayOutputStream out, long value) {
    long rest = value;
    for (; rest > 0x7f; rest >>>= 7) {
      out.write((int) rest | 0x80);
    }
    out.write((int) rest);
  }

  /** The shortest limit that separates two adjacent members: {@code left < limit <= right}. */
  static ScoredMember limit(ScoredMember left, ScoredMember right) {
    if (left.score() != right.score()) {
      return new ScoredMember(new byte[0], right.score());
    }
    int same = Arrays.mismatch(left.member(), right.member());
    return new ScoredMember(Arrays.copyOf(right.member(), same + 1), right.score());
  }
}
