package heartwood.storage.version;

import java.nio.ByteBuffer;
import java.util.function.LongUnaryOperator;

/**
 * Iterates over an overlay at a revision, even while it is being written. Rows newer than the
 * revision are not visible. If rows have moved, the cursor finds its place again by its key.
 *
 * <p>Confined to one thread, which may differ from the overlay's writer.
 */
final class OverlayCursor implements RowSource {
  private final Overlay overlay;
  private final OrderedIndex index;
  private final long revision;

  /** The cursor's place. Valid as long as the index still has the sequence in {@link #sequence}. */
  private long place = OrderedIndex.NOWHERE;

  private long sequence;
  private int row;
  private int version;

  OverlayCursor(Overlay overlay, OrderedIndex index, long revision) {
    this.overlay = overlay;
    this.index = index;
    this.revision = revision;
  }

  @Override
  public boolean seek(byte[] key) {
    return look(stand(key.length == 0 ? ignored -> index.first() : ignored -> index.ceiling(key)));
  }

  @Override
  public boolean seekBefore(byte[] key) {
    return look(stand(key.length == 0 ? ignored -> index.last() : ignored -> index.below(key)));
  }

  @Override
  public boolean next() {
    return look(step(true));
  }

  @Override
  public boolean previous() {
    return look(step(false));
  }

  private boolean look(boolean isOnRow) {
    version = isOnRow ? overlay.versionAt(row, revision) : Overlay.NONE;
    return isOnRow;
  }

  @Override
  public boolean isVisible() {
    return version != Overlay.NONE;
  }

  private boolean step(boolean forward) {
    int from = row;
    long noted = sequence;
    return stand(
        now -> {
          // Keys are never removed. If rows have moved, the key has another place.
          long at = now == noted ? place : index.ceiling(overlay.keyBytes(from));
          return forward ? index.after(at) : index.before(at);
        });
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
          return found != OrderedIndex.NOWHERE;
        }
      } catch (IndexOutOfBoundsException e) {
        if (index.isUnchanged(now)) {
          throw e;
        }
      }
    }
  }

  @Override
  public ByteBuffer key() {
    return overlay.key(row);
  }

  @Override
  public boolean isDeletion() {
    return overlay.isDeletion(version);
  }

  @Override
  public long born() {
    return overlay.born(version);
  }

  @Override
  public ByteBuffer value() {
    return overlay.value(version);
  }

  /** Lists this row and the next ones, and returns their number. The overlay must be sealed. */
  int peekRows(int[] target) {
    int count = 0;
    for (long at = place;
        at != OrderedIndex.NOWHERE && count < target.length;
        at = index.after(at)) {
      target[count++] = index.row(at);
    }
    return count;
  }

  int row() {
    return row;
  }

  int version() {
    return version;
  }

  /** The revision and the value, in the format of the table {@code current}. */
  ByteBuffer bornAndValue() {
    return overlay.bornAndValue(version);
  }

  @Override
  public void close() {}
}
