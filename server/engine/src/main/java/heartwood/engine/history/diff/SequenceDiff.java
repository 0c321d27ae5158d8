package heartwood.engine.history.diff;

import org.jspecify.annotations.Nullable;

/**
 * Compares a range of an old sequence with the range that took its place, in one pass. Where two
 * elements differ, it counts one as removed or inserted on the side that has more left, or as
 * replaced if both have equally many. That finds the fewest changes if elements were only removed,
 * only inserted or only replaced. Otherwise the changes are correct, but may be more.
 */
public record SequenceDiff(long oldFrom, long oldTo, long newFrom, long newTo) {
  /** The elements of both sequences. */
  public interface Elements<T> {
    T older(long index);

    T newer(long index);

    boolean isSame(T was, T is);

    /**
     * Adds the changes of one element, if any, and returns whether they are complete.
     *
     * @param index where the element is, once the earlier changes are applied
     */
    boolean diff(long index, @Nullable T was, @Nullable T is);
  }

  public <T> boolean diff(Elements<T> elements, DiffPage page) {
    long oldIndex = Math.min(oldTo, Math.max(oldFrom, page.resumeNumber()));
    long newIndex = Math.min(newTo, Math.max(newFrom, page.resumeNumber()));
    while (oldIndex < oldTo || newIndex < newTo) {
      T was = oldIndex < oldTo ? elements.older(oldIndex) : null;
      T is = newIndex < newTo ? elements.newer(newIndex) : null;
      long growth = (newTo - newIndex) - (oldTo - oldIndex);
      if (was != null && is != null && growth != 0 && !elements.isSame(was, is)) {
        was = growth > 0 ? null : was;
        is = growth < 0 ? null : is;
      }
      if (page.isFull() || !elements.diff(newIndex, was, is)) {
        page.stopAt(newIndex);
        return page.stopAt(oldIndex);
      }
      page.spend(1);
      oldIndex += was == null ? 0 : 1;
      newIndex += is == null ? 0 : 1;
    }
    return true;
  }
}
