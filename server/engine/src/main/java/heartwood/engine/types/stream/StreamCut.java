package heartwood.engine.types.stream;

import static java.util.Objects.requireNonNull;

import heartwood.engine.keyspace.collection.BulkRemoval;
import heartwood.engine.types.stream.StreamHead.Section;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Where a large trim divides a stream. Immutable.
 *
 * <p>Places number the entries in order: see {@link StreamHead}. In a section without gaps, the
 * places of two entries say how many lie between them, so a few lookups find the cut. In a section
 * with gaps, the shorter side is counted. See {@link StreamGaps}.
 *
 * @param count how many entries the trim removes
 * @param kept the first entry that it keeps, or null. Only its id and place are valid
 */
record StreamCut(long count, @Nullable StreamEntry kept) {
  /**
   * Finds the cut. Returns null if the trim removes so few entries that they are better deleted one
   * by one.
   *
   * @param limit the maximum number of entries to remove
   * @param isInBlocks whether only whole blocks may be removed
   */
  static @Nullable StreamCut find(
      StreamValue stream, long maxSize, StreamId minId, long limit, boolean isInBlocks) {
    StreamHead head = stream.head();
    long few = Math.min(BulkRemoval.MANY_ELEMENTS, (long) StreamHead.MANY_BLOCKS * head.blockSize);
    long most = Math.min(limit, stream.size());
    if (most <= few) {
      return null;
    }
    StreamCut cut = null;
    if (stream.size() - maxSize > few) {
      cut = atRank(stream, Math.min(most, stream.size() - maxSize));
    } else if (minId.isAfter(head.first())) {
      StreamEntry kept = stream.firstFrom(minId);
      if (kept == null || head.placesBefore(kept.place()) > few) {
        long count = kept == null ? stream.size() : countBefore(stream, kept, most + 1);
        cut = count > most ? atRank(stream, most) : new StreamCut(count, kept);
      }
    }
    cut = cut != null && isInBlocks ? cut.atStartOfBlock(stream) : cut;
    return cut != null && cut.count > few ? cut : null;
  }

  /** The number of entries before the given entry. Counting may stop at {@code max}. */
  private static long countBefore(StreamValue stream, StreamEntry entry, long max) {
    Section section =
        stream.head().lastSection(stream.size(), each -> each.from() <= entry.place());
    long places = entry.place() - section.from();
    if (section.isDense() || section.before() >= max) {
      return section.before() + places;
    }
    long[] count = {section.before()};
    if (Math.min(places, max - section.before()) <= section.to() - entry.place()) {
      StreamId before = requireNonNull(entry.id().previous());
      stream.forEach(
          StreamId.ZERO, before, true, each -> each.place() >= section.from() && ++count[0] < max);
    } else {
      count[0] += section.count();
      stream.forEach(
          entry.id(), StreamId.MAX, false, each -> each.place() < section.to() && --count[0] >= 0);
    }
    return count[0];
  }

  private static StreamCut atRank(StreamValue stream, long rank) {
    if (rank == stream.size()) {
      return new StreamCut(rank, null);
    }
    Section section = stream.head().lastSection(stream.size(), each -> each.before() <= rank);
    long inside = rank - section.before();
    if (section.isDense()) {
      return new StreamCut(rank, requireNonNull(search(stream, section.from() + inside)));
    }
    boolean isReverse = inside > section.count() / 2;
    StreamEntry edge = search(stream, isReverse ? section.to() : section.from());
    long[] skipped = {isReverse ? section.count() - inside - (edge == null ? 1 : 0) : inside};
    StreamId start = edge == null ? StreamId.MAX : edge.id();
    @Nullable StreamEntry[] found = new StreamEntry[1];
    stream.forEach(
        isReverse ? StreamId.ZERO : start,
        isReverse ? start : StreamId.MAX,
        isReverse,
        each -> {
          found[0] = each;
          return skipped[0]-- > 0;
        });
    return new StreamCut(rank, found[0]);
  }

  /**
   * The first entry at or after a place, or null. This is a binary search over ids, with at most
   * 128 lookups.
   */
  private static @Nullable StreamEntry search(StreamValue stream, long place) {
    BigInteger low = numberOf(stream.firstId());
    BigInteger high = numberOf(stream.lastId());
    StreamEntry later = null;
    while (low.compareTo(high) <= 0) {
      BigInteger middle = low.add(high).shiftRight(1);
      StreamEntry found =
          stream.firstFrom(
              new StreamId(middle.shiftRight(Long.SIZE).longValue(), middle.longValue()));
      if (found == null || found.place() > place) {
        later = found;
        high = middle.subtract(BigInteger.ONE);
      } else if (found.place() < place) {
        low = numberOf(found.id()).add(BigInteger.ONE);
      } else {
        return found;
      }
    }
    return later;
  }

  private static BigInteger numberOf(StreamId id) {
    return new BigInteger(
        1, ByteBuffer.allocate(2 * Long.BYTES).putLong(id.millis()).putLong(id.sequence()).array());
  }

  private StreamCut atStartOfBlock(StreamValue stream) {
    StreamEntry first = kept;
    if (first == null) {
      return this;
    }
    List<StreamEntry> block = new ArrayList<>();
    stream.forEach(
        StreamId.ZERO,
        first.id(),
        true,
        each -> stream.head().isSameBlock(each.place(), first.place()) && block.add(each));
    return new StreamCut(count - (block.size() - 1), block.get(block.size() - 1));
  }
}
