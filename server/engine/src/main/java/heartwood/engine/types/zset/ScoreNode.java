package heartwood.engine.types.zset;

import heartwood.storage.history.Varint;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A decoded node of a {@link ScoreTree}, for splits and other changes of many entries. {@link
 * ScoreRow} makes the frequent changes. Confined to one command.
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
  static final int INNER = FORMAT | 1;
  private static final int COUNTS = FORMAT | 2;

  final long id;

  /** In a leaf, the members in order; in an inner node, the limits of the children. */
  final List<ScoredMember> entries;

  /** Null in a leaf. */
  final @Nullable List<Child> children;

  /** A child and the number of members below it. */
  record Child(long id, long count) {}

  ScoreNode(long id, List<ScoredMember> entries, @Nullable List<Child> children) {
    this.id = id;
    this.entries = entries;
    this.children = children;
  }

  /** The number of members in this node and below it. */
  long count() {
    return children == null ? entries.size() : children.stream().mapToLong(Child::count).sum();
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

  private static ByteBuffer afterFormat(ByteBuffer row) {
    ByteBuffer in = row.slice();
    in.get();
    return in;
  }

  static long[] decodeCounts(ByteBuffer row) {
    ByteBuffer in = afterFormat(row);
    long[] counts = new long[in.remaining()];
    int size = 0;
    while (in.hasRemaining()) {
      counts[size++] = Varint.get(in);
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
        children.add(new Child(Varint.get(in), counts[children.size()]));
      }
      entries.add(get(in));
    }
    return new ScoreNode(id, entries, children);
  }

  byte[] encode() {
    int length = 1;
    for (int i = 0; i < entries.size(); i++) {
      length += encodedBytes(entries.get(i));
      length += children == null ? 0 : Varint.length(children.get(i).id);
    }
    ByteBuffer out = ByteBuffer.allocate(length).put((byte) (children == null ? LEAF : INNER));
    for (int i = 0; i < entries.size(); i++) {
      if (children != null) {
        Varint.put(out, children.get(i).id);
      }
      put(out, entries.get(i));
    }
    return out.array();
  }

  static int encodedBytes(ScoredMember entry) {
    return Double.BYTES + Varint.length(entry.member().length) + entry.member().length;
  }

  static ScoredMember get(ByteBuffer in) {
    double score = in.getDouble();
    byte[] bytes = new byte[(int) Varint.get(in)];
    in.get(bytes);
    return new ScoredMember(bytes, score);
  }

  static void put(ByteBuffer out, ScoredMember entry) {
    out.putDouble(entry.score());
    Varint.put(out, entry.member().length);
    out.put(entry.member());
  }

  static byte[] encodeCounts(long[] counts) {
    ByteBuffer out = ByteBuffer.allocate(1 + Varint.MAX_BYTES * counts.length).put((byte) COUNTS);
    for (long count : counts) {
      Varint.put(out, count);
    }
    return Arrays.copyOf(out.array(), out.position());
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
