package heartwood.engine.keyspace.collection;

import static java.util.Objects.requireNonNull;

import heartwood.engine.keyspace.CommandRandom;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.KeyScan;
import heartwood.engine.keyspace.Keyspace;
import heartwood.storage.Cursor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Walks over elements that are stored in the order of a hash of their bytes, such as the fields of
 * a hash or the members of a set. A filter may leave some out. Confined to the thread of its
 * keyspace, valid until the next write.
 *
 * <p>The cursor is the top 53 bits of the hash, with the same guarantees as in {@link KeyScan}.
 *
 * <p>In a small value, random elements are drawn by their number, so all have the same chance. A
 * read skips the rows between them a page at a time. In a large value, each draw starts at a random
 * hash and walks up to 15 rows further. The walk evens out the gaps between hashes, and the cost
 * does not depend on the size.
 */
public final class MemberScan {
  private static final int UNUSED_BITS = 11;
  private static final long SMALL = 1024;
  private static final int MAX_WALK = 16;

  /** The cost of a draw from a large value, in rows: about half of the longest walk. */
  private static final int ROWS_A_DRAW = MAX_WALK / 2;

  /** Receives the rows of a walk. The buffers are valid during the call. */
  @FunctionalInterface
  public interface Visitor {
    void row(ByteBuffer rawKey, ByteBuffer value);
  }

  /** Decides which rows a walk visits. */
  @FunctionalInterface
  public interface Filter {
    boolean passes(ByteBuffer value);
  }

  public static final Filter EVERY = value -> true;

  private record CopiedRow(ByteBuffer rawKey, ByteBuffer value) {
    void visit(Visitor visitor) {
      visitor.row(rawKey, value);
    }
  }

  /** The memory for remembering a drawn element, besides its raw key. */
  private static final int SEEN_BYTES = 128;

  private final Keyspace keyspace;
  private final long objectId;
  private final byte kind;
  private final Filter filter;
  private final byte[] start;
  private final byte[] end;
  private @Nullable MemberJoin join;

  public MemberScan(Keyspace keyspace, long objectId, byte kind, Filter filter) {
    this.keyspace = keyspace;
    this.objectId = objectId;
    this.kind = kind;
    this.filter = filter;
    this.start = KeyLayout.elementPosition(objectId, kind);
    this.end = KeyLayout.after(start);
  }

  /** Makes {@link #page} and {@link #all} visit only the rows that pass a join. */
  MemberScan joined(@Nullable MemberJoin newJoin) {
    join = newJoin;
    return this;
  }

  /** Visits at least {@code count} rows, or all that are left, and returns the next cursor or 0. */
  public long page(long cursorValue, long count, Visitor visitor) {
    return page(cursorValue, count, Long.MAX_VALUE, visitor);
  }

  /** A page that also ends once its rows have {@code maxBytes}. */
  public long page(long cursorValue, long count, long maxBytes, Visitor visitor) {
    if (cursorValue >>> (64 - UNUSED_BITS) != 0) {
      return 0;
    }
    byte[] from = KeyLayout.numberedKey(objectId, kind, cursorValue << UNUSED_BITS);
    long visited = 0;
    long bytes = 0;
    long last = -1;
    try (Cursor cursor = keyspace.reads().scan(from, end)) {
      while (cursor.next()) {
        ByteBuffer rawKey = cursor.key();
        long here = rawKey.getLong(rawKey.position() + KeyLayout.ELEMENT_HEAD) >>> UNUSED_BITS;
        if ((visited >= count || bytes >= maxBytes) && here != last) {
          return here;
        }
        last = here;
        visited++;
        ByteBuffer value = cursor.value();
        bytes += value.remaining();
        if (filter.passes(value) && (join == null || join.passes(rawKey))) {
          visitor.row(rawKey, value);
        }
      }
    } finally {
      pauseJoin();
    }
    return 0;
  }

  private void pauseJoin() {
    if (join != null) {
      join.pause();
    }
  }

  private boolean next(Cursor cursor) {
    while (cursor.next()) {
      if (filter == EVERY || filter.passes(cursor.value())) {
        return true;
      }
      keyspace.command().onExpiredRows(1);
    }
    return false;
  }

  public void all(Visitor visitor) {
    try (Cursor cursor = keyspace.reads().scan(start, end)) {
      cursor.reuseBuffers();
      while (next(cursor)) {
        if (join == null || join.passes(cursor.key())) {
          visitor.row(cursor.key(), cursor.value());
        }
      }
    } finally {
      pauseJoin();
    }
  }

  /** Visits {@code count} different elements out of {@code size}. Invariant: count <= size. */
  public void randomDistinct(long count, long size, Visitor visitor) {
    if (skipsToDraws(count, size)) {
      keyspace.budget().willSkip(size);
      visitAt(samplePositions(count, size), visitor);
      return;
    }
    if (size <= SMALL || count > size / 8) {
      keyspace.budget().willVisit(size);
      sample(count, size, visitor);
      return;
    }
    keyspace.budget().willVisit(count * ROWS_A_DRAW);
    Set<ByteBuffer> seen = new HashSet<>();
    while (seen.size() < count) {
      CopiedRow row = thrown(size);
      if (seen.add(row.rawKey)) {
        keyspace.meter().collect(SEEN_BYTES + (long) row.rawKey.remaining());
        row.visit(visitor);
      }
    }
  }

