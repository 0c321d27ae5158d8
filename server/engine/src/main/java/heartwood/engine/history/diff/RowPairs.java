package heartwood.engine.history.diff;

import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Visits, in order, the ids under which two ranges of rows may differ. A row's id is its key
 * without the prefix of its range.
 */
public final class RowPairs {
  private static final int BATCH_IDS = 64;

  /** The longest id. With any prefix, it is a key that the store can seek. */
  private static final int MAX_ID_BYTES = 440;

  private final RowRange older;
  private final RowRange newer;

  /** Only ids with one of these prefixes may differ. Invariant: all have the same length. */
  private final NavigableSet<byte[]> prefixes = new TreeSet<>(Arrays::compareUnsigned);

  /** Ids that are visited although they may have no row. */
  private final NavigableSet<byte[]> others = new TreeSet<>(Arrays::compareUnsigned);

  /**
   * @param marks the beginnings of the written rows, from the revision's footprint; null if any row
   *     may differ
   */
  public RowPairs(RowRange older, RowRange newer, @Nullable NavigableSet<byte[]> marks) {
    this.older = older;
    this.newer = newer;
    if (marks == null) {
      prefixes.add(new byte[0]);
    } else {
      prefixes.addAll(older.marked(marks));
      prefixes.addAll(newer.marked(marks));
    }
  }

  /** Also visits this id, although it may have no row, as for a member of a packed value. */
  public void include(byte[] id) {
    others.add(id);
    prefixes.add(Arrays.copyOf(id, prefixes.isEmpty() ? 0 : prefixes.first().length));
  }

  /** Runs a step for each id, while the page is not full. */
  public boolean forEach(DiffPage page, Predicate<byte[]> step) {
    return forEach(page, MAX_ID_BYTES, step);
  }

  /**
   * @param shownBytes how many bytes of an id the cursor may reveal. They must identify the row
   */
  boolean forEach(DiffPage page, int shownBytes, Predicate<byte[]> step) {
    byte[] start = cut(page.resume(), shownBytes);
    for (byte[] prefix :
        prefixes.tailSet(Objects.requireNonNullElse(prefixes.floor(start), start))) {
      if (page.isFull() && Arrays.compareUnsigned(prefix, start) > 0) {
        return page.stopAt(prefix);
      }
      page.spend(DiffPage.ROW_WORK);
      for (byte[] from = start; from != null; ) {
        List<byte[]> ids = ids(prefix, from);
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

  /**
   * The ids with a prefix, from {@code from} on. At least the first {@code BATCH_IDS + 1} have no
   * gap, so the last of those starts the next batch.
   */
  private List<byte[]> ids(byte[] prefix, byte[] from) {
    NavigableSet<byte[]> ids = new TreeSet<>(others.tailSet(from));
    ids.removeIf(id -> !Arrays.equals(cut(id, prefix.length), prefix));
    ids.addAll(older.ids(prefix, from, BATCH_IDS + 1));
    ids.addAll(newer.ids(prefix, from, BATCH_IDS + 1));
    return List.copyOf(ids);
  }

  private static byte[] cut(byte[] id, int maxBytes) {
    return id.length <= maxBytes ? id : Arrays.copyOf(id, maxBytes);
  }
}
