package heartwood.engine.history.diff;

import heartwood.engine.keyspace.KeyLayout;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.BiFunction;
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

  /** A longer value is looked up again, instead of being copied. */
  private static final int MAX_KEPT_BYTES = 1024;

  private static final long NO_REVISION = -1;

  private final RowRange older;
  private final RowRange newer;

  /** Only ids with one of these prefixes may differ. Invariant: all have the same length. */
  private final NavigableSet<byte[]> prefixes = new TreeSet<>(Arrays::compareUnsigned);

  /** Ids that are visited although they may have no row. */
  private final NavigableSet<byte[]> others = new TreeSet<>(Arrays::compareUnsigned);

  /** The revision that put or deleted just one row under each prefix, if that is known. */
  private long singleWritesRevision = NO_REVISION;

  /** The id of the row that this revision put under the current prefix; null if none was found. */
  private byte @Nullable [] putId;

  /** A copy of that row's value; null if it is long. */
  private byte @Nullable [] putValue;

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

  /**
   * Declares that the ranges differ by one revision, which wrote once under each mark. If it put a
   * row there, it deleted none, so the older range has no further ids and needs no scan.
   */
  void expectSingleWrites(long revision) {
    singleWritesRevision = revision;
  }

  /** Like {@link RowRange#get} on the newer range, but without a lookup of a row just scanned. */
  <T> @Nullable T getNewer(byte[] id, BiFunction<ByteBuffer, ByteBuffer, T> decoder) {
    return putValue != null && Arrays.equals(id, putId)
        ? decoder.apply(ByteBuffer.wrap(newer.rawKey(id)), ByteBuffer.wrap(putValue))
        : newer.get(id, decoder);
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
    putId = null;
    newer.forEach(
        prefix,
        from,
        BATCH_IDS + 1,
        (id, row) -> {
          ids.add(id);
          if (row.born() == singleWritesRevision) {
            ByteBuffer value = row.value();
            putId = id;
            putValue = value.remaining() > MAX_KEPT_BYTES ? null : KeyLayout.bytes(value);
          }
        });
    if (putId == null) {
      older.forEach(prefix, from, BATCH_IDS + 1, (id, row) -> ids.add(id));
    }
    return List.copyOf(ids);
  }

  private static byte[] cut(byte[] id, int maxBytes) {
    return id.length <= maxBytes ? id : Arrays.copyOf(id, maxBytes);
  }
}