  /** Selection sampling (Knuth, volume 2, 3.4.2, algorithm S): each subset has the same chance. */
  private void sample(long count, long size, Visitor visitor) {
    long wanted = count;
    long left = size;
    try (Cursor cursor = keyspace.reads().scan(start, end)) {
      while (wanted > 0 && next(cursor)) {
        if (keyspace.random().next(left) < wanted) {
          visitor.row(cursor.key(), cursor.value());
          wanted--;
        }
        left--;
      }
    }
  }

  /** The positions of the rows that {@link #sample} would visit. */
  private BitSet samplePositions(long count, long size) {
    CommandRandom random = keyspace.random();
    BitSet positions = new BitSet((int) size);
    long wanted = count;
    for (int at = 0; wanted > 0; at++) {
      if (random.next(size - at) < wanted) {
        positions.set(at);
        wanted--;
      }
    }
    return positions;
  }

  /** Whether so few elements are drawn by their number that it pays to skip the others. */
  private boolean skipsToDraws(long count, long size) {
    return size <= SMALL && count <= size / MAX_WALK && maySkip();
  }

  /** A write checks each row that it passes, or a misplaced page could make this node differ. */
  private boolean maySkip() {
    return filter == EVERY && !keyspace.present().budget().isWrite();
  }

  private void visitAt(BitSet positions, Visitor visitor) {
    try (Cursor cursor = keyspace.reads().scan(start, end)) {
      int former = -1;
      for (int at = positions.nextSetBit(0); at >= 0; at = positions.nextSetBit(at + 1)) {
        if (!cursor.advance(at - former)) {
          throw new IllegalStateException("a value has fewer elements than its size");
        }
        visitor.row(cursor.key(), cursor.value());
        former = at;
      }
    }
  }

  /** Visits {@code count} elements, each drawn from all {@code size} elements. */
  public void randomRepeated(long count, long size, Visitor visitor) {
    drawRepeated(
        count,
        size,
        (rawKey, value) -> {
          keyspace.budget().willRepeat(value.remaining());
          visitor.row(rawKey, value);
        });
  }

  private void drawRepeated(long count, long size, Visitor visitor) {
    if (skipsToDraws(count, size)) {
      keyspace.budget().willSkip(size + count);
      skipToRepeated((int) count, size, visitor);
      return;
    }
    keyspace.budget().willVisit(size > SMALL ? count * ROWS_A_DRAW : size + count);
    if (size > SMALL) {
      for (long i = 0; i < count; i++) {
        thrown(size).visit(visitor);
      }
      return;
    }
    // A few draws come first, so that only their rows are copied.
    BitSet wanted = new BitSet();
    int[] drawn = drawPositions(filter == EVERY && count < size ? (int) count : 0, size, wanted);
    List<@Nullable CopiedRow> rows = new ArrayList<>((int) size);
    all(
        (rawKey, value) -> {
          keyspace.meter().collect(value.remaining());
          rows.add(drawn.length == 0 || wanted.get(rows.size()) ? copy(rawKey, value) : null);
        });
    for (long i = 0; i < count; i++) {
      int at = i < drawn.length ? drawn[(int) i] : (int) keyspace.random().next(rows.size());
      requireNonNull(rows.get(at)).visit(visitor);
    }
  }

  private void skipToRepeated(int count, long size, Visitor visitor) {
    BitSet wanted = new BitSet();
    int[] drawn = drawPositions(count, size, wanted);
    List<CopiedRow> rows = new ArrayList<>(count);
    visitAt(
        wanted,
        (rawKey, value) -> {
          keyspace.meter().collect(value.remaining());
          rows.add(copy(rawKey, value));
        });
    for (int position : drawn) {
      rows.get(wanted.get(0, position).cardinality()).visit(visitor);
    }
  }

  /** Returns positions that may repeat, and marks them. */
  private int[] drawPositions(int count, long size, BitSet marks) {
    int[] drawn = new int[count];
    for (int i = 0; i < count; i++) {
      drawn[i] = (int) keyspace.random().next(size);
      marks.set(drawn[i]);
    }
    return drawn;
  }

  private CopiedRow thrown(long size) {
    byte[] from = KeyLayout.numberedKey(objectId, kind, keyspace.random().next());
    long walk = keyspace.random().next(Math.min(size, MAX_WALK));
    if (maySkip()) {
      try (Cursor cursor = keyspace.reads().scan(from, end)) {
        if (cursor.advance((int) walk + 1)) {
          return copy(cursor.key(), cursor.value());
        }
      }
    }
    // The walk must look at each row, or it goes on at the beginning.
    try (Cursor cursor = keyspace.reads().scan(from, end)) {
      while (next(cursor)) {
        if (walk-- == 0) {
          return copy(cursor.key(), cursor.value());
        }
      }
    }
    try (Cursor cursor = keyspace.reads().scan(start, end)) {
      while (next(cursor)) {
        if (walk-- <= 0) {
          return copy(cursor.key(), cursor.value());
        }
      }
    }
    throw new IllegalStateException("an empty value has no random element");
  }

  private static CopiedRow copy(ByteBuffer rawKey, ByteBuffer value) {
    return new CopiedRow(
        ByteBuffer.wrap(KeyLayout.bytes(rawKey)), ByteBuffer.wrap(KeyLayout.bytes(value)));
  }
}
