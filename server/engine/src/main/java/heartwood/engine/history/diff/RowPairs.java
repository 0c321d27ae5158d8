package heartwood.engine.history.diff;

import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Visits, in order, the ids under which two ranges of rows may differ. */
public final class RowPairs {
  private static final int BATCH_IDS = 64;

  /** The longest id. With any prefix, it is a key that the store can seek. */
  private static final int MAX_ID_BYTES = 440;

  private final RowRange older;
  private final RowRange newer;

  /** Only ids with these beginnings may differ. Invariant: all have the same length. */
  private final NavigableSet<byte[]> beginnings = new TreeSet<>(Arrays::compareUnsigned);

  /** Ids that are visited although they may have no row. */
  private final NavigableSet<byte[]> others = new TreeSet<>(Arrays::compareUnsigned);

  /**
   * @param marks null if any row may differ
   */
  public RowPairs(RowRange older, RowRange newer, @Nullable NavigableSet<byte[]> marks) {
    this.older = older;
    this.newer = newer;
    if (marks == null) {
      beginnings.add(new byte[0]);
    } else {
      beginnings.addAll(older.marked(marks));
      beginnings.addAll(newer.marked(marks));
    }
  }

  /** Also visits an id of something that is stored elsewhere. */
  public void include(byte[] id) {
    others.add(id);
    beginnings.add(Arrays.copyOf(id, beginnings.isEmpty() ? 0 : beginnings.first().length));
  }

  /** Runs a step for each id, while the page is not full. */
  public boolean forEach(DiffPage page, Predicate<byte[]> step) {
    return forEach(page, MAX_ID_BYTES, step);
  }

  /**
   * @param shownBytes how much of an id the page's end may reveal. It must identify the row
   */
  boolean forEach(DiffPage page, int shownBytes, Predicate<byte[]> step) {
    byte[] start = cut(page.resume(), shownBytes);
    for (byte[] beginning :
        beginnings.tailSet(Objects.requireNonNullElse(beginnings.floor(start), start))) {
      if (page.isFull() && Arrays.compareUnsigned(beginning, start) > 0) {
        return page.stopAt(beginning);
      }
      page.spend(DiffPage.ROW_WORK);
      for (byte[] from = start; from != null; ) {
        List<byte[]> ids = ids(beginning, from);
        from = ids.size() > BATCH_IDS ? ids.get(BATCH_IDS) : null;
        for (byte[] id : ids.subList(0, Math.min(BATCH_IDS, ids.size()))) {
          byte[] position = cut(id, shownBytes);
          if (!Arrays.equals(position, start)) {
            page.forgetStart();
          }
          if (page.isFull() || !step.test(id)) {
            return page.stopAt(position);
          }
          page.spend(2 * DiffPage.ROW_WORK);
        }
      }
    }
    return true;
  }

  /** Begins with a batch of ids and the first of the next batch. */
  private List<byte[]> ids(byte[] beginning, byte[] from) {
    NavigableSet<byte[]> ids = new TreeSet<>(others.tailSet(from));
    ids.removeIf(id -> !Arrays.equals(cut(id, beginning.length), beginning));
    ids.addAll(older.ids(beginning, from, BATCH_IDS + 1));
    ids.addAll(newer.ids(beginning, from, BATCH_IDS + 1));
    return List.copyOf(ids);
  }

  private static byte[] cut(byte[] id, int maxBytes) {
    return id.length <= maxBytes ? id : Arrays.copyOf(id, maxBytes);
  }
}
