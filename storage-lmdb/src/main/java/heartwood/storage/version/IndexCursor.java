package heartwood.storage.version;

import heartwood.storage.KeySpan;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over a layer in memory, in the order of its {@link OrderedIndex}, even while it is being
 * written. If rows have moved, the cursor finds its place again by its key. Only these layers have
 * tombstones. The buffer of a key stays valid until the layer is cleared.
 *
 * <p>Confined to one thread, which may differ from the layer's writer.
 */
abstract class IndexCursor implements RowSource {
  private final OrderedIndex index;
  private final long revision;

  /** The cursor's place. Valid as long as the index still has the sequence in {@link #sequence}. */
  private long place = OrderedIndex.NOWHERE;

  private long sequence;
  private int row;

  IndexCursor(OrderedIndex index, long revision) {
    this.index = index;
    this.revision = revision;
  }

  abstract byte[] keyBytes(int ofRow);

  /** Called when the cursor has moved to a row. */
  void onRow() {}

  /** Creates the tracker of this cursor's run of tombstones that shadow lower rows. */
  abstract TombstoneRun newRun();

  @Override
  public final boolean seek(byte[] key) {
    return stand(key.length == 0 ? ignored -> index.first() : ignored -> index.ceiling(key));
  }

  @Override
  public final boolean seekBefore(byte[] key) {
    return stand(key.length == 0 ? ignored -> index.last() : ignored -> index.below(key));
  }

  @Override
  public final boolean next() {
    return stand(now -> index.after(placeAt(now)));
  }

  @Override
  public final boolean previous() {
    return stand(now -> index.before(placeAt(now)));
  }

  /**
   * Moves to the next row that may be live, in O(log n). Stops earlier at the first row that is at
   * or beyond a limit.
   *
   * @param limit a key beyond the present one; null: no limit
   */
  final boolean skipTombstones(byte @Nullable [] limit, boolean isForward) {
    return stand(now -> index.skipTombstones(placeAt(now), limit, revision, isForward));
  }

  /** Whether the layer has no version above the revision, so that the index's live bits apply. */
  boolean seesNewestVersions() {
    return true;
  }

  @Override
  public final int skip(int maxRows, @Nullable KeySpan limit) {
    byte[] limitKey = limit == null ? null : limit.copy();
    int[] rows = {0};
    stand(
        now -> {
          long from = placeAt(now);
          long slots = seesNewestVersions() ? index.liveSlotsAfter(from, limitKey) : 0;
          for (rows[0] = Long.bitCount(slots); rows[0] > maxRows; rows[0]--) {
            slots ^= Long.highestOneBit(slots);
          }
          return OrderedIndex.lastOf(slots, from);
        });
    return rows[0];
  }

  /**
   * The place of the current row. Keys are never removed, so if rows have moved, it is found by
   * key.
   */
  private long placeAt(long now) {
    return now == sequence ? place : index.ceiling(keyBytes(row));
  }

  /** Finds a place in the index. Tries again if the index has changed during the search. */
  private boolean stand(LongUnaryOperator find) {
    for (; ; ) {
      long now = index.stableSequence();
      try {
        long found = find.applyAsLong(now);
        int foundRow = found == OrderedIndex.NOWHERE ? 0 : index.row(found);
        if (index.isUnchanged(now)) {
          place = found;
          row = foundRow;
          sequence = now;
          break;
        }
      } catch (RuntimeException e) {
        if (index.isUnchanged(now)) {
          throw e;
        }
      }
    }
    if (place == OrderedIndex.NOWHERE) {
      return false;
    }
    onRow();
    return true;
  }

  /** Lists this row and the next ones, and returns their number. The layer must not change. */
  final int peekRows(int[] target) {
    int count = 0;
    for (long at = place;
        at != OrderedIndex.NOWHERE && count < target.length;
        at = index.after(at)) {
      target[count++] = index.row(at);
    }
    return count;
  }

  final int row() {
    return row;
  }

  /** The revision that the cursor reads. Newer versions are invisible. */
  final long revision() {
    return revision;
  }

  @Override
  public final void close() {}
}
