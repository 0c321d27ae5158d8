package heartwood.server.types.stream;

import static java.util.Objects.requireNonNull;

import heartwood.server.keyspace.collection.BulkRemoval;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Where a large trim divides a stream. Immutable.
 *
 * <p>In a dense stream, the places of two entries say how many lie between them, so a few lookups
 * find the cut. If entries were deleted from the middle, the shorter side is counted.
 *
 * @param count how many entries go
 * @param kept the first one that stays, or null. Only its id and place are valid
 */
record StreamCut(long count, @Nullable StreamEntry kept) {
  /** A trim of more than this many blocks is large, even if they are small. */
  private static final int MANY_BLOCKS = 10;

  /**
   * Finds the cut, or null if so few entries go that they are better deleted.
   *
   * @param limit how many entries may go
   * @param isInBlocks whether only whole blocks may go
   */
  static @Nullable StreamCut find(
      StreamValue stream, long maxSize, StreamId minId, long limit, boolean isInBlocks) {
    StreamHead head = stream.head();
    long few = Math.min(BulkRemoval.MANY_ELEMENTS, (long) MANY_BLOCKS * head.blockSize);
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

  /** The number of entries before one. If there are more than {@code max}, it may return that. */
  private static long countBefore(StreamValue stream, StreamEntry entry, long max) {
    long places = stream.head().placesBefore(entry.place());
    if (stream.head().isDense(stream.size())) {
      return places;
    }
    long[] count = {0};
    if (Math.min(places, max) <= stream.head().placesFrom(entry.place())) {
      StreamId before = requireNonNull(entry.id().previous());
      stream.forEach(StreamId.ZERO, before, false, each -> ++count[0] < max);
      return count[0];
    }
    stream.forEach(entry.id(), StreamId.MAX, false, each -> ++count[0] > 0);
    return stream.size() - count[0];
  }

  private static StreamCut atRank(StreamValue stream, long rank) {
    if (rank == stream.size()) {
      return new StreamCut(rank, null);
    }
    if (stream.head().isDense(stream.size())) {
      return new StreamCut(rank, search(stream, rank));
    }
    boolean isReverse = rank > stream.size() / 2;
    long[] skipped = {isReverse ? stream.size() - 1 - rank : rank};
    @Nullable StreamEntry[] found = new StreamEntry[1];
    stream.forEach(
        StreamId.ZERO,
        StreamId.MAX,
        isReverse,
        each -> {
          found[0] = each;
          return skipped[0]-- > 0;
        });
    return new StreamCut(rank, found[0]);
  }

  /** A binary search over the ids of a dense stream. It takes at most 128 lookups. */
  private static StreamEntry search(StreamValue stream, long rank) {
    BigInteger low = numberOf(stream.firstId());
    BigInteger high = numberOf(stream.lastId());
    while (low.compareTo(high) <= 0) {
      BigInteger middle = low.add(high).shiftRight(1);
      StreamEntry found =
          stream.firstFrom(
              new StreamId(middle.shiftRight(Long.SIZE).longValue(), middle.longValue()));
      if (found == null || stream.head().placesBefore(found.place()) > rank) {
        high = middle.subtract(BigInteger.ONE);
      } else if (stream.head().placesBefore(found.place()) < rank) {
        low = numberOf(found.id()).add(BigInteger.ONE);
      } else {
        return found;
      }
    }
    throw new IllegalStateException("a dense stream has no entry of rank " + rank);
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
