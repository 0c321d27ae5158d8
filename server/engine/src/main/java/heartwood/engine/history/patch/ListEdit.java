package heartwood.engine.history.patch;

import heartwood.engine.history.StateWriter;
import heartwood.storage.history.Varint;
import java.nio.ByteBuffer;

/**
 * Removes neighbouring elements of a list, or puts old ones back at an end. Immutable.
 *
 * @param source the revision at which the list had the elements that return; 0 for a removal
 * @param first the index of the first element: at that revision, or else in the present list
 */
public record ListEdit(long source, long first, long count, boolean isLeft) {

  public boolean isRemoval() {
    return source == 0;
  }

  public long end() {
    return first + count;
  }

  /** The same edit after the list has grown at its left end. */
  ListEdit shiftedBy(long grown) {
    return isRemoval() ? new ListEdit(source, first + grown, count, isLeft) : this;
  }

  void encode(StateWriter out) {
    out.varint(source).varint(first).varint(count).flag(isLeft);
  }

  static ListEdit decode(ByteBuffer in) {
    return new ListEdit(Varint.get(in), Varint.get(in), Varint.get(in), StateWriter.flagIn(in));
  }
}
